#include "storage/view/older_lookup.h"

#include <algorithm>

#include "storage/base/hash.h"
#include "storage/tablet/base_probe.h"

namespace trifecta::storage {
namespace {

// Entries read on for, before a descent is quicker: some 15 ns each.
constexpr int kStepsMax = 12;
// Words that descend at once: more would be more than the fetches that a core has under way.
constexpr size_t kAtOnce = 16;
// Words that are looked at to see whether they come in order.
constexpr size_t kRun = 64;

bool InOrder(std::span<const Entry> entries) {
  return std::is_sorted(entries.begin(), entries.end(),
                        [](const Entry& a, const Entry& b) { return a.word < b.word; });
}

}  // namespace

Status OlderLookup::FindFirst(std::span<const Entry>* entries, std::span<Lookup> older,
                              size_t bytes_max) {
  std::fill(older.begin(), older.end(), Lookup());
  if (view_.frozen == nullptr && view_.tablets.empty()) return Status::Ok();
  is_bulk_ = entries->size() > 4 * kRun;
  size_t end = 0;
  for (size_t bytes = 0; end < entries->size() && bytes <= bytes_max;) {
    const size_t count = std::min(kRun, entries->size() - end);
    FindRun(entries->subspan(end, count), older.subspan(end, count));
    for (const Lookup& one : older.subspan(end, count)) bytes += one.value.size();
    end += count;
  }
  *entries = entries->first(end);
  return status_;
}

// At most kRun entries.
void OlderLookup::FindRun(std::span<const Entry> entries, std::span<Lookup> older) {
  FindInFrozen(entries, older);
  if (view_.tablets.empty()) return;
  if (view_.tablets.delta_files() != 0) FindInDeltas(entries, older);
  if (!sparse_ && entries.size() == kRun && InOrder(entries)) return FindInOrder(entries, older);
  for (size_t i = 0; i < entries.size(); i += kAtOnce) {
    const size_t some = std::min(kAtOnce, entries.size() - i);
    FindAtOnce(entries.subspan(i, some), older.subspan(i, some));
  }
}

bool OlderLookup::Good(const Status& status) {
  if (status.ok()) [[likely]]
    return true;
  if (status_.ok()) status_ = status;
  return false;
}

// At most kRun entries.
void OlderLookup::FindInFrozen(std::span<const Entry> entries, std::span<Lookup> older) const {
  if (view_.frozen == nullptr) return;
  uint64_t hashes[kRun];
  for (size_t i = 0; i < entries.size(); ++i) {
    hashes[i] = HashBytes(entries[i].word);
    view_.frozen->FetchFilter(hashes[i]);
  }
  for (size_t i = 0; i < entries.size(); ++i) {
    const MemtableRecord* const record = view_.frozen->Find(entries[i].word, hashes[i]);
    if (record != nullptr) older[i] = Lookup(record->state());
  }
}

// At most kRun entries.
void OlderLookup::FindInDeltas(std::span<const Entry> entries, std::span<Lookup> older) {
  const Tablet* tablets[kRun];
  FilterKey bits[kRun];
  for (size_t i = 0; i < entries.size(); ++i) {
    tablets[i] = &view_.tablets.For(entries[i].word);
    bits[i] = tablets[i]->FetchFilters(entries[i].word);
    if (is_bulk_) std::ranges::for_each(tablets[i]->deltas, &BaseFile::NoteBulkLookup);
  }
  for (size_t i = 0; i < entries.size(); ++i) {
    (void)Good(tablets[i]->FindAbove(0, entries[i].word, bits[i], &older[i]));
  }
}

BaseCursor* OlderLookup::CursorOf(const BaseFile* file) {
  if (is_bulk_) file->NoteBulkLookup();
  if (file_ != file) cursor_.emplace(file);
  file_ = file;
  return &*cursor_;
}

void OlderLookup::Take(Lookup* older) {
  *older = Lookup(cursor_->state());
  if (!Good(cursor_->status())) *older = {};
}

// True when the cursor came to the first entry not below `word`, or to the end of its file, without
// a descent.
bool OlderLookup::ReadOn(std::string_view word) {
  for (int steps = 0; steps < kStepsMax && cursor_->valid(); ++steps) {
    if (cursor_->word() >= word) return true;
    cursor_->Next();
  }
  return !cursor_->valid() && cursor_->status().ok();
}

void OlderLookup::FindInOrder(std::span<const Entry> entries, std::span<Lookup> older) {
  size_t descents = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::string_view word = entries[i].word;
    if (older[i].known) continue;
    const BaseFile* file = view_.tablets[view_.tablets.IndexFor(word)]->file.get();
    const bool here = file == file_ && word >= last_;
    BaseCursor* cursor = CursorOf(file);
    if (!here || !ReadOn(word)) {
      cursor->Seek(word);
      ++descents;
    }
    last_ = word;
    if (!cursor->valid()) {
      (void)Good(cursor->status());
    } else if (cursor->word() == word) {
      Take(&older[i]);
    }
  }
  sparse_ = descents > entries.size() / 2;
}

void OlderLookup::FindAtOnce(std::span<const Entry> entries, std::span<Lookup> older) {
  BaseProbe probes[kAtOnce];
  uint8_t places[kAtOnce];
  size_t count = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::string_view word = entries[i].word;
    if (older[i].known) continue;
    const BaseFile* file = view_.tablets[view_.tablets.IndexFor(word)]->file.get();
    if (!Good(file->UseIndex()) || word.size() > kKeyBytesMax) continue;
    places[count] = static_cast<uint8_t>(i);
    probes[count++] = BaseProbe(file, word);
  }
  for (bool descending = count > 0; descending;) {
    descending = false;
    for (size_t i = 0; i < count; ++i) {
      if (probes[i].state() != BaseProbe::State::kDescends) continue;
      probes[i].Step();
      descending = true;
    }
  }
  for (size_t i = 0; i < count; ++i) {
    BaseCursor* cursor = CursorOf(probes[i].file());
    cursor->Find(probes[i]);
    if (cursor->valid()) {
      Take(&older[places[i]]);
    } else {
      (void)Good(cursor->status());
    }
  }
  last_ = {};
  file_ = nullptr;  // the cursor is nowhere that reading on could begin
}

}  // namespace trifecta::storage
