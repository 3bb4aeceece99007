// Bounds the work that all bulk loads of a node have in flight. Without a bound, enough loads make
// every batch miss its deadline, and the cluster spends its time on retries and hints.
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <memory>

#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Admits batches in order of arrival. Thread-safe.
class BulkWindow {
 public:
  struct Release {
    void operator()(BulkWindow* window) const;
    size_t cost;
  };
  // A part of the window, which must outlive it.
  using Slot = std::unique_ptr<BulkWindow, Release>;

  explicit BulkWindow(size_t capacity) : capacity_(capacity) {}

  // Waits until less than the capacity is in use, so a batch of any cost gets its turn. Returns
  // null if that takes until `deadline`.
  Slot Enter(size_t cost, std::chrono::steady_clock::time_point deadline);
  size_t waiting() const;

 private:
  void WakeFirst() TRIFECTA_REQUIRES(mutex_);

  const size_t capacity_;
  mutable Mutex mutex_;
  size_t used_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  std::list<Condition> queue_ TRIFECTA_GUARDED_BY(mutex_);  // one per waiting thread
};

}  // namespace trifecta::daemon
