#include "storage/import/value_shape.h"

#include <algorithm>
#include <vector>

#include "storage/base/letter_case.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

bool IsNumberOrBoolean(std::string_view json) {
  return json.substr(0, 1).find_first_of("-0123456789tf") == 0 && CheckJson(json).ok();
}

}  // namespace

void ValueShape::Types::Observe(std::string_view json) {
  has_strings |= json.starts_with('"');
  has_literals |= IsNumberOrBoolean(json);
}

std::string_view ValueShape::Types::Fit(std::string_view json) const {
  if (has_strings || !has_literals || !json.starts_with('"')) return json;
  const std::string_view bare = json.substr(1, json.size() - 2);
  return IsNumberOrBoolean(bare) ? bare : json;
}

void ValueShape::Observe(std::string_view value) {
  whole_.Observe(value);
  has_plain_values_ |= !value.empty() && !value.starts_with('{');
  for (const MemberText& member : MembersOf(value)) members_[member.name].Observe(member.value);
}

std::vector<std::string> ValueShape::Members() const {
  std::vector<std::string> names;
  for (const auto& [name, types] : members_) names.push_back(name);
  return names;
}

std::string ValueShape::Fit(std::string_view value, bool cells) const {
  if (!value.starts_with('{')) return std::string(cells ? whole_.Fit(value) : value);
  const std::vector<MemberText> given = MembersOf(value);
  JsonWriter json;
  json.BeginObject();
  for (const MemberText& member : given) {
    auto stored = members_.find(member.name);
    if (stored == members_.end()) {
      stored = std::ranges::find_if(members_, [&](const auto& one) {
        return IsSameName(one.first, member.name) &&
               std::ranges::count(given, one.first, &MemberText::name) == 0;
      });
    }
    const bool is_known = stored != members_.end();
    json.Key(is_known ? stored->first : member.name);
    json.Raw(is_known && cells ? stored->second.Fit(member.value) : member.value);
  }
  return json.EndObject().Take();
}

}  // namespace trifecta
