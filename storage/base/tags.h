// What a list of tags means as a filter: OR within a name, and AND between names.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

namespace trifecta {

inline std::string_view NameOfTag(std::string_view tag) { return tag.substr(0, tag.find('=')); }

// For one item. Searches group the filter once instead (storage/query/clause.h).
bool PassesTagFilter(const auto& tags, std::span<const std::string> filter) {
  return std::ranges::all_of(filter, [&](std::string_view wanted) {
    return std::ranges::any_of(tags, [&](std::string_view tag) {
      return NameOfTag(tag) == NameOfTag(wanted) && std::ranges::count(filter, tag) > 0;
    });
  });
}

}  // namespace trifecta
