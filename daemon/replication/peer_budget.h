// How a request's budget of work extends to replicas. A ranked search names the steps that the
// replica may spend, or 0 for any. The replica reports what it has spent, or refuses with
// kOverBudget.
#pragma once

#include <cstdint>
#include <memory>

#include "storage/query/match_counts.h"
#include "storage/query/search_plan.h"

namespace trifecta::replication {

// At the coordinator.

inline uint64_t BudgetForPeer(const storage::SearchPlan& plan) {
  return plan.deadline.budget == nullptr ? 0 : plan.deadline.budget->Share();
}

// Fails if the node has no memory for the reply's page. The search must then end at once, or it
// would keep the page while it waits for other replicas.
inline Status ChargeForPeer(const storage::SearchPlan& plan, uint64_t spent,
                            const storage::Page& page) {
  if (plan.deadline.budget == nullptr) return Status::Ok();
  plan.deadline.budget->Charge(spent);
  size_t bytes = page.counts() == nullptr ? 0 : page.counts()->bytes();
  for (size_t i = 0; i < page.size(); ++i) bytes += page.state(i).value.size();
  return plan.deadline.budget->Hold(bytes) ? Status::Ok() : storage::Deadline::Exceeded();
}

// After kOverBudget. Ends the request's other searches too, and returns the status of this one.
inline Status ExhaustBudget(const storage::SearchPlan& plan) {
  if (plan.deadline.budget != nullptr) plan.deadline.budget->Exhaust();
  return storage::Deadline::Exceeded();
}

// At the replica.

// The work and the memory of one search.
class PeerBudget {
 public:
  // `pool` may be null.
  PeerBudget(uint64_t steps, MemoryPool* pool)
      : is_limited_(steps != 0), memory_(pool), work_(steps, 1, {}, &memory_) {}

  // Valid while this exists.
  storage::Deadline::Limits Until(storage::Deadline::TimePoint time) {
    return {time, std::shared_ptr<storage::WorkBudget>(std::shared_ptr<void>(), &work_)};
  }
  uint64_t spent() const { return is_limited_ ? work_.spent() : 0; }
  bool is_exhausted() const { return work_.is_exhausted(); }
  // The search's status, or the cause for which it was stopped.
  Status Explain(const Status& status) const {
    return memory_.is_refused() ? MemoryClaim::Refusal() : status;
  }

 private:
  const bool is_limited_;
  MemoryClaim memory_;
  storage::WorkBudget work_;
};

}  // namespace trifecta::replication
