// Top-k search of the items of one collection, across all layers of a view.
//
// The indexes and then the tails (storage/scan/item_layers.h) are read into one list of the best
// results. An index yields its matches best first, so it is left at the first one that cannot enter
// the list. A match that a memtable supersedes is skipped.
//
// By weight, the index gives the sort keys, and only the final page reads base files. With
// relevance it gives bounds: see storage/scan/best_first.h.
#pragma once

#include <cstddef>
#include <cstdint>

#include "storage/collect/item_results.h"
#include "storage/scan/index_scan.h"
#include "storage/scan/row_cache.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// One search, inside a guard of the epoch.
class ItemSearch {
 public:
  // The plan has a TermQuery. All outlive the search. `limit` is not 0.
  ItemSearch(ItemLayers* layers, const SearchPlan& plan, size_t limit, RowCache* cache);
  ~ItemSearch();

  // kUnavailable: the index of the collection is incomplete or corrupt.
  Status Fill(Page* page);

  // The work that a checkpoint would have saved, in the steps of Deadline.
  uint64_t wasted_steps() const {
    const uint64_t superseded = results_.superseded();
    return layers_.wasted_steps() + (superseded > 4 * plan_.limit ? kRowSteps * superseded : 0);
  }

 private:
  static constexpr size_t kRowSteps = 32;

  Status SearchByRelevance(const TermQuery& query);
  Status SearchByWeight(const TermQuery& query);
  Status SearchSelected(const TermQuery& query, Page* page);
  Status List(Page* page);
  // Adds the results with at least `errors_min` errors.
  Status Scan(const IndexSource& source, IndexScan* scan, unsigned errors_min);

  const ItemLayers& layers_;
  const SearchPlan& plan_;
  const size_t limit_;
  RowCache* const cache_;
  Deadline deadline_;
  ItemResults results_;
};

}  // namespace trifecta::storage
