// Decides when the items that were written to the memtables are indexed
// (storage/memtable/recent_items.h). Searches are correct whether or not it keeps up.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "storage/background_task.h"
#include "storage/layers.h"

namespace trifecta::storage {

class ItemIndexer {
 public:
  // `layers` outlives it. Without `background`, the writers do the indexing.
  // It first indexes what the log has replayed, so that an open store searches at full speed.
  ItemIndexer(Layers* layers, bool background, std::function<void()> request_checkpoint)
      : layers_(layers),
        background_(background),
        request_checkpoint_(std::move(request_checkpoint)) {
    IndexTails(false);
  }
  ~ItemIndexer() { stopping_ = true; }

  // Call it after entries were applied to `active`, with Layers::mutex() held.
  void OnApplied(const MemtableSet& active);

  // The records of the active memtables that are not indexed.
  static uint64_t Backlog(const Layers& layers);
  // See IndexStats::lag_ms.
  uint64_t LagMillis() const;

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr Clock::time_point kNever = Clock::time_point::max();

  void Index(RecentItems* items, bool defers) const;
  void IndexTails(bool may_defer);
  void IndexAndPause();

  Layers* const layers_;
  const bool background_;
  const std::function<void()> request_checkpoint_;
  std::atomic<bool> stopping_ = false;
  // Of the oldest write that no round has begun with, and of the oldest that none has finished.
  std::atomic<Clock::time_point> waiting_since_ = kNever, working_since_ = kNever;
  std::unique_ptr<BackgroundTask> task_;  // started by the first item
};

}  // namespace trifecta::storage
