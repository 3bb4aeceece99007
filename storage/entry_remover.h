// Takes entries out of a store's tablets for good: those that other nodes hold now (Purge),
// those of dropped collections (PurgeRanges), and those that damage has made unreadable (Discard).
// The contracts are Store's (storage/store.h).
//
// All rewrite tablets under StoreFiles::mutex(), some at a time, so that checkpoints have their
// turn in between. An entry in a memtable knows how it changes the count of live words against what
// lies below it; where that goes, the memtables are told, with the writes stopped
// (Layers::mutex()).
//
// A purge begins with a checkpoint. If the disk has no room for that, it first removes what it can
// from the tablets and the frozen memtable, which makes room and leaves the checkpoint less to
// write.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/checkpointer.h"
#include "storage/layers.h"
#include "storage/log/log.h"
#include "storage/store.h"
#include "storage/store_files.h"
#include "storage/store_health.h"
#include "storage/tablet/tablet_merger.h"

namespace trifecta::storage {

class EntryRemover {
 public:
  // All must outlive it.
  EntryRemover(const StoreOptions& options, StoreFiles* files, Layers* layers, Log* log,
               Checkpointer* checkpointer, IndexKeeper* index, StoreHealth* health)
      : options_(options),
        files_(files),
        layers_(layers),
        log_(log),
        checkpointer_(checkpointer),
        index_(index),
        health_(health) {}

  Status Purge(const TabletMerger::Keep& keep);
  Status PurgeRanges(const std::vector<WordRange>& ranges);
  Status Discard(const WordRange& range);

 private:
  // What a purge does with a tablet.
  enum class Action : uint8_t {
    kSkip,    // nothing in it is to be removed
    kFilter,  // read it, and rewrite it if an entry is refused
    kDrop,    // remove it without reading it
  };
  using ChooseAction = std::function<Result<Action>(const TabletMap& tablets, size_t index)>;

  static Result<Action> ActionFor(std::span<const WordRange> ranges, const TabletMap& tablets,
                                  size_t index);
  Result<bool> HoldsAny(std::span<const WordRange> ranges) const;
  bool CanReplayRemoved() const;
  Status PurgeLayers(const ChooseAction& choose, const TabletMerger::Keep& keep);
  Status PurgeBeforeCheckpoint(const ChooseAction& choose, const TabletMerger::Keep& keep);
  Status PurgeTablets(const ChooseAction& choose, const TabletMerger::Keep& keep);
  Status PurgeFrom(const ChooseAction& choose, const TabletMerger::Keep& keep, size_t run_max,
                   std::optional<std::string>* from) TRIFECTA_REQUIRES(files_->mutex());
  Status PurgeFrozen(const TabletMerger::Keep& keep);
  void SaveIndex() TRIFECTA_REQUIRES(files_->mutex());
  Status DiscardTablet(size_t index, size_t* made_count) TRIFECTA_REQUIRES(files_->mutex());
  Status Replace(size_t begin, size_t end, const std::vector<TabletPtr>& made,
                 std::span<const WordRange> lost) TRIFECTA_REQUIRES(files_->mutex());
  void SwapAndRebase(std::unique_ptr<View> next, std::string_view low, std::string_view end)
      TRIFECTA_REQUIRES(files_->mutex());

  const StoreOptions& options_;
  StoreFiles* const files_;
  Layers* const layers_;
  Log* const log_;
  Checkpointer* const checkpointer_;
  IndexKeeper* const index_;
  StoreHealth* const health_;

  std::atomic<uint64_t> removals_{0};  // counts the views that lack entries of the one before
  // No later frame of the log holds a removed entry.
  uint64_t removed_through_ TRIFECTA_GUARDED_BY(files_->mutex()) = 0;
};

}  // namespace trifecta::storage
