// The item index of a memtable, in the manner of a log-structured merge tree.
//
// The writer appends each record to a list. A background task turns the unindexed end of the list,
// the tail, into an immutable run, merging it with earlier runs of a similar size. A record whose
// body a segment has indexed already goes into an overlay of that segment instead. Searches read
// the runs and overlays, and scan the tail. Records may have been superseded since: readers check
// each one.
//
// The records of a bulk load may be deferred instead: set aside without an index, which the next
// checkpoint then builds once. Only searches of their collection scan them.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/index/segment_set.h"
#include "storage/memtable/arena.h"
#include "storage/memtable/epoch.h"
#include "storage/memtable/weight_overlay.h"

namespace trifecta::storage {

struct MemtableRecord;

// Shares the arena with its memtable, so that Index can run outside a guard of the epoch.
class RecentItems : public std::enable_shared_from_this<RecentItems> {
 public:
  using Records = std::vector<const MemtableRecord*>;
  using Overlays = std::vector<std::shared_ptr<const WeightOverlay>>;
  struct Run {
    Records records;  // by key
    SegmentPtr index;
    std::vector<uint32_t> places;  // in `records`, by row
  };
  struct Chunk {
    static constexpr size_t kRecords = 63;
    std::array<const MemtableRecord*, kRecords> records;
    Chunk* next;
  };
  using Time = std::chrono::steady_clock::time_point;
  struct Deferred {
    struct Batch {
      std::string_view lead;
      std::shared_ptr<const Records> records;  // the oldest first
    };
    std::vector<Batch> batches;  // likewise
    uint64_t records = 0;
    Time first_at = Time::max(), last_at{};  // of the large batches
    Time written_at = Time::max();  // of the oldest record, which may have waited to be deferred
  };
  struct Snapshot {
    std::vector<std::shared_ptr<const Run>> runs;  // the oldest and largest first
    Overlays overlays;                             // by lead
    uint64_t indexed = 0;                          // records of the list that these cover
    const Chunk* tail = nullptr;                   // holds the first record after those
    Deferred deferred{};                           // these count as covered
  };

  // The segments at some moment, and for each of some records, a row of theirs that has its body.
  struct KnownBodies {
    std::shared_ptr<const SegmentSet> index;
    std::vector<std::optional<SegmentSet::Place>> rows;
  };
  using FindBodies = std::function<KnownBodies(const Records& records)>;

  RecentItems(Epoch* epoch, std::shared_ptr<Arena> arena);
  ~RecentItems() { delete snapshot_.load(); }
  RecentItems(const RecentItems&) = delete;
  RecentItems& operator=(const RecentItems&) = delete;

  // By the memtable's writer, before the record is in the tree: whoever finds it there finds it
  // here too. The record is an item or replaces one.
  void Append(const MemtableRecord* record);

  // Indexes the tail, unless it is too short to be worth the work. With the time `defer_at`, it
  // defers the records of each collection that has many in the tail, or has deferred ones. Without
  // it, it indexes the deferred records too. The tail began at `written_at`, if that is known.
  // One thread at a time.
  void Index(const SegmentSet& index, const FindBodies& find, std::optional<Time> defer_at = {},
             Time written_at = Time::max());

  // The rest: any thread, inside a guard of the epoch.

  const Snapshot& snapshot() const { return *snapshot_.load(std::memory_order_acquire); }
  // The snapshot from before the first record.
  const Snapshot& origin() const { return origin_; }
  uint64_t tail_size() const {
    const uint64_t indexed = snapshot().indexed;
    return appended_.load(std::memory_order_acquire) - indexed;
  }
  uint64_t unindexed() const { return tail_size() + snapshot().deferred.records; }
  // Whether a search has had to scan deferred records since they were last indexed.
  bool is_wanted() const { return is_wanted_.load(std::memory_order_relaxed); }
  // The memory of the runs and overlays.
  uint64_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

  // Calls `visit(record)` for the records after `snapshot`, oldest first, while it returns true.
  // Returns the chunk in which the visit ended.
  template <typename Visit>
  const Chunk* VisitTail(const Snapshot& snapshot, const Visit& visit) const {
    const uint64_t end = appended_.load(std::memory_order_acquire);
    const Chunk* chunk = snapshot.tail;
    for (uint64_t i = snapshot.indexed; i < end && visit(chunk->records[i % Chunk::kRecords]);) {
      if (++i % Chunk::kRecords == 0) chunk = chunk->next;
    }
    return chunk;
  }
  // The same for the deferred records of one collection, which are older than the tail.
  void VisitDeferred(const Snapshot& snapshot, std::string_view lead, const auto& visit) const {
    for (const Deferred::Batch& batch : snapshot.deferred.batches) {
      if (batch.lead != lead) continue;
      is_wanted_.store(true, std::memory_order_relaxed);
      if (!std::ranges::all_of(*batch.records, visit)) return;
    }
  }

 private:
  Chunk* NewChunk();
  // Removes the overlays of segments that are gone, and returns all records of their keys by age.
  Records TakeOutdated(const SegmentSet& index, Snapshot* snapshot) const;

  Epoch* const epoch_;
  const std::shared_ptr<Arena> arena_;
  Chunk* last_;  // never full
  const Snapshot origin_;
  std::atomic<const Snapshot*> snapshot_;
  std::atomic<uint64_t> appended_{0}, bytes_{0};
  mutable std::atomic<bool> is_wanted_{false};
};

}  // namespace trifecta::storage
