#include "net/api/rule_list.h"

#include <algorithm>
#include <span>

#include "storage/base/group_id.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool AppendRuleMember(const JsonValue& json, std::vector<std::string>* group) {
  group->emplace_back(json.string());
  return std::holds_alternative<std::string>(json.value_) &&
         !json.string().starts_with(kGroupIdMark);
}

bool AppendRuleMembers(const JsonValue& json, std::vector<std::string>* group) {
  for (const JsonValue& member : json.array()) {
    if (!AppendRuleMember(member, group)) return false;
  }
  return std::holds_alternative<JsonValue::Array>(json.value_);
}

}  // namespace

std::string RuleList::Json(const RuleGroups& groups) const {
  std::string json = StrCat("{\"", name, "\":[");
  for (const auto& group : groups) {
    if (json.back() != '[') json += ',';
    if (*this == kPinList) {
      AppendJsonString(&json.append(R"({"query":)"), group.front());
      AppendJsonStrings(&json.append(R"(,"ids":)"), std::span(group).subspan(1));
      json += '}';
    } else if (*this == kBlockedTermList) {
      AppendJsonString(&json, group.front());
    } else {
      AppendJsonStrings(&json, WithoutId(group));
    }
  }
  if (*this != kSynonymList || std::ranges::none_of(groups, HasId)) return json + "]}";
  std::vector<std::string_view> ids(groups.size());
  std::ranges::transform(groups, ids.begin(), IdOfGroup);
  AppendJsonStrings(&json.append(R"(],"ids":)"), ids);
  return json + '}';
}

Result<RuleGroups> RuleList::Parse(const JsonValue& object) const {
  const bool has_pins = *this == kPinList, has_terms = *this == kBlockedTermList;
  const Status invalid(StatusCode::kInvalidCollection,
                       StrCat(name, " must be an array of ",
                              has_pins    ? "objects with only a query and ids, all strings"
                              : has_terms ? "strings"
                                          : "arrays of strings",
                              ", such as ", example));
  if (!std::holds_alternative<JsonValue::Array>(object[name].value_)) return invalid;
  RuleGroups groups;
  for (const JsonValue& rule : object[name].array()) {
    std::vector<std::string>* const group = &groups.emplace_back();
    if (!has_pins) {
      if (!(has_terms ? AppendRuleMember : AppendRuleMembers)(rule, group)) return invalid;
    } else if (rule.object().size() != 2 || !AppendRuleMember(rule["query"], group) ||
               !AppendRuleMembers(rule["ids"], group)) {
      return invalid.WithContext(StrCat(group_noun, ' ', groups.size()));
    }
  }
  if (object["ids"].is_null()) return groups;
  std::vector<std::string> ids;
  if (*this != kSynonymList || !AppendRuleMembers(object["ids"], &ids) ||
      ids.size() != groups.size())
    return Status(invalid.code(), "ids must have a string for each group of synonyms");
  for (size_t i = 0; i < ids.size(); ++i) {
    if (!ids[i].empty()) groups[i].push_back(kGroupIdMark + ids[i]);
  }
  return groups;
}

}  // namespace trifecta::net
