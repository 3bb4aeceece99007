#include "daemon/topology/topology.h"

#include <algorithm>
#include <set>

#include "daemon/topology/config_checks.h"
#include "net/membership/incarnation.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::ItemKind;
using net::Member;
using net::MemberState;

namespace {

// Beats in an interval: while a change is agreed on, while a change is under way.
constexpr Millis kBeatsAgreeing = 20;
constexpr Millis kBeatsMoving = 10;
// A gossiped epoch is pulled once in this part of an interval: the document is on its way.
constexpr Millis kPulls = 10;
// Hellos per interval to nodes that have reported a newer ring.
constexpr Millis kAsksOfRing = 10;
// Hellos per interval that the whole cluster sends to unresponsive members.
constexpr size_t kAbsentAskers = 10;
// How many intervals a starting node waits for a ring that allows updates. The wait is bounded
// because a full disk can prevent that ring, and must not prevent reads.
constexpr Millis kSwitchIntervals = 20;

}  // namespace

Topology::Topology(TopologyOptions options, uint64_t seed, net::Outbox* outbox)
    : options_(std::move(options)),
      outbox_(outbox),
      random_(seed),
      detector_(
          {options_.self, options_.address, options_.zone, options_.version, options_.protocol},
          options_.detector, random_.Next(), outbox_),
      directory_(&options_, &detector_.members()),
      register_(options_.self, options_.constants.cluster_name, random_.Next(), outbox_,
                {.protocol = options_.protocol,
                 .is_live = [this](const NodeId& node) { return directory_.IsLive(node); }}),
      startup_(&options_, &register_, outbox_),
      rollback_({&options_, &register_, outbox_, &events_}, seed),
      others_(&options_, outbox_),
      moves_({&options_, &detector_, &directory_, &register_, outbox_, &events_}),
      requests_(&directory_, &register_, &moves_),
      absent_asked_(random_.Next() % net::kLiveMembersMax) {}

Status Topology::Start(const SavedState& saved, uint64_t unix_milliseconds, Millis now) {
  incarnation_ = saved.incarnation;
  SetClock(unix_milliseconds, now);
  TRIFECTA_RETURN_IF_ERROR(net::ParseIncarnation(saved.incarnation).status());
  if (!saved.ring.empty()) TRIFECTA_RETURN_IF_ERROR(register_.Restore(saved.ring));
  TRIFECTA_RETURN_IF_ERROR(rollback_.Restore(saved.marks, saved.log_frames));
  others_.Restore(marks().successor);
  const net::RingPtr& ring = register_.ring();
  TRIFECTA_RETURN_IF_ERROR(CheckDataDirectory(options_, ring, !marks().empty(), saved.has_words));
  if (ring) {
    startup_.Begin(ring, ring->Find(options_.self)->address, now);
  } else {
    // Begins with the first Tick.
    joining_.emplace(Joining::Parts{&options_, &detector_.members(), &register_,
                                    &unix_milliseconds_, &random_, outbox_});
  }
  Finish(now);
  return Status::Ok();
}

void Topology::SetClock(uint64_t unix_milliseconds, Millis now) {
  unix_milliseconds_ = unix_milliseconds;
  detector_.SetClock(unix_milliseconds, now);
}

// Messages ----------------------------------------------------------------------------------------

void Topology::Receive(ItemKind kind, const NodeId& from, std::string_view bytes, Millis now) {
  const size_t lines = outbox_->log.size();
  switch (kind) {
    case ItemKind::kMembership:
      detector_.Receive(from, bytes, now);
      if (ring_ && ring_->Find(from) == nullptr) BoundLog(from, lines, now);
      if (const net::KnownNode* node = members().Find(from)) {
        PullIfLater(from, node->record.vitals.ring_epoch, now);
        if (IsInRing(from) && rollback_.OnGossip(node->record)) TellOfRollback(node->record, now);
      }
      break;
    case ItemKind::kRing:
      // Two processes with one id would have two votes.
      if (ring_ || joining_ || net::IsCommitted(bytes)) register_.Receive(from, bytes, now);
      BoundLog(from, lines, now);
      if (register_.TakeDropped()) AskToRejoin(from, "");
      break;
    case ItemKind::kTopology:
      if (!over_) OnTopologyMessage(from, bytes, now);
      break;
    case ItemKind::kReplica:  // answered, never delivered here
      break;
  }
  Finish(now);
}

void Topology::OnTopologyMessage(const NodeId& from, std::string_view bytes, Millis now) {
  const size_t lines = outbox_->log.size();
  const Result<TopologyMessage> message = DecodeTopologyMessage(bytes);
  if (!message.ok()) {
    outbox_->Log(LogLevel::kWarning, StrCat("from node ", from.ToString(), ": ",
                                            message.status().message(), "; message dropped"));
    return BoundLog(from, lines, now);
  }
  const bool knocks = message->kind == TopologyKind::kHello ||
                      message->kind == TopologyKind::kJoin ||
                      message->kind == TopologyKind::kSearchJoin;
  if (knocks && !MayKnock(from, message->address, now)) return;
  switch (message->kind) {
    case TopologyKind::kHello:
      // Without an address, a former member could not be sent the ring that ends it.
      if (const Member* member = register_.ring() ? register_.ring()->Find(from) : nullptr;
          member != nullptr && member->state == MemberState::kLeft) {
        directory_.NoteFormerMember(from, message->address);
      }
      WarnOfPeer(options_, ring_, from, *message, outbox_);
      BoundLog(from, lines, now);
      AnswerHello(from, *message, now);
      return HearOfPeer(from, *message, now);
    case TopologyKind::kHelloReply:
      HearOfPeer(from, *message, now);
      if (!over_) rollback_.OnHelloReply(from, *message);
      Require(startup_.CheckHistory(from, *message));
      if (IdentityCheck* check = startup_.identity()) {
        check->OnReply(from, *message, detector_.self().incarnation, now);
      }
      return;
    case TopologyKind::kJoin:
    case TopologyKind::kSearchJoin:
      if (from == options_.self) return;
      return Send(from, message->address, moves_.AnswerJoin(from, *message, now));
    case TopologyKind::kJoinReply:
      return joining_ ? joining_->OnJoinReply(from, *message) : OnRejoinReply(from, *message);
    case TopologyKind::kProgress:
      if (ring_) moves_.OnProgress(from, *message, now);
      return;
    case TopologyKind::kGiveUp:
      if (ring_) moves_.OnGiveUp(*message, now);
      return;
    case TopologyKind::kLoad:
      if (ring_) moves_.OnLoad(from, *message);
      return;
    case TopologyKind::kClock:
    case TopologyKind::kClockReply:
      return clocks_.Receive(from, *message, now);
    case TopologyKind::kDrain:
      if (moves_.own() == nullptr || message->cluster != ring_->cluster_id) return;
      outbox_->Log(LogLevel::kInfo,
                   StrCat("node ", from.ToString(), " forwarded a request to drain this node"));
      BoundLog(from, lines, now);
      events_.push_back({.kind = Event::Kind::kDrain});
      return;
  }
}

// Whoever can connect can say hello, or ask to join, and is answered at the address that he names.
// So a node answers a bounded number of strangers; members may always ask.
bool Topology::MayKnock(const NodeId& from, const Address& address, Millis now) {
  if (IsInRing(from)) return true;
  if (knocks_.Note(StrCat(from.ToString(), " ", address), now) ==
      net::RecentCallers::Seen::kTooMany) {
    return false;
  }
  detector_.Invite(from);
  return true;
}

// Drops the lines that a message of `from` has added to the log after the first `lines`, if another
// message of it has added some within the minute. Nodes that are not known count as one: anybody
// can make up their ids.
void Topology::BoundLog(const NodeId& from, size_t lines, Millis now) {
  std::vector<net::LogLine>& log = outbox_->log;
  if (log.size() <= lines) return;
  const std::string caller = members().Find(from) == nullptr ? "" : from.ToString();
  if (logged_.Note(caller, now) != net::RecentCallers::Seen::kFirst) log.resize(lines);
}

void Topology::AnswerHello(const NodeId& from, const TopologyMessage& hello, Millis now) {
  // While a ring of its own is on the way to the disk, this node can neither say that it is a
  // member of a cluster nor that it is not.
  if (joining_ && joining_->founding()) return;
  TopologyMessage reply = HelloOf(options_, TopologyKind::kHelloReply, hello.asked);
  if (joining_) reply.group = joining_->Group(now);
  reply.standing = others_.standing();
  reply.epoch = register_.epoch();
  reply.ring_protocol = register_.ring() ? register_.ring()->protocol : 0;
  reply.incarnation = detector_.self().incarnation;
  reply.stops = detector_.self().liveness == net::Liveness::kLeft;
  reply.mark = marks().Of(from);
  reply.life = marks().LifeOf(from);
  reply.stranger = register_.ring() && register_.ring()->Find(from) == nullptr;
  const net::KnownNode* known = members().Find(from);
  if (known != nullptr && from != options_.self && net::IsLive(known->record.liveness) &&
      known->record.address != hello.address) {
    reply.elsewhere = known->record.address;
    reply.heard_ago = detector_.SentAgo(*known, now);
  }
  // A node of another cluster takes only what is for whoever listens there.
  const bool foreign = !hello.cluster.is_zero() && hello.cluster != cluster();
  Send(foreign ? NodeId() : from, hello.address, std::move(reply));
}

// Sends an unsolicited hello reply to a member that no peer could inform when it started.
void Topology::TellOfRollback(const net::NodeRecord& member, Millis now) {
  TopologyMessage hello;
  hello.cluster = cluster();
  hello.address = hello.asked = member.address;
  AnswerHello(member.id, hello, now);
}

// Takes a hello, or the reply to one.
void Topology::HearOfPeer(const NodeId& from, const TopologyMessage& hello, Millis now) {
  if (joining_) joining_->OnHello(from, hello, now);
  Require(others_.OnPeer(register_.ring(), from, hello));
  rollback_.SetSuccessor(others_.successor(), now);

  // The peer may have joined after this node's ring, so it need not be a member.
  const net::RingPtr& ring = register_.ring();
  if (!ring || hello.cluster != ring->cluster_id || from == options_.self) return;
  if (!Require(startup_.CheckVersion(hello)) || hello.epoch <= ring->epoch) return;
  if (options_.is_search_node() && hello.stranger) return AskToRejoin(from, hello.address);
  startup_.OnNewerRing(now);
  // Only a reply carries this node's mark, which must be checked before that ring is in force.
  if (hello.kind == TopologyKind::kHelloReply) {
    if (MayPull(now)) register_.Pull(from, hello.address);
  } else if (now >= ask_of_ring_at_) {
    ask_of_ring_at_ = now + options_.interval / kAsksOfRing;
    others_.Ask(hello.address);
  }
}

void Topology::Send(const NodeId& to, const Address& address, TopologyMessage message) {
  message.cluster = cluster();
  SendTopologyMessage(message, to, address, outbox_);
}

void Topology::OnRefused(const Address& address, Millis now) {
  if (IdentityCheck* check = startup_.identity()) check->OnRefused(address);
  if (detector_started_) detector_.OnRefused(address, now);
  Finish(now);
}

void Topology::OnUnknownName(const Address& address, Millis now) {
  if (joining_) joining_->OnUnknownName(address, now);
  if (IdentityCheck* check = startup_.identity()) check->OnRefused(address);
  Finish(now);
}

void Topology::OnResolved(const Address& seed, std::vector<SeedAddress> addresses, Millis now) {
  if (addresses.size() > 1 && (joining_ || others_.standing() == Standing::kYields)) {
    outbox_->Log(LogLevel::kInfo, StrCat("seed ", seed, " resolves to ", addresses.size(),
                                         " addresses; contacting each of them"));
  }
  options_.resolved[seed] = std::move(addresses);
  if (joining_) {
    joining_->OnResolved(now);
    detector_.SetSeeds(options_.SeedPlaces());
  }
  Finish(now);
}

void Topology::OnPersisted(std::string_view name, uint64_t token, Millis now) {
  if (name == net::RingRegister::kFileName) {
    register_.OnPersisted(token, now);
  } else if (name == PeerMarks::kFileName) {
    if (rollback_.OnSaved(token)) AnnounceMark(now);
  } else {
    detector_.OnPersisted(token, now);
  }
  Finish(now);
}

// Time --------------------------------------------------------------------------------------------

void Topology::Tick(Millis now) {
  directory_.Tick(now);
  if (detector_started_) detector_.Tick(now);
  if (ring_ || joining_) {
    register_.Tick(now);
  } else {
    register_.TickFarewell(now);
  }
  if (joining_ && !over_) joining_->Tick(now);
  if (startup_.running() && !over_) startup_.identity()->Tick(now);
  if (ring_ && !over_) others_.Tick(now);
  if (!over_) clocks_.Tick(now);
  if (ring_ && now >= beat_due_) Beat(now);
  if (!over_ && now >= rollback_.save_due()) rollback_.Save(now);
  Finish(now);
}

Millis Topology::next_due() const {
  Millis due = detector_started_ ? detector_.next_due() : net::FailureDetector::kNever;
  if (ring_) due = std::min(due, beat_due_);
  if (over_) return due;
  if (joining_) due = std::min(due, joining_->next_due());
  if (startup_.running()) due = std::min(due, startup_.identity()->next_due());
  if (ring_) due = std::min(due, others_.next_due());
  return std::min({due, rollback_.save_due(), clocks_.next_due()});
}

void Topology::Beat(Millis now) {
  const Millis beats = register_.is_asking()   ? kBeatsAgreeing
                       : moves_.session() != 0 ? kBeatsMoving
                                               : 1;
  beat_due_ = now + std::max<Millis>(1, options_.interval / beats);
  if (over_) return;

  // A later ring that a live member gossips of is fetched there. Of others it is not taken.
  const net::KnownNode* latest = nullptr;
  for (const net::KnownNode& node : members().nodes()) {
    const bool later =
        latest == nullptr || node.record.vitals.ring_epoch > latest->record.vitals.ring_epoch;
    if (later && net::IsLive(node.record.liveness) && ring_->Find(node.record.id)) latest = &node;
  }
  if (latest != nullptr) PullIfLater(latest->record.id, latest->record.vitals.ring_epoch, now);

  if (now >= ask_absent_at_) AskAbsent(now);
  others_.SetMajority(directory_.HasMajority());
  moves_.Beat(now);
  rollback_.Beat(*ring_, members());
  if (directory_.TakeRefresh(now)) events_.push_back({.kind = Event::Kind::kView});
}

// Says hello to unresponsive members in turn. One that restarts with an old ring may know none of
// today's members. A refused connection also shows that a suspect is dead, seconds before its time
// to refute is up.
void Topology::AskAbsent(Millis now) {
  ask_absent_at_ = now + options_.interval * (1 + members().live_count() / kAbsentAskers);
  const std::vector<NodeId> absent = directory_.Unresponsive();
  if (absent.empty()) return;
  others_.Ask(directory_.AddressOf(absent[absent_asked_++ % absent.size()], ring_));
}

// Only members are believed about the ring.
void Topology::PullIfLater(const NodeId& node, net::Epoch epoch, Millis now) {
  if (epoch > register_.epoch() && IsInRing(node) && MayPull(now)) register_.Pull(node);
}

bool Topology::MayPull(Millis now) {
  if (now < pull_allowed_at_) return false;
  pull_allowed_at_ = now + options_.interval / kPulls;
  return true;
}

// What the caller tells or asks for ---------------------------------------------------------------

void Topology::RingInUse(net::Epoch epoch, Millis now) {
  if (epoch <= moves_.in_use()) return;
  net::Vitals vitals = detector_.self().vitals;
  vitals.ring_epoch = epoch;
  detector_.SetVitals(vitals, now);
  moves_.RingInUse(epoch, now);
  Finish(now);
}

void Topology::StreamDone(net::Epoch session, std::span<const uint32_t> partitions, Millis now) {
  moves_.StreamDone(session, partitions, now);
  Finish(now);
}

void Topology::SetLoads(std::vector<PartitionLoad> loads, uint64_t equal_at, net::Epoch epoch,
                        Millis now) {
  if (ring_ && ring_->epoch == epoch) moves_.SetLoads(std::move(loads), equal_at, now);
  Finish(now);
}

void Topology::PullFrom(const NodeId& node, net::Epoch epoch, Millis now) {
  if (epoch > register_.epoch()) register_.Pull(node);
  Finish(now);
}

void Topology::SetLogFrames(uint64_t frames, Millis now) {
  rollback_.SetLogFrames(frames);
  AnnounceMark(now);
}

void Topology::AnnounceMark(Millis now) {
  if (ring_ && !startup_.running()) rollback_.Announce(&detector_, now);
}

Status Topology::Propose(const OperatorRequest& request, Millis now) {
  if (!ring_) return {StatusCode::kUnavailable, Waiting()};
  const Status proposed = requests_.Propose(request, *ring_, now);
  Finish(now);
  return proposed;
}

void Topology::AskToDrain(const NodeId& node, Millis now) {
  TopologyMessage message;
  message.kind = TopologyKind::kDrain;
  Send(node, "", std::move(message));
  Finish(now);
}

bool Topology::wants_knocks() const {
  if (startup_.running() || (joining_ && !joining_->founding())) return true;
  return std::ranges::any_of(members().nodes(), [](const net::KnownNode& node) {
    return node.record.liveness == net::Liveness::kSuspect;
  });
}

NodeId Topology::cluster() const {
  if (register_.ring()) return register_.ring()->cluster_id;
  return joining_ ? joining_->cluster() : NodeId();
}

std::string Topology::Waiting() const {
  if (ready_) return "";
  if (!ring_ && startup_.running()) return startup_.identity()->reason();
  if (!ring_) return joining_ ? joining_->Waiting() : "the node has not started yet";
  if (const ViewPtr view = View(); view && view->IsAboutToReachFloor()) {
    return std::string(kSwitchingProtocols);
  }
  if (moves_.own() != nullptr && moves_.own()->state != MemberState::kJoining)
    return "comparing clocks with the other nodes";
  return StrCat("joining the cluster: ",
                moves_.session() != 0 ? moves_.Describe() : "this node is not a voting member yet");
}

void Topology::SayGoodbye(Millis now) {
  if (rollback_.changed()) rollback_.Save(now);
  if (detector_started_) detector_.Leave(now);
  Finish(now);
}

// What the parts have found -----------------------------------------------------------------------

void Topology::Finish(Millis now) {
  decommission_.Tick(now);
  if (ring_ && !startup_.running() && detector_.rival()) {
    outbox_->Log(LogLevel::kWarning,
                 StrCat("a node at ", detector_.rival()->address, " has the same ID as this node, ",
                        options_.self.ToString(),
                        ", and a later incarnation; checking whether it is running"));
    startup_.Begin(ring_, detector_.rival()->address, now);
  }
  rollback_.JudgeDeferred(startup_.awaits_ring(now));
  if (startup_.running() && !over_) {
    Require(startup_.Judge(now));
    if (ring_ && !startup_.running()) detector_.OutliveRival(now);
  }
  if (register_.ring() != ring_ && (ring_ || !startup_.running())) TakeRing(now);
  AnnounceReady(now);
  if (const std::optional<net::ProposalResult> result = register_.TakeResult()) {
    if (result->outcome != net::ProposalOutcome::kAgreed) {
      outbox_->Log(LogLevel::kDebug, StrCat("the ring of epoch ", result->proposed->epoch,
                                            " was not committed: ", result->reason));
    }
    if (const std::optional<Status> outcome = requests_.OnResult(*result)) {
      events_.push_back({.kind = Event::Kind::kOutcome, .status = *outcome});
    }
  }
  YieldIfAlone(now);
  if (const auto& successor = others_.successor(); successor && options_.is_search_node()) {
    StartOver("the cluster was recovered, and may have lost words", successor->address);
  }
  if (joining_ && !joining_->failure().empty()) {
    Fail(joining_->failure());
  } else if (joining_ && !joining_->cluster().is_zero()) {
    StartDetector(joining_->cluster(), now);
  }
  const bool given_up = others_.IsGivenUp() || others_.is_stranded();
  if (ring_ && (std::exchange(seen_changes_, members().changes()) != members().changes() ||
                std::exchange(seen_given_up_, given_up) != given_up)) {
    events_.push_back({.kind = Event::Kind::kView});
  }
  if (register_.is_asking()) {
    beat_due_ = std::min(beat_due_, now + std::max<Millis>(1, options_.interval / kBeatsAgreeing));
  }
  // The register and the moves name nodes; the caller needs an address for each message.
  for (net::OutgoingMessage& message : outbox_->messages) {
    if (message.address.empty())
      message.address = directory_.AddressOf(message.to, register_.ring());
    if (message.address.empty() && joining_) message.address = joining_->AddressOf(message.to);
  }
  std::erase_if(outbox_->messages, [](const auto& message) { return message.address.empty(); });
}

// A node that is just being let in is a member once that is agreed on.
void Topology::YieldIfAlone(Millis now) {
  if (!ring_ || startup_.running() || !others_.stronger() || register_.proposing() || over_ ||
      now < yield_at_)
    return;
  if (options_.holds_entries && options_.holds_entries()) {
    yield_at_ = now + options_.interval;
    return others_.Strand();
  }
  over_ = true;
  const OtherClusters::Other& other = *others_.stronger();
  outbox_->Log(LogLevel::kWarning,
               StrCat("this node is the only member of cluster ", ring_->cluster_id.ToString(),
                      ", and is empty, so it joins another cluster named '", ring_->cluster_name,
                      "', ", other.cluster.ToString(), ", with a node at ", other.address));
  events_.push_back({.kind = Event::Kind::kYield, .address = other.address});
}

// Needs no timer: gossip and hellos keep reporting the later ring until this node has one.
void Topology::AskToRejoin(const NodeId& member, const Address& address) {
  if (over_ || moves_.own() == nullptr) return;
  if (std::exchange(rejoins_through_, member).is_zero()) {
    outbox_->Log(
        LogLevel::kInfo,
        "this search node was dropped from the ring while it was unreachable; joining again");
  }
  detector_.Invite(member);
  TopologyMessage join = JoinRequestOf(options_, cluster());
  join.number = moves_.own()->number;
  Send(member, address, std::move(join));
}

void Topology::OnRejoinReply(const NodeId& from, const TopologyMessage& reply) {
  if (from.is_zero() || from != rejoins_through_ || reply.cluster != cluster()) return;
  if (reply.answer == JoinAnswer::kMember) register_.Pull(from);
  if (reply.answer == JoinAnswer::kRefused)
    StartOver(reply.text, directory_.AddressOf(from, ring_));
}

void Topology::StartOver(std::string_view why, const Address& contact) {
  if (std::exchange(over_, true)) return;
  outbox_->Log(LogLevel::kWarning,
               StrCat("discarding the mirrors and joining as a new search node: ", why));
  events_.push_back({.kind = Event::Kind::kYield, .address = contact});
}

void Topology::TakeRing(Millis now) {
  const bool first = ring_ == nullptr;
  if (!first && ring_->protocol != register_.ring()->protocol) {
    outbox_->Log(LogLevel::kInfo,
                 StrCat("the cluster now uses protocol version ", register_.ring()->protocol,
                        " and rejects nodes that do not support it"));
  }
  const net::RingPtr before = std::exchange(ring_, register_.ring());
  joining_.reset();
  rejoins_through_ = {};
  startup_.OnRing();
  directory_.OnRing(ring_, now);
  clocks_.OnRing(ring_, now);
  moves_.OnRing(ring_);
  others_.OnRing(*ring_);
  rollback_.SetSuccessor(others_.successor(), now);
  rollback_.OnRing(*ring_);
  AnnounceMark(now);

  // The detector watches the members, and finds them again by their addresses.
  StartDetector(ring_->cluster_id, now);
  std::set<NodeId> ids, admitted, replicas;
  std::vector<Address> addresses = options_.OtherSeeds();
  for (const Member& member : ring_->members) {
    // A member that has left must still hear that it has.
    admitted.insert(member.id);
    if (member.is_replica()) replicas.insert(member.id);
    if (member.state == MemberState::kLeft || member.id == options_.self) continue;
    ids.insert(member.id);
    if (member.is_replica() &&
        std::find(addresses.begin(), addresses.end(), member.address) == addresses.end()) {
      addresses.push_back(member.address);
    }
  }
  detector_.SetRingMembers(std::move(ids));
  detector_.SetReplicas(std::move(replicas));
  detector_.SetAdmitted(std::move(admitted));
  detector_.SetSeeds(std::move(addresses));

  // This node has missed these joins. Others may have too, and only the new member has their marks.
  for (const Member& member : ring_->members) {
    const bool is_new = !first && before->Find(member.number) == nullptr;
    if (is_new && member.is_replica() && member.state == MemberState::kActive)
      others_.Ask(member.address);
  }
  beat_due_ = now;
  if (first) {
    WarnOfOverrides(options_, *ring_, outbox_);
    switch_awaited_until_ = now + kSwitchIntervals * options_.interval;
  }
  events_.push_back({.kind = Event::Kind::kRing, .ring = ring_});
  CheckOwnMember();
}

void Topology::StartDetector(const NodeId& cluster, Millis now) {
  detector_.SetCluster(cluster);
  if (std::exchange(detector_started_, true)) return;
  detector_.SetSeeds(options_.SeedPlaces());
  Require(detector_.Start(incarnation_, unix_milliseconds_ / 1'000, now));
}

void Topology::CheckOwnMember() {
  const Member* own = ring_->Find(options_.self);
  if (own == nullptr) return Fail("this node is not in the ring stored in its data directory");
  decommission_.OnRing(*ring_);
  if (own->state == MemberState::kLeft) {
    over_ = true;
    events_.push_back({.kind = Event::Kind::kLeft,
                       .status = decommission_.completed() ? Status::Ok() : HasLeft(options_)});
  }
}

void Topology::AnnounceReady(Millis now) {
  if (ready_ || moves_.own() == nullptr || moves_.own()->state == MemberState::kJoining) return;
  if (now < switch_awaited_until_ && View()->IsAboutToReachFloor()) return;
  if (clocks_.awaits_first(now)) return;
  ready_ = true;
  events_.push_back({.kind = Event::Kind::kReady, .ring = ring_});
}

bool Topology::Require(const Status& status) {
  if (!status.ok()) Fail(status.message());
  return status.ok();
}

void Topology::Fail(std::string text) {
  if (std::exchange(over_, true)) return;
  events_.push_back(
      {.kind = Event::Kind::kFatal, .status = Status(StatusCode::kExcluded, std::move(text))});
}

}  // namespace trifecta::replication
