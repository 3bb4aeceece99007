// When a read must stop, checked by amortized polling: loops report their work, and the clock and
// the budget are consulted once per few thousand steps. An ordinary search finishes before that.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/status.h"
#include "storage/match/work_budget.h"

namespace trifecta::storage {

// One read, one thread.
class Deadline {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr TimePoint kNone = TimePoint::max();

  // A step is the work of matching one byte, about 10 ns. Visiting an entry or a trie node costs:
  static constexpr size_t kEntrySteps = 8;

  struct Limits {
    Limits(TimePoint time = kNone, std::shared_ptr<WorkBudget> work = nullptr)
        : at(time), budget(std::move(work)) {}

    TimePoint at;
    std::shared_ptr<WorkBudget> budget;  // may be null
  };

  explicit Deadline(TimePoint at = kNone) : at_(at) {}
  // The budget outlives it.
  explicit Deadline(WorkBudget* budget) : at_(kNone), budget_(budget) {}
  explicit Deadline(const Limits& limits) : at_(limits.at), budget_(limits.budget.get()) {}

  // Accounts for `steps` of work. Returns false once a limit is found to be exceeded.
  bool Spend(size_t steps) {
    if (steps < steps_left_) [[likely]] {
      steps_left_ -= steps;
      return true;
    }
    return Check(steps);
  }

  // Accounts for reading or copying an item. ItemMatcher counts the steps of matching it.
  bool SpendOnItem(std::string_view body) { return Spend(kItemSteps + SearchedBytesOf(body) / 8); }

  // Accounts for `bytes` of memory in all, which stay charged until Release or the end of the
  // request. If the node has no room for them, it returns false, as Spend does from then on.
  bool Hold(size_t bytes) { return bytes <= held_ + kUnheldBytes || HoldMore(bytes); }
  void Release() {
    if (held_ > 0) budget_->Release(std::exchange(held_, 0));
  }

  bool has_limited_budget() const { return budget_ != nullptr && budget_->is_limited(); }

  // While this is set, work is not charged to the budget. The other limits still hold.
  void set_free(bool is_free) { is_free_ = is_free; }

  // The result of a read that was stopped. Whoever gave it a budget asks that for the cause.
  static Status Exceeded() {
    return {StatusCode::kTimeout,
            "read timed out: it did not finish before the deadline; narrow the query or raise the "
            "timeout"};
  }

 private:
  static constexpr size_t kStepsPerCheck = 4'096, kItemSteps = 100, kUnheldBytes = 8 << 10;

  bool Check(size_t steps);
  bool HoldMore(size_t bytes);

  TimePoint at_;
  WorkBudget* budget_ = nullptr;
  bool is_free_ = false;
  size_t steps_left_ = kStepsPerCheck, held_ = 0;
};

}  // namespace trifecta::storage
