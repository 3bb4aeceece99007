#include "net/ring/ring_change.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "net/ring/colocation.h"
#include "net/ring/first_borders.h"
#include "net/ring/ownership_plan.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// The beginning of every change: the same document, one epoch later.
Ring Next(const Ring& ring) {
  Ring next = ring;
  ++next.epoch;
  return next;
}

// The end of every change.
Result<Ring> Checked(Ring next) {
  const Member* to_replace = next.Find(next.to_replace);
  if (to_replace == nullptr || to_replace->state != MemberState::kActive) {
    next.to_replace = kNoNodeNumber;
  }
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return next;
}

std::string_view KindName(RingChangeKind kind) {
  switch (kind) {
    case RingChangeKind::kJoin:
      return "join";
    case RingChangeKind::kLeave:
      return "leave";
    case RingChangeKind::kReplace:
      return "replace";
    case RingChangeKind::kRemove:
      return "removal";
    case RingChangeKind::kBalance:
    case RingChangeKind::kRecover:
      break;
  }
  return "change";
}

Status CheckIdle(const Ring& ring) {
  if (!ring.change) return Status::Ok();
  return Status(
      StatusCode::kAlreadyInUse,
      ConcernsAll(ring.change->kind)
          ? "replicas are being added or removed; wait for that to finish"
          : StrCat("a ", KindName(ring.change->kind), " of node ", ring.change->node.ToString(),
                   " is in progress; wait for it to finish"));
}

Member* Edit(Ring* ring, const NodeId& id) {
  const auto found = std::find_if(ring->members.begin(), ring->members.end(),
                                  [&](const Member& member) { return member.id == id; });
  return found == ring->members.end() ? nullptr : &*found;
}

void SetLeft(Member* member) {
  member->state = MemberState::kLeft;
  member->address.clear();
  member->zone.clear();
}

Status AddMember(Ring* ring, const NewMember& member, MemberState state) {
  if (const Member* known = ring->Find(member.id)) {
    return Status(
        StatusCode::kAlreadyInUse,
        StrCat("node ", member.id.ToString(),
               known->state == MemberState::kLeft
                   ? " has permanently left the cluster; start it with an empty data directory"
                   : " is already a member"));
  }
  // After the last replica, and after any search nodes that follow it without a gap.
  NodeNumber last = kNoNodeNumber;
  for (const Member& other : ring->members) {
    if (!other.is_search_node() || other.number == last + 1) last = other.number;
  }
  if (last == std::numeric_limits<NodeNumber>::max()) {
    return Status(StatusCode::kTooLarge,
                  StrCat("all ", last, " node numbers have been used; no more nodes can join"));
  }
  ring->members.insert(
      std::ranges::upper_bound(ring->members, last, {}, &Member::number),
      {member.id, static_cast<NodeNumber>(last + 1), state, member.address, member.zone});
  return Status::Ok();
}

// Plans the moves to what the claim makes of `basis`, which is the owners of now but for a member
// that is to be replaced, or a colocation. Partitions that move already go on as they are.
Result<Ring> BeginChange(Ring ring, RingChange change, const OwnerLists& basis, Away away) {
  change.session = ring.epoch;
  ring.change = change;
  OwnerLists claim = ClaimOf(ring, basis);
  if (!away.empty()) SpareAway(ring, away, &claim);
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    Partition& partition = ring.partitions[i];
    // Owners that are to stay fetch from each other where a read will not ask all of them.
    const size_t copies = partition.owners.size();
    const bool merges =
        change.kind == RingChangeKind::kRecover && QuorumOf(copies, ring.read_quorum) < copies;
    const bool stays = SameMembers(partition.owners, claim[i]) && !merges;
    if (partition.step != MoveStep::kNone || stays) continue;
    if (!CanBeRead(ring, claim[i], away)) {
      return Status(
          StatusCode::kAlreadyInUse,
          StrCat(
              "partition ", i,
              " would have too few live replicas for reads; start the nodes that are down first"));
    }
    partition.targets = claim[i];
    partition.step = MoveStep::kPlanned;
    partition.changed = ring.epoch;
  }
  return Checked(std::move(ring));
}

bool MayLeave(const Ring& ring, const Member& leaving) {
  return std::any_of(ring.members.begin(), ring.members.end(), [&](const Member& member) {
    return member.is_replica() && member.state == MemberState::kActive && member.id != leaving.id;
  });
}

// The active member `id`, to be marked as leaving.
Result<Member*> FindActive(Ring* ring, const NodeId& id) {
  Member* member = Edit(ring, id);
  if (member == nullptr) {
    return Status(StatusCode::kNotFound, StrCat("node ", id.ToString(), " is not a member"));
  }
  if (member->state != MemberState::kActive) {
    return Status(StatusCode::kNotFound, StrCat("node ", id.ToString(), " has already left"));
  }
  if (member->is_search_node()) {
    return InvalidArgument(StrCat("node ", id.ToString(), " is a search node and has no replicas"));
  }
  return member;
}

void EndMove(Partition* partition, Epoch epoch, bool keep_targets) {
  if (keep_targets) partition->owners = partition->targets;
  partition->targets.clear();
  partition->step = MoveStep::kNone;
  partition->changed = epoch;
}

bool OwnsSomething(const Ring& ring, NodeNumber number) {
  return std::any_of(
      ring.partitions.begin(), ring.partitions.end(),
      [&](const Partition& partition) { return Contains(partition.owners, number); });
}

Status CheckAbortable(const Ring& ring) {
  if (!ring.change) return Status(StatusCode::kNotFound, "no topology change is in progress");
  bool undecided = false, moves = false;
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    const MoveStep step = ring.partitions[i].step;
    if (step == MoveStep::kWriteBothReadNew) {
      return Status(
          StatusCode::kUnavailable,
          StrCat("partition ", i, " is already read from its new replicas; roll it back first"));
    }
    undecided = undecided || (step > MoveStep::kNone && step < MoveStep::kUseNew);
    moves = moves || step != MoveStep::kNone;
  }
  // Where there are few partitions, a node may join and get none.
  const Member* node = ring.Find(ring.change->node);
  const bool got_none = !moves && node != nullptr && node->state == MemberState::kJoining &&
                        !OwnsSomething(ring, node->number);
  if (undecided || got_none) return Status::Ok();
  return Status(StatusCode::kUnavailable,
                "every partition already has its new replicas; finish the change");
}

// Takes `partitions` from one step to another.
Result<Ring> SetSteps(const Ring& ring, std::span<const uint32_t> partitions, MoveStep from,
                      MoveStep to) {
  Ring next = Next(ring);
  for (const uint32_t i : partitions) {
    if (i >= next.partitions.size()) return InvalidArgument(StrCat("there is no partition ", i));
    Partition& partition = next.partitions[i];
    if (partition.step != from) {
      return InvalidArgument(StrCat("partition ", i, " is at step ",
                                    static_cast<unsigned>(partition.step), ", not ",
                                    static_cast<unsigned>(from)));
    }
    if (to == MoveStep::kNone) {
      EndMove(&partition, next.epoch, true);
    } else {
      partition.step = to;
      partition.changed = next.epoch;
    }
  }
  return Checked(std::move(next));
}

// The next document, with what each partition holds.
Result<Ring> WithSizes(const Ring& ring, std::span<const uint64_t> bytes) {
  if (ring.change) {
    return Status(StatusCode::kAlreadyInUse,
                  "cannot change partition boundaries while partitions are moving");
  }
  if (bytes.size() != ring.partitions.size())
    return InvalidArgument("the sizes do not match the ring's partitions");
  Ring next = Next(ring);
  for (size_t i = 0; i < bytes.size(); ++i) next.partitions[i].bytes = bytes[i];
  return next;
}

}  // namespace

Result<Ring> FoundRing(const RingConstants& constants, const NewMember& founder) {
  Ring ring;
  ring.cluster_name = constants.cluster_name;
  ring.cluster_id = constants.cluster_id;
  ring.epoch = 1;
  ring.replication_factor = constants.replication_factor;
  ring.read_quorum = constants.read_quorum;
  ring.write_quorum = constants.write_quorum;
  ring.k_factor = constants.k_factor;
  ring.tombstone_grace_ms = constants.tombstone_grace_ms;
  ring.lexicon = constants.lexicon;
  ring.protocol = constants.protocol;
  TRIFECTA_RETURN_IF_ERROR(AddMember(&ring, founder, MemberState::kActive));
  for (std::string& begin : FirstBorders(std::min(constants.partitions, kPartitionsMax + 1))) {
    Partition& partition = ring.partitions.emplace_back();
    partition.owners = {ring.members.front().number};
    partition.changed = ring.epoch;
    partition.begin = std::move(begin);
  }
  if (constants.partitions == 0) ring.partitions.clear();
  ring.SetOrder();
  return Checked(std::move(ring));
}

Result<Ring> BeginJoin(const Ring& ring, const NewMember& member, Away away) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  TRIFECTA_RETURN_IF_ERROR(AddMember(&next, member, MemberState::kJoining));
  return BeginChange(std::move(next), {RingChangeKind::kJoin, member.id, {}, 0}, OwnersOf(ring),
                     away);
}

Result<Ring> BeginLeave(const Ring& ring, const NodeId& id, Away away) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  const Result<Member*> member = FindActive(&next, id);
  if (!member.ok()) return member.status();
  if (!MayLeave(ring, **member)) {
    return InvalidArgument(
        StrCat("node ", id.ToString(), " is the last node of the cluster and cannot leave"));
  }
  (*member)->state = MemberState::kLeaving;
  const bool is_gone = Contains(away, (*member)->number);
  const RingChangeKind kind = is_gone ? RingChangeKind::kRemove : RingChangeKind::kLeave;
  return BeginChange(std::move(next), {kind, id, {}, 0}, OwnersOf(ring), away);
}

Result<Ring> BeginReplace(const Ring& ring, const NodeId& dead, const NewMember& member,
                          Away away) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  Result<Member*> old = FindActive(&next, dead);
  if (!old.ok()) return old.status();
  const NodeNumber number = (*old)->number;
  std::vector<NodeNumber> silent(away.begin(), away.end());
  silent.push_back(number);
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    const std::vector<NodeNumber>& owners = ring.partitions[i].owners;
    if (!Contains(owners, number) || CanBeRead(ring, owners, silent)) continue;
    return Status(
        StatusCode::kAlreadyInUse,
        StrCat("partition ", i, " has too few live replicas for reads without the node at ",
               (*old)->address,
               ", which may be the only one to hold some words; start trifectad there with its "
               "original data directory or, if that is permanently lost, run 'trifecta cluster "
               "recover'"));
  }
  (*old)->state = MemberState::kLeaving;
  TRIFECTA_RETURN_IF_ERROR(AddMember(&next, member, MemberState::kJoining));
  const NodeNumber successor = next.Find(member.id)->number;
  OwnerLists basis = OwnersOf(ring);
  for (auto& owners : basis) {
    std::replace(owners.begin(), owners.end(), number, successor);
  }
  return BeginChange(std::move(next), {RingChangeKind::kReplace, member.id, dead, 0}, basis, away);
}

Result<Ring> AwaitReplacement(const Ring& ring, const NodeId& id) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  const Result<Member*> member = FindActive(&next, id);
  if (!member.ok()) return member.status();
  if (!MayLeave(ring, **member)) {
    return InvalidArgument(StrCat("node ", id.ToString(), " is the only node of the cluster"));
  }
  next.to_replace = (*member)->number;
  return Checked(std::move(next));
}

Result<Ring> KeepMember(const Ring& ring) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  next.to_replace = kNoNodeNumber;
  return Checked(std::move(next));
}

Result<Ring> Recover(const Ring& ring, std::span<const RingPtr> accepted, const NodeId& cluster,
                     std::span<const NodeId> survivors) {
  Ring next = Next(ring);
  next.cluster_id = cluster;
  next.change.reset();
  // Mirrors may have entries that no survivor has, so search nodes start over.
  std::erase_if(next.members, [](const Member& member) { return member.is_search_node(); });
  // The members are those of the document in force: one that only a later document has holds
  // nothing.
  for (Member& member : next.members) {
    const bool survives =
        std::find(survivors.begin(), survivors.end(), member.id) != survivors.end();
    if (survives && member.state != MemberState::kLeft) {
      member.state = MemberState::kActive;
    } else {
      SetLeft(&member);
    }
  }
  OwnerLists holders;
  for (size_t i = 0; i < next.partitions.size(); ++i) {
    std::vector<NodeNumber>& owners = holders.emplace_back();
    const auto add = [&](const std::vector<NodeNumber>& nodes) {
      for (const NodeNumber node : nodes) {
        const Member* member = next.Find(node);
        const bool survives = member != nullptr && member->state == MemberState::kActive;
        if (survives && !Contains(owners, node)) owners.push_back(node);
      }
    };
    add(PreferenceList(ring.partitions[i]));  // those that are read come first
    add(ring.partitions[i].owners);
    add(ring.partitions[i].targets);
    for (const RingPtr& later : accepted) {
      for (const uint32_t part : later->Within(ring.RangeOf(static_cast<uint32_t>(i)))) {
        add(later->partitions[part].owners);
        add(later->partitions[part].targets);
      }
    }
  }
  const OwnerLists claim = ClaimOf(next, holders);
  for (size_t i = 0; i < next.partitions.size(); ++i) {
    if (holders[i].empty()) holders[i] = claim[i];
    Partition& partition = next.partitions[i];
    partition.owners = holders[i];
    partition.targets.clear();
    partition.step = MoveStep::kNone;
    partition.changed = next.epoch;
  }
  const Result<Ring> begun = BeginChange(next, {RingChangeKind::kRecover, {}, {}, 0}, holders, {});
  if (!begun.ok()) return begun.status();
  const bool moves = std::any_of(begun->partitions.begin(), begun->partitions.end(),
                                 [](const Partition& one) { return one.step != MoveStep::kNone; });
  return moves ? begun : Checked(std::move(next));
}

Result<Ring> PlanAnew(const Ring& ring, Away away) {
  if (!ring.change) return Status(StatusCode::kNotFound, "no topology change is in progress");
  Ring next = Next(ring);
  const Member* replaced = ring.Find(ring.change->replaced);
  OwnerLists basis;
  for (Partition& partition : next.partitions) {
    const bool moves = partition.step != MoveStep::kNone;
    if (moves && partition.step <= MoveStep::kStreaming) EndMove(&partition, next.epoch, false);
    basis.push_back(partition.step == MoveStep::kNone ? partition.owners : partition.targets);
    if (replaced == nullptr) continue;
    std::replace(basis.back().begin(), basis.back().end(), replaced->number,
                 ring.Find(ring.change->node)->number);
  }
  return BeginChange(std::move(next), *ring.change, basis, away);
}

Result<Ring> RaiseHorizon(const Ring& ring, uint64_t horizon) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  next.horizon = std::max(ring.horizon, horizon);
  return Checked(std::move(next));
}

Result<Ring> RaiseProtocol(const Ring& ring) {
  if (ring.protocol >= kProtocolFloor) TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  Ring next = Next(ring);
  ++next.protocol;
  // New fences make every node fetch this ring before it stores or reads anything that is new.
  for (Partition& partition : next.partitions) partition.changed = next.epoch;
  return Checked(std::move(next));
}

Result<Ring> ChangeSetting(const Ring& ring, const SettingChange& change, Away away) {
  Ring next = Next(ring);
  // What is out of range stays so, for CheckRing to refuse.
  const auto copies = static_cast<unsigned>(std::min<uint64_t>(change.number, kCopiesMax + 1));
  switch (change.setting) {
    case RingSetting::kReplicationFactor:
      next.replication_factor = copies;
      break;
    case RingSetting::kReadQuorum:
      next.read_quorum = copies;
      break;
    case RingSetting::kWriteQuorum:
      next.write_quorum = copies;
      break;
    // No move and no quorum depends on these two.
    case RingSetting::kTombstoneGrace:
      next.tombstone_grace_ms = change.number;
      return Checked(std::move(next));
    case RingSetting::kLexicon:
      next.lexicon = change.text;
      return Checked(std::move(next));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  const Status valid = CheckRing(next);
  const bool for_quorums = change.setting == RingSetting::kReplicationFactor &&
                           (ring.read_quorum != 0 || ring.write_quorum != 0);
  if (!valid.ok() && for_quorums && copies >= 1 && copies <= kCopiesMax) {
    return InvalidArgument(StrCat(
        valid.message(), "; first make the quorums follow the replication factor: run 'trifecta ",
        "cluster set write_quorum majority', and likewise for read_quorum"));
  }
  TRIFECTA_RETURN_IF_ERROR(valid);
  if (!ReadsMajority(ring)) {
    return InvalidArgument(
        StrCat("cannot change the quorums: this cluster was bootstrapped to read ",
               ring.read_quorum, " of ", ring.replication_factor,
               " replicas, fewer than a majority, and a node still using that quorum "
               "could miss writes made with other quorums"));
  }
  if (!ReadsMajority(next)) {
    return InvalidArgument(
        StrCat("a read from ", next.read_quorum, " out of ", next.replication_factor,
               " replicas could miss earlier writes; a read quorum below a majority can "
               "only be set when the cluster is bootstrapped"));
  }
  if (change.setting != RingSetting::kReplicationFactor) return next;
  return BeginChange(std::move(next), {RingChangeKind::kBalance, {}, {}, 0}, OwnersOf(ring), away);
}

Result<Ring> BeginBalance(const Ring& ring, Away away) {
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(ring));
  const std::optional<Colocation> plan = away.empty() ? PlanColocation(ring) : std::nullopt;
  Result<Ring> next = BeginChange(Next(ring), {RingChangeKind::kBalance, {}, {}, 0},
                                  plan ? plan->owners : OwnersOf(ring), away);
  if (!next.ok()) return next;
  const bool moves = std::any_of(next->partitions.begin(), next->partitions.end(),
                                 [](const Partition& one) { return one.step != MoveStep::kNone; });
  if (!moves) return Status(StatusCode::kNotFound, "replicas are already balanced");
  return next;
}

bool EvensOut(const Ring& ring) {
  if (!ring.change || ring.change->kind != RingChangeKind::kBalance) return false;
  return std::all_of(ring.partitions.begin(), ring.partitions.end(), [](const Partition& one) {
    return one.step == MoveStep::kNone || one.owners.size() == one.targets.size();
  });
}

std::string DescribeChange(const Ring& ring, std::string_view node, std::string_view replaced) {
  switch (ring.change->kind) {
    case RingChangeKind::kJoin:
      return StrCat("node ", node, " joins");
    case RingChangeKind::kLeave:
      return StrCat("node ", node, " leaves");
    case RingChangeKind::kReplace:
      return StrCat("node ", node, " replaces ", replaced);
    case RingChangeKind::kRemove:
      return StrCat("node ", node, " is being removed");
    case RingChangeKind::kRecover:
      return "replicas are being rebuilt after a recovery or an upgrade";
    case RingChangeKind::kBalance:
      break;
  }
  return EvensOut(ring) ? "replicas are being rebalanced" : "the replication factor is changing";
}

Result<Ring> AdvanceMoves(const Ring& ring, std::span<const uint32_t> partitions, MoveStep to) {
  if (to == MoveStep::kPlanned)
    return InvalidArgument("a move can only be planned as part of a topology change");
  const MoveStep from = to == MoveStep::kNone ? MoveStep::kCleanUp
                                              : static_cast<MoveStep>(static_cast<uint8_t>(to) - 1);
  return SetSteps(ring, partitions, from, to);
}

Result<Ring> StepBack(const Ring& ring, std::span<const uint32_t> partitions) {
  return SetSteps(ring, partitions, MoveStep::kWriteBothReadNew, MoveStep::kStreaming);
}

Result<Ring> FinishChange(const Ring& ring) {
  if (!ring.change) return Status(StatusCode::kNotFound, "no topology change is in progress");
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    if (ring.partitions[i].step == MoveStep::kNone) continue;
    return Status(StatusCode::kUnavailable, StrCat("partition ", i, " is still moving"));
  }
  Ring next = Next(ring);
  for (Member& member : next.members) {
    if (member.state == MemberState::kJoining) member.state = MemberState::kActive;
    if (member.state == MemberState::kLeaving) SetLeft(&member);
  }
  next.change.reset();
  return Checked(std::move(next));
}

Result<Ring> AbortChange(const Ring& ring) {
  TRIFECTA_RETURN_IF_ERROR(CheckAbortable(ring));
  Ring next = Next(ring);
  for (Partition& partition : next.partitions) {
    if (partition.step == MoveStep::kNone) continue;
    EndMove(&partition, next.epoch, partition.step >= MoveStep::kUseNew);
  }
  // The next node that joins tries it again.
  if (const Member* replaced = ring.Find(ring.change->replaced)) next.to_replace = replaced->number;
  for (Member& member : next.members) {
    if (member.state == MemberState::kLeaving) member.state = MemberState::kActive;
    if (member.state != MemberState::kJoining) continue;
    if (OwnsSomething(next, member.number)) {
      member.state = MemberState::kActive;
    } else {
      SetLeft(&member);
    }
  }
  next.change.reset();
  return Checked(std::move(next));
}

Result<Ring> ChangeAddress(const Ring& ring, const NodeId& id, const Address& address) {
  Ring next = Next(ring);
  Member* member = Edit(&next, id);
  if (member == nullptr || member->state == MemberState::kLeft) {
    return Status(StatusCode::kNotFound, StrCat("node ", id.ToString(), " is not a member"));
  }
  member->address = address;
  return Checked(std::move(next));
}

Result<Ring> Reshape(const Ring& ring, std::span<const uint64_t> bytes,
                     std::span<const Split> splits) {
  Result<Ring> sized = WithSizes(ring, bytes);
  if (!sized.ok()) return sized;
  Ring& next = *sized;
  for (const Split& split : splits) {
    const bool inside = split.partition < next.partitions.size() &&
                        next.PartitionOf(split.at) == split.partition &&
                        next.partitions[split.partition].begin != split.at;
    if (!inside)
      return InvalidArgument(
          StrCat("partition ", split.partition, " does not contain the split point"));
    Partition& whole = next.partitions[split.partition];
    whole.bytes /= 2;
    whole.changed = next.epoch;
    Partition half = whole;
    half.begin = split.at;
    next.partitions.push_back(std::move(half));
    const auto at = std::find(next.order.begin(), next.order.end(), split.partition);
    next.order.insert(at + 1, static_cast<uint32_t>(next.partitions.size() - 1));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return sized;
}

Result<Ring> MergePartitions(const Ring& ring, std::span<const uint64_t> bytes,
                             std::span<const uint32_t> merged) {
  Result<Ring> sized = WithSizes(ring, bytes);
  if (!sized.ok()) return sized;
  Ring& next = *sized;
  std::vector<bool> gone(bytes.size());
  for (const uint32_t i : merged) {
    if (i >= gone.size() || i == ring.order.front()) {
      return InvalidArgument(StrCat("there is no partition before partition ", i));
    }
    gone[i] = true;
  }
  uint32_t whole = ring.order.front();
  for (const uint32_t i : ring.order) {
    if (!gone[i]) {
      whole = i;
      continue;
    }
    if (!SameMembers(ring.partitions[i].owners, ring.partitions[whole].owners)) {
      return InvalidArgument(StrCat("partitions ", whole, " and ", i, " have different replicas"));
    }
    next.partitions[whole].bytes += next.partitions[i].bytes;
    next.partitions[whole].changed = next.epoch;
  }
  // A number stands for another partition from now on, so its fence is new.
  size_t left = gone.size();
  for (size_t i = 0; i < left; ++i) {
    if (!gone[i]) continue;
    while (left > i + 1 && gone[left - 1]) --left;
    if (--left == i) break;
    next.partitions[i] = std::move(next.partitions[left]);
    next.partitions[i].changed = next.epoch;
  }
  next.partitions.resize(left);
  next.SetOrder();
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return sized;
}

}  // namespace trifecta::net
