#include "storage/view/index_update.h"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word.h"
#include "storage/tablet/tablet_cursor.h"
#include "storage/view/older_lookup.h"

namespace trifecta::storage {
namespace {

constexpr size_t kIndexLookups = 1'024;  // at a time

}  // namespace

Status IndexUpdate::AddMemtable(const Memtable& memtable, const RecentItems::Runs& runs,
                                const TabletMap& tablets) {
  const uint32_t now = memtable.items() == nullptr ? 0 : memtable.items()->entered();
  run_rows_.resize(now);
  for (const auto& run : runs) {
    for (size_t row = 0; run->is_large() && row < run->slots.size(); ++row) {
      if (run->slots[row]->IsCurrent(now)) run_rows_[run->slots[row]->position] = RunRow::kUnused;
    }
  }
  TRIFECTA_RETURN_IF_ERROR(AddRecords(memtable, tablets));
  // Last, so that no search for a replaced row finds one of theirs.
  for (const auto& run : runs) {
    if (run->is_large()) TRIFECTA_RETURN_IF_ERROR(CopyRun(*run, now));
  }
  return Status::Ok();
}

Status IndexUpdate::CopyRun(const RecentItems::Run& run, uint32_t now) {
  const auto is_used = [&](const ItemSlot* slot) {
    return slot->IsCurrent(now) && run_rows_[slot->position] == RunRow::kUsed;
  };
  if (std::ranges::none_of(run.slots, is_used)) return Status::Ok();
  auto file = std::make_unique<SpillFile>(directory_);
  file->Append(run.index->file().bytes());
  TRIFECTA_RETURN_IF_ERROR(file->Finish(true));
  Result<SegmentPtr> segment = Segment::Open(std::move(file));
  if (!segment.ok()) return segment.status();
  LiveSegment& live = set_->segments.emplace_back(*segment);
  assert(live->rows() == run.slots.size());
  for (uint32_t row = 0; row < live->rows(); ++row) {
    if (!is_used(run.slots[row])) live.Kill(row);
  }
  return Status::Ok();
}

Status IndexUpdate::AddRecords(const Memtable& memtable, const TabletMap& tablets) {
  View below;
  below.tablets = tablets;
  std::vector<const MemtableRecord*> records;
  std::vector<Entry> keys;
  std::vector<Lookup> older;
  MemtableCursor cursor(&memtable);
  for (cursor.Seek(kCollectionsLead);
       cursor.valid() && cursor.word().starts_with(kCollectionsLead);) {
    const std::string_view lead = LeadOf(cursor.record().word());
    const bool has_rows = std::ranges::any_of(
        set_->segments, [&](const LiveSegment& one) { return one->Find(lead).has_value(); });
    if (!has_rows && memtable.items() == nullptr) {
      cursor.Seek(PrefixEnd(lead));
      continue;
    }
    records.clear();
    keys.clear();
    for (; cursor.valid() && cursor.word().starts_with(lead) && keys.size() < kIndexLookups;
         cursor.Next()) {
      const MemtableRecord& record = cursor.record();
      if ((!has_rows && !IsItemBody(record.value())) || AnyContains(set_->unindexed, record.word()))
        continue;
      records.push_back(&record);
      keys.emplace_back(record.word(), WordState());
    }
    older.resize(keys.size());
    for (size_t done = 0; done < keys.size();) {
      std::span<const Entry> some = std::span(keys).subspan(done);
      TRIFECTA_RETURN_IF_ERROR(OlderLookup(below).FindFirst(&some, older));
      for (size_t i = 0; i < some.size(); ++i)
        TRIFECTA_RETURN_IF_ERROR(Replace(*records[done++], older[i]));
    }
  }
  return Flush();
}

Status IndexUpdate::Replace(const MemtableRecord& record, const Lookup& older) {
  IndexedItem item{record.word(), record.value(), record.weight()};
  if (older.known) {
    // As the tablet will have it: the record lacks what was unreadable when it was written.
    const WordState merged = Merged(record.state(), older);
    // A record with a slot gets a new row in any case. A search of an earlier view could otherwise
    // take the old row's place for that of the record (storage/view/superseded_rows.h).
    if (!record.has_slot && merged.weight == older.weight && merged.value == older.value)
      return Status::Ok();
    item.weight = merged.weight;
    if (merged.value.bytes() != item.body) item.body = copies_.emplace_back(merged.value.bytes());
  }
  if (IsItem(item.key, older.value.bytes())) {
    const auto place =
        set_->Find(LeadOf(item.key), RowOf(TextOf(item.key), older.weight, older.value.bytes()));
    if (place) set_->segments[place->segment].Kill(place->row);
  }
  if (!IsItem(item.key, item.body)) return Status::Ok();
  if (record.has_slot && item.weight == record.weight() && item.body == record.value()) {
    if (RunRow& row = run_rows_[record.slot()->position]; row == RunRow::kUnused) {
      row = RunRow::kUsed;
      return Status::Ok();
    }
  }
  return Add(item);
}

Status IndexUpdate::AddTablet(const Tablet& tablet) {
  TabletCursor cursor(&tablet);
  for (cursor.Seek(kCollectionsLead); cursor.valid() && cursor.word().starts_with(kCollectionsLead);
       cursor.Next()) {
    const BaseCursor& entry = cursor.entry();
    if (!IsItem(cursor.word(), entry.value()) || !AnyContains(set_->unindexed, cursor.word()))
      continue;
    TRIFECTA_RETURN_IF_ERROR(
        Add({copies_.emplace_back(cursor.word()), copies_.emplace_back(entry.value()),
             entry.StateWithoutValue().weight}));
  }
  return cursor.status().ok() ? Flush() : cursor.status();
}

Status IndexUpdate::Add(const IndexedItem& item) {
  items_.push_back(item);
  bytes_ += item.key.size() + item.body.size();
  return bytes_ < batch_bytes_ ? Status::Ok() : Flush();
}

Status IndexUpdate::Flush() {
  if (items_.empty()) return Status::Ok();
  Result<SegmentPtr> segment = BuildSegment(items_, directory_);
  if (segment.ok()) set_->segments.emplace_back(*segment);
  items_.clear();
  copies_.clear();
  bytes_ = 0;
  return segment.status();
}

RecentItems::KnownBodies FindKnownBodies(const View& view, const RecentItems::Records& records) {
  RecentItems::KnownBodies known{view.index, {}};
  known.rows.resize(records.size());
  if (view.index->segments.empty()) return known;
  std::vector<Entry> keys;
  std::vector<Lookup> older;
  for (size_t first = 0; first < records.size(); first += keys.size()) {
    keys.resize(std::min(kIndexLookups, records.size() - first));
    for (size_t i = 0; i < keys.size(); ++i) keys[i].word = records[first + i]->word();
    older.resize(keys.size());
    std::span<const Entry> some = keys;
    const Status found = OlderLookup(view).FindFirst(&some, older);
    keys.resize(some.size());
    if (!found.ok()) continue;
    for (size_t i = 0; i < keys.size(); ++i) {
      const std::string_view key = keys[i].word, body = records[first + i]->value();
      if (!IsItemBody(body) || !AreIndexedAlike(body, older[i].value.bytes())) continue;
      // The row of a key in the frozen memtable may still have an earlier body.
      if (view.frozen != nullptr && view.frozen->Find(key, HashBytes(key)) != nullptr) continue;
      known.rows[first + i] =
          view.index->Find(LeadOf(key), RowOf(TextOf(key), older[i].weight, body));
    }
  }
  return known;
}

}  // namespace trifecta::storage
