#include "storage/scan/item_layers.h"

#include <bit>
#include <cstddef>
#include <optional>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/item.h"

namespace trifecta::storage {
namespace {

constexpr uint64_t kUsualLookups = 64, kNeverSettled = UINT64_MAX;

}  // namespace

uint64_t IndexSource::LiveBits(RowBlock block) const {
  if (segment != nullptr) {
    const uint32_t row = part.first_row + 64 * block.index;
    return block.bits & ~(BitsFrom(segment->dead(), row) | BitsFrom(superseded, row));
  }
  uint64_t live = 0;
  for (uint64_t rest = block.bits; rest != 0; rest &= rest - 1) {
    const int bit = std::countr_zero(rest);
    live |= uint64_t{!IsDead(64 * block.index + bit)} << bit;
  }
  return live;
}

void ItemLayers::VisitMemtables(const auto& visit) const {
  const MemtableSet& active = view_.active;
  const size_t first = active.IndexFor(lead_);
  for (size_t i = first; i < active.size() && (i == first || active[i].low.starts_with(lead_)); ++i)
    visit(active[i].memtable);
  if (const Memtable* const frozen = UnindexedFrozen(view_)) visit(frozen);
}

ItemLayers::ItemLayers(const View& view, std::string_view lead, SupersededRowsCache* cache)
    : view_(view),
      lead_(lead),
      cache_(cache),
      settle_at_(cache != nullptr ? kUsualLookups : kNeverSettled) {
  constexpr size_t kUsualIndexes = 8;
  indexes_.reserve(kUsualIndexes);
  for (const LiveSegment& segment : view.index->segments) {
    if (const std::optional<SegmentPart> part = segment->Find(lead))
      indexes_.push_back({*part, &segment});
  }
  VisitMemtables([this](const Memtable* memtable) {
    if (memtable->items() != nullptr) Add(memtable);
  });
}

void ItemLayers::Add(const Memtable* memtable) {
  // Smaller ones would soon be back after a checkpoint.
  constexpr size_t kLargeOverlayRows = 16'384, kLargeIndexSteps = 1'000;
  // A later snapshot may lack records that are current at `now`, and an earlier one may lack runs.
  Recent& recent = memtables_.emplace_back(Recent{{memtable, 0}, nullptr, {}});
  do {
    recent.snapshot = &memtable->items()->snapshot();
    recent.now = memtable->ItemPositions();
  } while (recent.snapshot != &memtable->items()->snapshot());

  IndexSource source{.part = {}, .now = recent.now, .is_settled = memtable != view_.frozen};
  for (const auto& run : recent.snapshot->runs) {
    const std::optional<SegmentPart> part = run->index->Find(lead_);
    if (!part) continue;
    if (part->rows > RecentItems::Run::kSmallRowsMax) wasted_steps_ += kLargeIndexSteps;
    source.part = *part;
    indexes_.emplace_back(source).run = run.get();
  }
  const RecentItems::Overlays& overlays = recent.snapshot->overlays;
  for (auto next = std::ranges::lower_bound(overlays, lead_, {}, &WeightOverlay::lead);
       next != overlays.end() && (*next)->lead() == lead_; ++next) {
    const WeightOverlay& overlay = **next;
    if (overlay.rows().size() > kLargeOverlayRows) wasted_steps_ += kLargeIndexSteps;
    source.part = overlay.part();
    if (source.part.segment->corrupt()) {
      recent.unreadable.push_back(&overlay);
      continue;
    }
    auto at = std::ranges::find(indexes_, overlay.part(), &IndexSource::part);
    for (const WeightOverlay::Band& band : overlay.bands()) {
      source.band = &band;
      at = indexes_.insert(at, source) + 1;
    }
  }
}

bool ItemLayers::IsSuperseded(std::string_view key, bool by_frozen) const {
  const uint64_t hash = HashBytes(key);
  const auto supersedes = [&](const Memtable* memtable) {
    const MemtableRecord* const record = memtable == nullptr ? nullptr : memtable->Find(key, hash);
    if (record == nullptr) return false;
    // A deletion has no slot if the item below it was unreadable.
    if (!record->has_slot) return !IsItemBody(record->value());
    const Shadow* const shadow = record->slot()->shadow;
    if (shadow == nullptr) return true;
    const auto recent = std::ranges::find(memtables_, memtable, &Recent::memtable);
    return recent != memtables_.end() && shadow->position < recent->now;
  };
  return supersedes(view_.active.For(key)) || (by_frozen && supersedes(UnindexedFrozen(view_)));
}

void ItemLayers::SettleIfUnwritten() {
  bool has_any = false;
  VisitMemtables([&](const Memtable* memtable) {
    MemtableCursor cursor(memtable);
    cursor.Seek(lead_);
    has_any |= cursor.valid() && cursor.word().starts_with(lead_);
  });
  if (has_any) return;
  for (IndexSource& source : indexes_) source.is_settled = true;
  settle_at_ = kNeverSettled;
}

void ItemLayers::TryToSettle(Deadline* deadline) {
  constexpr uint64_t kShadowsPerStep = 4, kBitsPerStep = 1'024, kLookupSteps = 24,
                     kPlaceSteps = 100;
  const std::vector<MemtableMoment> moments(memtables_.begin(), memtables_.end());
  std::shared_ptr<const SupersededRows> rows = moments.empty() ? nullptr : cache_->Find(lead_);
  if (rows == nullptr || !rows->Precedes(view_, lead_, moments))
    rows = std::make_shared<const SupersededRows>(view_, lead_, moments);
  if (const uint64_t unread = rows->CountUnread(moments); unread > 0) {
    const uint64_t steps = unread / kShadowsPerStep + view_.index->rows() / kBitsPerStep;
    settle_at_ = steps / kLookupSteps;
    if (lookups_ < settle_at_) return;
    // A failed attempt keeps its progress, for later attempts and later searches.
    settle_at_ = 4 * lookups_;
    const size_t places_max = lookups_ * kLookupSteps / kPlaceSteps;
    size_t places_left = places_max;
    const auto next = std::make_shared<SupersededRows>(*rows);
    const bool is_complete = next->Advance(view_, moments, &places_left);
    deadline->Spend(steps + (places_max - places_left) * kPlaceSteps);
    cache_->Keep(lead_, rows = next);
    if (!is_complete) return;
  }
  settle_at_ = kNeverSettled;
  const SupersededRows& kept = *(superseded_ = std::move(rows));
  for (IndexSource& source : indexes_) {
    if (std::exchange(source.is_settled, true)) continue;
    source.superseded = source.segment == nullptr
                            ? kept.OfFrozen()
                            : kept.OfSegment(source.segment - view_.index->segments.data());
  }
}

Status ItemLayers::Check() const {
  const SegmentSet& index = *view_.index;
  const auto is_corrupt = [this](const LiveSegment& one) {
    return one->corrupt() && one->range().Contains(lead_);
  };
  // The segment of a band may have left the view.
  const auto has_corrupt_band = [](const IndexSource& source) {
    return source.band != nullptr && source.part.segment->corrupt();
  };
  if ((index.unindexed.empty() || index.Covers(RangeOfPrefix(lead_))) &&
      std::ranges::none_of(index.segments, is_corrupt) &&
      std::ranges::none_of(indexes_, has_corrupt_band))
    return Status::Ok();
  return {StatusCode::kUnavailable,
          "the index of this collection is being rebuilt; retry later, and see the node's log if "
          "this persists"};
}

WordState WithNewestVersion(const View& view, std::string_view key, WordState state) {
  const Memtable* const memtable = view.active.For(key);
  const MemtableRecord* record = memtable->empty() ? nullptr : memtable->Find(key);
  if (record != nullptr && record->has_slot)
    record = record->slot()->shadow == nullptr ? nullptr : record->slot()->shadow->record;
  if (record == nullptr || record->has_slot || !IsItemBody(record->value())) return state;
  return Merged(state, record->state());
}

}  // namespace trifecta::storage
