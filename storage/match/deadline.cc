#include "storage/match/deadline.h"

namespace trifecta::storage {

bool Deadline::Check(size_t steps) {
  if (steps_left_ == 0) return false;
  if (budget_ != nullptr && !is_free_) budget_->Charge(kStepsPerCheck - steps_left_ + steps);
  const TimePoint now = std::chrono::steady_clock::now();
  const bool may_go_on = now < at_ && (budget_ == nullptr || budget_->AllowsMore(now));
  steps_left_ = may_go_on ? kStepsPerCheck : 0;
  return may_go_on;
}

bool Deadline::HoldMore(size_t bytes) {
  if (budget_ == nullptr) return true;
  if (!budget_->Hold(bytes - held_)) {
    steps_left_ = 0;
    return false;
  }
  held_ = bytes;
  return true;
}

}  // namespace trifecta::storage
