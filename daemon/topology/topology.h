// A node's part in its cluster: founding or joining it, knowing who is alive and who owns what, and
// taking changes of members through their steps. A join: docs/internals/topology.md.
//
//   FailureDetector   who is alive (net/membership/failure_detector.h)
//   RingRegister      which ring document is in force (net/ring/ring_register.h)
//   IdentityCheck     finds out whether another process has the id of this node
//   PeerMarks         how far the others were on their disks: finds folders that are older copies
//   Joining           gets the first ring of a node that has none
//   OtherClusters     finds other clusters of the same name, to which a node alone gives way
//   MemberMoves       lets nodes join and leave, and drives the change under way
//
// Topology hands messages and time to these seven, tells each what the others have found, and tells
// its caller (TopologyEvent).
//
// Pure: it has no clock, socket, disk or thread; the daemon's protocol thread
// (daemon/cluster/protocol_thread.h) and the simulator run the same code. One thread calls it.
// After each call it carries out what is in the outbox, takes the events, and calls Tick when
// next_due() comes. `now` is the reading of a monotonic clock in milliseconds. The same calls with
// the same seed do the same.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "daemon/topology/identity_check.h"
#include "daemon/topology/joining.h"
#include "daemon/topology/member_moves.h"
#include "daemon/topology/other_clusters.h"
#include "daemon/topology/peer_marks.h"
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
  // A request that was `in_background` has failed. Another one follows, which is not.
  void OnNotPersisted(Millis now);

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

  // A member, alive or dead, is to hand over its words and leave. Ok: proposed; kOutcome tells the
  // result. kAlreadyInUse while another change is under way, kUnavailable while one is being agreed
  // on, or the node's own join has to be given up first: try again. kNotFound: it is no member, or
  // has left, as one has by then that was joining and had got nothing yet.
  Status BeginLeave(const NodeId& node, Millis now);

  // Changes a setting of the cluster (net::ChangeSetting). The answer is as for BeginLeave;
  // kInvalidArgument: the value cannot be had.
  Status Set(const net::SettingChange& change, Millis now);

  // Has the next node that joins take the place of `node`, which is down. The answer is as for
  // BeginLeave.
  Status AwaitReplacement(const NodeId& node, Millis now);

  // The members `lost` are gone for good, and all others are to go on without them, as the cluster
  // `cluster` (net::RingRegister::Recover). The answer is as for BeginLeave; kAlreadyInUse also
  // where one of `lost` is alive, kUnavailable while one has not had the time to be heard.
  Status Recover(const NodeId& cluster, std::span<const NodeId> lost, Millis now);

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
  ViewPtr View() const;
  const net::RingPtr& ring() const { return ring_; }
  NodeId cluster() const;  // zero before it is known
  const net::Membership& members() const { return detector_.members(); }
  // How far the member was on its disk, as far as this node knows.
  uint64_t MarkOf(const NodeId& node) const { return marks_.Of(node); }
  const std::map<NodeId, uint64_t>& marks() const { return marks_.all(); }
  // How far this node is.
  uint64_t Mark() const { return base_ + log_frames_ + register_.epoch(); }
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
  void BeginIdentityCheck(const net::RingPtr& ring, const Address& place, Millis now);
  void JudgeIdentity(Millis now);
  void NoteFormerMember(const NodeId& from, const TopologyMessage& hello);
  void WarnOfVersion(const TopologyMessage& hello);
  void WarnOfAddress(const NodeId& from, const TopologyMessage& hello);
  void HearOfRing(const NodeId& from, const TopologyMessage& hello, Millis now);
  void HearOfCluster(const NodeId& from, const TopologyMessage& hello, Millis now);
  void CompareHistory(const NodeId& from, const TopologyMessage& reply);
  void AskAbsent(Millis now);
  void CompareMark(const NodeId& from, const TopologyMessage& reply);
  void HearOfMark(const net::NodeRecord& node, Millis now);
  void HearOfAllMarks();
  void NoteMissedMark(Millis now);
  void NoteOlderCopy(uint64_t known_mark, const Address& teller);
  Status RestoreMarks(const SavedState& saved);
  void TellMark(Millis now);
  void RaiseMark();
  void KeepSuccessor(Millis now);
  void SaveMarks(Millis now, bool in_background = false);
  Millis MarksDue() const;
  void OnMarksSaved(uint64_t token, Millis now);
  void YieldIfAlone();
  void Beat(Millis now);
  // Ends every call after which the parts may have found something: acts on that.
  void Finish(Millis now);
  void TakeRing(Millis now);
  void CheckOwnMember();
  void WarnOfDifferences();
  void StartDetector(const NodeId& cluster, Millis now);
  void PullIfLater(const NodeId& node, net::Epoch epoch, Millis now);
  bool MayPull(Millis now);
  void Send(const NodeId& to, const Address& address, TopologyMessage message);
  void Fail(std::string text);

  Address AddressOf(const NodeId& node) const;
  bool IsLive(const NodeId& node) const;
  bool HasMajority() const;
  net::NodeNumber Stamper() const;
  std::string HasLeft() const;

  TopologyOptions options_;
  net::Outbox* const outbox_;
  net::RecentCallers knocks_;  // of nodes that are not members
  net::RecentCallers logged_;  // whose messages have caused log lines
  Random random_;
  std::vector<Event> events_;
  net::FailureDetector detector_;
  net::RingRegister register_;
  std::optional<Joining> joining_;  // while there is no ring
  // While this is there and ring_ is not, the node has a ring on disk and takes no part yet.
  std::optional<IdentityCheck> identity_;
  net::RingPtr checked_ring_;      // whose members identity_ asks
  Millis ring_awaited_until_ = 0;  // not 0: somebody has a later one than checked_ring_
  // The last hello of each member before this node took part: it may tell of another cluster.
  std::map<NodeId, TopologyMessage> early_hellos_;
  std::set<NodeId> estranged_;  // members whose rings, as late as this node's, never had it
  std::map<NodeId, Address> former_at_;  // members that have left, as they have said hello
  OtherClusters others_;
  MemberMoves moves_;

  PeerMarks marks_;
  uint64_t marks_token_ = 0;    // of the last request to save them
  uint64_t saved_token_ = 0;    // of the last one that is on disk
  Millis marks_due_ = 0;        // news are not saved earlier
  bool marks_changed_ = false;  // since the last request
  std::set<NodeId> warned_;     // of their older copies, in this beat
  bool told_apart_ = false;     // its log says that it has gone on apart from its cluster
  const uint64_t life_;
  uint64_t first_mark_ = 0;  // with which this life began, or to which it was raised
  uint64_t log_frames_ = 0;
  uint64_t base_ = 0;        // of marks_, on disk
  uint64_t told_mark_ = 0;   // the highest that the others were told of this node in this life
  bool older_copy_ = false;  // the caller was told so, in this life
  uint64_t known_mark_ = 0;  // not 0: they knew this one before, which is higher
  // The same, as a node says that has a later ring, of this epoch.
  uint64_t missed_mark_ = 0;
  net::Epoch missed_epoch_ = 0;
  NodeId missed_by_;
  Address missed_at_;
  uint64_t raised_token_ = 0;  // not 0: a base that makes up for that is on disk once this is

  std::string incarnation_;         // as the data folder had it
  uint64_t unix_milliseconds_ = 0;  // as last told
  net::RingPtr ring_;               // in force
  bool detector_started_ = false;
  bool ready_ = false;
  bool was_leaving_ = false;  // as one that hands over, by a ring that was in force here
  bool over_ = false;         // fatal, left, or yielding: nothing is done any more

  // Members that are new to this node count as live until then, while nothing is known of them.
  std::set<NodeId> hoped_for_;
  Millis hopeful_until_ = 0;
  Millis beat_due_ = 0;
  Millis view_due_ = 0;
  Millis pull_allowed_at_ = 0;
  Millis ask_of_ring_at_ = 0;
  Millis ask_absent_at_ = 0;
  size_t absent_asked_;        // by turns, from a random one on
  uint64_t seen_changes_ = 0;  // of members()
  bool seen_given_up_ = false;
  net::NodeNumber seen_stamper_ = net::kNoNodeNumber;
};

}  // namespace trifecta::replication
