// The item index of a memtable, in the manner of a log-structured merge tree.
//
// Each record that changes an item has a slot (storage/memtable/item_slot.h), which tells a search
// whether the record is current. A search finds the slots of items in these places:
//
// - A run is an immutable index. A large write brings its own run (storage/batch_runs.h).
// - The slots of other writes go to a list, whose unindexed end is the tail. Searches scan the tail
//   until a background task has made a run of it.
// - An overlay takes the records of the tail whose bodies a segment has indexed already.
// - The records of a bulk load that nobody searches are deferred: set aside without an index, which
//   the next checkpoint then builds once. Only searches of their collection scan them.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/mutex.h"
#include "storage/index/segment_set.h"
#include "storage/memtable/arena.h"
#include "storage/memtable/epoch.h"
#include "storage/memtable/item_slot.h"
#include "storage/memtable/lead_list.h"
#include "storage/memtable/weight_overlay.h"

namespace trifecta::storage {

// Shares the arena with its memtable, so that Index can run outside a guard of the epoch.
class RecentItems : public std::enable_shared_from_this<RecentItems> {
 public:
  using Records = std::vector<const MemtableRecord*>;
  using Slots = std::vector<const ItemSlot*>;
  using Overlays = std::vector<std::shared_ptr<const WeightOverlay>>;
  struct Run {
    // Such a run is not merged in memory. A checkpoint copies it to a segment.
    bool is_large() const { return slots.size() > kSmallRowsMax; }

    static constexpr size_t kSmallRowsMax = 4'096;

    SegmentPtr index;
    Slots slots;  // by row
  };
  using Runs = std::vector<std::shared_ptr<const Run>>;
  using Time = std::chrono::steady_clock::time_point;
  struct Deferred {
    struct Batch {
      std::string_view lead;
      std::shared_ptr<const Slots> slots;
      // The distinct results of MarksOf. The node looks for stale items during loads too, and
      // these spare it both a scan and an index.
      std::vector<std::vector<std::string>> marks;
    };
    std::vector<Batch> batches;
    uint64_t records = 0;
    Time first_at = Time::max(), last_at{};  // of the large batches
    Time written_at = Time::max();  // of the oldest record, which may have waited to be deferred
  };
  struct Snapshot {
    size_t large_runs() const { return std::ranges::count(runs, true, &Run::is_large); }
    size_t small_runs() const { return runs.size() - large_runs(); }

    Runs runs;
    Overlays overlays;  // by lead
    LeadList<ItemSlot>::Cursor tail;
    Deferred deferred{};
    uint64_t idle_tail = 0;  // so many records are not worth indexing
  };

  // The segments at some moment, and for each of some records, a row of theirs that has its body.
  struct KnownBodies {
    std::shared_ptr<const SegmentSet> index;
    std::vector<std::optional<SegmentSet::Place>> rows;
  };
  using FindBodies = std::function<KnownBodies(const Records& records)>;
  struct Deferral {
    Time now{};
    Time written_at = Time::max();  // when the tail began, if that is known
    // The records of a collection that this accepts are not deferred. May be null.
    std::function<bool(std::string_view lead)> is_searched{};
  };

  RecentItems(Epoch* epoch, std::shared_ptr<Arena> arena);
  ~RecentItems() { delete snapshot_.load(); }
  RecentItems(const RecentItems&) = delete;
  RecentItems& operator=(const RecentItems&) = delete;

  // The next four are for the memtable's writer.

  // Gives a record its slot. `replaced` is the key's last record in the memtable, and `row` is the
  // row that was prepared for the record. Both may be null. `older` is what the layers below hold
  // of the key. The record must enter the tree afterwards, and a call of Entered must follow.
  void Add(MemtableRecord* record, const MemtableRecord* replaced, const Lookup& older,
           const PreparedRow* row);
  void Entered() { entered_.store(positions_, std::memory_order_release); }
  // Adds a run whose records are yet to be written, and returns its empty slots by row.
  std::span<ItemSlot> OpenRun(SegmentPtr index);
  // Says that no further record will take a slot of those runs.
  void CloseRuns();

  // Indexes the tail, unless it is too short to be worth the work, and merges small runs. With a
  // `deferral`, it defers the records of each collection that has many in the tail, or has deferred
  // ones. Without one, it indexes the deferred records too. Returns false if there was no work.
  // One thread at a time.
  bool Index(const SegmentSet& index, const FindBodies& find,
             const std::optional<Deferral>& deferral = {});

  // The rest: any thread, inside a guard of the epoch.

  const Snapshot& snapshot() const { return *snapshot_.load(std::memory_order_acquire); }
  // The count of the positions whose records are in the tree, and the slot of the last position.
  uint32_t entered() const { return entered_.load(std::memory_order_acquire); }
  const ItemSlot* last() const { return last_.load(std::memory_order_acquire); }
  const LeadList<Shadow>& shadows() const { return shadows_; }
  uint64_t tail_size() const {
    const uint64_t indexed = snapshot().tail.index;
    return list_.size() - indexed;
  }
  uint64_t unindexed() const { return tail_size() + snapshot().deferred.records; }
  bool has_runs_to_merge() const { return snapshot().small_runs() > kSmallRunsMax; }
  // Whether searches suffer from the tail, from small runs or from deferred records, so that Index
  // should run at once.
  bool is_crowded() const;
  // Whether a search has had to scan deferred records since they were last indexed.
  bool is_wanted() const { return is_wanted_.load(std::memory_order_relaxed); }
  // The memory of the runs and overlays.
  uint64_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

  // Calls `visit(slot)` for the slots that `snapshot` has deferred or left in the tail, until it
  // returns false. The calls include all slots of the collection whose marks `admits` accepts, and
  // perhaps others.
  void VisitUnindexed(const Snapshot& snapshot, std::string_view lead, const auto& admits,
                      const auto& visit) const {
    for (const Deferred::Batch& batch : snapshot.deferred.batches) {
      if (batch.lead != lead || std::ranges::none_of(batch.marks, admits)) continue;
      is_wanted_.store(true, std::memory_order_relaxed);
      if (!std::ranges::all_of(*batch.slots, [&](const ItemSlot* slot) { return visit(*slot); }))
        return;
    }
    list_.Visit(snapshot.tail, lead, visit);
  }

  // A search scans so many records in less than a millisecond.
  static constexpr uint64_t kShortTail = 64;

 private:
  static constexpr size_t kSmallRunsMax = 6;

  const Shadow* ShadowFor(const MemtableRecord* record, const MemtableRecord* replaced,
                          const Lookup& older, const PreparedRow* row);
  void Publish(std::unique_ptr<Snapshot> next) TRIFECTA_REQUIRES(publishing_);

  Epoch* const epoch_;
  const std::shared_ptr<Arena> arena_;
  LeadList<ItemSlot> list_;
  LeadList<Shadow> shadows_;
  uint32_t positions_ = 0;  // the writer's
  std::atomic<uint32_t> entered_ = 0;
  std::atomic<const ItemSlot*> last_ = nullptr;
  std::atomic<const Snapshot*> snapshot_;
  std::atomic<uint64_t> bytes_ = 0;
  mutable std::atomic<bool> is_wanted_ = false;

  Mutex publishing_;                                       // held while the snapshot is replaced
  size_t open_runs_ TRIFECTA_GUARDED_BY(publishing_) = 0;  // the last ones of the snapshot
};

// Returns whether `shadow` identifies the row of the item `older`, which has the key.
bool IsShadowOf(const Shadow* shadow, std::string_view key, const Lookup& older);

}  // namespace trifecta::storage
