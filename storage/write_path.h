// The way of a write: look up what is older, index a batch of searched items, commit to the log
// together with the other writers that wait, enter the memtables, tell the observer.
//
// Locks: the log's frames are written by one leader at a time (storage/log/commit_queue.h); a group
// is applied under Layers::mutex().
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "storage/background_task.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/batch_runs.h"
#include "storage/checkpointer.h"
#include "storage/folder_lock.h"
#include "storage/item_indexer.h"
#include "storage/layers.h"
#include "storage/log/commit_queue.h"
#include "storage/log/log.h"
#include "storage/store.h"
#include "storage/store_files.h"
#include "storage/store_health.h"

namespace trifecta::storage {

// Enters entries into the memtables of their ranges, in order. `older` is what the layers below
// hold of each word. Fills `outcomes` if there are any, and adds what took effect to `applied`, if
// that is not null. `runs` are open, or null. Under Layers::mutex(), or before there are readers
// and writers.
void ApplyEntries(const MemtableSet& active, std::span<const Entry> entries,
                  std::span<const Lookup> older, std::span<WriteOutcome> outcomes,
                  std::vector<AppliedEntry>* applied, const BatchRuns* runs = nullptr);

class WritePath {
 public:
  // All must outlive it, the options too. With options.background a thread of its own keeps a log
  // segment ready.
  WritePath(const StoreOptions& options, const FolderLock* folder_lock, StoreFiles* files,
            Layers* layers, Log* log, Checkpointer* checkpointer, StoreHealth* health);

  // As Store's.
  Status Write(std::span<const Entry> entries, std::span<WriteOutcome> outcomes);
  void Observe(EntryObserver* observer);

  ItemIndexer& indexer() { return indexer_; }

  // Ends the background thread.
  void Stop() { prepare_.reset(); }

  // There is no room for more of the log: only deletions are taken.
  bool disk_full() const { return disk_full_.load(std::memory_order_relaxed); }

 private:
  struct StoreWrite : PendingWrite {
    std::span<WriteOutcome> outcomes;
    std::vector<Lookup> older;  // what the layers below the active memtables held
    BatchRuns runs;
    uint64_t freezes = 0;           // View::freezes when that was looked up
    bool beside_additions = false;  // its group makes words live
    uint64_t sequence = 0;          // the number of the group's log frame; in its first write alone
  };
  using Queue = CommitQueue<StoreWrite>;

  // Stores the first of the entries, and leaves only those.
  Status WriteFirst(std::span<const Entry>* entries, std::span<WriteOutcome> outcomes);
  Status Commit(Queue::Group group);
  void Apply(Queue::Group group);

  const StoreOptions& options_;
  const FolderLock* const folder_lock_;
  StoreFiles* const files_;
  Layers* const layers_;
  Log* const log_;
  Checkpointer* const checkpointer_;
  StoreHealth* const health_;

  std::atomic<bool> has_log_{false};  // as the manifest says
  std::atomic<bool> disk_full_{false};
  EntryObserver* observer_ TRIFECTA_GUARDED_BY(layers_->mutex());
  // What the group under way changed, for the observer. Kept from group to group: its megabytes,
  // fetched anew from the system for each batch of 10,000 words, cost a fifth of a bulk load.
  std::vector<AppliedEntry> applied_ TRIFECTA_GUARDED_BY(layers_->mutex());
  ItemIndexer indexer_;
  Queue queue_;
  std::unique_ptr<BackgroundTask> prepare_;  // makes the next log segment; null: Append does
};

}  // namespace trifecta::storage
