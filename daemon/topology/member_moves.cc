#include "daemon/topology/member_moves.h"

#include <algorithm>
#include <utility>

#include "daemon/topology/cluster_view.h"
#include "net/ring/preference.h"
#include "net/ring/ring_proposal.h"
#include "net/ring/search_nodes.h"
#include "storage/base/check.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::Member;
using net::MemberState;
using net::MoveStep;
using net::Partition;
using net::Ring;

namespace {

// Partitions of one step go on together for this many intervals; that bounds the documents of a
// change whose partitions are streamed one after the other to one in two intervals.
constexpr Millis kPatienceIntervals = 2;
// Intervals for a proposal: agreement takes two round trips and two syncs; this is for disks and
// links in trouble.
constexpr Millis kProposalIntervals = 10;
// Reports of an unchanged progress, which may have been lost, in an interval.
constexpr Millis kReports = 2;

}  // namespace

MemberMoves::MemberMoves(const Parts& parts)
    : parts_(parts),
      driver_(kPatienceIntervals * parts_.options->interval, kReadGrantTime),
      shaper_(parts_.options->shape) {}

void MemberMoves::OnRing(net::RingPtr ring) {
  ring_ = std::move(ring);
  own_ = ring_->Find(parts_.options->self);
  if (own_ != nullptr && own_->state == MemberState::kLeft) own_ = nullptr;
  // What a target has fetched is dropped again if it does not become an owner after all.
  for (size_t i = 0; own_ != nullptr && purged_ && i < ring_->partitions.size(); ++i) {
    if (!net::IsConcerned(ring_->partitions[i], own_->number)) continue;
    SubtractRange(&*purged_, ring_->RangeOf(static_cast<uint32_t>(i)));
  }
  driver_.OnRing(ring_);
  shaper_.OnRing(ring_);
  const net::Epoch session = ring_->change ? ring_->change->session : 0;
  if (std::exchange(session_, session) == session) return;
  streamed_.clear();
  giving_up_ = false;
  unheard_since_.reset();
}

void MemberMoves::RingInUse(net::Epoch epoch, Millis now) {
  in_use_ = epoch;
  if (ring_ && ring_->epoch == epoch) FindPurges();
  Report(now);
}

// While anything moves nothing is dropped: it might come back at once.
void MemberMoves::FindPurges() {
  if (own_ == nullptr || session_ != 0) return;
  std::vector<WordRange> gone;
  for (const uint32_t i : ring_->order) {
    const Partition& partition = ring_->partitions[i];
    if (net::IsConcerned(partition, own_->number)) continue;
    TRIFECTA_CHECK(!net::Holds(partition, own_->number));  // else it would lose words
    WordRange range = ring_->RangeOf(i);
    if (!gone.empty() && gone.back().end == range.low) {
      gone.back().end = std::move(range.end);
    } else {
      gone.push_back(std::move(range));
    }
  }
  if (purged_.value_or(std::vector<WordRange>()) != gone) {
    parts_.events->push_back({.kind = TopologyEvent::Kind::kPurge, .ring = ring_});
  }
  purged_ = std::move(gone);
}

TopologyMessage MemberMoves::AnswerJoin(const NodeId& from, const TopologyMessage& join,
                                        Millis now) {
  const Address& here = parts_.options->address;
  TopologyMessage reply;
  reply.kind = TopologyKind::kJoinReply;
  reply.epoch = parts_.ring_register->epoch();
  const auto answer = [&reply](JoinAnswer what, std::string text) {
    reply.answer = what;
    reply.text = std::move(text);
    return reply;
  };
  if (own_ == nullptr) return answer(JoinAnswer::kWait, StrCat(here, " is still joining"));
  if (join.cluster_name != ring_->cluster_name) {
    return answer(JoinAnswer::kRefused,
                  StrCat("the cluster at ", here, " is '", ring_->cluster_name, "', not '",
                         join.cluster_name, "'; correct `cluster` or `seeds`"));
  }

  // A node that the ring knows is joining already, or must not come back as it is.
  const bool is_search_node = join.kind == TopologyKind::kSearchJoin;
  if (const Member* member = ring_->Find(from)) {
    if (is_search_node && member->is_search_node() && member->state == MemberState::kActive &&
        (join.number == net::kNoNodeNumber || join.number == member->number)) {
      return answer(JoinAnswer::kMember, "");
    }
    switch (member->state) {
      case MemberState::kJoining:
        if (member->address != join.address) {
          TryPropose(net::ChangeAddress(*ring_, member->id, join.address), now);
        }
        return answer(JoinAnswer::kMember, "");
      case MemberState::kActive:
      case MemberState::kLeaving:
        return answer(JoinAnswer::kRefused,
                      StrCat("node ", from.ToString(), " is already a member, but its file '",
                             net::RingRegister::kFileName,
                             "', which holds its consensus state, is missing; remove the node from "
                             "the cluster and start it with an empty data directory"));
      case MemberState::kLeft:
        return answer(
            JoinAnswer::kRefused,
            StrCat("node ", from.ToString(),
                   " has permanently left the cluster; start it with an empty data directory"));
    }
  }

  // Nothing ends by itself then, whatever is under way.
  if (std::string why = WhyNoMajority(join.address); !why.empty()) {
    return answer(JoinAnswer::kWait, std::move(why));
  }

  // One change at a time, of those that move data.
  if (ring_->change && !is_search_node) {
    if (net::EvensOut(*ring_)) GiveUp(now);
    return answer(JoinAnswer::kWait, StrCat("queued: ", Describe()));
  }
  if (parts_.ring_register->proposing()) {
    return answer(JoinAnswer::kWait, "queued: the members are voting on another topology change");
  }
  // Writes need the node as soon as it is a target, so it has to be known as live first.
  const net::KnownNode* known = parts_.detector->members().Find(from);
  if (known == nullptr || !net::IsLive(known->record.liveness)) {
    return answer(JoinAnswer::kWait, StrCat(here, " does not see this node as alive yet"));
  }
  // It has compared versions only with its seeds, and the ring's may have risen since.
  for (const net::KnownNode& peer : parts_.detector->members().nodes()) {
    if (!net::IsLive(peer.record.liveness) || ring_->Find(peer.record.id) == nullptr) continue;
    const auto conflict =
        net::ConflictingVersion(known->record.protocol, peer.record.protocol, ring_->protocol);
    if (!conflict) continue;
    return answer(JoinAnswer::kRefused,
                  net::VersionConflict(StrCat("this node (Trifecta ", known->record.version, ")"),
                                       known->record.protocol,
                                       StrCat("the cluster of ", peer.record.address), *conflict));
  }
  const net::NewMember joiner{from, join.address, join.zone};
  const Status proposed = Propose(
      is_search_node ? net::AddSearchNode(*ring_, joiner, join.number) : JoinOf(joiner), now);
  if (proposed.ok() || proposed.code() == StatusCode::kUnavailable) {
    return answer(JoinAnswer::kWait, "the members are voting on the join");
  }
  // Too many members are down.
  if (proposed.code() == StatusCode::kAlreadyInUse) {
    return answer(JoinAnswer::kWait, proposed.message());
  }
  return answer(JoinAnswer::kRefused, proposed.message());
}

std::string MemberMoves::WhyNoMajority(const Address& joiner) const {
  // More addresses would leave no room for what to do (kTopologyTextBytesMax).
  constexpr size_t kNamed = 3;
  const std::vector<NodeId> voters = net::VotersOf(*ring_);
  std::vector<Address> gone;
  for (const NodeId& voter : voters) {
    if (!parts_.directory->IsLive(voter)) gone.push_back(ring_->Find(voter)->address);
  }
  if (voters.size() - gone.size() >= net::Majority(voters.size())) return "";
  if (own_->is_search_node()) {
    return StrCat("the search node at ", parts_.options->address,
                  " reaches too few replicas of its cluster; start them or, if all are permanently "
                  "lost, stop the search nodes and empty their data directories");
  }
  std::string named;
  for (size_t i = 0; i < std::min(gone.size(), kNamed); ++i) {
    named += StrCat(i == 0 ? "" : ", ", gone[i],
                    gone[i] == joiner ? " (this address, with a different data directory)" : "");
  }
  return StrCat(gone.size(), " of ", voters.size(),
                " members are down, and a majority must approve the join. If their data "
                "directories still exist, start trifectad with them; if they are permanently lost, "
                "stop this node and run 'trifecta cluster recover --node ",
                parts_.options->address, "'. Down: ", named, gone.size() > kNamed ? ", ..." : "");
}

// A node that joins takes the place of the member that an operator has named for that, or of one
// that was at its address: such a one has lost its folder, or its disk is not mounted. So that
// loses no word it waits where too few others have what that one had.
Result<Ring> MemberMoves::JoinOf(const net::NewMember& member) const {
  const std::vector<net::NodeNumber> away = parts_.directory->Down();
  const auto there = std::ranges::find_if(ring_->members, [&member](const Member& other) {
    return other.is_replica() && other.state == MemberState::kActive &&
           other.address == member.address;
  });
  const bool was_there = there != ring_->members.end();
  const Member* former = was_there ? &*there : ring_->Find(ring_->to_replace);
  if (former != nullptr && net::Contains(away, former->number)) {
    return net::BeginReplace(*ring_, former->id, member, away);
  }
  // One that was named and is alive has that taken back by itself.
  if (former != nullptr) {
    return Status(StatusCode::kAlreadyInUse,
                  StrCat("node ", former->id.ToString(),
                         was_there ? " was at this address" : " is to be replaced",
                         " and is not yet marked down"));
  }
  return net::BeginJoin(*ring_, member, away);
}

// The change under way ----------------------------------------------------------------------------

void MemberMoves::Beat(Millis now) {
  const TopologyOptions& options = *parts_.options;
  if (own_ != nullptr && own_->address != options.address && !parts_.ring_register->proposing()) {
    TryPropose(net::ChangeAddress(*ring_, options.self, options.address), now);
  }
  // An operator has taken this node for lost. Were that to stay, a node that joins while this one
  // is restarted, some day, would put it out of the cluster.
  if (own_ != nullptr && own_->number == ring_->to_replace && !parts_.ring_register->proposing()) {
    TryPropose(net::KeepMember(*ring_), now);
  }
  // The ring that each member has in use is part of what it gossips.
  for (const net::KnownNode& node : parts_.detector->members().nodes()) {
    if (const Member* member = ring_->Find(node.record.id)) {
      driver_.NoteRecorded(member->number, node.record.vitals.ring_epoch);
    }
  }
  absent_.Watch(*ring_, now);
  if (own_ != nullptr && DrivingMember() == own_ && !parts_.ring_register->proposing()) {
    const std::vector<NodeId> overdue = absent_.Overdue(*ring_, now);
    // Without a majority, it may be this node that is cut off.
    if (!overdue.empty() && parts_.directory->HasMajority())
      TryPropose(net::DropSearchNodes(*ring_, overdue), now);
  }
  if (now >= report_due_) Report(now);
  Drive(now);
}

void MemberMoves::StreamDone(net::Epoch session, std::span<const uint32_t> partitions, Millis now) {
  if (session == 0 || session != session_) return;
  const size_t before = streamed_.size();
  streamed_.insert(partitions.begin(), partitions.end());
  if (streamed_.size() > before) Report(now);
}

void MemberMoves::Report(Millis now) {
  report_due_ = now + parts_.options->interval / kReports;
  if (!TakesPart()) return;
  TopologyMessage progress;
  progress.kind = TopologyKind::kProgress;
  progress.epoch = in_use_;
  progress.session = session_;
  progress.streamed.assign(streamed_.begin(), streamed_.end());
  // This node notes its own progress even where another one drives: others may see that
  // differently.
  driver_.NoteRecorded(own_->number, in_use_);
  driver_.NoteStreamed(own_->number, session_, progress.streamed);
  const Member* driving = DrivingMember();
  if (driving == nullptr) return;
  if (driving == own_) return Drive(now);
  Send(driving->id, std::move(progress));
}

// Whether this node is the one that joins or leaves, or an owner or target of what moves.
bool MemberMoves::TakesPart() const {
  if (own_ == nullptr || !ring_->change) return false;
  if (ring_->change->node == own_->id) return true;
  return std::any_of(ring_->partitions.begin(), ring_->partitions.end(), [this](const auto& one) {
    return one.step != MoveStep::kNone && net::IsConcerned(one, own_->number);
  });
}

void MemberMoves::OnProgress(const NodeId& from, const TopologyMessage& progress, Millis now) {
  const Member* member = ring_->Find(from);
  if (member == nullptr || progress.cluster != ring_->cluster_id) return;
  driver_.NoteRecorded(member->number, progress.epoch);
  driver_.NoteStreamed(member->number, progress.session, progress.streamed);
  Drive(now);
}

// Told to whoever drives now; the next one hears it when it is told again.
void MemberMoves::SetLoads(std::vector<PartitionLoad> loads, uint64_t equal_at, Millis now) {
  const Member* driving = own_ == nullptr || own_->is_search_node() ? nullptr : DrivingMember();
  if (driving == nullptr) return;
  if (driving == own_) {
    shaper_.Note(loads, ring_->epoch);
    if (equal_at != 0) horizon_.Note(own_->number, equal_at);
    return Drive(now);
  }
  TopologyMessage message;
  message.kind = TopologyKind::kLoad;
  message.epoch = ring_->epoch;
  message.loads = std::move(loads);
  message.equal_at = equal_at;
  Send(driving->id, std::move(message));
}

void MemberMoves::OnLoad(const NodeId& from, const TopologyMessage& message) {
  const Member* member = ring_->Find(from);
  if (member == nullptr || message.cluster != ring_->cluster_id) return;
  shaper_.Note(message.loads, message.epoch);
  if (message.equal_at != 0) horizon_.Note(member->number, message.equal_at);
}

void MemberMoves::OnGiveUp(const TopologyMessage& message, Millis now) {
  if (message.cluster != ring_->cluster_id || message.session != session_) return;
  GiveUp(now);
}

void MemberMoves::GiveUp(Millis now) {
  giving_up_ = true;
  Drive(now);
}

void MemberMoves::Drive(Millis now) {
  if (!ring_) return;
  const Member* driving = DrivingMember();
  if (driving == nullptr) return;

  if (RaisesToFloor() && !parts_.ring_register->proposing()) {
    return TryPropose(net::RaiseProtocol(*ring_), now);
  }
  if (session_ == 0) {
    if (driving != own_ || parts_.ring_register->proposing()) return;
    if (AllSpeak(ring_->protocol + 1)) return TryPropose(net::RaiseProtocol(*ring_), now);
    std::optional<Ring> next = shaper_.Next(parts_.directory->Down().empty(), now);
    if (next) return TryPropose(std::move(*next), now);
    const std::optional<uint64_t> horizon = horizon_.Next(*ring_, now);
    if (horizon) TryPropose(net::RaiseHorizon(*ring_, *horizon), now);
    return;
  }

  // Another node drives. It has to be told if the change is to be given up, until it is.
  if (driving->id != parts_.options->self) {
    if (!giving_up_ || now < give_up_due_) return;
    give_up_due_ = now + parts_.options->interval / kReports;
    TopologyMessage message;
    message.kind = TopologyKind::kGiveUp;
    message.session = session_;
    return Send(driving->id, std::move(message));
  }

  if (!giving_up_ && IsJoinerGone(now)) {
    giving_up_ = true;
    parts_.outbox->Log(
        LogLevel::kWarning,
        StrCat("node ", ring_->change->node.ToString(),
               " went down while joining and has not returned for ",
               kJoinerIntervals * parts_.options->interval / 1'000, " s; aborting its join"));
  }
  if (giving_up_) driver_.GiveUp(session_);
  if (parts_.ring_register->proposing()) return;
  driver_.SetGone(AwayFor(kGoneIntervals * parts_.options->interval, now));
  if (std::optional<Ring> next = driver_.Next(now)) TryPropose(std::move(*next), now);
}

// One that is away may come back as it was before its upgrade.
bool MemberMoves::AllSpeak(net::ProtocolVersion version) const {
  return std::all_of(ring_->members.begin(), ring_->members.end(), [&](const Member& member) {
    if (member.state == MemberState::kLeft) return true;
    if (member.is_search_node() && !parts_.directory->IsLive(member.id)) return true;
    const net::KnownNode* known = parts_.detector->members().Find(member.id);
    return known != nullptr && known->record.liveness == net::Liveness::kAlive &&
           known->record.protocol >= version;
  });
}

// Clients cannot wait for a dead member, or for the end of a change. The driving member may have
// the floor's own release, which does not raise a ring so, and then a later member proposes.
bool MemberMoves::RaisesToFloor() const {
  if (ring_->protocol >= net::kProtocolFloor || parts_.options->protocol <= net::kProtocolFloor ||
      !parts_.directory->HasMajority())
    return false;
  const auto first = std::ranges::find_if(ring_->members, [this](const Member& member) {
    const net::KnownNode* known = parts_.detector->members().Find(member.id);
    return net::Votes(member) && parts_.directory->IsLive(member.id) &&
           (&member == own_ || (known != nullptr && known->record.protocol > net::kProtocolFloor));
  });
  return first != ring_->members.end() && &*first == own_;
}

bool MemberMoves::IsJoinerGone(Millis now) {
  const Member* node = ring_->Find(ring_->change->node);
  if (node == nullptr || node->state != MemberState::kJoining) return false;
  const net::KnownNode* joiner = parts_.detector->members().Find(ring_->change->node);
  const Millis corrected = parts_.detector->CorrectedTime(now);
  const Millis patience = kJoinerIntervals * parts_.options->interval;
  if (joiner != nullptr) {
    return !net::IsLive(joiner->record.liveness) && joiner->GoneFor(corrected) > patience;
  }
  // It was away when the members were restarted, so nobody can tell when it died.
  if (!unheard_since_) unheard_since_ = corrected;
  return corrected - *unheard_since_ > patience;
}

std::vector<net::NodeNumber> MemberMoves::AwayFor(Millis time, Millis now) const {
  std::vector<net::NodeNumber> away = parts_.directory->Down();
  const Millis corrected = parts_.detector->CorrectedTime(now);
  // A member that has not been heard of since this node started counts as down for any time.
  std::erase_if(away, [&](net::NodeNumber number) {
    const net::KnownNode* known = parts_.detector->members().Find(ring_->Find(number)->id);
    return known != nullptr && known->GoneFor(corrected) < time;
  });
  return away;
}

const Member* MemberMoves::DrivingMember() const {
  for (const Member& member : ring_->members) {
    if (net::Votes(member) && parts_.directory->IsLive(member.id)) return &member;
  }
  return nullptr;
}

Millis MemberMoves::VoteDeadline(Millis now) const {
  return now + kProposalIntervals * parts_.options->interval;
}

Status MemberMoves::Propose(const Result<Ring>& next, Millis now) {
  return next.ok() ? parts_.ring_register->Propose(*next, VoteDeadline(now), now) : next.status();
}

void MemberMoves::TryPropose(const Result<Ring>& next, Millis now) {
  const Status proposed = Propose(next, now);
  if (!proposed.ok()) {
    parts_.outbox->Log(LogLevel::kDebug,
                       StrCat("cannot propose a ring change: ", proposed.message()));
  }
}

void MemberMoves::Send(const NodeId& to, TopologyMessage message) {
  message.cluster = ring_->cluster_id;
  SendTopologyMessage(message, to, "", parts_.outbox);
}

}  // namespace trifecta::replication
