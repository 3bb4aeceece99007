// An append-only list in an arena, for one writer and any number of readers that take no locks.
//
// Each value belongs to a collection. A chunk of values names its collection if it has only one, so
// the reader of one collection skips the load of another without reading its keys.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string_view>

#include "storage/base/key.h"
#include "storage/memtable/arena.h"

namespace trifecta::storage {

template <typename T>
class LeadList {
  struct Chunk;

 public:
  struct Cursor {
    const Chunk* chunk = nullptr;
    uint64_t index = 0;  // in the list
  };

  // `arena` must outlive this object.
  explicit LeadList(Arena* arena) : arena_(arena), first_(NewChunk()), last_(first_) {}

  // Appends a value, which `fill(value)` sets. The bytes of `key` must outlive this object.
  T* Append(std::string_view key, const auto& fill) {
    const uint64_t count = size_.load(std::memory_order_relaxed);
    if (count % kChunkValues == 0) {
      last_->lead = LeadOf(key);
    } else if (!key.starts_with(last_->lead)) {
      last_->is_mixed.store(true, std::memory_order_relaxed);
    }
    T* const value = &last_->values[count % kChunkValues];
    fill(value);
    if ((count + 1) % kChunkValues == 0) last_ = last_->next = NewChunk();
    size_.store(count + 1, std::memory_order_release);
    return value;
  }

  uint64_t size() const { return size_.load(std::memory_order_acquire); }
  Cursor begin() const { return {first_, 0}; }

  // Calls `visit(value)` from `at` on, oldest first, until it returns false. The calls include all
  // values whose keys begin with `lead`, and perhaps others. Returns the cursor of the value that
  // ended the visit, or else of the end.
  Cursor Visit(Cursor at, std::string_view lead, const auto& visit) const {
    for (const uint64_t end = size(); at.index < end;) {
      const Chunk& chunk = *at.chunk;
      const uint64_t stop = std::min(end, (at.index / kChunkValues + 1) * kChunkValues);
      if (!chunk.is_mixed.load(std::memory_order_relaxed) && !chunk.lead.starts_with(lead))
        at.index = stop;
      for (; at.index < stop; ++at.index) {
        if (!visit(chunk.values[at.index % kChunkValues])) return at;
      }
      if (stop % kChunkValues == 0) at.chunk = chunk.next;
    }
    return at;
  }

 private:
  static constexpr size_t kChunkValues = 64;

  struct Chunk {
    std::string_view lead;  // of the first value
    std::atomic<bool> is_mixed;
    Chunk* next;
    std::array<T, kChunkValues> values;
  };

  Chunk* NewChunk() { return new (arena_->Allocate(sizeof(Chunk))) Chunk(); }

  Arena* const arena_;
  Chunk* const first_;
  Chunk* last_;  // never full
  std::atomic<uint64_t> size_ = 0;
};

}  // namespace trifecta::storage
