// What searches have derived from segments: sets of rows, and the words that are near a term.
// Segments never change, so no write invalidates an entry.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/base/mutex.h"
#include "storage/index/rows.h"
#include "storage/index/token_trie.h"
#include "storage/query/lazy_policy.h"

namespace trifecta::storage {

// An entry of the cache. It may outlive its segment, but is then not read.
struct CachedRows {
  std::vector<Rows> sets{};  // in `memory`, or in the segment
  std::unique_ptr<RowBlock[]> memory{};
  size_t memory_bytes = 0;
  bool is_exact = true;
  TokenTrie::NearWords near{};

  size_t bytes() const;
};
using CachedRowsPtr = std::shared_ptr<const CachedRows>;

// Memory in which a search combines sets.
struct RowChunk {
  std::unique_ptr<RowBlock[]> blocks;
  size_t size;
};

// The memory with which a search begins.
struct RowScratch {
  static constexpr size_t kBlocks = 16'384;

  size_t bitmap_bytes() const { return (bits.size() + touched.size()) * sizeof(uint64_t); }
  size_t bytes() const { return kBlocks * sizeof(RowBlock) + bitmap_bytes(); }

  std::unique_ptr<RowBlock[]> chunk = std::make_unique_for_overwrite<RowBlock[]>(kBlocks);
  std::vector<uint64_t> bits, touched;  // a bit per row, and per block; all zero between uses
};

// Evicts the least recently used entry. Thread-safe.
class RowCache {
 public:
  // It has `bytes` until Fit gives it more, up to `bytes_max`.
  explicit RowCache(size_t bytes, size_t bytes_max = 0, const LazyPolicy& policy = {})
      : bytes_min_(bytes),
        bytes_max_(std::max(bytes, bytes_max)),
        policy_(policy),
        shard_bytes_(bytes / kShards) {}

  // Says which sets searches offer to it.
  const LazyPolicy& policy() const { return policy_; }
  // Sizes it for an index of so many rows, with which the sets grow. `lazy_rows` of them are beyond
  // LazyPolicy::part_rows_min in their parts, and need less. Keep evicts any excess.
  void Fit(uint64_t index_rows, uint64_t lazy_rows = 0);
  CachedRowsPtr Find(std::string_view key);
  // Replaces any other entry of the key. A larger one than entry_bytes_max() is not kept.
  void Keep(std::string_view key, CachedRowsPtr rows);
  size_t entry_bytes_max() const { return shard_bytes_ / 2; }

  // Returns a chunk of at least so many blocks: a kept one if any fits, or else a new one.
  RowChunk TakeChunk(size_t blocks);
  // Returns the scratch space that was kept last, which the CPU's cache may still have.
  RowScratch TakeScratch();
  // Keeps the latest memory of searches, up to an eighth of the cache's size, beside its entries.
  // The kernel would otherwise have to map and clear its pages for each search.
  void KeepMemory(RowScratch scratch, std::vector<RowChunk> chunks);

 private:
  static constexpr size_t kShards = 16;

  struct Cached {
    std::string key;
    CachedRowsPtr rows;
    size_t bytes;
    uint64_t hash;  // of the key
  };
  struct alignas(64) Shard {
    Mutex mutex;
    std::list<Cached> by_use TRIFECTA_GUARDED_BY(mutex);  // the latest first
    // Keys with the same hash evict each other.
    std::unordered_map<uint64_t, std::list<Cached>::iterator> by_hash TRIFECTA_GUARDED_BY(mutex);
    size_t bytes TRIFECTA_GUARDED_BY(mutex) = 0;
  };

  const size_t bytes_min_, bytes_max_;
  const LazyPolicy policy_;
  std::atomic<size_t> shard_bytes_;
  std::array<Shard, kShards> shards_;
  Mutex chunks_mutex_;
  std::deque<RowChunk> chunks_ TRIFECTA_GUARDED_BY(chunks_mutex_);        // the latest first
  std::vector<RowScratch> scratches_ TRIFECTA_GUARDED_BY(chunks_mutex_);  // the latest last
  size_t chunk_bytes_ TRIFECTA_GUARDED_BY(chunks_mutex_) = 0;             // of both
};

}  // namespace trifecta::storage
