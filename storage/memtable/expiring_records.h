// The records of a memtable that expire, in the order of their arrival. Each chunk knows the range
// of its expiries, so that a scan skips most chunks.
#pragma once

#include <atomic>
#include <cstdint>

#include "storage/base/page.h"

namespace trifecta::storage {

class Arena;
struct MemtableRecord;

// One thread appends, and any may read.
class ExpiringRecords {
 public:
  // Stands for those of the first `rows` rows that expire at or before `through`.
  struct Extent {
    uint64_t rows = 0, through = 0;
    bool Has(uint64_t row, uint64_t expiry) const { return row < rows && expiry <= through; }
  };
  // A pass yields the rows of `goal` that `done` lacks.
  struct Cursor {
    Extent done, goal;
    uint64_t next = 0, left = 0;
  };

  ExpiringRecords();

  void Append(uint64_t expiry, const MemtableRecord* record, Arena* arena);

  // Adds due keys that the cursor has not yielded yet, until the page has `limit`. `through` never
  // falls for one cursor.
  void Scan(uint64_t through, size_t limit, Cursor* cursor, Page* keys) const;

  // Unlike its address, this is never reused.
  uint64_t id() const { return id_; }
  // UINT64_MAX if there is no record.
  uint64_t earliest() const { return earliest_; }

 private:
  struct Chunk;

  // Calls `visit` with the index and the record of each remaining row, until it returns false.
  void VisitPass(const Cursor& cursor, const auto& visit) const;

  const uint64_t id_;
  std::atomic<uint64_t> earliest_ = UINT64_MAX;
  std::atomic<uint64_t> rows_ = 0;  // publishes the rows and the links to their chunks
  Chunk *first_ = nullptr, *last_ = nullptr;
};

}  // namespace trifecta::storage
