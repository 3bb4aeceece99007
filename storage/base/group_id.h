// The id that a group of synonyms may have.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta {

// A group of synonyms may end with this mark and an id, by which Algolia's routes replace it. No
// member has a control character. DO NOT CHANGE: it is stored.
inline constexpr char kGroupIdMark = '\x1f';

// Empty if it has none.
inline std::string_view IdOfGroup(const std::vector<std::string>& group) {
  const bool has_id = !group.empty() && group.back().starts_with(kGroupIdMark);
  return has_id ? std::string_view(group.back()).substr(1) : "";
}
inline std::span<const std::string> WithoutId(const std::vector<std::string>& group) {
  return std::span(group).first(group.size() - (IdOfGroup(group).empty() ? 0 : 1));
}
inline bool HasId(const std::vector<std::string>& group) { return !IdOfGroup(group).empty(); }

}  // namespace trifecta
