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
#include "storage/base/mutex.h"
#include "storage/batch_runs.h"
#include "storage/layers.h"
#include "storage/query/search_plan.h"
#include "storage/searched_leads.h"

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

  const SearchedLeads& searched() const { return searched_; }
  bool HasVisitors(std::string_view lead) const {
    constexpr std::chrono::seconds kVisitorsPauseMax{10};
    return searched_.HasSince(lead, Clock::now() - kVisitorsPauseMax);
  }
  // Call it before each search, outside a guard of the epoch. It notes that the collection has
  // visitors. If they are the first ones of a load, thousands of items are unindexed. With
  // `may_wait`, it then waits for their index, which matching them in each search would delay.
  void OnSearch(const SearchPlan& plan, bool may_wait);

  // Builds the runs of a write, in the writer's thread. If the write has several chosen items, it
  // first waits for a short time while the tails or the small runs burden searches.
  void Prepare(BatchRuns* runs, uint64_t run_bytes);
  // Call it after entries were applied to `active`, with Layers::mutex() held.
  void OnApplied(const MemtableSet& active);

  // The records of the active memtables that are not indexed.
  static uint64_t Backlog(const Layers& layers);
  // See IndexStats::lag_ms.
  uint64_t LagMillis() const;

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr Clock::time_point kNever = Clock::time_point::max();

  bool Index(RecentItems* items, bool defers) const;
  // Returns whether it has indexed anything.
  bool IndexTails(bool may_defer);
  void IndexAndPause();
  bool IsCrowded() const;

  Layers* const layers_;
  const bool background_;
  const std::function<void()> request_checkpoint_;
  std::atomic<bool> stopping_ = false;
  // Of the oldest write that no round has begun with, and of the oldest that none has finished.
  std::atomic<Clock::time_point> waiting_since_ = kNever, working_since_ = kNever;
  // Held while a large write builds its runs, which bounds their memory and leaves CPUs to
  // searches.
  Mutex building_;
  SearchedLeads searched_;
  std::atomic<Clock::time_point> next_turn_{};  // for a search that has waited in vain
  std::unique_ptr<BackgroundTask> task_;        // started by the first item
};

}  // namespace trifecta::storage
