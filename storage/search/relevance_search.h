// Fills a page by relevance from the indexes of a collection.
//
// Reading and grading an item costs as much as bounding hundreds, and most bounds are exact. So the
// search first collects a shortlist: the rows with the best bounds, a few more than a page. It then
// grades them, best first, until a bound cannot enter the page. If the shortlist runs out before
// that, a longer one continues where it ended.
//
// If clauses lift scores, any row might still enter. Once a scan meets many such rows, it first
// finishes an inner ring (storage/scan/clause_cover.h), which lowers the bound of the others.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "storage/collect/item_results.h"
#include "storage/scan/relevance_scan.h"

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
  using Zone = ClauseCover::Zone;

  // Adds the results up to a level.
  Status SearchUpTo(unsigned level);
  // These scan `sources_`. For the last two, the scan has entered the zone.
  Status ScanPart();
  Status ScanZone(Zone zone);
  // Returns how many rows had the grade of their target. Counts only with lifts.
  size_t ScanBatch(const Lift& most);
  bool Enter(const Zone& zone, uint32_t rank) {
    return Aim(rank, zone.most) && scan_.Enter(zone, rank, targets_);
  }
  // Sets the targets for the rows from this rank on. Returns whether there are any.
  bool Aim(uint32_t rank, const Lift& most);
  SortKey KeyOf(const SortKey& row, Grade grade, const Lift& lift) const {
    return lifts_ ? lift.Apply(grade.Apply(row, decay_), decay_) : grade.Apply(row, decay_);
  }
  // A row whose keys are no worse than those of any row from this one on.
  SortKey BoundFrom(SortKey row) const;
  void AddToShortlist(const Candidate& row);
  Status GradeShortlist();
  // The least grade with which a row would be better than `limit_`.
  Grade GradeNeeded(const SortKey& row, const Lift& lift) const;
  unsigned LevelIn(const SortKey& key) const { return Grade::LevelIn(key, decay_); }

  const ItemLayers& layers_;
  const SearchPlan& plan_;
  const TermQuery& query_;
  const Decay& decay_;
  const bool lifts_;
  Deadline& deadline_;
  ItemResults& results_;
  RelevanceScan scan_;
  unsigned level_max_ = 0;
  std::span<const IndexSource> sources_;        // of one part
  std::vector<RelevanceScan::Target> targets_;  // by source
  SortKey best_;                                // of the rows that they are for

  size_t capacity_;
  std::vector<Candidate> shortlist_;  // once it is full, a heap with the worst on top
  SortKey limit_;                     // a bound must be better to be of use
  // The rows whose bounds are better than these have been graded.
  unsigned graded_level_ = 0;
  std::optional<SortKey> graded_;
};

}  // namespace trifecta::storage
