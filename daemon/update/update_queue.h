// Batches the updates that wait for one Leader. The oldest waiting caller runs the next round for
// all, so a key that many clients update is read, written and synced once per round.
#pragma once

#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "daemon/update/leader.h"
#include "daemon/update/recent_updates.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// Thread-safe.
class UpdateQueue {
 public:
  UpdateQueue(const UpdateRuntime* runtime, QuorumSet set)
      : runtime_(*runtime), leader_(runtime, std::move(set)) {}

  // Blocks until the job has its reply.
  UpdateReply Submit(const UpdateJob& job);

  // Waits until the jobs that were submitted so far have ended.
  void Drain();

 private:
  struct Waiter {
    UpdateJob job;
    std::function<void()> wake{};
    bool done = false;
  };

  std::vector<Waiter*> NextBatch();
  void Run(const std::vector<Waiter*>& batch);

  const UpdateRuntime& runtime_;
  Leader leader_;  // belongs to the first of waiting_
  Mutex mutex_;
  std::deque<Waiter*> waiting_ TRIFECTA_GUARDED_BY(mutex_);
  RecentUpdates recent_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
