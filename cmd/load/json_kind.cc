#include "cmd/load/json_kind.h"

#include <vector>

#include "cmd/load/item_line.h"
#include "cmd/load/json_reader.h"
#include "cmd/load/load_summary.h"
#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Values that are looked at.
constexpr size_t kJudgedValues = 10;

// What the tool's own `search --json`, and the API, call their array of words.
constexpr std::string_view kResults = "results";

// The first values of `text` as JsonReader finds them, each of them sound JSON; none when one is
// not. With `member` only those that stand in its arrays. `beside`: see JsonReader::found_beside.
std::vector<std::string> FirstValues(std::string_view text, std::string_view member,
                                     std::string_view* beside = nullptr) {
  std::string_view rest = text;
  const auto source = [&rest]() -> Result<std::string_view> { return std::exchange(rest, {}); };
  JsonReader reader(source, member, text.size());
  std::vector<std::string> values;
  for (Line value; values.size() < kJudgedValues && reader.Next(&value);) {
    if (!member.empty() && !reader.in_member()) continue;
    if (!net::ParseJson(value.text).ok()) return {};
    values.emplace_back(value.text);
  }
  if (beside != nullptr) {
    for (Line value; reader.found_beside().empty() && reader.Next(&value);) {
    }
    *beside = reader.found_beside();
  }
  return values;
}

ListKind Json(std::string name, std::string member = "") {
  ListKind kind;
  kind.format = LoadFormat::kJson;
  kind.json_member = std::move(member);
  kind.name = std::move(name);
  return kind;
}

ListKind Ndjson(std::string name) {
  ListKind kind;
  kind.format = LoadFormat::kNdjson;
  kind.name = std::move(name);
  return kind;
}

// The members of an object that could hold the words, for the advice to name one. `within`: the
// members that lead to the object, each with a dot behind it.
std::string AdviceOn(const net::JsonValue& object, const std::string& within = "") {
  std::string advice;
  for (const auto& [name, value] : object.object()) {
    if (name.starts_with('$')) continue;  // a value of MongoDB, as in "_id":{"$oid":"6b2b.."}
    const bool is_text = std::holds_alternative<std::string>(value.value_);
    const bool has_text =
        !value.array().empty() && std::holds_alternative<std::string>(value.array().front().value_);
    if (!is_text && !has_text) continue;
    advice +=
        StrCat(advice.empty() ? "To load a field of the objects, use --field " : ", or --field ",
               ShellWord(within + name));
  }
  // Only where the object itself has none.
  for (const auto& [name, value] : object.object()) {
    if (advice.empty()) advice = AdviceOn(value, StrCat(within, name, "."));
  }
  return advice;
}

// Objects, or an array of them, the first of which is `value`.
ListKind JudgeObject(const std::string& value, const LoadOptions& options, ListKind words) {
  const auto word = WordOfJson(value, options.field);
  if (word.ok()) return words;
  const auto object = net::ParseJson(value);
  if (word.status().code() == StatusCode::kInvalidWeight) {
    return NotAList("JSON objects with an invalid \"weight\"", "",
                    "A weight must be a non-negative integer.");
  }
  // As elasticdump writes them.
  const bool wrapped = !(*object)["_source"].object().empty();
  return NotAList(StrCat("JSON objects without a string \"",
                         options.field.empty() ? "word" : options.field, "\""),
                  wrapped ? "jq -c ._source %" : "", wrapped ? "" : AdviceOn(*object));
}

std::optional<ListKind> JudgeArray(std::string_view text, bool whole, const LoadOptions& options) {
  const std::vector<std::string> values = FirstValues(text, "");
  if (values.empty()) {
    const auto json = whole ? net::ParseJson(text) : Result<net::JsonValue>(InvalidArgument(""));
    if (!json.ok()) return std::nullopt;
    return Json("an empty JSON array");
  }
  if (values[0].starts_with('"')) return Json("a JSON array of strings");
  if (values[0].starts_with('{')) {
    return JudgeObject(values[0], options, Json("a JSON array of objects"));
  }
  return NotAList("a JSON array without strings", "jq -r '.. | strings' %", "");
}

// The member of an object that most likely has what people look for.
std::string_view NameMemberOf(const net::JsonValue& object) {
  std::string_view found;
  for (const std::string_view name : {"name", "title", "label", "term", "text"}) {
    if (!object[name].string().empty()) return name;
  }
  for (const auto& [name, value] : object.object()) {
    if (!value.string().empty() && found.empty()) found = name;
  }
  return found;
}

// An object whose first member is an array of objects, of any length:
// {"3166-1":[{"name":"Aruba"},...
std::optional<ListKind> JudgeRows(std::string_view text) {
  const size_t quote = text.find('"');
  const std::string_view key = text.substr(quote + 1, text.find('"', quote + 1) - quote - 1);
  const std::vector<std::string> rows = FirstValues(text, key);
  if (rows.empty() || !rows[0].starts_with('{')) return std::nullopt;
  const std::string_view member = NameMemberOf(*net::ParseJson(rows[0]));
  const std::string name = StrCat("JSON with objects in \"", key, "\"");
  if (member.empty() || StrCat(key, member).find_first_of("'\\%") != std::string::npos) {
    return NotAList(name, "", "");
  }
  return NotAList(name, StrCat("jq -r '.[\"", key, "\"][][\"", member, "\"] // empty' %"), "");
}

// One object whose members have words for names, and numbers: {"trial":120,"zebra":7,...
std::optional<ListKind> JudgeNames(std::string_view text) {
  std::string first;  // its first members, as an object of their own
  size_t members = 0;
  bool quoted = false;
  for (size_t i = 1; i < text.size() && first.empty(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      quoted = !quoted;
    } else if (!quoted && (text[i] == '{' || text[i] == '[')) {
      return std::nullopt;
    } else if (!quoted && text[i] == '}') {
      if (text.find_first_not_of(" \t\r\n", i + 1) != std::string_view::npos) return std::nullopt;
      first = text.substr(0, i + 1);
    } else if (!quoted && text[i] == ',' && ++members == kJudgedValues) {
      first = StrCat(text.substr(0, i), "}");
    }
  }
  const auto object = net::ParseJson(first);
  if (!object.ok() || object->object().size() < 2) return std::nullopt;
  bool weights = true;
  for (const auto& [name, value] : object->object()) {
    const bool whole = std::holds_alternative<int64_t>(value.value_) ||
                       std::holds_alternative<uint64_t>(value.value_);
    if (!whole && !std::holds_alternative<double>(value.value_)) return std::nullopt;
    weights = weights && whole;
  }
  return NotAList(
      "a JSON object with a number for each word",
      weights ? R"~(jq -r 'to_entries[] | "\(.key)\t\(.value)"' %)~" : "jq -r 'keys_unsorted[]' %",
      weights ? "To load the words without the numbers: jq -r 'keys_unsorted[]'" : "");
}

std::optional<ListKind> JudgeObjects(std::string_view text, const LoadOptions& options) {
  if (options.field.empty()) {
    if (auto kind = JudgeNames(text)) return kind;
  }
  // A page of results, of any length: its words are found without its end.
  const std::string_view member =
      options.field.empty() ? kResults : std::string_view(options.field);
  std::string_view beside;
  const bool in_arrays = !FirstValues(text, member, &beside).empty();
  if (!beside.empty() && options.field.empty()) return JsonWithBoth(beside, member);
  if (in_arrays) {
    return Json(StrCat("JSON with the words in \"", member, "\""), std::string(member));
  }
  const std::string_view line = text.substr(0, text.find('\n'));
  if (const auto object = net::ParseJson(line); object.ok()) {
    if (net::ParseExportEnd(line)) return Ndjson("");
    if (std::holds_alternative<net::JsonValue::Array>((*object)[member].value_)) {
      return Json(StrCat("JSON with no words in \"", member, "\""), std::string(member));
    }
    const ListKind kind =
        JudgeObject(std::string(line), options, Ndjson("JSON objects, one per line"));
    return kind.refused ? JudgeRows(text).value_or(kind) : kind;
  }
  // A value may hold what ParseJson refuses, such as \u0000.
  if (options.field.empty() && net::ParseWordObject(line).ok()) {
    return Ndjson("JSON objects, one per line");
  }
  if (const std::vector<std::string> values = FirstValues(text, ""); !values.empty()) {
    const ListKind kind = JudgeObject(values[0], options, Json("JSON objects"));
    return kind.refused ? JudgeRows(text).value_or(kind) : kind;
  }
  if (auto rows = JudgeRows(text)) return rows;
  // An object that is longer than the sample begins with a name all the same.
  const size_t name = text.find_first_not_of(" \t\r\n", 1);
  const size_t end = name == std::string_view::npos ? name : text.find('"', name + 1);
  const size_t colon = end == std::string_view::npos ? end : text.find_first_not_of(" \t", end + 1);
  if (colon == std::string_view::npos || text[name] != '"' || text[colon] != ':') {
    return std::nullopt;
  }
  return NotAList(
      "one long JSON object", "jq -r '.. | strings' %",
      "To load its keys, use jq -r 'keys_unsorted[]'; to load an array field, use --field NAME");
}

// Items, one per line, in an array or in any other layout.
std::optional<ListKind> JudgeItems(std::string_view text) {
  std::string_view rest = text;
  const auto source = [&rest]() -> Result<std::string_view> { return std::exchange(rest, {}); };
  JsonReader reader(source, "", text.size());
  Line first;
  if (!reader.Next(&first) || !LooksLikeItem(first.text)) return std::nullopt;
  ListKind kind = Json(text.starts_with('[') ? "a JSON array of items" : "JSON items");
  const std::string_view line = text.substr(0, text.find('\n'));
  if (line.starts_with(first.text) &&
      line.find_first_not_of(" \t\r", first.text.size()) == std::string_view::npos) {
    kind = Ndjson("JSON items, one per line");
  }
  kind.items = true;
  return kind;
}

// Strings, one a line, as jq prints them, or several in one line, as redis-cli --csv does.
std::optional<ListKind> JudgeStrings(std::string_view text) {
  const std::vector<std::string> values = FirstValues(text, "");
  size_t lines = 0;
  for (std::string_view rest = text; !rest.empty() && lines < kJudgedValues;) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    const bool alone = lines == 0 && rest.empty();
    if (alone && values.size() > 1) {
      for (const std::string& value : values) {
        if (!value.starts_with('"')) return std::nullopt;
      }
      return Json("quoted strings");
    }
    if (!net::ParseJson(line).ok()) return std::nullopt;
    ++lines;
  }
  return Ndjson("quoted strings, one per line");
}

}  // namespace

bool HasItemLines(std::string_view sample, const LoadOptions& options) {
  bool items = false;
  for (size_t i = 0; i < kJudgedValues && options.field.empty() && !sample.empty(); ++i) {
    const std::string_view line = sample.substr(0, sample.find('\n'));
    sample.remove_prefix(std::min(sample.size(), line.size() + 1));
    if (WordOfJson(line, "").ok()) return false;
    items = items || LooksLikeItem(line);
  }
  return items;
}

ListKind JsonWithBoth(std::string_view beside, std::string_view member) {
  if (beside == "word") {
    // Either may be what the user wants, and the other would be lost.
    return NotAList(StrCat("JSON objects with both a \"word\" and an array \"", member, "\""), "",
                    StrCat("To choose one, use --field word or --field ", member));
  }
  // The weights follow all words: to join them here would take memory for all.
  return NotAList(
      StrCat("JSON with the words in \"", member, "\" and the weights in a separate array"),
      StrCat(R"~(jq -r '[.)~", member, R"~(, .weights] | transpose[] | "\(.[0])\t\(.[1])"' %)~"),
      StrCat("'trifecta search -w' without --json prints such lines; to load the words "
             "without their weights: --field ",
             member));
}

std::optional<ListKind> RecogniseJson(std::string_view sample, bool whole,
                                      const LoadOptions& options) {
  const size_t begin = sample.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return std::nullopt;
  const std::string_view text = sample.substr(begin);
  if (text.starts_with("{\"header\":{\"cluster_id\":")) {
    return NotAList("etcdctl JSON with base64-encoded keys", "",
                    "etcdctl get --prefix '' --keys-only prints only the keys.");
  }
  if (options.field.empty() && (text.front() == '[' || text.front() == '{')) {
    if (auto items = JudgeItems(text)) return items;
  }
  switch (text.front()) {
    case '[':
      return JudgeArray(text, whole, options);
    case '{':
      return JudgeObjects(text, options);
    case '"':
      return JudgeStrings(text);
    default:
      return std::nullopt;
  }
}

}  // namespace trifecta::cmd
