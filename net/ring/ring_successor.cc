// Which document may follow which: CheckSuccessor of net/ring/ring_change.h, written as the rules
// that hold between any two, apart from the functions that make documents, so that each checks the
// other.
#include <algorithm>

#include "net/ring/ownership_plan.h"
#include "net/ring/preference.h"
#include "net/ring/ring_change.h"
#include "net/ring/search_nodes.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool SameConstants(const Ring& a, const Ring& b) {
  return a.cluster_name == b.cluster_name && a.cluster_id == b.cluster_id &&
         a.k_factor == b.k_factor;
}

bool SameSettings(const Ring& a, const Ring& b) {
  return a.replication_factor == b.replication_factor && a.read_quorum == b.read_quorum &&
         a.write_quorum == b.write_quorum;
}

Status CheckSettings(const Ring& ring, const Ring& next) {
  if (SameSettings(ring, next)) return Status::Ok();
  if (!ReadsMajority(ring) || !ReadsMajority(next) || ring.change) {
    return InvalidArgument("the quorums or the replication factor change when they must not");
  }
  const bool balances = next.change && next.change->kind == RingChangeKind::kBalance;
  if (balances == (ring.replication_factor != next.replication_factor)) return Status::Ok();
  return InvalidArgument(
      "the replication factor changes without replicas being moved, or vice versa");
}

bool StateMayFollow(MemberState before, MemberState after) {
  if (before == after) return true;
  switch (before) {
    case MemberState::kJoining:
      return after == MemberState::kActive || after == MemberState::kLeft;
    case MemberState::kActive:
      return after == MemberState::kLeaving;
    case MemberState::kLeaving:
      return after == MemberState::kActive || after == MemberState::kLeft;
    case MemberState::kLeft:
      return false;
  }
  return false;
}

Status CheckMembers(const Ring& ring, const Ring& next) {
  NodeNumber last_replica = kNoNodeNumber;
  for (const Member& before : ring.members) {
    const Member* after = next.Find(before.number);
    if (!before.is_search_node()) last_replica = before.number;
    if (before.is_search_node() && after == nullptr && next.Find(before.id) == nullptr) continue;
    if (after == nullptr || before.id != after->id) {
      return InvalidArgument(
          StrCat("member ", before.number, " is missing or has a different number"));
    }
    const bool gone = after->state == MemberState::kLeft;
    const bool may_follow =
        StateMayFollow(before.state, after->state) || (gone && before.is_search_node());
    if (!may_follow || before.role != after->role || (!gone && before.zone != after->zone)) {
      return InvalidArgument(
          StrCat("member ", before.number, " makes an invalid state transition"));
    }
  }
  size_t added = 0;
  for (const Member& member : next.members) {
    if (ring.Find(member.number) != nullptr) continue;
    const bool joins = member.state == MemberState::kJoining && member.number > last_replica;
    if (++added > 1 || !(joins || member.is_search_node())) {
      return InvalidArgument("members are added other than a single joining one");
    }
  }
  return Status::Ok();
}

Status CheckChange(const Ring& ring, const Ring& next) {
  if (ring.change == next.change || !next.change) return Status::Ok();
  if (ring.change) {
    RingChange planned_anew = *ring.change;
    planned_anew.session = next.change->session;
    if (planned_anew != *next.change) {
      return InvalidArgument("one topology change replaces another");
    }
  }
  if (next.change->session != next.epoch)
    return InvalidArgument("the session does not match the epoch");
  return Status::Ok();
}

// What becomes of a move as its partition goes from one document to the next. `begins`: a change is
// planned, for the first time or anew.
bool MoveMayFollow(const Partition& before, const Partition& after, bool begins, bool ends) {
  const auto step = [](const Partition& p) { return static_cast<int>(p.step); };
  if (before.step == MoveStep::kNone) {
    return begins && after.step == MoveStep::kPlanned && after.owners == before.owners;
  }
  if (begins) {
    return before.step <= MoveStep::kStreaming && after.step <= MoveStep::kPlanned &&
           after.owners == before.owners;
  }
  if (after.step != MoveStep::kNone) {
    const bool forward = step(after) == step(before) + 1;
    const bool back =
        before.step == MoveStep::kWriteBothReadNew && after.step == MoveStep::kStreaming;
    return (forward || back) && after.owners == before.owners && after.targets == before.targets;
  }
  if (after.owners == before.targets) {
    return before.step == MoveStep::kCleanUp || (ends && before.step == MoveStep::kUseNew);
  }
  return ends && after.owners == before.owners && before.step <= MoveStep::kStreaming;
}

// Partitions that were divided: each keeps its number and begin for the first part, and the others
// have new numbers. Nothing else changes in such a document.
Status CheckSplits(const Ring& ring, const Ring& next, std::vector<bool>* split) {
  const size_t known = ring.partitions.size();
  if (next.partitions.size() > known && (ring.change || next.change)) {
    return InvalidArgument("a partition is split while others are moving");
  }
  for (size_t i = known; i < next.partitions.size(); ++i) {
    const Partition& part = next.partitions[i];
    const uint32_t whole = ring.PartitionOf(part.begin);
    if (part.owners != ring.partitions[whole].owners || part.changed != next.epoch) {
      return InvalidArgument(
          StrCat("partition ", i, " is not part of the partition that was split"));
    }
    (*split)[whole] = true;
  }
  return Status::Ok();
}

// Partitions that were merged: every word keeps its owners, and a number that stands for other
// words than before has a new fence. Nothing else changes in such a document.
Status CheckMerges(const Ring& ring, const Ring& next) {
  if (ring.change || next.change)
    return InvalidArgument("partitions merge while others are moving");
  for (uint32_t i = 0; i < next.partitions.size(); ++i) {
    const Partition& after = next.partitions[i];
    const WordRange range = next.RangeOf(i);
    for (const uint32_t part : ring.Within(range)) {
      if (SameMembers(ring.partitions[part].owners, after.owners)) continue;
      return InvalidArgument(StrCat("partition ", i, " covers words that had different replicas"));
    }
    Partition before = ring.partitions[i];
    before.bytes = after.bytes;
    if (after.changed == next.epoch || (before == after && ring.RangeOf(i) == range)) continue;
    return InvalidArgument(StrCat("partition ", i, " changes without updating its epoch"));
  }
  return Status::Ok();
}

Status CheckPartitions(const Ring& ring, const Ring& next) {
  if (next.partitions.size() < ring.partitions.size()) return CheckMerges(ring, next);
  const bool begins = next.change && ring.change != next.change;
  const bool ends = ring.change && !next.change;
  const bool renews_fences = next.protocol != ring.protocol || LeavesReplicaAlone(ring, next);
  std::vector<bool> split(ring.partitions.size());
  TRIFECTA_RETURN_IF_ERROR(CheckSplits(ring, next, &split));
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    Partition before = ring.partitions[i];
    const Partition& after = next.partitions[i];
    before.bytes = after.bytes;
    if (split[i] || renews_fences) before.changed = next.epoch;
    if (before == after) continue;
    if (before.begin != after.begin)
      return InvalidArgument(StrCat("partition ", i, " has a different lower bound"));
    if (after.changed != next.epoch)
      return InvalidArgument(StrCat("partition ", i, " changes without updating its epoch"));
    if (!MoveMayFollow(before, after, begins, ends)) {
      return InvalidArgument(StrCat("partition ", i, " makes an invalid step"));
    }
  }
  return Status::Ok();
}

}  // namespace

Status CheckSuccessor(const Ring& ring, const Ring& next) {
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  if (next.epoch != ring.epoch + 1) {
    return InvalidArgument(StrCat("epoch ", next.epoch, " does not follow epoch ", ring.epoch));
  }
  if (!SameConstants(ring, next))
    return InvalidArgument("a setting that is fixed at bootstrap has changed");
  if (next.protocol != ring.protocol && next.protocol != ring.protocol + 1)
    return InvalidArgument("the protocol version decreases, or increases by more than one");
  if (next.horizon < ring.horizon || (next.horizon > ring.horizon && (ring.change || next.change)))
    return InvalidArgument(
        "the tombstone horizon decreases, or advances while partitions are moving");
  TRIFECTA_RETURN_IF_ERROR(CheckSettings(ring, next));
  TRIFECTA_RETURN_IF_ERROR(CheckMembers(ring, next));
  TRIFECTA_RETURN_IF_ERROR(CheckChange(ring, next));
  return CheckPartitions(ring, next);
}

bool MayDescend(const Ring& ring, const Ring& later) {
  return std::all_of(ring.members.begin(), ring.members.end(), [&later](const Member& member) {
    if (member.is_search_node()) return true;
    const Member* after = later.Find(member.id);
    return after != nullptr && after->number == member.number &&
           (member.state != MemberState::kLeft || after->state == MemberState::kLeft);
  });
}

}  // namespace trifecta::net
