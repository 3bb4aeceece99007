// Runs the anti-entropy sessions that daemon/repair/anti_entropy.h schedules.
#pragma once

#include "daemon/cluster/maintenance_parts.h"
#include "daemon/repair/anti_entropy.h"
#include "storage/base/clock.h"
#include "storage/base/random.h"

namespace trifecta::daemon {

// Thread-safe.
class AntiEntropyTask {
 public:
  explicit AntiEntropyTask(const MaintenanceParts& parts)
      : parts_(parts), schedule_({parts.store, parts.digests, parts.dead}, RandomSeed()) {}

  // Runs at most one session, and returns when the next is due.
  net::Millis Step() {
    const replication::ViewPtr view = parts_.gate->view();
    MutexLock lock(&mutex_);
    if (const auto session = schedule_.Next(view, parts_.clock->WallMilliseconds(), NowMillis())) {
      lock.Unlock();
      parts_.runner->RunToEnd(session);
      if (!session->done()) return replication::kNever;  // the runner has stopped
      lock.Lock();
      schedule_.OnEnded(*session);
    }
    return schedule_.next_due();
  }

  // The wall-clock time up to which this node and all of its peers agree; 0 if unknown.
  uint64_t EqualAt(const replication::ClusterView& view) const {
    MutexLock lock(&mutex_);
    return schedule_.EqualAt(view, parts_.clock->WallMilliseconds()).value_or(0);
  }

  // The time since then; kNever if unknown.
  net::Millis Lag() const {
    const uint64_t equal_at = EqualAt(*parts_.gate->view()), now = parts_.clock->WallMilliseconds();
    return equal_at == 0 || equal_at > now ? replication::kNever : now - equal_at;
  }

  replication::AntiEntropyStats stats() const {
    MutexLock lock(&mutex_);
    return schedule_.stats();
  }

 private:
  const MaintenanceParts parts_;
  mutable Mutex mutex_;  // not held while a session runs
  replication::AntiEntropy schedule_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
