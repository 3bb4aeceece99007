// What the context of a search does to the score of an item (docs/search/context.md).
//
// Replicas must agree on every bit. The only floating-point steps are conversions and products,
// which IEEE 754 fixes.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>

#include "storage/relevance/grade.h"

namespace trifecta::storage {

inline constexpr size_t kBoostsMax = 32;
inline constexpr double kBoostMin = 0.001, kBoostMax = 1'000'000;

// The bits of a positive double are a monotonic log2, in which this is a doubling.
inline constexpr uint64_t kLogDoubling = uint64_t{1} << 52;
constexpr uint64_t LogOf(double number) { return std::bit_cast<uint64_t>(number); }
constexpr double NumberOfLog(uint64_t log) { return std::bit_cast<double>(log); }

// The score is divided by distance² + (2 km)² up to 1,024 km, and falls with the fourth root of the
// distance beyond. Returns the doublings over an item without a location.
constexpr uint64_t NearnessOf(uint64_t squared_chord) {
  constexpr uint64_t kKilometer = 168'536,
                     kBeyondAntipode = (uint64_t{1} << 62) + (uint64_t{1} << 42);
  constexpr auto kPenaltyOf = [](uint64_t square) {
    constexpr uint64_t kBend = LogOf(kKilometer * kKilometer * 1'024 * 1'024);
    const uint64_t log = LogOf(static_cast<double>(square + 4 * kKilometer * kKilometer));
    return log <= kBend ? log : kBend + (log - kBend) / 8;
  };
  return kPenaltyOf(kBeyondAntipode) - kPenaltyOf(std::min(squared_chord, kBeyondAntipode));
}

struct Lift {
  // From here on, two weights that do not fade may get the same lifted score.
  static constexpr uint64_t kDistinctWeightsEnd = uint64_t{1} << 46;

  uint64_t boost = LogOf(1);  // of the product of up to kBoostsMax factors
  uint64_t nearness = 0;

  // `graded` is a result of Grade::Apply, and keeps its level. Lifted keys have a scale of their
  // own, so a search lifts all of its keys or none.
  SortKey Apply(SortKey graded, const Decay& decay) const;
};

}  // namespace trifecta::storage
