// A location as a point in space, where distances know no pole and no date line.
//
// Replicas must agree on every bit, and indexes store positions. So all of this but MetersBetween
// is integer arithmetic, which math libraries and fused operations cannot change.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "storage/base/location.h"

namespace trifecta {

struct Position {
  static constexpr int32_t kRadius = 1 << 30;  // of the earth, so a unit is 6 mm

  std::array<int32_t, 3> axes{};  // all 0 without a location; otherwise below kRadius

  static Position Of(std::optional<Location> location);
  bool is_set() const { return (axes[0] | axes[1] | axes[2]) != 0; }
};

// Of the straight line between two positions.
inline uint64_t SquaredChord(const Position& a, const Position& b) {
  uint64_t sum = 0;
  for (size_t axis = 0; axis < a.axes.size(); ++axis) {
    const auto difference = static_cast<uint64_t>(int64_t{a.axes[axis]} - b.axes[axis]);
    sum += difference * difference;
  }
  return sum;
}

// The greatest one of the positions whose distance, once it is rounded, is at most `meters`.
uint64_t SquaredChordWithin(uint32_t meters);

// Along the surface, rounded. Only for display.
uint64_t MetersBetween(const Position& a, const Position& b);

}  // namespace trifecta
