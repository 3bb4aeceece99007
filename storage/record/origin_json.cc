#include "storage/record/origin_json.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/edit_sources.h"
#include "storage/record/named_details.h"

namespace trifecta {
namespace {

using OriginFlag = std::pair<std::string_view, Origin::Flag>;
constexpr OriginFlag kOriginFlags[] = {{"value", Origin::kValueIsRecord},
                                       {"row", Origin::kRow},
                                       {"searched_text", Origin::kSearchedText},
                                       {"searched_aliases", Origin::kSearchedAliases},
                                       {"searched_details", Origin::kSearchedDetails},
                                       {"cut", Origin::kCutDetails}};

bool ReadOriginList(std::string_view json, bool has_edits, std::vector<std::string>* list) {
  const Result<JsonValue> given = ParseJson(json);
  if (!given.ok() || !json.starts_with('[')) return false;
  size_t bytes = 0;
  for (const JsonValue& one : given->array()) {
    const std::string_view name = one.string();
    const bool is_valid = has_edits && name.find_first_of("+-") == 0
                              ? ValidateTag(name.substr(1)).ok()
                              : (has_edits && name.find_first_of("=#") == 0 && name.size() > 1) ||
                                    name == "text" || name == "weight" ||
                                    FindItemMember(name) != nullptr;
    bytes += name.size();
    if (!is_valid || bytes > kEditBytesMax) return false;
    if (std::ranges::count(*list, name) == 0) list->emplace_back(name);
  }
  return true;
}

bool ReadOriginSources(std::string_view json, std::vector<std::string>* sources) {
  const Result<JsonValue> given = ParseJson(json);
  if (!given.ok() || !json.starts_with('[')) return false;
  size_t bytes = 0;
  for (const JsonValue& one : given->array()) {
    const std::string_view source = one.string(), role = RoleOfSource(source);
    bytes += 1 + source.size();
    if (std::ranges::count(kSourceRoles, role) == 0 || source.size() < role.size() + 2 ||
        bytes > kSourceBytesMax)
      return false;
    sources->emplace_back(source);
  }
  return true;
}

bool ReadOriginMember(const MemberText& member, Origin* origin) {
  if (member.name == "edited") return ReadOriginList(member.value, true, &origin->edited);
  if (member.name == "failed") return ReadOriginList(member.value, false, &origin->failed);
  if (member.name == "sources")
    return member.value == "null" || ReadOriginSources(member.value, &origin->sources.emplace());
  // The details and the numbers themselves store these.
  if (member.name == kPrivateDetailsName || member.name == kOnlyEndsName) {
    const auto is_string = [](std::string_view one) {
      return WithoutJsonSpace(one).starts_with('"');
    };
    return member.value.starts_with('[') && std::ranges::all_of(JsonParts(member.value), is_string);
  }
  if (member.name == "weight") {
    origin->weight = ParseDecimal<uint64_t>(member.value).value_or(kNoWeight);
    return origin->weight <= kWeightMax;
  }
  const auto* const flag = std::ranges::find(kOriginFlags, member.name, &OriginFlag::first);
  if (flag == std::end(kOriginFlags)) return false;
  origin->Set(flag->second, member.value == "true");
  return member.value == "true" || member.value == "false";
}

}  // namespace

std::string OriginJson(const Origin& origin, std::span<const std::string_view> private_details,
                       std::span<const std::string_view> only_ends) {
  std::string json;
  for (const auto& [name, flag] : kOriginFlags) {
    if (origin.Has(flag)) StrAppend(&json, ",\"", name, "\":true");
  }
  for (const auto& [name, list] :
       {std::pair(kPrivateDetailsName, private_details), std::pair(kOnlyEndsName, only_ends)}) {
    if (!list.empty()) AppendJsonStrings(&json.append(StrCat(",\"", name, "\":")), list);
  }
  if (origin.weight != 0) StrAppend(&json, R"(,"weight":)", origin.weight);
  if (!origin.edited.empty()) AppendJsonStrings(&json.append(R"(,"edited":)"), origin.edited);
  if (!origin.failed.empty()) AppendJsonStrings(&json.append(R"(,"failed":)"), origin.failed);
  if (origin.sources) AppendJsonStrings(&json.append(R"(,"sources":)"), *origin.sources);
  return json.replace(0, 1, "{") + '}';
}

Result<Origin> ParseOrigin(std::string_view json) {
  Origin origin;
  for (const MemberText& member : MembersOf(json)) {
    if (ReadOriginMember(member, &origin)) continue;
    return Status(StatusCode::kInvalidItem,
                  StrCat("\"origin\" has an unknown or invalid member ", member.quoted_name,
                         "; send it as an export has it, or omit it"));
  }
  return origin;
}

}  // namespace trifecta
