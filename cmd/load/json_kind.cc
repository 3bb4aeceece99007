#include "cmd/load/json_kind.h"

#include <algorithm>
#include <map>
#include <vector>

#include "cmd/load/field_notes.h"
#include "cmd/load/item_line.h"
#include "cmd/load/json_items.h"
#include "cmd/load/json_words.h"
#include "cmd/load/load_summary.h"
#include "storage/base/text.h"
#include "storage/format/json_reader.h"
#include "storage/record/column_names.h"
#include "storage/record/entry_json.h"
#include "storage/record/json_fields.h"

namespace trifecta::cmd {
namespace {

// What the tool's own `search --json`, and the API, call their array of words.
constexpr std::string_view kResults = "results";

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

// Adds a flag for each member that could hold the words, the object's own first. `within`: the
// members that lead to the object, each with a dot after it.
void ListTextFields(const JsonValue& object, const std::string& within,
                    std::vector<std::string>* flags) {
  for (const auto& [name, value] : object.object()) {
    if (name.starts_with('$')) continue;  // a value of MongoDB, as in "_id":{"$oid":"6b2b.."}
    const JsonValue& first = value.array().empty() ? value : value.array().front();
    if (!std::holds_alternative<std::string>(first.value_)) continue;
    flags->push_back(StrCat(flags->empty() ? "" : "or ", "--field ", ShellWord(within + name)));
  }
  for (const auto& [name, value] : object.object())
    ListTextFields(value, StrCat(within, name, "."), flags);
}

std::string AdviceOn(const JsonValue& object) {
  constexpr size_t kSuggestedMax = 40;
  std::vector<std::string> flags;
  ListTextFields(object, "", &flags);
  if (flags.empty()) return "";
  return "To load a field of the objects, use " + ListAtMost(flags, kSuggestedMax);
}

// How many of the first objects have a member, and with what.
struct MemberUse {
  size_t all = 0, strings = 0, weights = 0;
  size_t texts = 0;  // the strings, and if there are any, the numbers: a film may be called 300
  bool is_dumped = false;  // see HasDumpedMembers
};
using MemberUses = std::map<std::string, MemberUse>;

// `names` receives the members in the order of their first appearance.
MemberUses CountMembers(const std::vector<std::string>& values, std::vector<std::string>* names) {
  MemberUses uses;
  for (const std::string& value : values) {
    const bool is_dumped = HasDumpedMembers(value);
    for (const auto& [name, text, quoted_name] : MembersOf(value)) {
      if (!uses.contains(name)) names->push_back(name);
      MemberUse& use = uses[name];
      use.is_dumped |= is_dumped;
      use.all += text != "null";
      use.strings += text.starts_with('"');
      use.weights += IsFigure(text) || WeightOfJson(text).ok();
    }
  }
  for (auto& [name, use] : uses) use.texts = use.strings > 0 ? use.strings + use.weights : 0;
  return uses;
}

// The only member with a usual name that has `count` in most objects; else "".
std::string UsualMember(const MemberUses& uses, size_t objects, size_t MemberUse::*count,
                        NameMatch (*match)(std::string_view)) {
  for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord}) {
    std::vector<std::string> found;
    for (const auto& [name, use] : uses) {
      if (use.*count * 2 > objects && match(name) == wanted) found.push_back(name);
    }
    if (!found.empty()) return found.size() == 1 ? found[0] : "";
  }
  return "";
}

// Whether an item's member is read although no field names it.
bool IsReadByDefault(const ItemMember& member, const MemberUse& use, const Fields& fields) {
  const bool is_own = member.is_tagged() ? use.is_dumped : member == kValueMember;
  return is_own && fields.members[member].empty();
}

std::string DescribeItemMembers(Fields fields, const MemberUses& uses) {
  if (fields.word.empty() && uses.contains("text")) {
    std::vector<std::string> own;
    for (const auto& [name, use] : uses) {
      const ItemMember* const member = FindItemMember(name);
      if (member != nullptr || name == "id") own.push_back(name);
      if (member != nullptr && IsReadByDefault(*member, use, fields))
        fields.members[*member] = {name};
    }
    fields = fields.WithUsualItemParts(own);
  }
  if (fields.word.empty())
    fields.word = uses.contains("text") ? "text" : uses.contains("word") ? "word" : "";
  if (fields.weight.empty() && uses.contains("weight")) fields.weight = "weight";
  return uses.empty() ? "" : "; " + DescribeMembers(fields);
}

// Refuses a flag that names a member which no object has, and notes the members that are not used.
ListKind CheckMembers(const std::vector<std::string>& values, const MemberUses& uses,
                      ListKind kind) {
  const RecordRules& fields = kind.fields;
  const std::vector<std::string> named = fields.Names();
  std::vector<std::string> all, unused;
  for (const auto& [name, use] : uses) {
    const auto names_it = [&name = name](std::string_view path) {
      return IsSameName(path, name) || path.starts_with(name + ".");
    };
    all.push_back(StrCat('"', Escaped(name), '"'));
    const bool is_default =
        (name == "word" && fields.word.empty()) || name == "end" ||
        (name == "weight" && fields.weight.empty()) ||
        ((name == "value" || name == "blocked" || (name == kExpiresMember.name && use.is_dumped)) &&
         fields.empty());
    if (!is_default && std::ranges::none_of(named, names_it)) {
      unused.push_back(all.back());
    }
  }
  for (const std::string& path : named) {
    const bool exists = std::ranges::any_of(values, [&path](const std::string& value) {
      const auto member = FindMembers(MembersOf(value), path);
      return !member.ok() || !member->empty();
    });
    if (exists || uses.empty() || path == kind.json_member) continue;
    if (path == fields.weight || path == fields.id) {
      return NotAList(StrCat("JSON objects without a member \"", Escaped(path), "\""), "",
                      StrCat("The members are: ", ListAtMost(all, kJudgedValues)));
    }
    kind.note = StrCat("the first objects have no member \"", Escaped(path), "\"");
  }
  // Items name what they ignore as they are read.
  const bool are_items = kind.items && fields.word.empty();
  if (!unused.empty() && !are_items) {
    kind.AddNote(StrCat("members that are not loaded: ", ListAtMost(unused, kJudgedLines)));
  }
  return kind;
}

std::string DescribeGuesses(const Fields& chosen, const Fields& given) {
  std::string text;
  if (chosen.word != given.word) StrAppend(&text, "; word: \"", Escaped(chosen.word), '"');
  if (chosen.weight != given.weight) StrAppend(&text, "; weight: \"", Escaped(chosen.weight), '"');
  return text;
}

ListKind RefuseWordless(std::string_view value, const MemberUses& uses, std::string_view field) {
  // As elasticdump writes them.
  const bool wrapped = uses.contains("_source");
  const auto first = ParseJson(value);
  return NotAList(StrCat("JSON objects without a string \"",
                         field.empty() ? R"(word" or "text)" : Escaped(field), "\""),
                  wrapped ? "jq -c ._source %" : "",
                  wrapped || !first.ok() ? "" : AdviceOn(*first));
}

// For words, the API's items and patches, and items whose members flags name without --items.
ListKind JudgeEntries(const std::vector<std::string>& values, const LoadOptions& options,
                      ListKind kind) {
  RecordRules& fields = kind.fields = options.fields;
  kind.items = fields.makes_items();
  if (values.empty() || (fields.patches && fields.empty())) return kind;
  const auto most = [&values](const auto& predicate) {
    return predicate(values[0]) ||
           static_cast<size_t>(std::ranges::count_if(values, predicate)) * 2 >= values.size();
  };
  const auto has_word = [&](const std::string& value) {
    if (WordOfJson(value, fields.word, false).ok()) return true;
    const auto member = FindMember(value, fields.word);
    return kind.items && member.ok() && IsFigure(*member);
  };
  std::vector<std::string> names;
  MemberUses uses = CountMembers(values, &names);
  const bool lacks_word = fields.word.empty() && !most(has_word);
  const bool is_native = lacks_word && most(LooksLikeItem);
  if (is_native) {
    kind.items = true;
    if (const size_t at = kind.name.find("objects"); at != std::string::npos) {
      kind.name.replace(at, std::string_view("objects").size(), "items");
    }
  } else if (lacks_word) {
    fields.word = UsualMember(uses, values.size(), &MemberUse::strings, MatchWordName);
    if (fields.word.empty() && kind.items) {
      fields.word = UsualMember(uses, values.size(), &MemberUse::texts, MatchWordName);
    }
  }
  const bool needs_weight = options.op != net::BulkOp::kDelete && !uses.contains("weight");
  const bool needs_word = options.op == net::BulkOp::kAdd || fields.id.empty() || !lacks_word;
  if (!is_native && needs_word && !most(has_word))
    return RefuseWordless(values[0], uses, fields.word);
  if (fields.weight.empty() && needs_weight && !is_native) {
    fields.weight = UsualMember(uses, values.size(), &MemberUse::weights, MatchWeightName);
  }
  const auto problem = [&fields](const std::string& value) {
    const Status status = EntryOfJson(value, fields).status();
    return status.code() == StatusCode::kInvalidWeight ? status : Status::Ok();
  };
  if (!most([&](const std::string& value) { return problem(value).ok(); })) {
    return NotAList(StrCat("most weights are invalid: ", Escaped(problem(values[0]).message())), "",
                    "To load the words without weights, add --weight-field none.");
  }
  kind.name +=
      kind.items ? DescribeItemMembers(fields, uses) : DescribeGuesses(fields, options.fields);
  ListKind checked = CheckMembers(values, uses, kind);
  if (!is_native) NoteItemsFlag(names, fields.weight, options, &checked);
  return checked;
}

// `values`: the first of an input that is laid out as `kind` says.
JudgedJson JudgeValues(std::vector<std::string> values, const JsonInput& input, ListKind kind) {
  std::erase_if(values, [](const std::string& value) { return ParseExportEnd(value); });
  std::optional<JudgedJson> items = JudgeJsonItems(values, input, kind);
  if (!items) {
    kind = JudgeEntries(values, input.options, kind);
    return {kind, kind.refused};
  }
  if (const auto first = ParseJson(values[0]); first.ok() && items->lacks_text) {
    if (!(*first)["_source"].is_null())
      return {RefuseWordless(values[0], {{"_source", {}}}, input.options.fields.word), true};
    if (const std::string advice = AdviceOn(*first); !advice.empty() && !items->kind.is_unfit)
      StrAppend(&items->kind.advice, '\n', advice);
  }
  return std::move(*items);
}

std::optional<ListKind> JudgeArray(std::string_view text, bool whole, const JsonInput& input) {
  const std::vector<std::string> values = FirstValues(text, "");
  if (values.empty()) {
    const auto json = whole ? ParseJson(text) : Result<JsonValue>(InvalidArgument(""));
    if (!json.ok() && (input.options.fields.items || input.options.recalls_fields()) &&
        WithoutJsonSpace(text.substr(1)).starts_with('{')) {
      return NotAList("an array of objects that are not valid JSON", "",
                      "Check that it is complete, that it has null in place of NaN, and that its "
                      "first object ends within 1 MiB.");
    }
    if (!json.ok()) return std::nullopt;
    return Json("an empty JSON array");
  }
  const auto first = std::ranges::find_if(
      values, [](const std::string& value) { return value[0] == '"' || value[0] == '{'; });
  if (first == values.end()) {
    return NotAList("a JSON array without strings", "jq -r '.. | strings' %", "");
  }
  const bool has_strings = first->starts_with('"');
  return JudgeValues(values, input,
                     Json(has_strings ? "a JSON array of strings" : "a JSON array of objects"))
      .kind;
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
  const auto object = ParseJson(first);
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

// A sole object without a text holds the records, so a flag for one of its members would lose them.
ListKind RefuseContainer(std::string_view object, ListKind refusal) {
  const std::vector<MemberText> members = MembersOf(object);
  const auto all_begin = [&members](char first) {
    return members.size() > 2 && std::ranges::all_of(members, [first](const auto& one) {
             return one.value.starts_with(first);
           });
  };
  if (!refusal.is_unfit) refusal.flags.clear();
  if (all_begin('{')) refusal.command = "jq -c 'to_entries[] | {id: .key} + .value' %";
  if (all_begin('"')) refusal.command = "jq -c 'to_entries[] | {id: .key, name: .value}' %";
  return refusal;
}

// Objects that are records, or wrap them: {"total":2,"data":[{"name":"Aruba"},...
std::optional<ListKind> JudgeRecords(std::string_view text, const std::vector<std::string>& lines,
                                     const JsonInput& input) {
  const std::string& field = input.options.fields.word;
  std::map<std::string, ListKind> by_member;
  const auto judge = [&](const Layout& layout, const std::vector<std::string>& values) {
    const std::string& member = layout.member;
    const auto [kind, lacks_text, is_recalled] = JudgeValues(
        values, input,
        !member.empty() ? Json(StrCat("JSON objects in \"", Escaped(member), "\""), member)
        : lines.empty() ? Json("JSON objects")
                        : Ndjson("JSON objects, one per line"));
    const bool is_container =
        member.empty() && lacks_text && values.size() == 1 && kind.items && field.empty();
    by_member[member] = is_container ? RefuseContainer(values[0], kind) : kind;
    const RecordRules& fields = kind.fields;
    const bool has_only_id = field.empty() && !fields.id.empty() && !LooksLikeItem(values[0]) &&
                             !HasJsonMember(values[0], "word");
    return LayoutFit{.is_refused = kind.refused,
                     .lacks_text = lacks_text,
                     .is_recalled = is_recalled,
                     .is_update = kind.flags.starts_with(kUpdateFlag),
                     .are_items = kind.items,
                     .is_named = (fields.word == field && !has_only_id) || fields.patches,
                     .has_id_and_text = fields.items && !fields.id.empty() && !fields.word.empty()};
  };
  const auto chosen = ChooseJsonLayout(text, lines, input.options.fields, judge);
  if (!chosen) return std::nullopt;
  if (chosen->rivals.empty()) return by_member.at(chosen->layout.member);
  const auto label = [](const std::string& member) { return StrCat('"', Escaped(member), '"'); };
  std::vector<std::string> labels(chosen->rivals.size());
  std::ranges::transform(chosen->rivals, labels.begin(), label);
  std::string member = JsonWriter().String(chosen->layout.member).Take();
  for (size_t at = 0; (at = member.find('%', at)) < member.size();)
    member.replace(at, 1, "\\u0025");  // or it would stand for the file
  return NotAList("a JSON object with several arrays: " + StrJoin(labels, ", "),
                  StrCat("jq -c ", ShellWord(StrCat(".[", member, "][]")), " %"),
                  "To load another array, put its name there.");
}

// `lines`: see LinesOfRecords.
std::optional<ListKind> JudgeObjects(std::string_view text, const std::vector<std::string>& lines,
                                     const JsonInput& input) {
  const std::string& field = input.options.fields.word;
  // A page of results, of any length: its words are found without its end.
  const std::string member = field.empty() ? std::string(kResults) : field;
  std::string_view beside;
  const std::vector<std::string> in_arrays = FirstValues(text, member, &beside);
  if (field.empty() && lines.size() <= 1 && !LooksLikeItem(text)) {
    if (auto kind = JudgeNames(text)) return kind;
  }
  if (!beside.empty() && field.empty()) return JsonWithBoth(beside, member);
  if (!in_arrays.empty()) {
    return JudgeValues(in_arrays, input,
                       Json(StrCat("JSON with the words in \"", member, "\""), member))
        .kind;
  }
  if (!lines.empty()) {
    if (lines.size() == 1 && ParseExportEnd(lines[0])) return Ndjson("");
    if (const auto found = FindMember(lines[0], member); found.ok() && *found == "[]") {
      return Json(StrCat("JSON with no words in \"", member, "\""), member);
    }
  }
  if (auto kind = JudgeRecords(text, lines, input)) return kind;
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

// Strings, one a line, as jq prints them, or several in one line, as redis-cli --csv does.
std::optional<ListKind> JudgeStrings(std::string_view text) {
  // CSV doubles a quote.
  for (const std::string_view line : FilledLines(text)) {
    if (line.find("\"\"", 1) != std::string_view::npos && !CheckJson(line).ok())
      return std::nullopt;
  }
  const std::vector<std::string> values = FirstValues(text, "");
  for (size_t lines = 0; lines < kJudgedLines; ++lines) {
    const std::string_view line = NextFilledLine(&text);
    if (line.empty()) break;
    const bool alone = lines == 0 && text.empty();
    // redis-cli escapes bytes in a way that JSON does not have.
    if (alone && values.size() > 1 && line.find("\\x") == std::string_view::npos) {
      for (const std::string& value : values) {
        if (!value.starts_with('"')) return std::nullopt;
      }
      return Json("quoted strings");
    }
    if (!CheckJson(line).ok()) return std::nullopt;
  }
  return Ndjson("quoted strings, one per line");
}

}  // namespace

ListKind JudgeNdjson(std::string_view sample, const JsonInput& input) {
  const LoadOptions& options = input.options;
  ListKind kind = JudgeValues(ObjectLines(sample, true), input, Ndjson("NDJSON")).kind;
  return kind.refused && !kind.is_unfit && options.fields.empty() && !options.fields.items
             ? Ndjson("NDJSON")
             : kind;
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

std::optional<ListKind> RecogniseJson(std::string_view sample, bool whole, const JsonInput& input) {
  const size_t begin = sample.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return std::nullopt;
  const std::string_view text = sample.substr(begin);
  if (text.starts_with("{\"header\":{\"cluster_id\":")) {
    return NotAList("etcdctl JSON with base64-encoded keys", "",
                    "etcdctl get --prefix '' --keys-only prints only the keys.");
  }
  if (const auto lines = LinesOfRecords(text); !lines.empty())
    return JudgeObjects(text, lines, input);
  switch (text.front()) {
    case '[':
      return JudgeArray(text, whole, input);
    case '{':
      return JudgeObjects(text, {}, input);
    case '"':
      // With fields, quoted lines are a table.
      return input.options.fields.empty() ? JudgeStrings(text) : std::nullopt;
    default:
      return std::nullopt;
  }
}

}  // namespace trifecta::cmd
