// What a node counts about the results of its searches and about its query logs.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "net/api/result_kind.h"

namespace trifecta::daemon {

enum class QueryDrop : uint8_t { kNodeRate, kAddressRate, kNoLog, kFailed };
inline constexpr std::array<std::string_view, 4> kQueryDropNames = {"node_rate", "address_rate",
                                                                    "no_log", "failed"};
using QueryDrops = std::array<uint64_t, kQueryDropNames.size()>;

struct QueryStats {
  std::array<uint64_t, net::kResultTags.size()> results{};
  uint64_t written = 0;
  QueryDrops drops{};
};

}  // namespace trifecta::daemon
