#include "storage/record/known_members.h"

#include "storage/base/text.h"
#include "storage/record/entry_member.h"
#include "storage/record/origin_json.h"

namespace trifecta {
namespace {

// `value_of` gives the value to keep for a member, or "" if the member is unknown.
std::string FilterMembers(std::string_view object, std::string* first_unknown,
                          const auto& value_of) {
  std::string json;
  for (const MemberText& member : MembersOf(object)) {
    const std::string value = value_of(member);
    if (!value.empty()) StrAppend(&json, ',', member.quoted_name, ':', value);
    if (value.empty() && first_unknown->empty()) *first_unknown = member.quoted_name;
  }
  return json.replace(0, 1, "{") + '}';
}

}  // namespace

std::optional<KnownMembers> WithoutUnknownMembers(std::string_view text, bool is_item) {
  if (!CheckJson(text).ok()) return std::nullopt;
  KnownMembers known;
  const auto of_origin = [](const MemberText& member) {
    const bool is_known = ParseOrigin(StrCat('{', member.quoted_name, ':', member.value, '}')).ok();
    return std::string(is_known ? member.value : "");
  };
  known.json = FilterMembers(text, &known.first_unknown, [&](const MemberText& member) {
    if (std::ranges::count(NamesOfEntry(is_item), member.name) == 0) return std::string();
    return member.name == "origin" && member.value.starts_with('{')
               ? FilterMembers(member.value, &known.first_unknown, of_origin)
               : std::string(member.value);
  });
  if (known.first_unknown.empty()) return std::nullopt;
  return known;
}

}  // namespace trifecta
