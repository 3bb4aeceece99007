// The work that the searches of one request may do together, in the steps of Deadline. It ends
// early if nobody waits for the response, or if the request is refused memory.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "storage/base/memory_pool.h"

namespace trifecta::storage {

// Thread-safe.
class WorkBudget {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::nanoseconds kStepTime{10};
  static constexpr uint64_t kUnlimited = 0;

  // `has_left` is asked often, by any thread that works for the request. `memory` may be null.
  explicit WorkBudget(uint64_t steps, size_t searches = 1,
                      std::function<bool(TimePoint now)> has_left = {},
                      MemoryClaim* memory = nullptr)
      : steps_(steps), searches_(searches), has_left_(std::move(has_left)), memory_(memory) {}

  void Charge(uint64_t steps) { spent_ += steps; }
  void Exhaust() { Charge(steps_ + 1); }
  // As MemoryClaim::Grow and Shrink.
  bool Hold(size_t bytes) { return memory_ == nullptr || memory_->Grow(bytes); }
  void Release(size_t bytes) {
    if (memory_ != nullptr) memory_->Shrink(bytes);
  }
  // Whether work may go on. Once false, it stays so.
  bool AllowsMore(TimePoint now) {
    if (is_exhausted() || is_abandoned_ || is_out_of_memory()) return false;
    if (has_left_ && has_left_(now)) is_abandoned_ = true;
    return !is_abandoned_;
  }
  // What one search may spend on another node, where it cannot see what the others spend.
  uint64_t Share() const {
    if (steps_ == kUnlimited) return kUnlimited;
    return std::max<uint64_t>(1, (steps_ - std::min(steps_, spent())) / searches_);
  }

  uint64_t spent() const { return spent_; }
  bool is_limited() const { return steps_ != kUnlimited; }
  bool is_exhausted() const { return is_limited() && spent_ > steps_; }
  // Work that a response can do without ends here, and leaves the rest for the response.
  bool is_half_spent() const { return is_limited() && spent_ > steps_ / 2; }
  bool is_quarter_spent() const { return is_limited() && spent_ > steps_ / 4; }
  bool is_abandoned() const { return is_abandoned_; }
  bool is_out_of_memory() const { return memory_ != nullptr && memory_->is_refused(); }

 private:
  const uint64_t steps_;
  const size_t searches_;
  const std::function<bool(TimePoint)> has_left_;
  MemoryClaim* const memory_;
  std::atomic<uint64_t> spent_ = 0;
  std::atomic<bool> is_abandoned_ = false;
};

}  // namespace trifecta::storage
