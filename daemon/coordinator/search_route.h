// The routes by which searches are settled (search_router.h), for metrics.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace trifecta::daemon {

// kLocal waited for nothing, and kDigest for a round. No search takes kAgreement; its label stays.
enum class SearchRoute { kLocal, kDigest, kSets, kAgreement, kMerge };

// Both are indexed by SearchRoute.
inline constexpr std::array<std::string_view, 5> kSearchRouteNames = {"local", "digest", "sets",
                                                                      "agreement", "merge"};
using SearchCounts = std::array<uint64_t, kSearchRouteNames.size()>;

}  // namespace trifecta::daemon
