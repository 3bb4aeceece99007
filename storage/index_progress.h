// Lets writers and searches wait for the item index, and ends the indexer's pause for them.
#pragma once

#include <chrono>
#include <cstddef>

#include "storage/base/mutex.h"

namespace trifecta::storage {

// Thread-safe. Conditions are tested under its lock, and may take no other.
class IndexProgress {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // Call it once more items are indexed.
  void Notify() {
    const MutexLock lock(&mutex_);
    progressed_.NotifyAll();
  }

  // Waits while `is_behind()`, but not beyond `until`.
  void Await(Time until, const auto& is_behind) {
    const MutexLock lock(&mutex_);
    ++waiters_;
    awaited_.NotifyAll();
    while (is_behind() && progressed_.WaitUntil(&mutex_, until)) {
    }
    --waiters_;
  }

  // For the indexer: waits until that time, unless somebody waits while `has_work()`.
  void Pause(Time until, const auto& has_work) {
    const MutexLock lock(&mutex_);
    while ((waiters_ == 0 || !has_work()) && awaited_.WaitUntil(&mutex_, until)) {
    }
  }

 private:
  Mutex mutex_;
  Condition progressed_, awaited_;
  size_t waiters_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

}  // namespace trifecta::storage
