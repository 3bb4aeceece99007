// The routes by which searches are settled (search_router.h), for metrics.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace trifecta::daemon {

// kLocal waited for nothing, and kDigest for a round.
enum class SearchRoute { kLocal, kDigest, kSets, kMerge };

// Both are indexed by SearchRoute.
inline constexpr std::array<std::string_view, 4> kSearchRouteNames = {"local", "digest", "sets",
                                                                      "merge"};
using SearchCounts = std::array<uint64_t, kSearchRouteNames.size()>;

}  // namespace trifecta::daemon
