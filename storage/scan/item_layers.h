// Lists the places in which a view (storage/view/view.h) has the items of one collection.
//
// - A segment is an index on disk, and a run is one in memory. Each has a part for the collection.
// - An overlay has new weights for rows of a segment, as after clicks. Its rows are divided by
//   weight into bands.
// - The tail of a memtable is its newest entries, which no index has yet.
//
// DESIGN.md, "Terms of a search", defines row, rank and bound.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/page.h"
#include "storage/match/deadline.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Rows that a search scans together: a part of a segment, a part of a run, or one band.
struct IndexSource {
  SegmentPart part;
  const LiveSegment* segment = nullptr;
  const RecentItems::Run* run = nullptr;
  const WeightOverlay::Band* band = nullptr;

  // Returns exactly the rows of `part` that belong to this source, or null if all do.
  const Feature* rows() const { return band == nullptr ? nullptr : band->feature(); }
  // Returns whether the sort keys by weight get worse as the ranks rise.
  bool is_sorted() const { return band == nullptr; }
  // Returns whether a checkpoint or a purge has replaced or removed the item of the row `rank`.
  bool IsDead(uint32_t rank) const {
    return segment != nullptr && segment->IsDead(part.first_row + rank);
  }
  // Returns the sort key by weight of the row `rank`. Its member `key` is the item's id.
  SortKey Row(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->Find(rank).key();
  }
  // Returns a sort key by weight that no row from `rank` on beats.
  SortKey BestFrom(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->BestFrom(rank);
  }
  // Returns the memtable's entry for the row `rank`, or null if the source is a segment.
  const MemtableRecord* Record(uint32_t rank) const;
};

// A row, and the best sort key that its item can have. `bound.key` is the item's id.
struct Candidate {
  SortKey bound;
  const IndexSource* source;
  uint32_t rank;
};

// An object serves one search, which must hold an Epoch::Guard (storage/memtable/epoch.h). The
// indexes stay the same during that search, but the tails may grow.
class ItemLayers {
 public:
  // `lead` is the prefix of the collection's keys. `view` and `lead` must outlive this object.
  ItemLayers(const View& view, std::string_view lead);

  // Returns all sources. The bands of an overlay come just before its segment, so that a scan looks
  // up the query in their common part only once.
  std::span<const IndexSource> indexes() const { return indexes_; }

  // Calls `judge(record)` for each memtable entry of the collection that the indexes lack. A search
  // does that last, so that it finds whatever superseded an item while it ran. `typed` is the text
  // of the query. Fails if `deadline` has passed.
  Status VisitTails(std::string_view typed, Deadline* deadline, const auto& judge) const {
    constexpr size_t kOrdinaryQueryBytesMax = 100;
    const auto visit = [&](const MemtableRecord* record) {
      if (record->word().starts_with(lead_)) judge(record);
      return deadline->Spend(1);
    };
    // A load makes the tails long, whatever the query, and must not get ordinary ones refused.
    deadline->set_free(typed.size() <= kOrdinaryQueryBytesMax);
    for (const RecentItems* items : Memtables()) {
      // A memtable that got its first item during the search is all tail.
      const auto read = std::ranges::find(snapshots_, items, &ReadSnapshot::first);
      const auto& snapshot = read == snapshots_.end() ? items->origin() : *read->second;
      items->VisitDeferred(snapshot, lead_, visit);
      items->VisitTail(snapshot, visit);
    }
    for (const WeightOverlay* overlay : overlays_) {
      if (overlay->part().segment->corrupt())
        (void)std::ranges::all_of(overlay->rows(), visit, &WeightOverlay::Row::record);
    }
    deadline->set_free(false);
    return deadline->Spend(0) ? Status::Ok() : Deadline::Exceeded();
  }

  // Returns whether a memtable has any entry of the collection, and so may supersede a row.
  bool HasRecords() const;
  // Appends the keys of those entries to `keys`. Returns false if there are more than `most`.
  bool ListRecords(size_t most, Page* keys) const;
  // Returns kUnavailable if the collection's index is incomplete, or has been found to be corrupt.
  Status Check() const;
  // Returns the work on large runs and overlays that a checkpoint would save, in the steps of
  // Deadline.
  uint64_t wasted_steps() const { return wasted_steps_; }

 private:
  using ReadSnapshot = std::pair<const RecentItems*, const RecentItems::Snapshot*>;

  // Calls `visit(memtable)` for each memtable that may hold entries of the collection that the
  // segments lack.
  void VisitMemtables(const auto& visit) const;
  std::vector<const RecentItems*> Memtables() const;
  // Adds the runs and the bands of `snapshot` to `indexes_`.
  void Add(const RecentItems::Snapshot& snapshot);

  const View& view_;
  const std::string_view lead_;
  std::vector<IndexSource> indexes_;
  std::vector<ReadSnapshot> snapshots_;
  std::vector<const WeightOverlay*> overlays_;
  uint64_t wasted_steps_ = 0;
};

}  // namespace trifecta::storage
