#include "net/table/fields.h"

#include <algorithm>

#include "net/table/column_names.h"
#include "storage/base/text.h"

namespace trifecta::net {

std::vector<std::string> Fields::Names() const {
  std::vector<std::string> names = {word, weight == kNoWeightField ? "" : weight, id};
  names.insert(names.end(), aliases.begin(), aliases.end());
  names.insert(names.end(), values.begin(), values.end());
  for (const std::string& tag : tags) names.push_back(tag.substr(tag.find('=') + 1));
  std::erase_if(names, [](const auto& name) { return name.empty() || ParseDecimal<size_t>(name); });
  return names;
}

Fields Fields::WithUsualItemParts(std::span<const std::string> names) const {
  Fields all = *this;
  all.values.clear();  // a field that is kept in the value still has its usual role
  const std::vector<std::string> named = all.Names();
  all.values = values;
  const auto unnamed = [&](std::string_view usual) {
    return FindName(named, usual).empty() ? FindName(names, usual) : "";
  };
  if (id.empty()) all.id = FindIdName(names);
  if (const auto name = unnamed("aliases"); usual_aliases && !name.empty()) {
    all.aliases.emplace(all.aliases.begin(), name);
  }
  const std::string_view tags_name = FindName(names, "tags").empty() ? "_tags" : "tags";
  if (const auto name = unnamed(tags_name); usual_tags && !name.empty()) {
    all.tags.insert(all.tags.begin(), StrCat("=", name));
  }
  return all;
}

}  // namespace trifecta::net
