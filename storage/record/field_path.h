// The names and paths of a record's members. A path such as maker.email leads through objects and
// arrays, or is the name of one member. Letter case does not matter, and * is every path.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "storage/base/letter_case.h"

namespace trifecta {

inline constexpr std::string_view kEveryPath = "*";

// The one of `names` that is the same as `name`; empty if there is none.
std::string_view FindName(std::span<const std::string> names, std::string_view name);

// Whether `inner` is `outer`, or lies below it.
bool PathCovers(std::string_view outer, std::string_view inner);
bool AnyCovers(std::span<const std::string> outers, std::string_view inner);
// Whether one of `paths` covers `path`, or lies below it.
bool AnyOverlaps(std::span<const std::string> paths, std::string_view path);

// The valid `json` without the members that `paths` cover. It lies at the path `at` of its record.
std::string WithoutPaths(std::string_view json, std::span<const std::string> paths,
                         std::string_view at = {});

}  // namespace trifecta
