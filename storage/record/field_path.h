// The names and paths of a record's members. A path such as maker.email leads through objects and
// arrays, or is the name of one member. Letter case does not matter, and * is every path.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/letter_case.h"

namespace trifecta {

inline constexpr std::string_view kEveryPath = "*";

// The one of `names` that is the same as `name`; empty if there is none.
std::string_view FindName(std::span<const std::string> names, std::string_view name);

// The names of an input's columns or members, each with the name that it is read under.
using Renames = std::vector<std::pair<std::string, std::string>>;
std::string_view Renamed(const Renames& renames, std::string_view name);
// Any text other than a JSON object stays as it is.
std::string WithMembersRenamed(const Renames& renames, std::string_view json);

// Whether `inner` is `outer`, or lies below it.
bool PathCovers(std::string_view outer, std::string_view inner);
bool AnyCovers(std::span<const std::string> outers, std::string_view inner);
// Whether one of `paths` covers `path`, or lies below it.
bool AnyOverlaps(std::span<const std::string> paths, std::string_view path);

// Paths by their letters, each with a final dot. A name is looked up in one pass over its own
// letters, however many paths there are.
class PathSet {
 public:
  // Stands for an object of the record. It is the node at which the names of its members begin, or
  // says that the paths cover all of them, or none.
  using Place = uint32_t;
  static constexpr Place kCovered = UINT32_MAX, kUntouched = 0;

  explicit PathSet(std::span<const std::string> paths = {});

  // The valid `json` without the members that the paths cover. It lies at the path `at` of its
  // record.
  std::string RemoveFrom(std::string_view json, std::string_view at = {}) const;
  // The place of a member's value. The name may have dots.
  Place Below(Place place, std::string_view name) const;

 private:
  static constexpr Place kRoot = 1;
  struct Node {
    wchar_t letter = 0;
    Place child = kUntouched, sibling = kUntouched;
    bool ends_path = false;
  };

  Place ChildOf(Place place, wchar_t letter) const;

  std::vector<Node> nodes_ = std::vector<Node>(kRoot + 1);
};

inline std::string WithoutPaths(std::string_view json, std::span<const std::string> paths,
                                std::string_view at = {}) {
  return PathSet(paths).RemoveFrom(json, at);
}

}  // namespace trifecta
