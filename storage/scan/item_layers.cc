#include "storage/scan/item_layers.h"

#include <cstddef>
#include <optional>

namespace trifecta::storage {

const MemtableRecord* IndexSource::Record(uint32_t rank) const {
  if (run != nullptr) return run->records[run->places[part.first_row + rank]];
  return band == nullptr ? nullptr : band->Find(rank).record;
}

ItemLayers::ItemLayers(const View& view, std::string_view lead) : view_(view), lead_(lead) {
  constexpr size_t kUsualIndexes = 8;
  indexes_.reserve(kUsualIndexes);
  for (const LiveSegment& segment : view.index->segments) {
    if (const std::optional<SegmentPart> part = segment->Find(lead))
      indexes_.push_back({*part, &segment});
  }
  for (const RecentItems* items : Memtables())
    Add(*snapshots_.emplace_back(items, &items->snapshot()).second);
}

void ItemLayers::Add(const RecentItems::Snapshot& snapshot) {
  // Smaller ones would soon be back after a checkpoint.
  constexpr size_t kLargeRunRows = 4'096, kLargeOverlayRows = 16'384, kLargeIndexSteps = 1'000;
  for (const auto& run : snapshot.runs) {
    const std::optional<SegmentPart> part = run->index->Find(lead_);
    if (!part) continue;
    if (part->rows > kLargeRunRows) wasted_steps_ += kLargeIndexSteps;
    indexes_.push_back({.part = *part, .run = run.get()});
  }
  for (auto next = std::ranges::lower_bound(snapshot.overlays, lead_, {}, &WeightOverlay::lead);
       next != snapshot.overlays.end() && (*next)->lead() == lead_; ++next) {
    const WeightOverlay* const overlay = overlays_.emplace_back(next->get());
    if (overlay->rows().size() > kLargeOverlayRows) wasted_steps_ += kLargeIndexSteps;
    auto at = std::ranges::find(indexes_, overlay->part(), &IndexSource::part);
    for (const WeightOverlay::Band& band : overlay->bands())
      at = indexes_.insert(at, {.part = overlay->part(), .band = &band}) + 1;
  }
}

Status ItemLayers::Check() const {
  const SegmentSet& index = *view_.index;
  const auto is_corrupt = [this](const LiveSegment& one) {
    return one->corrupt() && one->range().Contains(lead_);
  };
  if ((index.unindexed.empty() || index.Covers(RangeOfPrefix(lead_))) &&
      std::ranges::none_of(index.segments, is_corrupt))
    return Status::Ok();
  return {StatusCode::kUnavailable,
          "the index of this collection is being rebuilt; retry later, and see the node's log if "
          "this persists"};
}

void ItemLayers::VisitMemtables(const auto& visit) const {
  const MemtableSet& active = view_.active;
  const size_t first = active.IndexFor(lead_);
  for (size_t i = first; i < active.size() && (i == first || active[i].low.starts_with(lead_)); ++i)
    visit(active[i].memtable);
  if (!view_.frozen_indexed && view_.frozen != nullptr) visit(view_.frozen);
}

std::vector<const RecentItems*> ItemLayers::Memtables() const {
  std::vector<const RecentItems*> all;
  VisitMemtables([&all](const Memtable* memtable) {
    if (memtable->items() != nullptr) all.push_back(memtable->items());
  });
  return all;
}

bool ItemLayers::ListRecords(size_t most, Page* keys) const {
  VisitMemtables([&](const Memtable* memtable) {
    MemtableCursor cursor(memtable);
    for (cursor.Seek(lead_);
         cursor.valid() && cursor.word().starts_with(lead_) && keys->size() <= most; cursor.Next())
      keys->Add({cursor.word(), WordState()});
  });
  return keys->size() <= most;
}

bool ItemLayers::HasRecords() const {
  bool has_any = false;
  VisitMemtables([&](const Memtable* memtable) {
    MemtableCursor cursor(memtable);
    cursor.Seek(lead_);
    has_any |= cursor.valid() && cursor.word().starts_with(lead_);
  });
  return has_any;
}

}  // namespace trifecta::storage
