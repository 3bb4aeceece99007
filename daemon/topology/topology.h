// A node's membership protocols behind one interface. Topology dispatches messages and time to the
// parts below, passes each one's findings to the others, and reports to its caller through
// TopologyEvent. docs/internals/topology.md has the design.
//
//   FailureDetector   which nodes are alive
//   RingRegister      which ring is in force
//   MemberDirectory   each member's liveness and address; the view for requests
//   ClockPoll         keeps the cluster time
//   StartupCheck      whether a node with a saved ring may take part
//   Joining           gets the first ring for a node that has none
//   RollbackDetector  detects data directories restored from a snapshot
//   OtherClusters     detects other clusters with the same name
//   MemberMoves       admits nodes and drives the change in progress
//   OperatorRequests  proposes the changes that operators request
//
// Pure: it has no clock, socket, disk or thread; the daemon's protocol thread
// (daemon/cluster/protocol_thread.h) and the simulator run the same code. One thread calls it.
// After each call it carries out what is in the outbox, takes the events, and calls Tick when
// next_due() comes. `now` is the reading of a monotonic clock in milliseconds. The same calls with
// the same seed do the same.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/topology/clock_poll.h"
#include "daemon/topology/decommission_witness.h"
#include "daemon/topology/joining.h"
#include "daemon/topology/member_directory.h"
#include "daemon/topology/member_moves.h"
#include "daemon/topology/operator_requests.h"
#include "daemon/topology/other_clusters.h"
#include "daemon/topology/rollback_detector.h"
#include "daemon/topology/startup_check.h"
#include "daemon/topology/topology_event.h"
#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/membership/failure_detector.h"
#include "net/outbox.h"
#include "net/recent_callers.h"
#include "net/ring/ring_register.h"
#include "storage/base/random.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// What the data folder holds as a node starts; empty where there is no such file.
struct SavedState {
  std::string incarnation;  // net::kIncarnationFileName
  std::string ring;         // net::RingRegister::kFileName
  std::string marks;        // PeerMarks::kFileName
  bool has_words = false;
  uint64_t log_frames = 0;  // storage::StoreStats::log_frames
};

class Topology {
 public:
  // `outbox` outlives it. `seed` is used for nothing else: the id of a cluster comes from it.
  Topology(TopologyOptions options, uint64_t seed, net::Outbox* outbox);
  Topology(const Topology&) = delete;
  Topology& operator=(const Topology&) = delete;

  // Must be called first. Fails when this folder cannot be this node's: kDataDamaged for bytes that
  // were never persisted, kInvalidArgument with a sentence where folder, configuration and cluster
  // do not go together, kExcluded where the node has left its cluster.
  Status Start(const SavedState& saved, uint64_t unix_milliseconds, Millis now);

  // Tells the wall clock; call about once a second.
  void SetClock(uint64_t unix_milliseconds, Millis now);
  // Tells what is on the disk, storage::StoreStats::log_frames: as often, and soon after a write.
  void SetLogFrames(uint64_t frames, Millis now);
  void Receive(net::ItemKind kind, const NodeId& from, std::string_view bytes, Millis now);
  // True while it helps to know whether anybody can be where messages `to` nobody by name go.
  bool wants_knocks() const;
  // Nobody listens at `address`.
  void OnRefused(const Address& address, Millis now);
  // There is no such name. Call it again as long as that is so.
  void OnUnknownName(const Address& address, Millis now);
  // The addresses of a seed in TopologyOptions::resolved have changed.
  void OnResolved(const Address& seed, std::vector<SeedAddress> addresses, Millis now);
  void Tick(Millis now);
  Millis next_due() const;
  // The request for the file `name` with this token is on disk, or a later one for that file.
  void OnPersisted(std::string_view name, uint64_t token, Millis now);

  // No request that began under an older ring than that of `epoch` runs here any more.
  void RingInUse(net::Epoch epoch, Millis now);
  // This node has, on disk, all that was in these partitions before the change `session`.
  void StreamDone(net::Epoch session, std::span<const uint32_t> partitions, Millis now);
  // What this node holds of partitions of which it is the first live owner, by the ring of `epoch`
  // (daemon/replication/partition_loads.h), and up to when nothing is missing here or at the other
  // owners (AntiEntropy::EqualAt; 0: not known). Call it every second or so.
  void SetLoads(std::vector<PartitionLoad> loads, uint64_t equal_at, net::Epoch epoch, Millis now);
  // Another node has a ring of at least `epoch`: fetch it from there.
  void PullFrom(const NodeId& node, net::Epoch epoch, Millis now);

  // As OperatorRequests::Propose. If it succeeds, a kOutcome event follows.
  Status Propose(const OperatorRequest& request, Millis now);
  // Asks another member to take no more requests. Its goodbye tells that it does; ask again until
  // then.
  void AskToDrain(const NodeId& node, Millis now);

  // This process is about to end: the others are told that it is gone for now. Go on until
  // said_goodbye().
  void SayGoodbye(Millis now);
  bool said_goodbye() const { return !detector_started_ || detector_.left(); }

  // In order; empties the list.
  std::vector<TopologyEvent> TakeEvents() { return std::exchange(events_, {}); }

  // The cluster as this node knows it now, also once it has left. Null before there is a ring with
  // this node in it.
  ViewPtr View() const { return directory_.View(others_.GivenUp(), others_.Stranded()); }
  const net::RingPtr& ring() const { return ring_; }
  NodeId cluster() const;  // zero before it is known
  const net::Membership& members() const { return detector_.members(); }
  // `now` as the times in members() are counted: without the pauses of this process.
  Millis CorrectedTime(Millis now) const { return detector_.CorrectedTime(now); }
  // The durable high-water marks of the peers, and of this node.
  const PeerMarks& marks() const { return rollback_.marks(); }
  uint64_t Mark() const { return rollback_.own_mark(); }
  // False while it may have forgotten votes on ring documents.
  bool votes() const { return register_.votes(); }
  // A sentence: why this node is not ready. Empty when it is.
  std::string Waiting() const;

 private:
  using Event = TopologyEvent;

  void OnTopologyMessage(const NodeId& from, std::string_view bytes, Millis now);
  bool MayKnock(const NodeId& from, const Address& address, Millis now);
  void BoundLog(const NodeId& from, size_t lines, Millis now);
  void AnswerHello(const NodeId& from, const TopologyMessage& hello, Millis now);
  void TellOfRollback(const net::NodeRecord& member, Millis now);
  void HearOfPeer(const NodeId& from, const TopologyMessage& hello, Millis now);
  void AskAbsent(Millis now);
  void AnnounceMark(Millis now);
  void YieldIfAlone(Millis now);
  // These three are for a search node that its cluster has dropped.
  void AskToRejoin(const NodeId& member, const Address& address);
  void OnRejoinReply(const NodeId& from, const TopologyMessage& reply);
  void StartOver(std::string_view why, const Address& contact);
  void Beat(Millis now);
  // Ends every call after which the parts may have found something: acts on that.
  void Finish(Millis now);
  void TakeRing(Millis now);
  void CheckOwnMember();
  void AnnounceReady(Millis now);
  void StartDetector(const NodeId& cluster, Millis now);
  void PullIfLater(const NodeId& node, net::Epoch epoch, Millis now);
  bool MayPull(Millis now);
  void Send(const NodeId& to, const Address& address, TopologyMessage message);
  void Fail(std::string text);
  // Fails the node unless `status` is ok, and returns whether it is.
  bool Require(const Status& status);
  bool IsInRing(const NodeId& node) const { return ring_ && ring_->Find(node) != nullptr; }

  TopologyOptions options_;
  net::Outbox* const outbox_;
  net::RecentCallers knocks_;  // of nodes that are not members
  net::RecentCallers logged_;  // whose messages have caused log lines
  Random random_;
  std::vector<Event> events_;
  net::FailureDetector detector_;
  MemberDirectory directory_;
  net::RingRegister register_;
  std::optional<Joining> joining_;  // while there is no ring
  StartupCheck startup_;            // holds the saved ring back from ring_ while it runs
  RollbackDetector rollback_;
  OtherClusters others_;
  MemberMoves moves_;
  OperatorRequests requests_;
  DecommissionWitness decommission_{&options_};
  ClockPoll clocks_{&options_, &directory_, &detector_.members(), outbox_};

  std::string incarnation_;         // as the data folder had it
  uint64_t unix_milliseconds_ = 0;  // as last told
  net::RingPtr ring_;               // in force
  NodeId rejoins_through_;          // the member that AskToRejoin asked last under that ring
  bool detector_started_ = false;
  bool ready_ = false;
  bool over_ = false;  // fatal, left, or yielding: nothing is done any more

  Millis beat_due_ = 0;
  Millis switch_awaited_until_ = 0;
  Millis pull_allowed_at_ = 0;
  Millis ask_of_ring_at_ = 0;
  Millis ask_absent_at_ = 0;
  size_t absent_asked_;         // by turns, from a random one on
  uint64_t seen_changes_ = 0;   // of members()
  bool seen_given_up_ = false;  // or stranded
  Millis yield_at_ = 0;
};

}  // namespace trifecta::replication
