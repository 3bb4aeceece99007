// Checkpoints: what moves entries from the memtables into base files, so that memory and log stay
// small.
//
// A checkpoint freezes one of the active memtables, with the writes stopped for a moment, and puts
// new ones in its place. It then indexes and merges the frozen memtable into the tablets of its
// range, some at a time, and publishes each batch: the new files, the manifest that names them, the
// view that readers use. Readers and writers go on meanwhile. With the last batch the manifest also
// says how much of the log the tablets hold, and the log lets go of that. A checkpoint that fails
// half way leaves the memtable frozen; the next one goes on behind the batches that are published.
//
// A checkpoint rewrites only so much (storage/tablet/delta_policy.h), since writers wait for it.
// What it puts off is the backlog, which the background thread merges between checkpoints.
//
// Locks, in the order in which they are taken: StoreFiles::mutex() for a whole checkpoint;
// Layers::mutex() for the freeze; the checkpointer's own, which guards what waiting writers look
// at.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "storage/background_task.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/folder_lock.h"
#include "storage/index_keeper.h"
#include "storage/layers.h"
#include "storage/log/log.h"
#include "storage/memtable_budget.h"
#include "storage/store.h"
#include "storage/store_files.h"
#include "storage/store_health.h"
#include "storage/tablet/delta_policy.h"
#include "storage/tablet/merge_batch.h"

namespace trifecta::storage {

class Checkpointer {
 public:
  // All must outlive it. With options.background a thread of its own runs checkpoints on Request.
  Checkpointer(const StoreOptions& options, const FolderLock* folder_lock, StoreFiles* files,
               Layers* layers, Log* log, IndexKeeper* index, StoreHealth* health);
  // Waits for a checkpoint under way.
  ~Checkpointer() { Stop(); }

  // Whether the memtables or the log have grown so much that a checkpoint should run. Inside a
  // guard of the epoch.
  bool IsDue(const View& view) const;
  // Has a checkpoint run in the background. Any thread; not after Stop.
  void Request();
  void RequestUnlessStopped();
  // Tells of `steps` (storage/match/deadline.h) that a checkpoint would have saved a reader of the
  // view. One runs when they add up to its own cost. Also after Stop.
  void Suggest(const View& view, uint64_t steps);

  // Merges everything that was written before the call. Any thread. kDiskFull leaves the store as
  // it was.
  Status MergeAll(unsigned threads);

  // Called before each write: slows writers down while they are faster than the merge, the more the
  // further they are ahead (many short waits instead of a long one), and stops them while the
  // memtables are full. Fails when the merge does, or the store takes no more writes. Where the
  // merge fails for want of disk space, `deletes` (a write of deletions alone) goes on for some
  // time.
  Status WaitForRoom(bool deletes);

  // The room that the log must leave for checkpoints. Any thread.
  uint64_t Reserve() const;
  // Measures the free space, and limits the memtables to what a checkpoint has room for. Any
  // thread.
  void MeasureRoom();
  // Whether that last found less than the reserve.
  bool is_short_of_room() const { return is_short_of_room_.load(std::memory_order_relaxed); }

  // Between these calls, the background thread retries a checkpoint that found no room only if room
  // is ample. It would delay the purge, and fill the freed space with entries that are to go.
  void BeginPurge() { ++purges_; }
  void EndPurge() { --purges_; }

  // Measures the backlog, and has it merged. Any thread.
  void NoteBacklog();
  // Before a shutdown: from now on, merges put off all that can wait.
  void Hurry() { hurries_ = true; }
  // Ends the background thread, after a checkpoint under way.
  void Stop();

  uint64_t checkpoints() const { return checkpoints_.load(std::memory_order_relaxed); }
  uint64_t backlog_bytes() const { return backlog_bytes_; }
  uint64_t failures() const { return failures_.load(std::memory_order_relaxed); }
  // When the last one succeeded, in milliseconds since 1970; 0: none has yet.
  uint64_t last_checkpoint() const { return last_checkpoint_.load(std::memory_order_relaxed); }
  // The log calls for a checkpoint when it has more bytes.
  uint64_t LogLimit() const;
  // The last one failed.
  bool is_failing() const { return is_failing_.load(std::memory_order_relaxed); }
  // The last one found no room.
  bool disk_full() const { return disk_full_.load(std::memory_order_relaxed); }

 private:
  // Which memtable to merge: the fullest, which saves most rewriting, or the one that holds the log
  // back most.
  enum class Next { kFullest, kOldest };

  // Of the background thread. False: it is to be tried again.
  bool Work();
  Status Run(Next next, unsigned threads);
  Status FreezeAndMerge(Next next, unsigned threads);
  bool Freeze(Next next) TRIFECTA_REQUIRES(files_->mutex());
  // Publishes tablets of `batch_bytes` together, or one that is larger.
  Status MergeFrozen(unsigned threads, uint64_t batch_bytes) TRIFECTA_REQUIRES(files_->mutex());
  // One batch.
  Status MergeBacklog();
  MemtableBudget BudgetForRoom() const;
  uint64_t ReserveFor(const TabletMap& tablets) const;
  DeltaPolicy::Effort Effort(const TabletMap& tablets) const;
  // The tablets from `begin` on, until `batch_bytes` are to be rewritten. `budget` counts down the
  // entries that may be. Without a memtable, it is the backlog.
  std::vector<MergeInput> Plan(const Memtable* memtable, size_t begin, uint64_t batch_bytes,
                               int64_t* budget) const TRIFECTA_REQUIRES(files_->mutex());
  MergedBatch Merge(std::span<const MergeInput> inputs, unsigned threads)
      TRIFECTA_REQUIRES(files_->mutex());

  const StoreOptions& options_;
  const FolderLock* const folder_lock_;
  StoreFiles* const files_;
  Layers* const layers_;
  Log* const log_;
  IndexKeeper* const index_;
  StoreHealth* const health_;
  const MemtableBudget budget_;

  std::atomic<uint64_t> checkpoints_{0}, failures_{0}, last_checkpoint_{0}, wasted_steps_{0};
  std::atomic<uint64_t> backlog_bytes_{0}, mergeable_bytes_{UINT64_MAX};
  std::atomic<unsigned> purges_{0};
  std::atomic<bool> is_failing_{false};
  std::atomic<bool> disk_full_{false}, is_short_of_room_{false}, requested_{false}, hurries_{false};

  Mutex mutex_;
  Condition room_;                                  // a checkpoint has ended
  Status last_status_ TRIFECTA_GUARDED_BY(mutex_);  // of the last checkpoint
  bool stopped_ TRIFECTA_GUARDED_BY(mutex_) = false;

  std::unique_ptr<BackgroundTask> task_;  // null: checkpoints run only when MergeAll is called
};

}  // namespace trifecta::storage
