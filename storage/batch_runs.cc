#include "storage/batch_runs.h"

#include <algorithm>
#include <cassert>
#include <chrono>

#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/index/inversion.h"
#include "storage/view/superseded_rows.h"

namespace trifecta::storage {
namespace {

constexpr size_t kRunItemsMin = 16;
// In a smaller write, an item with only another weight or value goes into an overlay.
constexpr size_t kLoadEntriesMin = 256;

// A large batch would burden even the first search after a quiet hour. A small one may be a group
// of single writes, which pay for an index only while there are visitors.
std::chrono::seconds SearchedWithin(size_t entries) {
  return std::min<std::chrono::seconds>(std::chrono::seconds(entries), std::chrono::hours(1));
}

}  // namespace

void BatchRuns::Choose(const View& view, const SearchedLeads& searched,
                       std::span<const Entry> entries, std::span<const Lookup> older) {
  freezes_ = view.freezes;
  std::string_view lead;
  bool is_searched = false;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::string_view key = entries[i].word;
    if (!IsItemBody(entries[i].value.bytes())) continue;
    if (lead.empty() || !key.starts_with(lead)) {
      lead = LeadOf(key);
      is_searched = IsLeadOfNamedWords(lead) &&
                    searched.HasSince(
                        lead, std::chrono::steady_clock::now() - SearchedWithin(entries.size()));
    }
    if (!is_searched) continue;
    const size_t part = view.active.IndexFor(key);
    const MemtableRecord* const record = view.active[part].memtable->Find(key);
    const Lookup before = record == nullptr ? older[i] : Lookup(record->state());
    if (before.known && !Adds(entries[i], before)) continue;
    const Entry merged = before.known ? Entry(key, Merged(entries[i], before)) : entries[i];
    if (!IsItemBody(merged.value.bytes()) || !Memtable::GetsSlot(merged, record, older[i]) ||
        (entries.size() < kLoadEntriesMin &&
         AreIndexedAlike(merged.value.bytes(), older[i].value.bytes())))
      continue;
    const uint64_t place = entries.size() < kRunItemsMin ? Shadow::kUnknownPlace
                                                         : PlaceOfOlderItem(view, key, older[i]);
    items_.push_back({key, merged.value, merged.weight, place, i, part});
    bytes_ += key.size() + merged.value.size();
  }
}

void BatchRuns::Build(uint64_t run_bytes) {
  if (items_.size() < kRunItemsMin) return;
  rows_.resize(items_.back().entry + 1);
  // Of several entries of one key, the last gets the row.
  std::ranges::sort(items_, [](const ChosenItem& a, const ChosenItem& b) {
    return a.key != b.key ? a.key < b.key : a.entry > b.entry;
  });
  const auto same_key = [](const ChosenItem& a, const ChosenItem& b) { return a.key == b.key; };
  items_.erase(std::unique(items_.begin(), items_.end(), same_key), items_.end());
  std::vector<IndexedItem> indexed;
  for (size_t next = 0; next < items_.size(); indexed.clear()) {
    const size_t part = items_[next].part;
    for (uint64_t bytes = 0; next < items_.size() && items_[next].part == part && bytes < run_bytes;
         ++next) {
      const ChosenItem& item = items_[next];
      indexed.push_back({item.key, item.body.bytes(), item.weight, next});
      bytes += item.key.size() + item.body.size();
    }
    BuiltRun& run = runs_.emplace_back();
    run.index = *BuildSegment(indexed, nullptr, &run.items);
    assert(run.items.size() == indexed.size());
  }
}

// A freeze may have divided a memtable since. The entries of its other parts then go to the tails.
void BatchRuns::Open(const MemtableSet& active, uint64_t freezes) {
  for (BuiltRun& run : runs_) {
    Memtable* const memtable = active.For(items_[run.items.front()].key);
    run.opened_in = memtable->MakeItems();
    const std::span<ItemSlot> slots = run.opened_in->OpenRun(run.index);
    for (size_t row = 0; row < slots.size(); ++row) {
      const ChosenItem& item = items_[run.items[row]];
      // After a freeze, the superseded item may be another.
      const uint64_t place = freezes == freezes_ ? item.superseded_place : Shadow::kUnknownPlace;
      rows_[item.entry] = {memtable, {&slots[row], item.body.bytes(), item.weight, place}};
    }
  }
}

void BatchRuns::Close() {
  for (const BuiltRun& run : runs_) run.opened_in->CloseRuns();
}

}  // namespace trifecta::storage
