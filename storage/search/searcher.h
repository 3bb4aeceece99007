// Executes plans on one store: consults the page cache, and chooses the algorithm.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "storage/query/search_plan.h"
#include "storage/scan/item_layers.h"
#include "storage/scan/row_cache.h"
#include "storage/search/page_cache.h"
#include "storage/search/result_cache.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Thread-safe.
class Searcher {
 public:
  // What searches ask of the store.
  struct Upkeep {
    std::function<void(const View& view, uint64_t wasted_steps)> suggest_checkpoint;
    std::function<void()> repair_index;
  };

  // `results` is told of all writes, and outlives the searcher.
  Searcher(ResultCache* results, size_t cache_bytes, size_t row_cache_bytes_max,
           const LazyPolicy& lazy_policy, Upkeep upkeep)
      : results_(results),
        pages_(cache_bytes),
        faceted_pages_(cache_bytes / 2, kFacetedPageBytesMax),
        rows_(cache_bytes, row_cache_bytes_max, lazy_policy),
        upkeep_(std::move(upkeep)) {}

  // As Store::Search, inside a guard of the epoch. `counts_hold`: see LiveCounts.
  Status Search(const View& view, bool counts_hold, const SearchPlan& plan, Page* page);

  uint64_t cache_hits() const { return hits_; }
  uint64_t cache_misses() const { return misses_; }

 private:
  static constexpr size_t kFacetedPageBytesMax = 16 << 10;

  Status ListChildren(const View& view, bool counts_hold, const SearchPlan& plan, size_t limit,
                      Page* page);
  // Sets the counts of the plan's page. `items` are those of the page, or null if it has words.
  Status Count(const View& view, bool counts_hold, ItemLayers* items, const SearchPlan& plan,
               Page* page);

  ResultCache* const results_;
  PageCache pages_, faceted_pages_;
  RowCache rows_;
  SupersededRowsCache superseded_;
  const Upkeep upkeep_;
  std::atomic<uint64_t> hits_ = 0, misses_ = 0;
};

}  // namespace trifecta::storage
