#include "daemon/coordinator/write_pace.h"

#include <algorithm>

namespace trifecta::daemon {

void WritePace::Began(size_t group, Clock::time_point now) {
  under_way_ += group;
  began_ = now;
  expected_ = 0;
}

void WritePace::Stored(size_t group, size_t waiting) {
  expected_ = group < kLargeGroup ? 0 : group + waiting;
}

void WritePace::Ended(size_t group, Clock::time_point now) {
  under_way_ -= group;
  gathers_until_ =
      now + std::clamp<Clock::duration>(2 * (now - began_), kReturnTimeMin, kReturnTimeMax);
}

WritePace::Clock::time_point WritePace::BeginAt(size_t waiting) const {
  if (under_way_ >= kLargeGroup) return began_ + kPatience;
  return waiting < expected_ ? gathers_until_ : Clock::time_point::min();
}

}  // namespace trifecta::daemon
