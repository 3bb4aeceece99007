#include "net/table/fields.h"

#include <algorithm>

#include "net/table/column_names.h"
#include "storage/base/text.h"

namespace trifecta::net {

bool Fields::has_item_parts() const {
  const auto is_named = [this](const auto& one) {
    return one != kValueMember && !members[one].empty();
  };
  return !id.empty() || std::ranges::any_of(kItemMembers, is_named);
}

std::vector<std::string> Fields::Names() const {
  std::vector<std::string> names = {word, weight == kNoWeightField ? "" : weight, id};
  for (const ItemMember& member : kItemMembers) {
    for (const std::string& field : members[member]) names.emplace_back(FieldPath(member, field));
  }
  std::erase_if(names, [](const auto& name) { return name.empty() || ParseDecimal<size_t>(name); });
  return names;
}

Fields Fields::WithUsualItemParts(std::span<const std::string> names) const {
  Fields all = *this;
  all.members[kValueMember].clear();  // a field that is kept in the value still has its usual role
  const std::vector<std::string> named = all.Names();
  all.members[kValueMember] = values();
  if (id.empty()) all.id = FindIdName(names);
  for (const ItemMember& member : kItemMembers) {
    const auto* const usual = std::ranges::find_if(member.usual_columns, [names](auto name) {
      return !name.empty() && !FindName(names, name).empty();
    });
    if (usual == member.usual_columns.end() || only_named[member] ||
        !FindName(named, *usual).empty())
      continue;
    all.members[member].insert(all.members[member].begin(),
                               StrCat(member == kTagsMember ? "=" : "", FindName(names, *usual)));
  }
  return all;
}

}  // namespace trifecta::net
