#include "storage/scan/row_cache.h"

#include <cassert>
#include <iterator>
#include <utility>

#include "storage/base/hash.h"

namespace trifecta::storage {

size_t CachedRows::bytes() const {
  return sizeof(CachedRows) + sets.capacity() * sizeof(Rows) + memory_bytes +
         (near.begun.capacity() + near.whole.capacity()) * sizeof(WordSpan) +
         near.branches.capacity();
}

void RowCache::Fit(uint64_t index_rows, uint64_t lazy_rows) {
  constexpr uint64_t kBytesPerRow = 256, kBytesPerLazyRow = 96;
  assert(lazy_rows <= index_rows);
  const size_t bytes =
      std::clamp<uint64_t>(kBytesPerRow * (index_rows - lazy_rows) + kBytesPerLazyRow * lazy_rows,
                           bytes_min_, bytes_max_);
  // Every search calls this, and a store would take the cache line from the other cores.
  if (shard_bytes_ != bytes / kShards) shard_bytes_ = bytes / kShards;
}

CachedRowsPtr RowCache::Find(std::string_view key) {
  const uint64_t hash = HashBytes(key);
  Shard& shard = shards_[hash % kShards];
  const MutexLock lock(&shard.mutex);
  const auto found = shard.by_hash.find(hash);
  if (found == shard.by_hash.end() || found->second->key != key) return nullptr;
  shard.by_use.splice(shard.by_use.begin(), shard.by_use, found->second);
  return found->second->rows;
}

void RowCache::Keep(std::string_view key, CachedRowsPtr rows) {
  constexpr size_t kNodeBytes = 224;  // of both containers, and what the allocator adds
  size_t bytes = rows->bytes() + key.size();
  if (bytes > entry_bytes_max()) return;
  bytes += kNodeBytes;
  std::list<Cached> evicted;  // freed without the lock
  const uint64_t hash = HashBytes(key);
  Shard& shard = shards_[hash % kShards];
  const MutexLock lock(&shard.mutex);
  const auto evict = [&](std::list<Cached>::iterator one) {
    shard.mutex.AssertHeld();
    shard.bytes -= one->bytes;
    shard.by_hash.erase(one->hash);
    evicted.splice(evicted.end(), shard.by_use, one);
  };
  if (const auto old = shard.by_hash.find(hash); old != shard.by_hash.end()) evict(old->second);
  shard.by_use.push_front({std::string(key), std::move(rows), bytes, hash});
  shard.by_hash.emplace(hash, shard.by_use.begin());
  for (shard.bytes += bytes; shard.bytes > shard_bytes_;) evict(std::prev(shard.by_use.end()));
}

RowChunk RowCache::TakeChunk(size_t blocks) {
  MutexLock lock(&chunks_mutex_);
  const auto fit = std::ranges::find_if(chunks_, [blocks](const RowChunk& one) {
    return one.size >= blocks && one.size <= 2 * blocks;
  });
  if (fit == chunks_.end()) {
    lock.Unlock();
    return {std::make_unique_for_overwrite<RowBlock[]>(blocks), blocks};
  }
  RowChunk chunk = std::move(*fit);
  chunks_.erase(fit);
  chunk_bytes_ -= chunk.size * sizeof(RowBlock);
  return chunk;
}

RowScratch RowCache::TakeScratch() {
  MutexLock lock(&chunks_mutex_);
  if (scratches_.empty()) {
    lock.Unlock();
    return {};
  }
  RowScratch scratch = std::move(scratches_.back());
  scratches_.pop_back();
  chunk_bytes_ -= scratch.bytes();
  return scratch;
}

// The arguments free the excess, without the lock.
void RowCache::KeepMemory(RowScratch scratch, std::vector<RowChunk> chunks) {
  const size_t bytes_max = shard_bytes_ * kShards / 8;
  const MutexLock lock(&chunks_mutex_);
  for (; !chunks.empty(); chunks.pop_back()) {
    chunk_bytes_ += chunks.back().size * sizeof(RowBlock);
    chunks_.push_front(std::move(chunks.back()));
  }
  const size_t own_bytes = scratch.bytes() <= bytes_max ? scratch.bytes() : 0;
  for (; chunk_bytes_ + own_bytes > bytes_max && !chunks_.empty(); chunks_.pop_back())
    chunk_bytes_ -= chunks.emplace_back(std::move(chunks_.back())).size * sizeof(RowBlock);
  if (chunk_bytes_ + scratch.bytes() > bytes_max) return;
  chunk_bytes_ += own_bytes;
  scratches_.push_back(std::move(scratch));
}

}  // namespace trifecta::storage
