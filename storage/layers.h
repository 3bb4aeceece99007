// The layers of a store, memtables and tablets, as readers and writers see them at this moment: the
// current View (storage/view/view.h), and the lock under which memtables are filled and change
// hands.
//
// Readers take no lock: they hold a guard of the epoch while they use the view. Views are swapped
// under StoreFiles::mutex() alone, so that whoever holds that can read the view without a guard,
// until its own next Swap. Where the memtables or what lies below them change, the swap is under
// `mutex()` as well, so that no write is applied meanwhile.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "storage/base/mutex.h"
#include "storage/index_progress.h"
#include "storage/memtable/epoch.h"
#include "storage/search/result_cache.h"
#include "storage/view/view.h"

namespace trifecta::storage {

class Layers {
 public:
  Layers();
  // Frees the memtables of the last view, too.
  ~Layers();

  Epoch* epoch() const { return &epoch_; }
  // Not before the first Swap.
  const View& view() const { return *view_.load(std::memory_order_acquire); }

  // Makes `next` the view. The one before goes when no reader is left, and with it the tablets that
  // only it held; its memtables stay, and are the caller's to retire.
  void Swap(std::unique_ptr<View> next);

  // Held while a group of writes is applied: whoever takes it sees whole groups only. Taken after
  // StoreFiles::mutex().
  Mutex* mutex() const TRIFECTA_RETURN_CAPABILITY(mutex_) { return &mutex_; }

  // Must be told of every group of writes.
  ResultCache* cache() const { return &cache_; }
  // Told of every swap.
  IndexProgress* index_progress() { return &index_progress_; }

  // The number of the last log frame whose entries are in the memtables. The log itself may be
  // ahead: the next group can be durable before it is applied.
  uint64_t applied_sequence() const TRIFECTA_REQUIRES(mutex_) { return applied_sequence_; }
  void set_applied_sequence(uint64_t sequence) TRIFECTA_REQUIRES(mutex_) {
    applied_sequence_ = sequence;
  }

 private:
  void CheckInvariant() const TRIFECTA_REQUIRES(mutex_);

  mutable Epoch epoch_;
  mutable ResultCache cache_;
  IndexProgress index_progress_;
  std::atomic<const View*> view_{nullptr};
  mutable Mutex mutex_;
  uint64_t applied_sequence_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

}  // namespace trifecta::storage
