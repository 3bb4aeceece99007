#include "daemon/topology/topology.h"

#include <algorithm>
#include <set>
#include <utility>

#include "net/membership/gossip_message.h"
#include "net/membership/incarnation.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::ItemKind;
using net::Member;
using net::MemberState;
using net::NodeNumber;

namespace {

// All of these count intervals. Round trips in views, which only order replicas, are as old as this
// at most.
constexpr Millis kViewIntervals = 10;
// How long members that nothing is known of count as live: those that a node that starts has not
// heard of yet, and one that joins. A comparison of tables takes one interval.
constexpr Millis kHopefulIntervals = 5;
// Beats in an interval: while a change is agreed on, while a change is under way.
constexpr Millis kBeatsAgreeing = 20;
constexpr Millis kBeatsMoving = 10;
// A gossiped epoch is pulled once in this part of an interval: the document is on its way.
constexpr Millis kPulls = 10;

net::LocalMember LocalMemberOf(const TopologyOptions& options) {
  return {options.self, options.address, options.zone, options.version, options.protocol, NodeId()};
}

}  // namespace

Topology::Topology(TopologyOptions options, uint64_t seed, net::Outbox* outbox)
    : options_(std::move(options)),
      outbox_(outbox),
      random_(seed),
      detector_(LocalMemberOf(options_), options_.detector, random_.Next(), outbox_),
      register_(options_.self, options_.constants.cluster_name, random_.Next(), outbox_,
                {.protocol = options_.protocol,
                 .is_live = [this](const NodeId& node) { return IsLive(node); }}),
      others_(&options_, outbox_),
      moves_({&options_, &detector_, &register_, outbox_, &events_,
              [this](const NodeId& node) { return IsLive(node); }}),
      life_(1 + seed % PeerMarks::kLifeMax),
      absent_asked_(random_.Next() % net::kLiveMembersMax) {}

Status Topology::Start(const SavedState& saved, uint64_t unix_milliseconds, Millis now) {
  incarnation_ = saved.incarnation;
  SetClock(unix_milliseconds, now);
  const Result<uint64_t> incarnation = net::ParseIncarnation(saved.incarnation);
  if (!incarnation.ok()) return incarnation.status();
  if (!saved.ring.empty()) TRIFECTA_RETURN_IF_ERROR(register_.Restore(saved.ring));
  TRIFECTA_RETURN_IF_ERROR(RestoreMarks(saved));
  if (register_.ring()) {
    const Member* own = register_.ring()->Find(options_.self);
    if (own == nullptr) {
      return {
          StatusCode::kInvalidArgument,
          StrCat(
              "the data directory belongs to cluster '", options_.constants.cluster_name,
              "', which has no node ", options_.self.ToString(),
              ": the directory mixes the files of two nodes, or its 'node' file was lost. Restore "
              "that file. If that is impossible, also remove the 'ring' file if this was the only "
              "node; otherwise move the directory aside and start with an empty one")};
    }
    if (own->state == MemberState::kLeft) return {StatusCode::kExcluded, HasLeft()};
    BeginIdentityCheck(register_.ring(), own->address, now);
  } else if (!marks_.empty() && (saved.has_words || options_.OtherSeeds().empty())) {
    // It would found a cluster of its own, with its part of the words as they were once.
    return {StatusCode::kInvalidArgument,
            "the data directory belongs to a cluster member, but its 'ring' file is missing; move "
            "the directory aside and start this node with an empty one and other members as "
            "`seeds`. If no member is left, 'trifecta check --words DIR' prints the directory's "
            "words for 'trifecta load'"};
  } else if (saved.has_words && !options_.OtherSeeds().empty()) {
    return {StatusCode::kInvalidArgument,
            "cannot join a cluster: the data directory already contains words. If this node was a "
            "member and the cluster has these words, empty the directory. Otherwise start this "
            "node without `seeds` and let the others join it, or empty the directory and reload "
            "the words after joining"};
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
        if (ring_ && ring_->Find(from) != nullptr) HearOfMark(node->record, now);
      }
      break;
    case ItemKind::kRing:
      // Two processes with one id would have two votes.
      if (ring_ || joining_ || net::IsCommitted(bytes)) register_.Receive(from, bytes, now);
      BoundLog(from, lines, now);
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
  const bool knocks = message->kind == TopologyKind::kHello || message->kind == TopologyKind::kJoin;
  if (knocks && !MayKnock(from, message->address, now)) return;
  switch (message->kind) {
    case TopologyKind::kHello:
      NoteFormerMember(from, *message);
      WarnOfVersion(*message);
      WarnOfAddress(from, *message);
      BoundLog(from, lines, now);
      AnswerHello(from, *message, now);
      if (joining_) joining_->OnHello(from, *message, now);
      HearOfCluster(from, *message, now);
      HearOfRing(from, *message, now);
      return;
    case TopologyKind::kHelloReply:
      if (joining_) joining_->OnHello(from, *message, now);
      HearOfCluster(from, *message, now);
      HearOfRing(from, *message, now);
      CompareMark(from, *message);
      CompareHistory(from, *message);
      if (identity_) identity_->OnReply(from, *message, detector_.self().incarnation, now);
      return;
    case TopologyKind::kJoin:
      if (from == options_.self) return;
      return Send(from, message->address, moves_.AnswerJoin(from, *message, now));
    case TopologyKind::kJoinReply:
      if (joining_) joining_->OnJoinReply(from, *message);
      return;
    case TopologyKind::kProgress:
      if (ring_) moves_.OnProgress(from, *message, now);
      return;
    case TopologyKind::kGiveUp:
      if (ring_) moves_.OnGiveUp(*message, now);
      return;
    case TopologyKind::kLoad:
      if (ring_) moves_.OnLoad(from, *message);
      return;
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
  if (ring_ && ring_->Find(from) != nullptr) return true;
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
  reply.group = joining_ ? joining_->Group(now) : 0;
  reply.standing = others_.standing();
  reply.epoch = register_.epoch();
  reply.ring_protocol = register_.ring() ? register_.ring()->protocol : 0;
  reply.incarnation = detector_.self().incarnation;
  reply.stops = detector_.self().liveness == net::Liveness::kLeft;
  reply.mark = marks_.Of(from);
  reply.life = marks_.LifeOf(from);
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

void Topology::Send(const NodeId& to, const Address& address, TopologyMessage message) {
  message.cluster = cluster();
  SendTopologyMessage(message, to, address, outbox_);
}

void Topology::OnRefused(const Address& address, Millis now) {
  if (identity_) identity_->OnRefused(address);
  if (detector_started_) detector_.OnRefused(address, now);
  Finish(now);
}

void Topology::OnUnknownName(const Address& address, Millis now) {
  if (joining_) joining_->OnUnknownName(address, now);
  if (identity_) identity_->OnRefused(address);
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
    detector_.SetSeeds(options_.Places());
  }
  Finish(now);
}

void Topology::OnPersisted(std::string_view name, uint64_t token, Millis now) {
  if (name == net::RingRegister::kFileName) {
    register_.OnPersisted(token, now);
  } else if (name == PeerMarks::kFileName) {
    OnMarksSaved(token, now);
  } else {
    detector_.OnPersisted(token, now);
  }
  Finish(now);
}

// Time --------------------------------------------------------------------------------------------

void Topology::Tick(Millis now) {
  if (now >= hopeful_until_) hoped_for_.clear();
  if (detector_started_) detector_.Tick(now);
  if (ring_ || joining_) {
    register_.Tick(now);
  } else {
    register_.TickFarewell(now);
  }
  if (joining_ && !over_) joining_->Tick(now);
  if (identity_ && !over_) identity_->Tick(now);
  if (ring_ && !over_) others_.Tick(now);
  if (ring_ && now >= beat_due_) Beat(now);
  if (now >= MarksDue()) SaveMarks(now, true);
  Finish(now);
}

Millis Topology::next_due() const {
  Millis due = detector_started_ ? detector_.next_due() : net::FailureDetector::kNever;
  if (joining_ && !over_) due = std::min(due, joining_->next_due());
  if (identity_ && !over_) due = std::min(due, identity_->next_due());
  if (ring_) due = std::min(due, beat_due_);
  if (ring_ && !over_) due = std::min(due, others_.next_due());
  return std::min(due, MarksDue());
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
  others_.SetMajority(HasMajority());
  moves_.Beat(now);
  HearOfAllMarks();
  RaiseMark();
  warned_.clear();

  const NodeNumber stamper = Stamper();
  if (std::exchange(seen_stamper_, stamper) != stamper || now >= view_due_) {
    view_due_ = now + kViewIntervals * options_.interval;
    if (now < hopeful_until_) view_due_ = std::min(view_due_, hopeful_until_);
    events_.push_back({.kind = Event::Kind::kView});
  }
}

void Topology::PullIfLater(const NodeId& node, net::Epoch epoch, Millis now) {
  if (!ring_ || epoch <= register_.epoch()) return;
  if (ring_->Find(node) == nullptr) return;  // its word about the ring does not count
  if (MayPull(now)) register_.Pull(node);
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

void Topology::SayGoodbye(Millis now) {
  if (marks_changed_) SaveMarks(now);
  if (detector_started_) detector_.Leave(now);
  Finish(now);
}

// What the parts have found -----------------------------------------------------------------------

void Topology::Finish(Millis now) {
  if (ring_ && !identity_ && detector_.rival()) {
    outbox_->Log(LogLevel::kWarning,
                 StrCat("a node at ", detector_.rival()->address, " has the same ID as this node, ",
                        options_.self.ToString(),
                        ", and a later incarnation; checking whether it is running"));
    BeginIdentityCheck(ring_, detector_.rival()->address, now);
  }
  NoteMissedMark(now);
  JudgeIdentity(now);
  const bool takes_part = ring_ || !identity_;
  if (register_.ring() != ring_ && takes_part) TakeRing(now);
  moves_.TakeResult();
  YieldIfAlone();
  if (joining_ && !joining_->failure().empty()) {
    Fail(joining_->failure());
  } else if (joining_ && !joining_->cluster().is_zero()) {
    StartDetector(joining_->cluster(), now);
  }
  const bool given_up = others_.IsGivenUp();
  if (ring_ && (std::exchange(seen_changes_, members().changes()) != members().changes() ||
                std::exchange(seen_given_up_, given_up) != given_up)) {
    events_.push_back({.kind = Event::Kind::kView});
  }
  if (register_.is_asking()) {
    beat_due_ = std::min(beat_due_, now + std::max<Millis>(1, options_.interval / kBeatsAgreeing));
  }
  // The register and the moves name nodes; the caller needs an address for each message.
  for (net::OutgoingMessage& message : outbox_->messages) {
    if (message.address.empty()) message.address = AddressOf(message.to);
  }
  std::erase_if(outbox_->messages, [](const auto& message) { return message.address.empty(); });
}

// A node that is just being let in is a member once that is agreed on.
void Topology::YieldIfAlone() {
  if (!ring_ || identity_ || !others_.stronger() || register_.proposing() || over_) return;
  over_ = true;
  const OtherClusters::Other& other = *others_.stronger();
  outbox_->Log(LogLevel::kWarning,
               StrCat("this node is the only member of cluster ", ring_->cluster_id.ToString(),
                      " and is merging into another cluster named '", ring_->cluster_name, "', ",
                      other.cluster.ToString(), ", with a node at ", other.address,
                      "; it will join that cluster and import its own words there"));
  events_.push_back({.kind = Event::Kind::kYield, .address = other.address});
}

void Topology::TakeRing(Millis now) {
  const bool first = ring_ == nullptr;
  if (!first && ring_->protocol != register_.ring()->protocol) {
    outbox_->Log(LogLevel::kInfo,
                 StrCat("all nodes are upgraded: the cluster now uses protocol version ",
                        register_.ring()->protocol, " and rejects nodes that do not support it"));
  }
  const net::RingPtr before = std::exchange(ring_, register_.ring());
  ring_awaited_until_ = 0;
  joining_.reset();
  moves_.OnRing(ring_);
  others_.OnRing(*ring_);
  for (const auto& [member, hello] : std::exchange(early_hellos_, {})) {
    others_.OnHello(member, hello);
  }
  KeepSuccessor(now);
  marks_changed_ |= marks_.Keep(*ring_);
  TellMark(now);

  // The detector watches the members, and finds them again by their addresses.
  StartDetector(ring_->cluster_id, now);
  std::set<NodeId> ids, admitted;
  std::vector<Address> addresses = options_.OtherSeeds();
  for (const Member& member : ring_->members) {
    // A member that has left must still hear that it has.
    admitted.insert(member.id);
    if (member.state == MemberState::kLeft || member.id == options_.self) continue;
    ids.insert(member.id);
    if (std::find(addresses.begin(), addresses.end(), member.address) == addresses.end()) {
      addresses.push_back(member.address);
    }
  }
  detector_.SetRingMembers(std::move(ids));
  detector_.SetAdmitted(std::move(admitted));
  detector_.SetSeeds(std::move(addresses));

  // Not for all with each change: one that has been silent since this node started would be given
  // copies, and left out again, without end.
  for (const Member& member : ring_->members) {
    if (!first && before->Find(member.number) != nullptr) continue;
    // This node has missed the join. So may others, and only that member knows how far they were.
    if (!first && member.state == MemberState::kActive) others_.Ask(member.address);
    hoped_for_.insert(member.id);
    hopeful_until_ = now + kHopefulIntervals * options_.interval;
    view_due_ = std::min(view_due_, hopeful_until_);
  }
  beat_due_ = now;
  if (first) WarnOfDifferences();
  events_.push_back({.kind = Event::Kind::kRing, .ring = ring_});
  CheckOwnMember();
}

void Topology::StartDetector(const NodeId& cluster, Millis now) {
  detector_.SetCluster(cluster);
  if (std::exchange(detector_started_, true)) return;
  detector_.SetSeeds(options_.Places());
  const Status started = detector_.Start(incarnation_, unix_milliseconds_ / 1'000, now);
  if (!started.ok()) Fail(started.message());
}

void Topology::CheckOwnMember() {
  const Member* own = ring_->Find(options_.self);
  if (own == nullptr) return Fail("this node is not in the ring stored in its data directory");
  if (own->state == MemberState::kLeft) {
    over_ = true;
    events_.push_back(
        {.kind = Event::Kind::kLeft,
         .status = was_leaving_ ? Status::Ok() : Status(StatusCode::kExcluded, HasLeft())});
    return;
  }
  // One that was removed or replaced while it was frozen hears of each step as it wakes up.
  was_leaving_ = own->state == MemberState::kLeaving && ring_->change->node == own->id &&
                 ring_->change->kind == net::RingChangeKind::kLeave;
  if (own->state == MemberState::kJoining || std::exchange(ready_, true)) return;
  events_.push_back({.kind = Event::Kind::kReady, .ring = ring_});
}

std::string Topology::HasLeft() const {
  return StrCat("node ", options_.self.ToString(), " has permanently left the cluster '",
                options_.constants.cluster_name,
                "', and the other nodes hold all of its data; to reuse this machine, start it with "
                "an empty data directory");
}

void Topology::Fail(std::string text) {
  if (std::exchange(over_, true)) return;
  events_.push_back(
      {.kind = Event::Kind::kFatal, .status = Status(StatusCode::kExcluded, std::move(text))});
}

}  // namespace trifecta::replication
