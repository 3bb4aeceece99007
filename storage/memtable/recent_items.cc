#include "storage/memtable/recent_items.h"

#include <algorithm>
#include <cassert>
#include <map>
#include <memory>
#include <new>
#include <string_view>
#include <utility>

#include "storage/base/check.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/origin.h"
#include "storage/index/inversion.h"
#include "storage/index/segment_merge.h"
#include "storage/memtable/memtable.h"

namespace trifecta::storage {
namespace {

using Records = RecentItems::Records;
using Runs = RecentItems::Runs;
using Slots = RecentItems::Slots;

void AppendCurrent(const Slots& slots, uint32_t now, Records* records) {
  for (const ItemSlot* slot : slots) {
    if (slot->IsCurrent(now)) records->push_back(slot->record);
  }
}

// The records are items with distinct keys.
std::shared_ptr<const RecentItems::Run> MakeRun(const Records& records) {
  std::vector<IndexedItem> items;
  items.reserve(records.size());
  for (const MemtableRecord* record : records)
    items.push_back({record->word(), record->value(), record->weight(), items.size()});
  if (!std::ranges::is_sorted(items, {}, &IndexedItem::key))
    std::ranges::sort(items, {}, &IndexedItem::key);
  assert(std::ranges::adjacent_find(items, {}, &IndexedItem::key) == items.end());
  auto run = std::make_shared<RecentItems::Run>();
  std::vector<uint32_t> places;
  run->index = *BuildSegment(items, nullptr, &places);
  run->slots.reserve(places.size());
  for (const uint32_t place : places) run->slots.push_back(records[place]->slot());
  return run;
}

// Removes the last of `runs`, which are sorted by falling size, if a run of `rows` should absorb
// it.
std::shared_ptr<const RecentItems::Run> TakeSmallRun(size_t rows, Runs* runs) {
  // Each run is then more than so many times the size of the next, which bounds their number.
  constexpr size_t kRunGrowth = 2, kRunMin = 16;
  if (runs->empty() || runs->back()->is_large() ||
      runs->back()->slots.size() > std::max(kRunMin, kRunGrowth * rows))
    return nullptr;
  std::shared_ptr<const RecentItems::Run> run = std::move(runs->back());
  runs->pop_back();
  return run;
}

void SortBySize(Runs* runs) {
  std::ranges::stable_sort(*runs, std::greater(),
                           [](const auto& run) { return run->slots.size(); });
}

void AddRun(Records records, uint32_t now, Runs* runs) {
  SortBySize(runs);
  while (const auto run = TakeSmallRun(records.size(), runs))
    AppendCurrent(run->slots, now, &records);
  runs->push_back(MakeRun(records));
}

// Merges the two smallest runs, and all that their result absorbs. That takes a third of the time
// of indexing their records again.
void MergeSmallRuns(uint32_t now, Runs* runs) {
  SortBySize(runs);
  Runs taken(runs->end() - 2, runs->end());
  runs->resize(runs->size() - 2);
  std::vector<LiveSegment> inputs;
  size_t rows = 0;
  for (size_t i = 0; i < taken.size(); ++i) {
    LiveSegment& input = inputs.emplace_back(taken[i]->index);
    for (uint32_t row = 0; row < input->rows(); ++row) {
      if (!taken[i]->slots[row]->IsCurrent(now)) input.Kill(row);
    }
    rows += input.live_rows();
    if (auto run = i == 0 ? nullptr : TakeSmallRun(rows, runs)) taken.push_back(std::move(run));
  }
  if (rows == 0) return;
  const std::atomic<bool> never = false;
  SegmentMerge merge(std::move(inputs), nullptr, &never);
  TRIFECTA_CHECK(merge.Run().ok());
  auto merged = std::make_shared<RecentItems::Run>(RecentItems::Run{merge.output(), Slots(rows)});
  for (size_t i = 0; i < taken.size(); ++i) {
    for (uint32_t row = 0; row < taken[i]->slots.size(); ++row) {
      if (const std::optional<uint32_t> place = merge.NewRowOf(i, row))
        merged->slots[*place] = taken[i]->slots[row];
    }
  }
  runs->push_back(std::move(merged));
}

// Moves the records whose bodies are known into the overlays.
void AddToOverlays(const RecentItems::KnownBodies& known, Records* records,
                   RecentItems::Overlays* overlays) {
  struct Added {
    const SegmentSet::Place* place = nullptr;
    std::vector<WeightOverlay::Row> rows;
  };
  std::map<std::pair<size_t, uint32_t>, Added> by_part;
  for (size_t i = 0; i < records->size(); ++i) {
    const std::optional<SegmentSet::Place>& place = known.rows[i];
    if (!place) continue;
    const MemtableRecord* const record = std::exchange((*records)[i], nullptr);
    Added& added = by_part[{place->segment, place->part.first_row}];
    added.place = &*place;
    const std::string_view id = TextOf(record->word());
    added.rows.push_back({place->row - place->part.first_row, TextLengthOf(id, record->value()),
                          record->weight(), record, id});
  }
  std::erase(*records, nullptr);
  for (auto& [key, added] : by_part) {
    const SegmentPart& part = added.place->part;
    auto at = std::ranges::lower_bound(*overlays, part.lead, {}, &WeightOverlay::lead);
    while (at != overlays->end() && (*at)->lead() == part.lead && (*at)->part() != part) ++at;
    if (at == overlays->end() || (*at)->part() != part) at = overlays->emplace(at);
    *at = std::make_shared<WeightOverlay>(known.index->segments[key.first].segment(), part,
                                          at->get(), std::move(added.rows));
  }
}

// Removes the overlays of segments that are gone, and returns their current records.
Records TakeOutdated(const SegmentSet& index, uint32_t now, RecentItems::Overlays* overlays) {
  Records records;
  std::erase_if(*overlays, [&](const auto& overlay) {
    const auto is_its = [&](const LiveSegment& one) {
      return one.segment().get() == overlay->part().segment;
    };
    if (std::ranges::any_of(index.segments, is_its)) return false;
    for (const WeightOverlay::Row& row : overlay->rows()) {
      if (row.record->slot()->IsCurrent(now)) records.push_back(row.record);
    }
    return true;
  });
  return records;
}

// Moves the slots of the collections that are being loaded.
void Defer(const RecentItems::Deferral& deferral, Slots* slots, RecentItems::Deferred* deferred) {
  constexpr size_t kBulkRecordsMin = 1'000;
  if (deferred->batches.empty() && slots->size() < kBulkRecordsMin) return;
  std::map<std::string_view, Slots> by_lead;
  for (const ItemSlot* slot : std::exchange(*slots, {}))
    by_lead[LeadOf(slot->record->word())].push_back(slot);
  for (auto& [lead, own] : by_lead) {
    const bool is_bulk = own.size() >= kBulkRecordsMin;
    if ((deferral.is_searched && deferral.is_searched(lead)) ||
        (!is_bulk &&
         std::ranges::count(deferred->batches, lead, &RecentItems::Deferred::Batch::lead) == 0)) {
      slots->insert(slots->end(), own.begin(), own.end());
      continue;
    }
    if (is_bulk) {
      deferred->first_at = std::min(deferred->first_at, deferred->last_at = deferral.now);
      deferred->written_at = std::min({deferred->written_at, deferral.written_at, deferral.now});
    }
    deferred->records += own.size();
    std::vector<std::vector<std::string>> marks;
    for (const ItemSlot* slot : own) {
      std::vector<std::string> its = MarksOf(ItemView({}, slot->record->value()));
      if (std::ranges::count(marks, its) == 0) marks.push_back(std::move(its));
    }
    deferred->batches.push_back(
        {lead, std::make_shared<const Slots>(std::move(own)), std::move(marks)});
  }
}

}  // namespace

bool IsShadowOf(const Shadow* shadow, std::string_view key, const Lookup& older) {
  return shadow != nullptr && shadow->weight == older.weight &&
         shadow->length == TextLengthOf(TextOf(key), older.value.bytes());
}

RecentItems::RecentItems(Epoch* epoch, std::shared_ptr<Arena> arena)
    : epoch_(epoch),
      arena_(std::move(arena)),
      list_(arena_.get()),
      shadows_(arena_.get()),
      snapshot_(new Snapshot{{}, {}, list_.begin()}) {}

const Shadow* RecentItems::ShadowFor(const MemtableRecord* record, const MemtableRecord* replaced,
                                     const Lookup& older, const PreparedRow* row) {
  const std::string_view key = record->word();
  const ItemSlot* const before = replaced == nullptr ? nullptr : replaced->slot();
  const Shadow* const known = before == nullptr ? nullptr : before->shadow;
  if (!IsItem(key, older.value.bytes()) || IsShadowOf(known, key, older)) return known;
  return shadows_.Append(key, [&](Shadow* shadow) {
    shadow->record = replaced == nullptr ? record : replaced;
    shadow->weight = older.weight;
    shadow->length = TextLengthOf(TextOf(key), older.value.bytes());
    // If the key had a slot before, the item below was unreadable then, or has changed since.
    shadow->position = before == nullptr ? positions_ : 0;
    shadow->place.store(row == nullptr ? Shadow::kUnknownPlace : row->superseded_place,
                        std::memory_order_relaxed);
  });
}

void RecentItems::Add(MemtableRecord* record, const MemtableRecord* replaced, const Lookup& older,
                      const PreparedRow* row) {
  assert(entered() == positions_ && positions_ < ItemSlot::kNoPosition);
  const Shadow* const shadow = ShadowFor(record, replaced, older, row);
  const auto fill = [&](ItemSlot* slot) {
    assert(slot->record == nullptr);
    slot->record = record;
    slot->shadow = shadow;
    slot->position.store(positions_, std::memory_order_relaxed);
    record->set_slot(slot);
    return slot;
  };
  const ItemSlot* slot = nullptr;
  if (!IsItemBody(record->value())) {
    slot = fill(new (arena_->Allocate(sizeof(ItemSlot))) ItemSlot());
  } else if (row != nullptr && row->weight == record->weight() && row->body == record->value()) {
    slot = fill(row->slot);
  } else {
    slot = list_.Append(record->word(), fill);
  }
  if (replaced != nullptr && replaced->slot() != nullptr)
    replaced->slot()->successor.store(positions_, std::memory_order_relaxed);
  ++positions_;
  last_.store(slot, std::memory_order_release);
}

std::span<ItemSlot> RecentItems::OpenRun(SegmentPtr index) {
  const std::span slots(static_cast<ItemSlot*>(arena_->Allocate(index->rows() * sizeof(ItemSlot))),
                        index->rows());
  std::ranges::uninitialized_value_construct(slots);
  auto run = std::make_shared<Run>(Run{std::move(index), Slots(slots.size())});
  std::ranges::transform(slots, run->slots.begin(), [](const ItemSlot& slot) { return &slot; });
  const MutexLock lock(&publishing_);
  auto next = std::make_unique<Snapshot>(snapshot());
  next->runs.push_back(std::move(run));
  ++open_runs_;
  Publish(std::move(next));
  return slots;
}

void RecentItems::CloseRuns() {
  const MutexLock lock(&publishing_);
  open_runs_ = 0;
}

bool RecentItems::is_crowded() const {
  const Snapshot& now = snapshot();
  return list_.size() - now.tail.index > std::max(kShortTail, now.idle_tail) ||
         now.small_runs() > 2 * kSmallRunsMax || (is_wanted() && now.deferred.records > 0);
}

void RecentItems::Publish(std::unique_ptr<Snapshot> next) {
  // An overlay is copied whole, so a large one waits for several records.
  constexpr size_t kRowsCopiedPerRecord = 2'048;
  uint64_t bytes = next->deferred.records * sizeof(void*);
  for (const auto& run : next->runs)
    bytes += run->index->file().size() + run->slots.size() * sizeof(void*);
  next->idle_tail = 0;
  for (const auto& overlay : next->overlays) {
    bytes += overlay->bytes();
    next->idle_tail = std::max(next->idle_tail, overlay->rows().size() / kRowsCopiedPerRecord);
  }
  bytes_.store(bytes, std::memory_order_relaxed);
  const Snapshot* const before = snapshot_.exchange(next.release());
  epoch_->Retire([before] { delete before; });
}

bool RecentItems::Index(const SegmentSet& index, const FindBodies& find,
                        const std::optional<Deferral>& deferral) {
  MutexLock lock(&publishing_);
  if (tail_size() <= snapshot().idle_tail && !has_runs_to_merge() &&
      (deferral || snapshot().deferred.records == 0))
    return false;
  auto next = std::make_unique<Snapshot>(snapshot());
  // The writer only appends runs, so those that are closed now stay the first ones.
  const size_t closed = next->runs.size() - open_runs_;
  next->runs.resize(closed);
  // Any search that reads the next snapshot begins later, and needs no record that is superseded.
  const uint32_t now = entered();
  lock.Unlock();

  Slots tail;
  next->tail = list_.Visit(next->tail, {}, [&](const ItemSlot& slot) {
    if (slot.IsCurrent(now)) tail.push_back(&slot);
    return slot.position.load(std::memory_order_relaxed) < now;
  });
  Records records = TakeOutdated(index, now, &next->overlays);
  if (deferral) {
    Defer(*deferral, &tail, &next->deferred);
  } else {
    for (const Deferred::Batch& batch : std::exchange(next->deferred, {}).batches)
      AppendCurrent(*batch.slots, now, &records);
  }
  AppendCurrent(tail, now, &records);
  std::ranges::sort(records, {}, &MemtableRecord::word);
  AddToOverlays(find(records), &records, &next->overlays);
  if (!records.empty()) AddRun(std::move(records), now, &next->runs);
  while (next->small_runs() > kSmallRunsMax) MergeSmallRuns(now, &next->runs);

  lock.Lock();
  const std::span<const Runs::value_type> opened = std::span(snapshot().runs).subspan(closed);
  next->runs.insert(next->runs.end(), opened.begin(), opened.end());
  Publish(std::move(next));
  if (!deferral) is_wanted_ = false;
  return true;
}

}  // namespace trifecta::storage
