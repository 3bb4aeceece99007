// Keeps the item index of a store (View::index) in step with its tablets, and in shape.
//
// A checkpoint indexes its memtable before it merges it. Whatever else makes the index doubtful,
// such as an upgrade, a crash or corruption, only marks a key range as unindexed, and one routine
// indexes such ranges from the tablets. Until then, searches that touch them are refused.
//
// Changes are made under StoreFiles::mutex(). A merge takes that only to commit.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "storage/background_task.h"
#include "storage/index/segment_merge.h"
#include "storage/layers.h"
#include "storage/store.h"
#include "storage/store_files.h"
#include "storage/store_health.h"

namespace trifecta::storage {

class IndexKeeper {
 public:
  // All outlive it, and `directory` outlives the views too.
  IndexKeeper(const StoreOptions& options, IndexDirectory* directory, StoreFiles* files,
              Layers* layers, StoreHealth* health)
      : options_(options), directory_(directory), files_(files), layers_(layers), health_(health) {}
  ~IndexKeeper() { Stop(); }

  // Once, after the first view: reads the list of segments, and indexes what that lacks.
  Status Open();
  // Cancels a merge in progress, and ends the background thread.
  void Stop();

  // The caller of the next four holds StoreFiles::mutex().

  // Adds the items of the frozen memtable, and kills the rows that it replaces.
  Status IndexFrozen();
  // Sets the index of `next`, in which a purge has removed entries of `range` from the tablets or
  // the frozen memtable.
  void Purge(const WordRange& range, View* next);
  // The same for any other change.
  void Invalidate(const WordRange& range, View* next);
  // Writes the list of segments. If that fails, the next startup has more to index.
  void Save();

  // Has unindexed ranges indexed and segments merged: in the background, or else before it returns.
  // The caller does not hold StoreFiles::mutex().
  void Maintain();
  // Call it before taking StoreFiles::mutex() again and again, which could starve the index.
  void Yield() { const MutexLock turn(&turn_); }
  void Describe(const View& view, IndexStats* stats) const;

 private:
  // False: work is left.
  bool Work();
  Status IndexUnindexed();
  // Indexes the first tablet that needs it. Counts all such tablets in `left`.
  Status IndexNextTablet(bool is_first, size_t* left) TRIFECTA_REQUIRES(files_->mutex());
  Status Merge(std::vector<LiveSegment> inputs);
  std::vector<LiveSegment> ChooseMerge(const View& view, bool loading) const;
  bool IsLoading();
  // Drops corrupt and empty segments, and sorts the others.
  std::shared_ptr<const SegmentSet> Settled(SegmentSet set) const;
  void Publish(SegmentSet set, bool adds_frozen = false) TRIFECTA_REQUIRES(files_->mutex());
  void Report(const Status& status);

  const StoreOptions& options_;
  IndexDirectory* const directory_;
  StoreFiles* const files_;
  Layers* const layers_;
  StoreHealth* const health_;

  std::set<SegmentPtr> saved_ TRIFECTA_GUARDED_BY(files_->mutex());  // that the list may name
  std::atomic<uint64_t> merges_{0}, indexed_tablets_{0};
  std::atomic<bool> stopping_{false};
  std::atomic<StatusCode> reported_{StatusCode::kOk};
  Mutex turn_;  // taken before StoreFiles::mutex()

  // What the background thread saw when it last looked.
  uint64_t seen_freezes_ = 0, seen_entries_ = 0;
  std::chrono::steady_clock::time_point loading_until_{};

  Mutex task_mutex_;
  std::unique_ptr<BackgroundTask> task_
      TRIFECTA_GUARDED_BY(task_mutex_);  // started when first needed
};

}  // namespace trifecta::storage
