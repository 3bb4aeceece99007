// Fills a page by relevance from the indexes of a collection.
//
// Reading and grading an item costs as much as bounding hundreds, and most bounds are exact. So the
// search first collects a shortlist: the rows with the best bounds, a few more than a page. It then
// grades them, best first, until a bound cannot enter the page. If the shortlist runs out before
// that, a longer one continues where it ended.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "storage/search/item_results.h"
#include "storage/search/relevance_scan.h"

namespace trifecta::storage {

// One search.
class RelevanceSearch {
 public:
  // All outlive it. The plan has a TermQuery with relevance.
  RelevanceSearch(const ItemLayers& layers, const SearchPlan& plan, ExpansionCache* cache,
                  Deadline* deadline, ItemResults* results);

  Status Run();

 private:
  using Candidate = ItemResults::Candidate;

  // Adds the results up to a level.
  Status SearchUpTo(unsigned level);
  // The sources have the same part.
  Status Scan(std::span<const IndexSource> sources, unsigned level_max);
  void AddToShortlist(const Candidate& row);
  Status GradeShortlist();
  // The least grade with which a row would be better than `limit_`.
  Grade GradeNeeded(const SortKey& row, unsigned level_max) const;
  unsigned LevelIn(const SortKey& key) const { return Grade::LevelIn(key, decay_); }

  const ItemLayers& layers_;
  const SearchPlan& plan_;
  const TermQuery& query_;
  const Decay& decay_;
  Deadline& deadline_;
  ItemResults& results_;
  RelevanceScan scan_;
  std::vector<RelevanceScan::Target> targets_;  // by source

  size_t capacity_;
  std::vector<Candidate> shortlist_;  // once it is full, a heap with the worst on top
  SortKey limit_;                     // a bound must be better to be of use
  // The rows whose bounds are better than these have been graded.
  unsigned graded_level_ = 0;
  std::optional<SortKey> graded_;
};

}  // namespace trifecta::storage
