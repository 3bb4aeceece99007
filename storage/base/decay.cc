#include "storage/base/decay.h"

#include <algorithm>
#include <cmath>

#include "storage/base/entry.h"

namespace trifecta {
namespace {

// A tick is a microsecond, but longer for half-lives above 100 days: the 53 half-lives of the
// greatest count must fit a weight.
constexpr double kTicksPerHalfLifeMax = uint64_t{1} << 43;

uint64_t NearestWeight(double weight) {
  return static_cast<uint64_t>(std::clamp(std::round(weight), 0.0, double{kWeightMax}));
}

}  // namespace

Decay::Decay(uint32_t half_life_seconds) {
  if (half_life_seconds == 0) return;
  ticks_per_half_life_ = std::min(half_life_seconds * 1e6, kTicksPerHalfLifeMax);
  ticks_per_millisecond_ = ticks_per_half_life_ / (half_life_seconds * 1e3);
}

uint64_t Decay::CountOf(uint64_t weight, uint64_t now) const {
  if (ticks_per_half_life_ == 0 || weight == 0) return weight;
  const double ticks = std::round(static_cast<double>(now) * ticks_per_millisecond_);
  return NearestWeight(std::exp2((static_cast<double>(weight) - ticks) / ticks_per_half_life_));
}

uint64_t Decay::Add(uint64_t weight, uint64_t count, uint64_t now) const {
  if (ticks_per_half_life_ == 0 || count == 0) return weight + std::min(count, kWeightMax - weight);
  const double ticks = std::round(static_cast<double>(now) * ticks_per_millisecond_);
  const double half_lives = (static_cast<double>(weight) - ticks) / ticks_per_half_life_;
  // After the clock was set back by many half-lives, the old count would overflow a double.
  const double before = weight == 0 ? 0 : std::exp2(std::min(half_lives, 64.0));
  const double sum = std::log2(before + static_cast<double>(count));
  return std::max(std::min(weight + 1, kWeightMax),
                  NearestWeight(ticks + std::round(sum * ticks_per_half_life_)));
}

}  // namespace trifecta
