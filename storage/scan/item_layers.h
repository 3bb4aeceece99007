// Where a view has the items of one collection: in indexes, and in the tails of its memtables.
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

// A collection's part of a segment or of a run, or the rows of a segment in a band of an overlay.
struct IndexSource {
  SegmentPart part;
  const LiveSegment* segment = nullptr;
  const RecentItems::Run* run = nullptr;
  const WeightOverlay::Band* band = nullptr;

  // The rows to which a scan keeps; null for all.
  const Feature* rows() const { return band == nullptr ? nullptr : band->feature(); }
  // Whether a later rank has a worse row.
  bool is_sorted() const { return band == nullptr; }
  bool IsDead(uint32_t rank) const {
    return segment != nullptr && segment->IsDead(part.first_row + rank);
  }
  // The sort key by weight. Its key is the item's id.
  SortKey Row(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->Find(rank).key();
  }
  // No row from this rank on is better.
  SortKey BestFrom(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->BestFrom(rank);
  }
  // Null for a row of a segment.
  const MemtableRecord* Record(uint32_t rank) const;
};

// A row, and the best key that it may have. As in rows, the key is the item's id.
struct Candidate {
  SortKey bound;
  const IndexSource* source;
  uint32_t rank;
};

// One search, inside a guard of the epoch. Its indexes stay the same, and its tails grow.
class ItemLayers {
 public:
  // Both outlive it.
  ItemLayers(const View& view, std::string_view lead);

  // The bands of an overlay come just before its segment, so that a scan reads their part once.
  std::span<const IndexSource> indexes() const { return indexes_; }

  // Calls `judge(record)` for the records that the indexes lack. A search does that last, so that
  // it finds whatever superseded an item while it ran. `typed` is the text of its query.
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
      items->VisitTail(read == snapshots_.end() ? items->origin() : *read->second, visit);
    }
    for (const WeightOverlay* overlay : overlays_) {
      if (overlay->part().segment->corrupt())
        (void)std::ranges::all_of(overlay->rows(), visit, &WeightOverlay::Row::record);
    }
    deadline->set_free(false);
    return deadline->Spend(0) ? Status::Ok() : Deadline::Exceeded();
  }

  // Whether a memtable has any entry of the collection, and so may supersede a row.
  bool HasRecords() const;
  // Appends the keys of those entries. False if there are more than `most`.
  bool ListRecords(size_t most, Page* keys) const;
  // kUnavailable: the index of the collection is incomplete, or has been found to be corrupt.
  Status Check() const;
  // The work on large runs and overlays that a checkpoint would save, in the steps of Deadline.
  uint64_t wasted_steps() const { return wasted_steps_; }

 private:
  using ReadSnapshot = std::pair<const RecentItems*, const RecentItems::Snapshot*>;

  // The memtables that may hold entries of the collection that the segments lack.
  void VisitMemtables(const auto& visit) const;
  std::vector<const RecentItems*> Memtables() const;
  void Add(const RecentItems::Snapshot& snapshot);

  const View& view_;
  const std::string_view lead_;
  std::vector<IndexSource> indexes_;
  std::vector<ReadSnapshot> snapshots_;
  std::vector<const WeightOverlay*> overlays_;
  uint64_t wasted_steps_ = 0;
};

}  // namespace trifecta::storage
