// Checks that the writes, increments and lookups of one key have an order that respects real time.
//
// Every write has a unique value, so each result names the write that it descends from: its
// lineage. Lineages must not interleave (Gibbons and Korach, 1997). Within one, increments by 1
// return distinct weights, weights never fall, and no weight exceeds the increments begun so far.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace trifecta::sim {

struct KeyEvent {
  enum Kind : uint8_t { kWrite, kIncrement, kRead };
  static constexpr uint64_t kUnknown = UINT64_MAX;

  Kind kind = kRead;
  uint64_t begin = 0;
  uint64_t end = kUnknown;  // if the outcome is unknown, it may take effect at any time
  std::optional<std::string> lineage{};  // none: an increment that may belong to any
  uint64_t weight = 0;  // written or returned; a lineage without a write starts at 0
};

// Describes a violation, or returns "".
std::string CheckKeyOrder(std::span<const KeyEvent> events);

}  // namespace trifecta::sim
