#include "storage/base/position.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <numbers>

#include "storage/base/uint128.h"

namespace trifecta {
namespace {

constexpr int64_t kRightAngle = int64_t{90} * Location::kDegree;
constexpr int64_t kMetersToAntipode = 20'015'114;  // by the mean radius

// `angle` is at most two right angles either way. The result has 31 bits of fraction.
int64_t FixedSine(int64_t angle) {
  constexpr unsigned kFractionBits = 60;
  constexpr uint64_t kOne = uint64_t{1} << kFractionBits;
  constexpr uint64_t kRadiansPerUnit = 2'160'612'962'779'783'725;  // with 90 bits of fraction
  const auto times = [](uint64_t a, uint64_t b) {
    return static_cast<uint64_t>(Uint128{a} * b >> kFractionBits);
  };
  const auto acute =
      static_cast<uint64_t>(std::min(std::abs(angle), 2 * kRightAngle - std::abs(angle)));
  const auto x = static_cast<uint64_t>(Uint128{acute} * kRadiansPerUnit >> 30);
  const uint64_t square = times(x, x);
  uint64_t series = kOne;  // Taylor's, by Horner's rule
#pragma GCC unroll 7
  for (uint64_t power = 15; power > 1; power -= 2)
    series = kOne - times(square / (power * (power - 1)), series);
  const auto sine = static_cast<int64_t>((times(x, series) + (kOne >> 32)) >> (kFractionBits - 31));
  return angle < 0 ? -sine : sine;
}

int64_t FixedCosine(int64_t angle) { return FixedSine(kRightAngle - std::abs(angle)); }

}  // namespace

Position Position::Of(std::optional<Location> location) {
  if (!location) return {};
  constexpr int64_t kOne = int64_t{2} * kRadius;
  const auto axis = [](int64_t a, int64_t b) {
    return static_cast<int32_t>(std::min<int64_t>(a * b / (2 * kOne), kRadius - 1));
  };
  const int64_t parallel = FixedCosine(location->lat);
  return {{axis(parallel, FixedCosine(location->lon)), axis(parallel, FixedSine(location->lon)),
           axis(kOne, FixedSine(location->lat))}};
}

uint64_t SquaredChordWithin(uint32_t meters) {
  if (meters >= kMetersToAntipode) return UINT64_MAX;
  const int64_t chord =
      FixedSine((int64_t{2} * meters + 1) * kRightAngle / (2 * kMetersToAntipode));
  return static_cast<uint64_t>(chord * chord);
}

uint64_t MetersBetween(const Position& a, const Position& b) {
  const Position antipode{{-b.axes[0], -b.axes[1], -b.axes[2]}};
  const double half_angle =
      std::atan2(std::sqrt(SquaredChord(a, b)), std::sqrt(SquaredChord(a, antipode)));
  return static_cast<uint64_t>(std::llround(2 * half_angle / std::numbers::pi * kMetersToAntipode));
}

}  // namespace trifecta
