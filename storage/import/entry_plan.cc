// Finds the members that JSON words and the API's own items are read from.
#include <algorithm>
#include <map>

#include "storage/base/text.h"
#include "storage/import/item_line.h"
#include "storage/import/json_plan.h"
#include "storage/import/json_words.h"
#include "storage/record/column_names.h"
#include "storage/record/json_fields.h"

namespace trifecta {
namespace {

// The members that could hold the words, the object's own first. `within`: the members that lead to
// the object, each with a dot after it.
void ListTextPaths(const JsonValue& object, const std::string& within,
                   std::vector<std::string>* paths) {
  for (const auto& [name, value] : object.object()) {
    const JsonValue& first = value.array().empty() ? value : value.array().front();
    // Not a value of MongoDB, as in "_id":{"$oid":"6b2b.."}
    if (!name.starts_with('$') && std::holds_alternative<std::string>(first.value_))
      paths->push_back(within + name);
  }
  for (const auto& [name, value] : object.object())
    ListTextPaths(value, StrCat(within, name, "."), paths);
}

// How many of the first objects have a member, and with what.
struct MemberUse {
  size_t strings = 0, weights = 0;
  size_t texts = 0;  // the strings, and if there are any, the numbers: a film may be called 300
  bool is_dumped = false;  // see HasDumpedMembers
};
using MemberUses = std::map<std::string, MemberUse>;

// `names` receives the members in the order of their first appearance.
MemberUses CountMembers(std::span<const std::string> values, std::vector<std::string>* names) {
  MemberUses uses;
  for (const std::string& value : values) {
    const bool is_dumped = HasDumpedMembers(value);
    for (const auto& [name, text, quoted_name] : MembersOf(value)) {
      if (!uses.contains(name)) names->push_back(name);
      MemberUse& use = uses[name];
      use.is_dumped |= is_dumped;
      use.strings += text.starts_with('"') ? 1 : 0;
      use.weights += IsFigure(text) || WeightOfJson(text).ok() ? 1 : 0;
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

// With the members of an item that are read although no field names them.
Fields WithOwnMembers(Fields fields, const MemberUses& uses) {
  if (fields.word.empty() && uses.contains("text")) {
    std::vector<std::string> own;
    for (const auto& [name, use] : uses) {
      const ItemMember* const member = FindItemMember(name);
      if (member != nullptr || name == "id") own.push_back(name);
      if (member != nullptr && fields.members[*member].empty() &&
          (member->is_tagged() ? use.is_dumped : *member == kValueMember))
        fields.members[*member] = {name};
    }
    fields = fields.WithUsualItemParts(own);
  }
  if (fields.word.empty())
    fields.word = uses.contains("text") ? "text" : uses.contains("word") ? "word" : "";
  if (fields.weight.empty() && uses.contains("weight")) fields.weight = "weight";
  return fields;
}

// Refuses a field that names a member which no object has, and lists the members that are not read.
void CheckMembers(std::span<const std::string> values, const MemberUses& uses,
                  const RecordRules& fields, ImportPlan* plan) {
  const std::vector<std::string> named = fields.Names();
  for (const auto& [name, use] : uses) {
    const auto names_it = [&name = name](std::string_view path) { return PathCovers(name, path); };
    const bool is_default =
        (name == "word" && fields.word.empty()) || name == "end" ||
        (name == "weight" && fields.weight.empty()) ||
        ((name == "value" || name == "blocked" || (name == kExpiresMember.name && use.is_dumped)) &&
         fields.empty());
    // Items name what they ignore as they are read.
    if (!is_default && std::ranges::none_of(named, names_it) &&
        !(plan->has_items && fields.word.empty()))
      plan->unread.push_back(name);
  }
  for (const std::string& path : named) {
    const bool exists = std::ranges::any_of(values, [&path](const std::string& value) {
      const auto member = FindMembers(MembersOf(value), path);
      return !member.ok() || !member->empty();
    });
    if (exists || uses.empty() || path == plan->layout.member) continue;
    if (path == fields.weight || path == fields.id)
      return void(plan->Refuse({StrCat("they have no member \"", path, '"')}));
    plan->remarks.push_back({StrCat("the first objects have no member \"", path, '"')});
  }
}

// Gives the plan its shape if the values are words, the API's items or patches, or items whose
// members the user has named without asking for a load of items.
void PlanEntries(std::span<const std::string> values, const ImportOptions& options,
                 ImportPlan* plan) {
  const RecordRules& given = options.given;
  plan->has_items = given.makes_items();
  if (given.patches && given.empty() && !given.merges) return void(plan->shape = Patches());
  RecordRules& fields = plan->shape.emplace<ApiEntries>(ApiEntries{given}).fields;
  fields.keeps_records = false;
  if (values.empty()) return;
  const auto has_word = [&](const std::string& value) {
    if (WordOfJson(value, fields.word, false).ok()) return true;
    const auto member = FindMember(value, fields.word);
    return plan->has_items && member.ok() && IsFigure(*member);
  };
  const MemberUses uses = CountMembers(values, &plan->members);
  const bool lacks_word = fields.word.empty() && !HoldsForFirstOrMost(values, has_word);
  const bool is_native = lacks_word && HoldsForFirstOrMost(values, LooksLikeItem);
  if (is_native) {
    plan->has_items = true;
    NameAsItems(plan);
  } else if (lacks_word) {
    fields.word = UsualMember(uses, values.size(), &MemberUse::strings, MatchWordName);
    if (fields.word.empty() && plan->has_items)
      fields.word = UsualMember(uses, values.size(), &MemberUse::texts, MatchWordName);
  }
  const bool needs_word = options.op == ImportOp::kAdd || fields.id.empty() || !lacks_word;
  if (!is_native && needs_word && !HoldsForFirstOrMost(values, has_word)) {
    plan->choice.lacks_text = true;
    return void(plan->Refuse({StrCat(
        "they have no string \"", fields.word.empty() ? R"(word" or "text)" : fields.word, '"')}));
  }
  if (fields.weight.empty() && !is_native && options.op != ImportOp::kDelete &&
      !uses.contains("weight"))
    fields.weight = UsualMember(uses, values.size(), &MemberUse::weights, MatchWeightName);
  const auto problem = [&fields](const std::string& value) {
    const Status status = EntryOfJson(value, fields).status();
    return status.code() == StatusCode::kInvalidWeight ? status : Status::Ok();
  };
  if (!HoldsForFirstOrMost(values, [&](const std::string& value) { return problem(value).ok(); })) {
    WeightColumn weights;
    for (const std::string& value : values)
      weights.Observe(JsonMember(value, fields.weight.empty() ? "weight" : fields.weight));
    return void(
        plan->Refuse(weights.Refusal("most weights are invalid: " + problem(values[0]).message())));
  }
  plan->shown = plan->has_items ? WithOwnMembers(fields, uses)
                                : Fields{fields.word == given.word ? "" : fields.word,
                                         fields.weight == given.weight ? "" : fields.weight};
  CheckMembers(values, uses, fields, plan);
  if (is_native && !plan->is_refused()) plan->members.clear();  // no other reading is offered
}

}  // namespace

void NameAsItems(ImportPlan* plan) {
  constexpr std::string_view kObjects = "objects";
  if (const size_t at = plan->name.find(kObjects); at != std::string::npos)
    plan->name.replace(at, kObjects.size(), "items");
}

ImportPlan PlanJsonValues(std::vector<std::string> values, const FileSample& sample,
                          ImportPlan plan) {
  std::erase_if(values, [](const std::string& value) { return ParseExportEnd(value); });
  if (!PlanRecords(values, sample, &plan)) PlanEntries(values, sample.options, &plan);
  if (!plan.choice.lacks_text || !plan.is_refused() || plan.choice.is_unfit || values.empty())
    return plan;
  const Result<JsonValue> first = ParseJson(values[0]);
  if (first.ok() && !(*first)["_source"].is_null()) {  // as elasticdump writes them
    plan.choice.suggested = {};
    return plan.Refuse(OfFilter("their records are in \"_source\"", "jq -c ._source"));
  }
  if (first.ok()) ListTextPaths(*first, "", &plan.text_paths);
  return plan;
}

}  // namespace trifecta
