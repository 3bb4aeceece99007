// Decides when the deferred records of a bulk load are indexed (storage/memtable/recent_items.h).
#pragma once

#include <chrono>
#include <cstdint>

namespace trifecta::storage {

// A memtable whose records of a bulk load have been deferred.
struct DeferredLoad {
  enum class Step { kDefer, kCheckpoint, kIndex };

  // When its batches stop, a large load ends with a checkpoint, and a small one with a run. A
  // search that needs its items gets a run at once, because a checkpoint would first write them to
  // disk.
  Step NextStep() const;

  uint64_t records, memtable_entries;
  std::chrono::steady_clock::duration age, pause;  // since its first batch, and since its last
  bool is_wanted, is_checkpointing;
};

}  // namespace trifecta::storage
