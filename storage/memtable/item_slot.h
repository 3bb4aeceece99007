// What a memtable notes about a record that changes an item, so that a search can read the items as
// they were when it began.
//
// The memtable numbers such records in the order of their writes, and a record's number is its
// position. A search reads the count of positions once, as `now`, and ignores all later records.
//
// A record that has the weight and the body of the item below the memtable gets no slot, as in the
// reload of an unchanged file. The item's old row stays valid, and only its version is outdated.
#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>

namespace trifecta::storage {

struct MemtableRecord;

// Says that a memtable supersedes the row of an item below it.
struct Shadow {
  static constexpr uint64_t kUnknownPlace = UINT64_MAX;

  // A record of the key: the last one without a slot if there was any, or else the first one.
  const MemtableRecord* record;
  // With the id, the weight and the length identify the superseded row in any segment.
  uint64_t weight;
  uint32_t length;
  uint32_t position;  // of the first record that superseded the row
  // Where the row was last found (storage/view/superseded_rows.h). Any thread may set it.
  mutable std::atomic<uint64_t> place;
};

struct ItemSlot {
  static constexpr uint32_t kNoPosition = UINT32_MAX;

  // Returns whether the record was the newest of its key in its memtable at `now`. The members that
  // are not atomic may be read only if it was.
  bool IsCurrent(uint32_t now) const {
    return position.load(std::memory_order_relaxed) < now &&
           now <= successor.load(std::memory_order_relaxed);
  }

  const MemtableRecord* record = nullptr;
  const Shadow* shadow = nullptr;  // null if no item of the key is known below the memtable
  // The positions of the record, and of the next record of its key.
  std::atomic<uint32_t> position = kNoPosition, successor = kNoPosition;
};

// A row that was indexed before its entry was written (storage/batch_runs.h). The record takes the
// row's slot if it has the row's weight and body.
struct PreparedRow {
  ItemSlot* slot = nullptr;
  std::string_view body;
  uint64_t weight = 0;
  uint64_t superseded_place = Shadow::kUnknownPlace;
};

}  // namespace trifecta::storage
