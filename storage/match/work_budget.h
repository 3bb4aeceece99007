// The work that the searches of one request may do together, in the steps of Deadline. It ends
// early if nobody waits for the response.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

namespace trifecta::storage {

// Thread-safe.
class WorkBudget {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::nanoseconds kStepTime{10};
  static constexpr uint64_t kUnlimited = 0;

  // `has_left` is asked often, by any thread that works for the request.
  explicit WorkBudget(uint64_t steps, size_t searches = 1,
                      std::function<bool(TimePoint now)> has_left = {})
      : steps_(steps), searches_(searches), has_left_(std::move(has_left)) {}

  void Charge(uint64_t steps) { spent_ += steps; }
  void Exhaust() { Charge(steps_ + 1); }
  // Whether work may go on. Once false, it stays so.
  bool AllowsMore(TimePoint now) {
    if (is_exhausted() || is_abandoned_) return false;
    if (has_left_ && has_left_(now)) is_abandoned_ = true;
    return !is_abandoned_;
  }
  // What one search may spend on another node, where it cannot see what the others spend.
  uint64_t Share() const {
    if (steps_ == kUnlimited) return kUnlimited;
    return std::max<uint64_t>(1, (steps_ - std::min(steps_, spent())) / searches_);
  }

  uint64_t spent() const { return spent_; }
  bool is_exhausted() const { return steps_ != kUnlimited && spent_ > steps_; }
  bool is_abandoned() const { return is_abandoned_; }

 private:
  const uint64_t steps_;
  const size_t searches_;
  const std::function<bool(TimePoint)> has_left_;
  std::atomic<uint64_t> spent_ = 0;
  std::atomic<bool> is_abandoned_ = false;
};

}  // namespace trifecta::storage
