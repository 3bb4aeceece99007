// What a reader reads: the layers of a store at one moment, newest first. Immutable; swapped by one
// pointer, and freed by the epoch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "storage/index/segment_set.h"
#include "storage/memtable/memtable.h"
#include "storage/memtable/memtable_set.h"
#include "storage/tablet/tablet_map.h"

namespace trifecta::storage {

struct View {
  MemtableSet active;  // takes the writes
  // Counts the times that entries moved or went from where a write looks up what is older than its
  // own: what was looked up at another count is out of date.
  uint64_t freezes = 0;
  // A memtable that was active, and is being merged into the tablets; null when there is none.
  Memtable* frozen = nullptr;
  std::string frozen_low, frozen_end;  // its words are from this on and below that ("": no bound)
  // Once it is merged, the tablets hold everything of the log up to this frame.
  uint64_t frozen_sequence = 0;
  uint64_t bytes_at_freeze = 0;  // of the active memtables, just after the freeze
  TabletMap tablets;
  // The tablets before this one hold the frozen entries of their ranges already. All ranges are
  // still in `frozen` too, with the same versions, so only counting needs to know.
  size_t merged_tablets = 0;
  // The items of the tablets and, once `frozen_indexed`, of `frozen` in place of those it replaces.
  std::shared_ptr<const SegmentSet> index = std::make_shared<SegmentSet>();
  bool frozen_indexed = false;
  // False for a moment where entries were taken out of tablets: the memtables are being told how
  // they change the count of live words now.
  bool counts_hold = true;

  uint64_t memtable_bytes() const {
    return active.bytes() + (frozen != nullptr ? frozen->bytes() : 0);
  }

  // What the newest memtable that has the word holds of it; null: none has it. `hash` is HashBytes
  // of the word.
  const MemtableRecord* FindRecord(std::string_view word, uint64_t hash) const {
    for (const Memtable* memtable : {active.For(word), frozen}) {
      const MemtableRecord* record = memtable == nullptr ? nullptr : memtable->Find(word, hash);
      if (record != nullptr) return record;
    }
    return nullptr;
  }
};

}  // namespace trifecta::storage
