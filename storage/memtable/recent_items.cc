#include "storage/memtable/recent_items.h"

#include <algorithm>
#include <map>
#include <new>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/index/inversion.h"
#include "storage/memtable/memtable.h"

namespace trifecta::storage {
namespace {

using Records = RecentItems::Records;

bool HasLesserKey(const MemtableRecord* a, const MemtableRecord* b) {
  return a->word() < b->word();
}

// Of records that are sorted by key and then by age, keeps the newest of each key.
void KeepNewest(Records* records) {
  const auto same_key = [](const auto* a, const auto* b) { return a->word() == b->word(); };
  records->erase(records->begin(),
                 std::unique(records->rbegin(), records->rend(), same_key).base());
}

std::shared_ptr<const RecentItems::Run> MakeRun(const Records& records) {
  auto run = std::make_shared<RecentItems::Run>();
  std::vector<IndexedItem> items;
  for (const MemtableRecord* record : records) {
    if (!IsItemBody(record->value())) continue;
    items.push_back({record->word(), record->value(), record->weight(), run->records.size()});
    run->records.push_back(record);
  }
  run->index = *BuildSegment(items, nullptr, &run->places);
  run->places.shrink_to_fit();
  run->records.shrink_to_fit();
  return run;
}

void AddRun(Records records, std::vector<std::shared_ptr<const RecentItems::Run>>* runs) {
  // Each run is more than this many times the size of the next, which bounds their number.
  constexpr size_t kRunGrowth = 2, kRunMin = 16;
  // A merge indexes its records again, so a load makes a few runs of like size first.
  constexpr size_t kLoadRecordsMin = 2'000, kLoadRunsMax = 8;
  const bool merges = records.size() < kLoadRecordsMin || runs->size() >= kLoadRunsMax;
  while (merges && !runs->empty() &&
         runs->back()->records.size() <= std::max(kRunMin, kRunGrowth * records.size())) {
    const Records& older = runs->back()->records;
    Records merged(older.size() + records.size());
    std::merge(older.begin(), older.end(), records.begin(), records.end(), merged.begin(),
               HasLesserKey);
    records.swap(merged);
    runs->pop_back();
  }
  KeepNewest(&records);
  runs->push_back(MakeRun(records));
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

// Moves the records of the collections that are being loaded. Each key keeps its order.
void Defer(RecentItems::Time now, RecentItems::Time written_at, Records* records,
           RecentItems::Deferred* deferred) {
  constexpr size_t kBulkRecordsMin = 1'000;
  if (deferred->batches.empty() && records->size() < kBulkRecordsMin) return;
  std::map<std::string_view, Records> by_lead;
  for (const MemtableRecord* record : std::exchange(*records, {}))
    by_lead[LeadOf(record->word())].push_back(record);
  for (auto& [lead, own] : by_lead) {
    if (own.size() >= kBulkRecordsMin) {
      deferred->first_at = std::min(deferred->first_at, deferred->last_at = now);
      deferred->written_at = std::min({deferred->written_at, written_at, now});
    } else if (std::ranges::count(deferred->batches, lead, &RecentItems::Deferred::Batch::lead) ==
               0) {
      records->insert(records->end(), own.begin(), own.end());
      continue;
    }
    deferred->records += own.size();
    deferred->batches.push_back({lead, std::make_shared<const Records>(std::move(own))});
  }
}

}  // namespace

RecentItems::RecentItems(Epoch* epoch, std::shared_ptr<Arena> arena)
    : epoch_(epoch),
      arena_(std::move(arena)),
      last_(NewChunk()),
      origin_{{}, {}, 0, last_},
      snapshot_(new Snapshot(origin_)) {}

RecentItems::Chunk* RecentItems::NewChunk() {
  return new (arena_->Allocate(sizeof(Chunk))) Chunk();
}

void RecentItems::Append(const MemtableRecord* record) {
  const uint64_t count = appended_.load(std::memory_order_relaxed);
  last_->records[count % Chunk::kRecords] = record;
  if ((count + 1) % Chunk::kRecords == 0) {
    last_->next = NewChunk();
    last_ = last_->next;
  }
  appended_.store(count + 1, std::memory_order_release);
}

Records RecentItems::TakeOutdated(const SegmentSet& index, Snapshot* snapshot) const {
  std::unordered_set<std::string_view> keys;
  std::erase_if(snapshot->overlays, [&](const auto& overlay) {
    const auto is_its = [&](const LiveSegment& one) {
      return one.segment().get() == overlay->part().segment;
    };
    if (std::ranges::any_of(index.segments, is_its)) return false;
    for (const WeightOverlay::Row& row : overlay->rows()) keys.insert(row.record->word());
    return true;
  });
  Records records;
  uint64_t left = keys.empty() ? 0 : snapshot->indexed;
  VisitTail(origin_, [&](const MemtableRecord* record) {
    if (left-- == 0) return false;
    if (keys.contains(record->word())) records.push_back(record);
    return true;
  });
  return records;
}

void RecentItems::Index(const SegmentSet& index, const FindBodies& find,
                        std::optional<Time> defer_at, Time written_at) {
  // An overlay is copied whole, so a large one waits for several records.
  constexpr size_t kRowsCopiedPerRecord = 2'048;
  const Snapshot* const before = &snapshot();
  size_t largest = 0;
  for (const auto& overlay : before->overlays) largest = std::max(largest, overlay->rows().size());
  if (tail_size() <= largest / kRowsCopiedPerRecord && (defer_at || before->deferred.records == 0))
    return;

  auto next = std::make_unique<Snapshot>(*before);
  Records records = TakeOutdated(index, next.get());
  // Those may include deferred records, and no record may get two rows.
  const bool defers = defer_at && records.empty();
  if (!defers) {
    for (const Deferred::Batch& batch : std::exchange(next->deferred, {}).batches)
      records.insert(records.end(), batch.records->begin(), batch.records->end());
  }
  next->tail = VisitTail(*before, [&](const MemtableRecord* record) {
    records.push_back(record);
    ++next->indexed;
    return true;
  });
  if (defers) Defer(*defer_at, written_at, &records, &next->deferred);
  std::stable_sort(records.begin(), records.end(), HasLesserKey);
  KeepNewest(&records);
  AddToOverlays(find(records), &records, &next->overlays);
  if (!records.empty()) AddRun(std::move(records), &next->runs);

  uint64_t bytes = next->deferred.records * sizeof(void*);
  for (const auto& run : next->runs)
    bytes += run->index->file().size() + run->records.size() * (sizeof(void*) + sizeof(uint32_t));
  for (const auto& overlay : next->overlays) bytes += overlay->bytes();
  bytes_.store(bytes, std::memory_order_relaxed);
  snapshot_.store(next.release());
  if (!defers) is_wanted_ = false;
  epoch_->Retire([before] { delete before; });
}

}  // namespace trifecta::storage
