// What a Topology finds out before its node takes part: that no other process has its id, and that
// its ring is the newest of the cluster. Its folder may be a copy, an old one, or from before the
// node was away for long.
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/topology/topology.h"
#include "net/ring/preference.h"
#include "net/ring/ring_proposal.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::Member;
using net::MemberState;

namespace {

// A node that starts waits this many intervals for a later ring that it was told of: a round trip
// and a sync, with room, and not for ever, since anybody may say so.
constexpr Millis kAwaitRingIntervals = 5;
// Questions in an interval to nodes that have told of a later ring.
constexpr Millis kAsksOfRing = 10;
// Up to so many nodes each say hello to an absent member in every interval.
constexpr size_t kAbsentAskers = 10;

}  // namespace

// Asks at `place` and asks the members of `ring`.
void Topology::BeginIdentityCheck(const net::RingPtr& ring, const Address& place, Millis now) {
  checked_ring_ = ring;
  ring_awaited_until_ = 0;
  std::vector<Address> places = {place};
  IdentityCheck::Members members{ring->cluster_id, {}};
  for (const Member& member : ring->members) {
    if (member.state == MemberState::kLeft || member.id == options_.self) continue;
    places.push_back(member.address);
    members.ids.insert(member.id);
  }
  // A node alone may have been one of several when its folder was last written.
  const std::vector<Address> seeds = options_.OtherSeeds();
  if (places.size() == 1) places.insert(places.end(), seeds.begin(), seeds.end());
  identity_.emplace(&options_, places, std::move(members), place != options_.address, outbox_, now);
}

void Topology::JudgeIdentity(Millis now) {
  if (!identity_ || over_) return;
  if (!ring_) {
    if (register_.is_disputed()) {
      return Fail(
          "a newer ring says that this node has left the cluster, but not all members named in its "
          "data directory confirm it: this data directory or theirs is stale; start this node with "
          "an empty one");
    }
    if (register_.is_saying_farewell() || register_.is_learning()) return;
    // A later ring has come: its members know more.
    if (register_.ring() != checked_ring_) {
      const Member* own = register_.ring()->Find(options_.self);
      if (own == nullptr || own->state == MemberState::kLeft) return identity_.reset();
      BeginIdentityCheck(register_.ring(), own->address, now);
    }
    if (now < ring_awaited_until_) return;
  }
  switch (identity_->Judge(now)) {
    case IdentityCheck::Verdict::kGoOn:
      return;
    case IdentityCheck::Verdict::kCopy:
      return Fail(identity_->reason());
    case IdentityCheck::Verdict::kAlone:
      identity_.reset();
      if (ring_) detector_.OutliveRival(now);
      return;
  }
}

// A node of this cluster has told of its ring. It may be no member by this node's, which may be
// from before the other one joined. An answer says as well how far this node was on its disk, which
// has to be known before the later ring is in force: so who only asks is asked.
void Topology::HearOfRing(const NodeId& from, const TopologyMessage& hello, Millis now) {
  const net::RingPtr& ring = register_.ring();
  if (!ring || hello.cluster != ring->cluster_id || hello.epoch <= ring->epoch) return;
  if (from == options_.self) return;
  // Only as it starts: whoever can connect could end any node by such an answer.
  if (hello.kind == TopologyKind::kHelloReply && !ring_) {
    std::string conflict = VersionConflictWith(hello, options_);
    if (!conflict.empty()) return Fail(std::move(conflict));
  }
  if (ring_awaited_until_ == 0) ring_awaited_until_ = now + kAwaitRingIntervals * options_.interval;
  if (hello.kind == TopologyKind::kHelloReply) {
    if (MayPull(now)) register_.Pull(from, hello.address);
  } else if (now >= ask_of_ring_at_) {
    ask_of_ring_at_ = now + options_.interval / kAsksOfRing;
    others_.Ask(hello.address);
  }
}

// A ring keeps the ids of all that have voted in it. So one that lacks this node, and is no earlier
// than its own, did not come of that: it is of old copies that have gone on by themselves. Where
// those are the majority, this node would count their answers to questions about partitions that
// they have never had. Only as it starts, as in HearOfRing.
void Topology::CompareHistory(const NodeId& from, const TopologyMessage& reply) {
  const net::RingPtr& ring = register_.ring();
  if (ring_ || !ring || !reply.stranger || reply.cluster != ring->cluster_id ||
      reply.epoch < ring->epoch) {
    return;
  }
  const std::vector<NodeId> voters = net::VotersOf(*ring);
  const auto votes = [&voters](const NodeId& node) { return std::ranges::count(voters, node) > 0; };
  if (!votes(from) || !votes(options_.self)) return;
  estranged_.insert(from);
  if (estranged_.size() < net::Majority(voters.size())) return;
  Fail(
      "a majority was restored from snapshots taken before this node joined, so it is no longer a "
      "member. Its data directory may hold words that the cluster lacks: 'trifecta check --words "
      "DIR' prints them for 'trifecta load'. Then start this node with an empty directory");
}

// What a member says as this node starts may be that the cluster goes on without it. That counts
// from the first request on: a majority that was given up and is back would store words that nobody
// looks for.
void Topology::HearOfCluster(const NodeId& from, const TopologyMessage& hello, Millis now) {
  const net::RingPtr& saved = register_.ring();
  // A node alone would give way, and bring words back that were deleted since, where its folder is
  // the founder's and the cluster has another id by now. Only a reply says whether that is so.
  if (saved && saved->members.size() == 1 && from != options_.self &&
      hello.cluster != saved->cluster_id && hello.epoch > saved->epoch &&
      others_.standing() != Standing::kAlone) {
    const bool is_reply = hello.kind == TopologyKind::kHelloReply;
    if (!is_reply && ring_) return others_.Ask(hello.address);
    if (is_reply && !hello.stranger) {
      return Fail(
          StrCat("the data directory is stale: it predates the joining of other nodes, and the "
                 "cluster has since been recovered and continues with a node at ",
                 hello.address, "; start this node with an empty data directory"));
    }
  }
  if (ring_) {
    others_.OnHello(from, hello);
    return KeepSuccessor(now);
  }
  if (saved && saved->Find(from) != nullptr) early_hellos_[from] = hello;
}

// The ring has no address of a member that has left, and neither has a node that has started since.
// Such a member would ask in vain for the ring that ends it, and serve by its own.
void Topology::NoteFormerMember(const NodeId& from, const TopologyMessage& hello) {
  const Member* member = register_.ring() ? register_.ring()->Find(from) : nullptr;
  if (member != nullptr && member->state == MemberState::kLeft) former_at_[from] = hello.address;
}

// A node that cannot be in this cluster finds that out by itself, from the answer to its hello.
void Topology::WarnOfVersion(const TopologyMessage& hello) {
  if (!ring_ || hello.cluster_name != ring_->cluster_name ||
      net::Speaks(hello.protocol, ring_->protocol)) {
    return;
  }
  outbox_->Log(
      LogLevel::kWarning,
      net::VersionConflict(StrCat("the node at ", hello.address, " (Trifecta ", hello.version, ")"),
                           hello.protocol, "this cluster", ring_->protocol));
}

// A node whose `advertise` was copied from this one's configuration. It cannot be told: the answers
// to what it asks come here.
void Topology::WarnOfAddress(const NodeId& from, const TopologyMessage& hello) {
  if (from == options_.self || hello.address != options_.address) return;
  outbox_->Log(LogLevel::kWarning, StrCat("node ", from.ToString(), " advertises ", hello.address,
                                          ", which is this node's address, and is therefore "
                                          "unreachable; correct `advertise` in its configuration"));
}

// Says hello to a member that does not answer, to each in its turn. As it starts it may have the
// ring of a time when none of those that are alive now was a member: then it cannot find them. A
// suspect comes first: where nobody listens at its address any more, it is dead seconds before its
// time to refute is up.
void Topology::AskAbsent(Millis now) {
  // However many nodes there are, all of them together ask some ten times in an interval.
  ask_absent_at_ = now + options_.interval * (1 + members().live_count() / kAbsentAskers);
  std::vector<NodeId> absent, suspects;
  for (const Member& member : ring_->members) {
    if (member.state == MemberState::kLeft || member.id == options_.self) continue;
    const net::KnownNode* known = members().Find(member.id);
    if (known == nullptr || known->record.liveness != net::Liveness::kAlive) {
      absent.push_back(member.id);
      if (IsLive(member.id) && known != nullptr) suspects.push_back(member.id);
    }
  }
  if (!suspects.empty()) absent = std::move(suspects);
  if (!absent.empty()) others_.Ask(AddressOf(absent[absent_asked_++ % absent.size()]));
}

}  // namespace trifecta::replication
