// Whether a file is JSON, and where its values are.
#include <algorithm>
#include <map>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/import/item_line.h"
#include "storage/import/json_plan.h"
#include "storage/import/json_words.h"
#include "storage/record/json_fields.h"

namespace trifecta {
namespace {

// What the API, and `search --json`, call their array of words.
constexpr std::string_view kResults = "results";

ImportPlan PlanValues(std::vector<std::string> values, const FileSample& sample, std::string name,
                      std::string member = "") {
  return PlanJsonValues(
      std::move(values), sample,
      {.layout = {Layout::kJsonValues, std::move(member)}, .name = std::move(name)});
}

ImportPlan PlanLines(std::vector<std::string> values, const FileSample& sample, std::string name) {
  return PlanJsonValues(std::move(values), sample, {.name = std::move(name)});
}

std::optional<ImportPlan> DetectArray(std::string_view text, const FileSample& sample) {
  const ImportOptions& options = sample.options;
  std::vector<std::string> values = FirstValues(text, "");
  const bool has_objects = WithoutJsonSpace(text.substr(1)).starts_with('{');
  if (values.empty()) {
    if ((sample.is_whole && CheckJson(text).ok()) || (has_objects && options.are_records))
      return PlanValues({}, sample,
                        has_objects ? "a JSON array of objects" : "an empty JSON array");
    if (!has_objects || !(options.given.items || options.recalls_fields())) return std::nullopt;
    return Refused(
        {"an array of objects that are not valid JSON; check that it is complete, that "
         "it has null in place of NaN, and that its first object ends within 1 MiB"});
  }
  const auto first = std::ranges::find_if(
      values, [](const std::string& value) { return value[0] == '"' || value[0] == '{'; });
  if (first == values.end()) {
    // A cell may begin with a bracket too.
    if (options.are_records) return std::nullopt;
    return Refused(OfFilter("a JSON array without strings", "jq -r '.. | strings'"));
  }
  const char* const name =
      first->starts_with('"') ? "a JSON array of strings" : "a JSON array of objects";
  return PlanValues(std::move(values), sample, name);
}

// One object whose members have words for names, and numbers or links: {"trial":120,"zebra":7,...
Finding FindWordsAsNames(std::string_view text) {
  JsonReader reader(SourceOf(text), JsonReader::kObject, kLineBytesMax);
  size_t count = 0, links = 0;
  bool are_weights = true;
  Line member;
  for (reader.Open(); count < kJudgedValues && reader.Next(&member); ++count) {
    const std::string object = StrCat('{', member.text, '}');
    const std::string_view value = JsonMemberAt(object, 0);
    const bool is_link = value.starts_with('"') && IsLink(value.substr(1));
    if (!is_link && !ParseDecimal<double>(value)) return {};
    links += is_link ? 1 : 0;
    are_weights &= IsDigits(value);
  }
  if (count < 2 || !reader.status().ok() || (links > 0 && links < count)) return {};
  if (links > 0)
    return OfFilter("a JSON object with a link for each word",
                    "jq -c 'to_entries[] | {word: .key, value}'");
  return OfFilter(
      "a JSON object with a number for each word",
      are_weights ? R"~(jq -r 'to_entries[] | "\(.key)\t\(.value)"')~" : "jq -r 'keys_unsorted[]'");
}

// A sole object without a text holds the records, so a field for one of its members would lose
// them.
void RefuseContainer(std::string_view object, ImportPlan* plan) {
  const std::vector<MemberText> members = MembersOf(object);
  if (!plan->choice.is_unfit) plan->choice.suggested = {};
  for (const auto& [first, rest] :
       {std::pair('{', "} + .value'"), std::pair('"', ", name: .value}'")}) {
    const auto begins = [first = first](const auto& one) { return one.value.starts_with(first); };
    if (members.size() > 2 && std::ranges::all_of(members, begins))
      plan->Refuse(
          OfFilter(plan->refusal.sentence, StrCat("jq -c 'to_entries[] | {id: .key", rest)));
  }
}

LayoutFit FitOf(const ImportPlan& plan, std::string_view first, const ImportOptions& options) {
  const FieldChoice& choice = plan.choice;
  if (options.followed) {
    return {.is_refused = !choice.is_recalled,
            .lacks_text = choice.lacks_text,
            .is_recalled = choice.is_recalled,
            .are_items = true};
  }
  const RecordRules none;
  const RecordRules& fields = plan.is_refused()          ? none
                              : plan.fields() != nullptr ? *plan.fields()
                                                         : options.given;
  const std::string& field = options.given.word;
  const bool has_only_id =
      field.empty() && !fields.id.empty() && !LooksLikeItem(first) && !HasJsonMember(first, "word");
  return {.is_refused = plan.is_refused(),
          .lacks_text = choice.lacks_text || (plan.is_refused() && !plan.sample),
          .is_recalled = !plan.is_refused() && plan.follows_stored,
          .is_update = choice.is_unfit && choice.suggested.patches,
          .are_items = plan.has_items,
          .is_named = (fields.word == field && !has_only_id) || fields.patches,
          .has_id_and_text = fields.items && !fields.id.empty() && !fields.word.empty()};
}

// Objects that are records, or wrap them: {"total":2,"data":[{"name":"Aruba"},...
std::optional<ImportPlan> DetectRecords(std::string_view text,
                                        const std::vector<std::string>& lines,
                                        const FileSample& sample) {
  const ImportOptions& options = sample.options;
  std::map<std::string, ImportPlan> by_member;
  const auto judge = [&](const Layout& layout, const std::vector<std::string>& values) {
    const std::string& member = layout.member;
    ImportPlan& plan = by_member[member] =
        !member.empty()
            ? PlanValues(values, sample, StrCat("JSON objects in \"", member, '"'), member)
        : lines.empty() ? PlanValues(values, sample, "JSON objects")
                        : PlanLines(values, sample, "JSON objects, one per line");
    const LayoutFit fit = FitOf(plan, values[0], options);
    if (member.empty() && fit.lacks_text && values.size() == 1 && plan.has_items &&
        options.given.word.empty() && !options.are_records) {
      if (!plan.is_refused()) return fit;
      RefuseContainer(values[0], &plan);
    }
    return fit;
  };
  RecordRules given = options.given;
  given.items |= options.are_records;
  const auto chosen = ChooseJsonLayout(text, lines, given, judge);
  if (!chosen) return std::nullopt;
  if (chosen->rivals.empty()) return std::move(by_member.at(chosen->layout.member));
  const std::string member = JsonWriter().String(chosen->layout.member).Take();
  const std::string sentence =
      StrCat("a JSON object with several arrays: \"", StrJoin(chosen->rivals, "\", \""), '"');
  if (member.find_first_of("'\\") != std::string::npos || !IsValidUtf8(member))
    return Refused({sentence});
  return Refused(OfFilter(sentence, StrCat("jq -c '.[", member, "][]'")));
}

// A page of results, of any length, or any other array that the user has named.
std::optional<ImportPlan> DetectNamedArray(std::string_view text,
                                           const std::vector<std::string>& lines,
                                           const FileSample& sample) {
  const std::string& field = sample.options.given.word;
  const std::string member = field.empty() ? std::string(kResults) : field;
  std::string_view beside;
  std::vector<std::string> values = FirstValues(text, member, &beside);
  if (field.empty() && !beside.empty()) return Refused(FindingOnResults(beside));
  if (!values.empty())
    return PlanValues(std::move(values), sample, StrCat("JSON with the words in \"", member, '"'),
                      member);
  const auto found = FindMember(lines.empty() ? "" : std::string_view(lines[0]), member);
  if (!found.ok() || *found != "[]") return std::nullopt;
  return PlanValues({}, sample, StrCat("JSON with no words in \"", member, '"'), member);
}

// `lines`: see LinesOfRecords.
std::optional<ImportPlan> DetectObjects(std::string_view text,
                                        const std::vector<std::string>& lines,
                                        const FileSample& sample) {
  const ImportOptions& options = sample.options;
  if (!options.are_records) {
    if (options.given.word.empty() && lines.size() <= 1 && !LooksLikeItem(text)) {
      if (Finding names = FindWordsAsNames(text); !names.empty()) return Refused(std::move(names));
    }
    if (auto plan = DetectNamedArray(text, lines, sample)) return plan;
    if (lines.size() == 1 && ParseExportEnd(lines[0])) return PlanLines({}, sample, "");
  }
  if (auto plan = DetectRecords(text, lines, sample)) return plan;
  if (options.are_records) return PlanValues({}, sample, "JSON objects");
  // An object that is longer than the sample begins with a name all the same.
  const std::string_view name = WithoutJsonSpace(text.substr(1));
  const size_t end = name.find('"', 1);
  if (!name.starts_with('"') || end == std::string_view::npos ||
      !WithoutJsonSpace(name.substr(end + 1)).starts_with(':'))
    return std::nullopt;
  return Refused(OfFilter("one long JSON object", "jq -r '.. | strings'"));
}

// Strings, one a line, as jq prints them, or several in one line, as redis-cli --csv does.
std::optional<ImportPlan> DetectStrings(std::string_view text, const FileSample& sample) {
  const std::vector<std::string_view> lines = FilledLines(text);
  for (size_t i = 0; i < lines.size(); ++i) {
    // CSV doubles a quote.
    const bool may_be_csv = lines[i].find("\"\"", 1) != std::string_view::npos;
    if ((may_be_csv || (i < kJudgedLines && lines.size() > 1)) && !CheckJson(lines[i]).ok())
      return std::nullopt;
  }
  if (CheckJson(lines[0]).ok()) return PlanLines({}, sample, "quoted strings, one per line");
  const Result<JsonValue> all = ParseJson(StrCat('[', lines[0], ']'));
  const auto is_string = [](const JsonValue& one) {
    return std::holds_alternative<std::string>(one.value_);
  };
  if (!all.ok() || !std::ranges::all_of(all->array(), is_string)) return std::nullopt;
  return PlanValues({}, sample, "quoted strings");
}

}  // namespace

Finding FindingOnResults(std::string_view beside) {
  // Either may be what the user wants, and the other would be lost.
  if (beside == "word") {
    return Finding::OfOption(R"(JSON objects with both a "word" and an array "results")", "field",
                             std::string(kResults));
  }
  // The weights follow all words, so joining them here would take memory for all.
  return OfFilter(R"(JSON with the words in "results" and the weights in a separate array)",
                  R"~(jq -r '[.results, .weights] | transpose[] | "\(.[0])\t\(.[1])"')~");
}

ImportPlan PlanNdjson(const FileSample& sample) {
  const RecordRules& given = sample.options.given;
  ImportPlan plan = PlanLines(ObjectLines(sample.lines, true), sample, "NDJSON");
  // Each line then stands for itself.
  const bool is_open = !plan.choice.is_unfit && given.empty() && !given.items;
  return plan.is_refused() && is_open ? PlanLines({}, sample, "NDJSON") : plan;
}

std::optional<ImportPlan> DetectJson(const FileSample& sample) {
  const ImportOptions& options = sample.options;
  const std::string_view text =
      std::string_view(sample.bytes)
          .substr(std::min(sample.bytes.size(), sample.bytes.find_first_not_of(" \t\r\n")));
  if (text.empty()) return std::nullopt;
  const std::vector<std::string_view> lines = FilledLines(sample.lines);
  const auto begins_like_json = [](std::string_view line) {
    return line.find_first_of("{[\"") == 0;
  };
  const bool is_list = sample.may_be_dump &&
                       (sample.is_weighted ||
                        std::ranges::count_if(lines, begins_like_json) * 2 <= std::ssize(lines));
  const bool is_table = sample.is_named_table() && text.starts_with('"') && lines.size() > 1;
  std::optional<ImportPlan> plan;
  if (options.format != FileFormat::kAuto || !(is_list || is_table)) {
    const std::vector<std::string> objects = LinesOfRecords(text);
    if (!objects.empty() || text.starts_with('{')) {
      plan = DetectObjects(text, objects, sample);
    } else if (text.starts_with('[')) {
      plan = DetectArray(text, sample);
    } else if (text.starts_with('"') && options.given.empty() && !options.are_records) {
      plan = DetectStrings(text, sample);  // with fields, quoted lines are a table
    }
  }
  if (plan || options.format != FileFormat::kAuto) return plan;
  const auto opens = [](std::string_view line, std::string_view next) {
    return line.starts_with("```") && WithoutJsonSpace(next).find_first_of("[{") == 0;
  };
  const auto first = std::span(lines).first(std::min(lines.size(), kJudgedLines));
  if (!sample.may_be_dump && std::ranges::adjacent_find(first, opens) != first.end())
    return Refused(
        OfFilter("JSON within a Markdown code fence", "awk '/^```/ { on = !on; next } on'"));
  if (sample.file_name.ends_with(".ndjson") || sample.file_name.ends_with(".jsonl"))
    return PlanNdjson(sample);
  return std::nullopt;
}

}  // namespace trifecta
