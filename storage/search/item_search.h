// Top-k search of the items of one collection, across all layers of a view.
//
// The segments, the runs of the memtables and the tails are read in turn into one list of the best
// results. An index yields its matches best first, so it is left at the first one that cannot enter
// the list. A match that a memtable supersedes is skipped. The tails come last, so that they
// include whatever superseded an item while the search ran.
//
// By weight, the index gives the sort keys, and only the final page reads base files. With
// relevance or a long query it gives bounds, and the items that may enter are read and matched.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/search/index_scan.h"
#include "storage/search/item_results.h"
#include "storage/search/relevance_scan.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// One search, inside a guard of the epoch.
class ItemSearch {
 public:
  // The plan has a TermQuery. Both outlive the search. `limit` is not 0.
  ItemSearch(const View& view, const SearchPlan& plan, size_t limit);

  // kUnavailable: the index of the collection is incomplete or corrupt.
  Status Fill(Page* page);

  // The work that a checkpoint would have saved, in the steps of Deadline.
  uint64_t wasted_steps() const {
    const uint64_t superseded = results_.superseded();
    return wasted_steps_ + (superseded > 4 * plan_.limit ? kRowSteps * superseded : 0);
  }

 private:
  static constexpr size_t kRowSteps = 32;

  Status SearchByWeight(const TermQuery& query);
  Status SearchByRelevance(const TermQuery& query);
  Status List(Page* page);
  // Calls `search(source)` for each index, and `judge(record)` for the records of the tails.
  Status SearchLayers(const auto& search, const auto& judge);
  // The memtables that may hold items of the collection that the segments lack.
  std::vector<const RecentItems*> Memtables() const;
  // These add the results with at least `errors_min` errors, or up to a level.
  Status Scan(const IndexSource& source, IndexScan* scan, unsigned errors_min);
  Status Scan(const IndexSource& source, RelevanceScan* scan, unsigned level_max);
  Status Verify(const IndexSource& source, std::span<const RelevanceScan::Match> matches);
  // The least grade with which a row, or a later one, would enter.
  std::optional<Grade> GradeNeeded(const SortKey& row, unsigned level_max) const;
  unsigned LevelIn(const SortKey& key) const { return Grade::LevelIn(key, relevance_->decay()); }
  Status CheckIndex() const;

  const View& view_;
  const SearchPlan& plan_;
  const size_t limit_;
  const std::string_view lead_;
  const RelevanceQuery* const relevance_;
  Deadline deadline_;
  ItemResults results_;
  std::vector<ItemResults::Candidate> candidates_;
  uint64_t wasted_steps_ = 0;
};

}  // namespace trifecta::storage
