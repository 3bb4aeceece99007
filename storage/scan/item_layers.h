// Lists the places in which a view (storage/view/view.h) has the items of one collection.
//
// - A segment is an index on disk, and a run is one in memory. Each has a part for the collection.
// - An overlay has new weights for rows of a segment, as after clicks. Its rows are divided by
//   weight into bands.
// - The tail of a memtable is its newest entries, which no index has yet.
//
// The layers show the items as they were when the object was made: each item has exactly one
// current row or record of a tail, whatever is written meanwhile.
//
// DESIGN.md, "Terms of a search", defines row, rank and bound.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "storage/match/deadline.h"
#include "storage/query/item_query.h"
#include "storage/view/superseded_rows.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Rows that a search scans together: a part of a segment, a part of a run, or one band.
struct IndexSource {
  SegmentPart part;
  const LiveSegment* segment = nullptr;
  const RecentItems::Run* run = nullptr;
  const WeightOverlay::Band* band = nullptr;
  uint32_t now = 0;  // for the slots of a run or band
  // Whether IsDead knows every row that is not current. Otherwise a newer memtable may supersede a
  // live row, which only ItemLayers::IsCurrent tells.
  bool is_settled = false;
  // Of those rows, by the row in the segment or by the position of the slot. Empty until settled.
  std::span<const uint64_t> superseded{};

  // Returns exactly the rows of `part` that belong to this source, or null if all do.
  const Feature* rows() const { return band == nullptr ? nullptr : band->feature(); }
  // Returns whether the sort keys by weight get worse as the ranks rise.
  bool is_sorted() const { return band == nullptr; }
  // Returns whether the item of the row `rank` is known to have been replaced or removed.
  bool IsDead(uint32_t rank) const {
    if (run == nullptr && band == nullptr) {
      return segment != nullptr &&
             (segment->IsDead(part.first_row + rank) || IsSuperseded(part.first_row + rank));
    }
    const ItemSlot& slot = Slot(rank);
    return !slot.IsCurrent(now) || IsSuperseded(slot.position.load(std::memory_order_relaxed));
  }
  // Returns the rows of `block` that are not dead.
  uint64_t LiveBits(RowBlock block) const;
  // Returns the sort key by weight of the row `rank`. Its member `key` is the item's id.
  SortKey Row(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->Find(rank).key();
  }
  // Returns a sort key by weight that no row from `rank` on beats.
  SortKey BestFrom(uint32_t rank) const {
    return band == nullptr ? part.Row(rank) : band->BestFrom(rank);
  }
  // Returns the memtable's entry for the live row `rank`, or null if the source is a segment.
  const MemtableRecord* Record(uint32_t rank) const {
    return run == nullptr && band == nullptr ? nullptr : Slot(rank).record;
  }

 private:
  const ItemSlot& Slot(uint32_t rank) const {
    return run != nullptr ? *run->slots[part.first_row + rank] : *band->Find(rank).record->slot();
  }
  bool IsSuperseded(uint32_t bit) const {
    return bit / 64 < superseded.size() && (superseded[bit / 64] >> bit % 64 & 1) != 0;
  }
};

// A row, and the best sort key that its item can have. `bound.key` is the item's id.
struct Candidate {
  SortKey bound;
  const IndexSource* source;
  uint32_t rank;
};

// An object serves one search, which must hold an Epoch::Guard (storage/memtable/epoch.h).
class ItemLayers {
 public:
  // `lead` is the prefix of the collection's keys. All arguments must outlive this object. `cache`
  // is null if a memtable may not know which items lie below it, as after damage. No bitmaps of
  // superseded rows are made then.
  ItemLayers(const View& view, std::string_view lead, SupersededRowsCache* cache);

  const View& view() const { return view_; }
  // Returns all sources. The bands of an overlay come just before its segment, so that a scan looks
  // up the query in their common part only once.
  std::span<const IndexSource> indexes() const { return indexes_; }

  // Returns whether the row `rank` of one of those is the current state of its item, which has the
  // `key`. Unless the source is settled, that takes a lookup in the memtables.
  bool IsCurrent(const IndexSource& source, uint32_t rank, std::string_view key) const {
    return !source.IsDead(rank) &&
           (source.is_settled || !IsSuperseded(key, source.segment != nullptr));
  }
  // Announces so many such lookups. Once they add up to the cost of finding all superseded rows, it
  // does that, and so settles all sources.
  void ExpectLookups(size_t lookups, Deadline* deadline) {
    if ((lookups_ += lookups) >= settle_at_) TryToSettle(deadline);
  }
  // Settles all sources if no memtable has an entry of the collection.
  void SettleIfUnwritten();

  // Calls `judge(record)` for each current item of the collection that the indexes lack, unless it
  // is known not to match `query`. Fails if `deadline` has passed.
  Status VisitTails(const ItemQuery& query, Deadline* deadline, const auto& judge) const {
    constexpr size_t kOrdinaryQueryBytesMax = 100;
    // A load makes the tails long, whatever the query, and must not get ordinary ones refused.
    deadline->set_free(query.is_listing() || query.text().size() <= kOrdinaryQueryBytesMax);
    const auto admits = [&query](const auto& marks) { return query.clauses().AdmitsMarks(marks); };
    for (const Recent& recent : memtables_) {
      const auto visit = [&](const ItemSlot& slot) {
        if (slot.IsCurrent(recent.now) && slot.record->word().starts_with(lead_) &&
            (recent.memtable != view_.frozen || !IsSuperseded(slot.record->word(), false)))
          judge(slot.record);
        return deadline->Spend(1);
      };
      recent.memtable->items()->VisitUnindexed(*recent.snapshot, lead_, admits, visit);
      for (const WeightOverlay* overlay : recent.unreadable) {
        for (const WeightOverlay::Row& row : overlay->rows()) visit(*row.record->slot());
      }
    }
    deadline->set_free(false);
    return deadline->Spend(0) ? Status::Ok() : Deadline::Exceeded();
  }

  // Returns kUnavailable if the collection's index is incomplete, or has been found to be corrupt.
  Status Check() const;
  // Returns the work on large runs and overlays that a checkpoint would save, in the steps of
  // Deadline.
  uint64_t wasted_steps() const { return wasted_steps_; }

 private:
  // A memtable with changed items, at the moment of the search.
  struct Recent : MemtableMoment {
    const RecentItems::Snapshot* snapshot;
    std::vector<const WeightOverlay*> unreadable;  // of corrupt segments; scanned as tails
  };

  // Calls `visit(memtable)` for each memtable that may hold entries of the collection that the
  // segments lack.
  void VisitMemtables(const auto& visit) const;
  void Add(const Memtable* memtable);
  // Returns whether the active memtables, or with `by_frozen` the frozen one too, have changed the
  // item of `key` that lies below them.
  bool IsSuperseded(std::string_view key, bool by_frozen) const;
  void TryToSettle(Deadline* deadline);

  const View& view_;
  const std::string_view lead_;
  SupersededRowsCache* const cache_;
  std::vector<IndexSource> indexes_;
  std::vector<Recent> memtables_;
  std::shared_ptr<const SupersededRows> superseded_;
  uint64_t lookups_ = 0, settle_at_;
  uint64_t wasted_steps_ = 0;
};

// Returns `state`, which a search has found for `key`, with the version of any later write that has
// left the item as it was.
WordState WithNewestVersion(const View& view, std::string_view key, WordState state);

}  // namespace trifecta::storage
