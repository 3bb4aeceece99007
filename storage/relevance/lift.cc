#include "storage/relevance/lift.h"

#include "storage/base/uint128.h"

namespace trifecta::storage {
namespace {

// No product of boosts is lower. The lifted scores of a level then span 1,050 doublings.
constexpr uint64_t kLeastBoostLog = LogOf(0x1p-320);
constexpr uint64_t kLiftedScale = 16;

// LogOf is linear between powers of two, which would turn a factor of 3 into 2.83.
uint64_t ExactLog(uint64_t log) {
  constexpr uint64_t kLastDigit = kLogDoubling >> 20;
  double mantissa = NumberOfLog(LogOf(1) + log % kLogDoubling);
  log -= log % kLogDoubling;
  for (uint64_t digit = kLogDoubling / 2; digit >= kLastDigit && mantissa > 1; digit /= 2) {
    mantissa *= mantissa;
    if (mantissa < 2) continue;
    mantissa /= 2;
    log += digit;
  }
  return log;
}

}  // namespace

SortKey Lift::Apply(SortKey graded, const Decay& decay) const {
  if (decay.doubling() != 0) {
    const Uint128 doublings = ExactLog(boost) - kLeastBoostLog + nearness;
    graded.score += static_cast<uint64_t>(doublings * decay.doubling() / kLogDoubling);
    return graded;
  }
  const uint64_t own = (graded.score - LogOf(1)) % kScorePerEighth;
  const uint64_t boosted = LogOf(NumberOfLog(LogOf(1) + own) * NumberOfLog(boost));
  graded.score = graded.score - own + (boosted - kLeastBoostLog + nearness) / kLiftedScale;
  return graded;
}

}  // namespace trifecta::storage
