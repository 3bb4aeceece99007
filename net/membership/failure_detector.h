// Who is there: this node's part in the group that finds out which nodes are alive and tells each
// other (SWIM: Das, Gupta, Motivala, 2002; with Lifeguard: arXiv 1707.00788).
//
// Chosen over every node asking every other, whose cost grows with the square, and over a central
// monitor, which would be a master: here each node sends the same few messages a second however
// many there are, finds a dead node in the same time, and news spreads in log n rounds.
//
// The parts: net/membership/membership.h (the table and what overrides what),
// net/membership/suspicion.h (how long a suspect may refute), net/membership/broadcast_queue.h
// (news to pass on), net/membership/member_view.h (these three, and this node's own record),
// net/membership/prober.h (who answers), net/membership/table_sync.h (whole tables), and this
// class, which hands messages and time to them. What it sends is in
// docs/internals/wire-protocol.md.
//
// Pure: it has no clock, socket, disk or thread. One thread calls it, carries out what is in the
// outbox after each call, and calls Tick when next_due() comes. Times are of a monotonic clock in
// milliseconds. The same calls with the same seed do the same.
#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "net/membership/detector_options.h"
#include "net/membership/gossip_sender.h"
#include "net/membership/member_view.h"
#include "net/membership/prober.h"
#include "net/membership/table_sync.h"
#include "net/outbox.h"
#include "net/protocol_version.h"
#include "storage/base/random.h"

namespace trifecta::net {

// What a node says about itself for all of its life.
struct LocalMember {
  NodeId id;
  Address address;  // where peers reach it
  Zone zone;
  std::string version;
  ProtocolVersion protocol = kProtocolVersion;
};

// Messages that were not taken, since the start.
struct GossipRefusals {
  uint64_t damaged = 0;      // not a membership message
  uint64_t unknown = 0;      // of a format or kind that only a newer version knows
  uint64_t misdirected = 0;  // for another node, which was at this address
  uint64_t foreign = 0;      // of another cluster
  uint64_t strangers = 0;    // of a node that is neither a member nor joins
  uint64_t outlived = 0;     // of a process whose id has a later life elsewhere
};

class FailureDetector {
 public:
  static constexpr Millis kNever = std::numeric_limits<Millis>::max();

  // `outbox` outlives it.
  FailureDetector(const LocalMember& self, const DetectorOptions& options, uint64_t seed,
                  Outbox* outbox);
  FailureDetector(const FailureDetector&) = delete;
  FailureDetector& operator=(const FailureDetector&) = delete;

  // Begins: nothing is sent before the incarnation is persisted. `saved` is what a PersistRequest
  // named kIncarnationFileName (net/membership/incarnation.h) held last, empty if there was none;
  // kDataDamaged when it cannot be read.
  Status Start(std::string_view saved, uint64_t unix_seconds, Millis now);

  // Where to ask for others: the seeds of the configuration and the addresses of the ring's
  // members. Any time.
  void SetSeeds(std::vector<Address> seeds) { sync_.SetSeeds(std::move(seeds)); }
  // Nodes that are never forgotten, however long they are gone: the ring's members. Any time.
  void SetRingMembers(std::set<NodeId> ids) { view_.mutable_members()->Keep(std::move(ids)); }
  // Once there is a ring, only the nodes that it names are known, and newcomers: nodes that were
  // invited here, or that a member tells of. Messages of others are dropped, so that made-up ids
  // fill no table and cause no connections. Any time; before the first call all of the cluster are
  // admitted.
  void SetAdmitted(std::set<NodeId> ids) { admitted_ = std::move(ids); }
  // As MemberView::SetReplicas.
  void SetReplicas(std::set<NodeId> replicas) { view_.SetReplicas(std::move(replicas)); }
  // The node has asked to join. The last 64 that were invited count.
  void Invite(const NodeId& id);
  // Nobody listens at `address`: a suspect that did is dead, and is not waited for.
  void OnRefused(const Address& address, Millis now);
  // Until this is called, the cluster is that of the first node that this one hears from.
  void SetCluster(const NodeId& cluster) { sender_.SetCluster(cluster); }
  const NodeId& cluster() const { return sender_.cluster(); }
  // What the others are to know of this node's condition; the detector sets vitals.sequence. A new
  // ring epoch is told at once, so that others fetch that ring.
  void SetVitals(const Vitals& vitals, Millis now);
  // The same for the marks, which change with every write: one round of gossip tells of them.
  void SetMarks(uint64_t mark, uint64_t first_mark, uint64_t life, Millis now);
  // Call about once a second, and before Start, so that offsets are right after a clock was set.
  void SetClock(uint64_t unix_milliseconds, Millis now) {
    sender_.SetClock(unix_milliseconds, now);
  }

  // A message from `from`. Messages of other clusters or for other nodes are counted and dropped.
  void Receive(const NodeId& from, std::string_view bytes, Millis now);
  // Does what is due; nothing when called too early.
  void Tick(Millis now);
  // When to call Tick next, as `now` counts; may have passed already. kNever: not before the next
  // other call.
  Millis next_due() const;
  // What a PersistRequest with this token held is on disk.
  void OnPersisted(uint64_t token, Millis now);

  // Says goodbye: others take this node for left, not for dead. Go on calling until left().
  void Leave(Millis now);
  // True once the goodbye has been sent to as many as it takes, or leave_timeout has passed.
  bool left() const { return phase_ == Phase::kLeft; }

  // Another process may have the id of this node: what the others know of it. The caller finds out,
  // and then ends this node or calls OutliveRival, which has it refute what was said of that life.
  const std::optional<NodeRecord>& rival() const { return view_.rival(); }
  void OutliveRival(Millis now);

  const Membership& members() const { return view_.members(); }
  const NodeRecord& self() const { return view_.own().record(); }
  // 1 (well) to health_max: how many times longer probes wait.
  unsigned health_multiplier() const { return prober_.health().multiplier(); }
  const GossipRefusals& refusals() const { return refusals_; }
  // `now` as the times in members() are counted: without the stalls of this process.
  Millis CorrectedTime(Millis now) const { return now - stalled_; }
  // How long ago `node` sent its last message to this one, at most; kGoneMax: it has sent none.
  // What is read just after a stall of this process may have waited all through that.
  Millis SentAgo(const KnownNode& node, Millis now) const;

 private:
  enum class Phase : uint8_t { kNew, kStarting, kRunning, kLeaving, kLeft };

  Millis Begin(Millis now);
  bool Admits(const NodeId& from, const GossipMessage& message);
  bool AdmitsSender(const GossipMessage& message, Millis now);
  void DropStrangers(GossipMessage* message, Millis now);
  bool IsKnown(const NodeId& id) const;
  bool HasRoomForNewcomer(Millis now);
  bool IsOutlived(const NodeRecord& sender, Millis now);
  void Dispatch(const GossipMessage& message, Millis now);
  void TellIfAccused(const NodeId& id, Millis now);
  void HandleEvents(Millis now);
  void Gossip(Millis now);
  void SyncIfDue(Millis now);
  void EndLeave(Millis now);
  bool has_news() const { return !view_.news().empty() || announcements_ > 0; }
  void Schedule(Millis now);
  size_t live_others() const;
  Millis next_due_corrected() const;

  const DetectorOptions options_;
  Random random_;
  Outbox& outbox_;
  MemberView view_;
  GossipSender sender_;
  Prober prober_;
  TableSync sync_;

  std::optional<std::set<NodeId>> admitted_;  // by the ring; nothing: everybody
  std::deque<NodeId> invited_;                // the latest is the last

  Phase phase_ = Phase::kNew;
  // Times below are corrected for stalls.
  Millis stalled_ = 0;                         // what Begin took off so far
  Millis last_stall_ = 0, last_stall_at_ = 0;  // how long it was, and when
  Millis called_at_ = 0;
  Millis gossip_due_ = kNever;
  Millis gossiped_at_ = 0;
  Millis sync_due_ = kNever;
  // From one comparison of tables to the next. A newcomer, which missed most of the news, begins
  // with short ones, each twice as long as the last.
  Millis sync_gap_ = 0;
  Millis rejoin_due_ = kNever;
  Millis leave_ends_ = kNever;
  // Messages in which the own vitals are still to be spread; each message carries them.
  unsigned announcements_ = 0;
  GossipRefusals refusals_;
};

}  // namespace trifecta::net
