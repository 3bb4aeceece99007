// What a member does for changes of the members. It admits nodes by proposing the first
// document of a join, takes the change under way through its steps if it is the one that
// drives, and else reports to that one how far it has come. While no change is under way the one
// that drives keeps the load even (ring_shaper.h).
//
// The change under way is the ring's `change`; its session is the epoch at which it began. The
// member with a vote that is live and has the lowest number drives. What a node has to do for a
// change follows from the ring in force: the partitions that it has to fetch are found by
// PartitionStreams (daemon/repair/partition_streams.h), those that it may drop by this class.
//
// Pure; one caller at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/topology/absent_search_nodes.h"
#include "daemon/topology/member_directory.h"
#include "daemon/topology/ring_change_driver.h"
#include "daemon/topology/ring_shaper.h"
#include "daemon/topology/tombstone_horizon.h"
#include "daemon/topology/topology_event.h"
#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/membership/failure_detector.h"
#include "net/outbox.h"
#include "net/ring/ring_change.h"
#include "net/ring/ring_register.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// A joining node that is gone for this many intervals has its join given up: other nodes wait for
// their turn, and writes to what moves need the targets too. A restart takes seconds.
inline constexpr Millis kJoinerIntervals = 60;
// A member that is gone for this many intervals has the copies that it was about to get made
// elsewhere: longer than a restart takes, and no harm is done where it comes back.
inline constexpr Millis kGoneIntervals = 15;

class MemberMoves {
 public:
  // All of it outlives the object.
  struct Parts {
    const TopologyOptions* options = nullptr;
    const net::FailureDetector* detector = nullptr;
    const MemberDirectory* directory = nullptr;
    net::RingRegister* ring_register = nullptr;
    net::Outbox* outbox = nullptr;
    std::vector<TopologyEvent>* events = nullptr;  // gets kPurge
  };
  explicit MemberMoves(const Parts& parts);

  // A later ring is in force.
  void OnRing(net::RingPtr ring);
  // No request that began under an older ring than that of `epoch` runs here any more.
  void RingInUse(net::Epoch epoch, Millis now);
  net::Epoch in_use() const { return in_use_; }
  // This node has, on disk, all that was in these partitions before the change `session`.
  void StreamDone(net::Epoch session, std::span<const uint32_t> partitions, Millis now);

  // What to tell a node that asks to join; proposes its join where nothing else is under way.
  TopologyMessage AnswerJoin(const NodeId& from, const TopologyMessage& join, Millis now);
  // As Topology::SetLoads.
  void SetLoads(std::vector<PartitionLoad> loads, uint64_t equal_at, Millis now);
  void OnLoad(const NodeId& from, const TopologyMessage& message);
  void OnProgress(const NodeId& from, const TopologyMessage& progress, Millis now);
  void OnGiveUp(const TopologyMessage& message, Millis now);

  // What goes on by itself: call once an interval, ten times as often while a change is under way.
  void Beat(Millis now);
  // Aborts the change in progress.
  void GiveUp(Millis now);
  // Proposes `next`, or returns its error.
  Status Propose(const Result<net::Ring>& next, Millis now);
  Millis VoteDeadline(Millis now) const;

  // This node in the ring; null before there is one, and once the node has left.
  const net::Member* own() const { return own_; }
  // The change under way; 0: none.
  net::Epoch session() const { return session_; }
  // A sentence about it; empty when there is none.
  std::string Describe() const { return driver_.Describe(); }

 private:
  void Report(Millis now);
  void Drive(Millis now);
  void FindPurges();
  // For proposals that are made again as long as they are needed.
  void TryPropose(const Result<net::Ring>& next, Millis now);
  const net::Member* DrivingMember() const;  // null when no member is live
  // Whether all replicas are alive, and they and the live search nodes can speak this version.
  bool AllSpeak(net::ProtocolVersion version) const;
  // Whether the driver is to raise a ring that is too old for updates.
  bool RaisesToFloor() const;
  // The document by which the node joins.
  Result<net::Ring> JoinOf(const net::NewMember& member) const;
  bool TakesPart() const;
  // Whether the node that joins has been away for kJoinerIntervals.
  bool IsJoinerGone(Millis now);
  // Why the members cannot agree to let in the node at `joiner`, and what to do, in sentences.
  // Empty where they can.
  std::string WhyNoMajority(const Address& joiner) const;
  // The members that do not answer, and have not for `time`.
  std::vector<net::NodeNumber> AwayFor(Millis time, Millis now) const;
  void Send(const NodeId& to, TopologyMessage message);

  const Parts parts_;
  RingChangeDriver driver_;
  RingShaper shaper_;
  TombstoneHorizon horizon_;
  AbsentSearchNodes absent_{parts_.options, parts_.directory};
  net::RingPtr ring_;
  const net::Member* own_ = nullptr;  // in *ring_
  net::Epoch in_use_ = 0;

  net::Epoch session_ = 0;
  std::set<uint32_t> streamed_;  // in session_
  bool giving_up_ = false;       // session_, as this node was told
  // Since when this node drives without having heard of who joins in session_.
  std::optional<Millis> unheard_since_;
  // What this node had no part in when it was last told to drop that; nothing: it was not told yet.
  std::optional<std::vector<WordRange>> purged_;
  Millis report_due_ = 0;
  Millis give_up_due_ = 0;
};

}  // namespace trifecta::replication
