// Catch-up rounds: a node first fetches what it lacks, and then searches alone.
//
// A round asks a read quorum of some partitions what has changed, with one pull per peer. Once the
// replies are stored, the node has every write that was acknowledged before the pulls were sent.
// One round serves all who are waiting for it. While clients search, rounds also bring read leases,
// under which no search needs one. See docs/internals/replication.md, "Rounds".
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

#include "daemon/replication/lost_words.h"
#include "daemon/replication/mirror_stats.h"
#include "daemon/replication/single_call.h"
#include "daemon/search/holdings.h"
#include "daemon/search/round_trips.h"
#include "storage/base/clock.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// Of background rounds, unless a quarter of the staleness bound is less.
inline constexpr Millis kRoundPeriod = 250;
// A store that takes longer for a round's entries is stalled, as by a bulk load.
inline constexpr Millis kStorePatience = 100;
// A mirror whose rounds have failed for this long is cut off.
inline constexpr Millis kCutOffTime = 2'000;

// Thread-safe. It has no thread of its own, and calls no function of Parts under its lock.
class CatchUp {
 public:
  using Task = std::function<void()>;
  // The pointers outlive the object, and are not used before it has a view.
  struct Parts {
    storage::Store* store = nullptr;
    const DigestTable* digests = nullptr;
    const LostWords* lost = nullptr;
    Clock* clock = nullptr;
    StartOperation start;
    std::function<void(Task)> post;       // to a thread that may wait for the disk
    std::function<void(Millis)> wake_at;  // asks for a call of Tick at that time
    std::vector<WordRange> mirrored{};    // empty on a replica
    Millis max_staleness = 0;
    bool is_stale_when_cut_off = false;  // the setting when_cut_off
  };
  explicit CatchUp(Parts parts);

  // Call it before anything is purged under the view.
  void OnView(const ViewPtr& view);
  void Tick();

  const storage::Store& store() const { return *parts_.store; }
  Clock& clock() const { return *parts_.clock; }
  bool is_mirror() const { return !parts_.mirrored.empty(); }
  Millis max_staleness() const { return parts_.max_staleness; }
  bool is_stale_when_cut_off() const { return parts_.is_stale_when_cut_off; }
  // On the clock of deadlines.
  Millis Now() const;
  // The freshness that a read needs if it arrives now and may be so stale. Never 0.
  Moment Since(Millis staleness) const;
  // The inverse, rounded down so that it holds on another node's clock too.
  Millis StalenessOf(Moment since) const;

  // Of the least fresh of some partitions.
  struct Standing {
    bool is_held = false;
    bool is_behind = false;
    Moment fresh = 0;
    uint64_t losses = 0;
    // A mirror that was complete, and that no round has renewed for kCutOffTime.
    bool is_cut_off = false;
  };
  // Nothing is held by a view that has been superseded. For a search that `takes_lease`, partitions
  // under a read lease are fresh as of now, and the call asks for such leases or renews them.
  Standing StandingOf(const ViewPtr& view, std::span<const uint32_t> partitions,
                      bool takes_lease = false);
  Standing StandingOf(std::string_view key);
  // Call it after reading the store. False if entries may have been removed meanwhile.
  bool StillHolds(const Standing& standing) const { return standing.losses == losses(); }

  struct Waiter {
    std::vector<uint32_t> partitions;
    Moment since = 0;
    Millis until = 0;
    // Called once, on any thread; it must not block. True: look at the standing again. False: no
    // round can help now. An error: too few replicas have responded by `until`.
    std::function<void(const Result<bool>& caught_up)> done;
    net::RequestTrace* trace = nullptr;  // may be null
  };
  // The round begins when the caller's SendBurst ends.
  void Await(const ViewPtr& view, Waiter waiter);

  // Asks for no more read leases. Returns how long writes may still wait for this node.
  Millis StopLeasing();

  // The rest is for mirrors (daemon/repair/mirror_keeper.h).

  struct Repair {
    net::RingPtr ring;
    uint32_t partition = 0;
    uint64_t life = 0;
    NodeNumber from = net::kNoNodeNumber;
    std::optional<Digest> target;  // none: an audit
  };
  std::optional<Repair> BeginRepair();
  // False once its result would be void.
  bool IsCurrent(const Repair& repair);
  void EndRepair(const Repair& repair, bool succeeded);
  // Runs `purge`, and forgets all about the partitions that overlap the ranges. Fails if another
  // call is in progress.
  Status Drop(const std::vector<WordRange>& ranges, const std::function<Status()>& purge);
  // The keys of the partitions that are not held.
  std::vector<WordRange> ForeignRanges();
  MirrorStats mirror_stats() const;

 private:
  struct Flight;
  using FlightPtr = std::shared_ptr<Flight>;

  // Orders the links of a partition, and ends with a link's index.
  using Rank = std::tuple<bool, unsigned, bool, bool, bool, size_t>;

  struct Peer {
    RoundTrips round_trips;
    std::map<Moment, Millis> unanswered;  // when pulls were sent, on both clocks
    Millis retry_at = 0, probe_at = 0;
    bool is_live = false, is_in_zone = false, is_paging = false;
    bool has_refused = false;  // the last pull that failed; it may serve other requests
    // During Plan.
    std::vector<uint32_t> wanted;
    bool is_chosen = false;

    bool is_usable(Millis now) const { return is_live && now >= retry_at; }
    Millis late_at() const;
    // `oldest`: the least freshness that anyone waits for.
    Millis send_at(Moment oldest) const;
    // Peers at about the same distance have the same one.
    unsigned distance() const;
  };

  uint64_t losses() const { return drops_ + parts_.lost->changes(); }
  // Runs `change` under the lock, and then does whatever has become due.
  template <typename Change>
  void Update(const Change& change);
  // Takes note of lost entries, and of a later ring.
  void Refresh(const ViewPtr& view) TRIFECTA_REQUIRES(mutex_);
  void SetView(const ViewPtr& view) TRIFECTA_REQUIRES(mutex_);
  void Reset(std::span<const WordRange> unusable) TRIFECTA_REQUIRES(mutex_);
  // Null unless it is current.
  Holding* HoldingOf(const Repair& repair) TRIFECTA_REQUIRES(mutex_);
  // A read lease counts if it began after `leased_since`.
  Standing Assess(std::span<const uint32_t> partitions, Moment leased_since = kNever)
      TRIFECTA_REQUIRES(mutex_);

  void Plan() TRIFECTA_REQUIRES(mutex_);
  void PlanWaiters() TRIFECTA_REQUIRES(mutex_);
  void PlanBackground() TRIFECTA_REQUIRES(mutex_);
  void PlanPages() TRIFECTA_REQUIRES(mutex_);
  // For a waiter whose partitions are not fresh enough. Nothing while it has to wait.
  std::optional<Result<bool>> Serve(const Waiter& waiter) TRIFECTA_REQUIRES(mutex_);
  Status Silence(uint32_t partition, Moment since) TRIFECTA_REQUIRES(mutex_);
  void Release(Waiter* waiter, Result<bool> outcome) TRIFECTA_REQUIRES(mutex_);
  // Whether a round can make the partition that fresh.
  bool CanReach(uint32_t partition, Moment since) TRIFECTA_REQUIRES(mutex_);
  void ChoosePeers(uint32_t partition, Moment since) TRIFECTA_REQUIRES(mutex_);
  void Send(NodeNumber to, std::vector<uint32_t> partitions, bool is_page)
      TRIFECTA_REQUIRES(mutex_);
  bool AsksForLease(const Peer& peer, std::span<const uint32_t> partitions)
      TRIFECTA_REQUIRES(mutex_);
  void WakeAt(Millis time) TRIFECTA_REQUIRES(mutex_);

  void OnReply(const FlightPtr& flight, const SingleCall& call);
  void NoteAnswer(const Flight& flight, const Status& status, Refusal refusal)
      TRIFECTA_REQUIRES(mutex_);
  void Store(const FlightPtr& flight);
  void OnStored(const FlightPtr& flight, bool succeeded);
  void Land(const Flight& flight) TRIFECTA_REQUIRES(mutex_);

  const Parts parts_;
  const Millis period_;  // 0: there are no background rounds
  // Written under the lock.
  std::atomic<Moment> last_sent_ = 0;
  std::atomic<uint64_t> era_ = 0;  // counts the resets of holdings_
  std::atomic<uint64_t> drops_ = 0;

  mutable Mutex mutex_;  // taken before the digest table's
  ViewPtr view_ TRIFECTA_GUARDED_BY(mutex_);
  Holdings holdings_ TRIFECTA_GUARDED_BY(mutex_);
  Moment emptied_ TRIFECTA_GUARDED_BY(mutex_);  // a mirror that was never complete is as old
  Moment last_answered_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // when that pull was sent
  uint32_t repair_turn_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t lost_changes_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  bool has_lost_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::vector<WordRange> dropping_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<NodeNumber, Peer> peers_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Waiter> waiters_ TRIFECTA_GUARDED_BY(mutex_);
  bool is_plan_deferred_ TRIFECTA_GUARDED_BY(mutex_) = false;
  // The partitions that the background round still has to make so fresh.
  std::vector<uint32_t> background_ TRIFECTA_GUARDED_BY(mutex_);
  Moment background_since_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  Millis background_at_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  // On the boot clock. Pulls ask for leases until the first time, after which a search renews them.
  Millis renew_at_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  Millis grants_end_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // if the peers have responded promptly
  bool is_leasing_ TRIFECTA_GUARDED_BY(mutex_) = !is_mirror();
  bool may_page_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool was_complete_ TRIFECTA_GUARDED_BY(mutex_) = false;
  Millis tick_at_ TRIFECTA_GUARDED_BY(mutex_) = kNever;
  // During Update.
  Millis now_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  std::vector<Moment> pursued_ TRIFECTA_GUARDED_BY(mutex_);  // by partition
  std::vector<Rank> ranks_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Task> tasks_ TRIFECTA_GUARDED_BY(mutex_);  // for after the lock, last first
};

}  // namespace trifecta::replication
