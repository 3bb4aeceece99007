#include "storage/memtable/expiring_records.h"

#include <algorithm>
#include <array>
#include <new>
#include <utility>

#include "storage/memtable/memtable.h"

namespace trifecta::storage {
namespace {

std::atomic<uint64_t> expiring_records_made = 0;

}  // namespace

struct ExpiringRecords::Chunk {
  static constexpr uint64_t kRows = 128;

  std::atomic<uint64_t> earliest = UINT64_MAX, latest = 0;
  Chunk* next = nullptr;
  std::array<std::pair<uint64_t, const MemtableRecord*>, kRows> rows;
};

ExpiringRecords::ExpiringRecords() : id_(++expiring_records_made) {}

void ExpiringRecords::Append(uint64_t expiry, const MemtableRecord* record, Arena* arena) {
  const uint64_t row = rows_;
  if (row % Chunk::kRows == 0) {
    Chunk*& link = row == 0 ? first_ : last_->next;
    last_ = link = new (arena->Allocate(sizeof(Chunk))) Chunk;
  }
  last_->rows[row % Chunk::kRows] = {expiry, record};
  if (expiry < last_->earliest) last_->earliest = expiry;
  if (expiry > last_->latest) last_->latest = expiry;
  if (expiry < earliest_) earliest_ = expiry;
  rows_.store(row + 1, std::memory_order_release);
}

void ExpiringRecords::VisitPass(const Cursor& cursor, const auto& visit) const {
  const Extent &done = cursor.done, &goal = cursor.goal;
  const Chunk* chunk = nullptr;
  for (uint64_t begin = 0; begin < goal.rows; begin += Chunk::kRows) {
    chunk = begin == 0 ? first_ : chunk->next;
    const uint64_t end = std::min(begin + Chunk::kRows, goal.rows);
    if (chunk->earliest > goal.through ||
        done.Has(end - 1, std::min<uint64_t>(chunk->latest, goal.through)))
      continue;
    for (uint64_t row = std::max(begin, cursor.next); row < end; ++row) {
      const auto [expiry, record] = chunk->rows[row - begin];
      if (goal.Has(row, expiry) && !done.Has(row, expiry) && !visit(row, record)) return;
    }
  }
}

void ExpiringRecords::Scan(uint64_t through, size_t limit, Cursor* cursor, Page* keys) const {
  if (cursor->left == 0) {
    *cursor = {cursor->goal, {rows_, through}};
    VisitPass(*cursor, [cursor](uint64_t, const MemtableRecord*) {
      ++cursor->left;
      return true;
    });
  }
  if (cursor->left == 0 || keys->size() >= limit) return;
  VisitPass(*cursor, [&](uint64_t row, const MemtableRecord* record) {
    keys->Add({record->word(), {}});
    cursor->next = row + 1;
    return --cursor->left > 0 && keys->size() < limit;
  });
}

}  // namespace trifecta::storage
