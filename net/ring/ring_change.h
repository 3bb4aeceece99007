// The documents that may follow a ring document: each function makes the next one, with the epoch
// one higher, or says in a sentence why it may not be. Pure: nothing is in force before the members
// have agreed on it (net/ring/ring_register.h).
//
// A member joins, leaves or is replaced by one change: Begin... names the targets of every
// partition that has to move, AdvanceMoves takes them through the steps of MoveStep, a batch at a
// time, and FinishChange changes the member's state once nothing is left to move. So at most one
// member at a time changes, and every document in between can be read and written by.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "net/node.h"
#include "net/ring/ring.h"
#include "net/ring/ring_messages.h"
#include "storage/base/status.h"

namespace trifecta::net {

// What a cluster is founded with.
struct RingConstants {
  std::string cluster_name;
  NodeId cluster_id;
  unsigned partitions = 64;  // that it begins with (net/ring/first_borders.h)
  unsigned replication_factor = 3;
  unsigned k_factor = 2;
  unsigned read_quorum = 0;  // 0: a majority
  unsigned write_quorum = 0;
  uint64_t tombstone_grace_ms = 240 * kHourMs;
  std::string lexicon = {};
  ProtocolVersion protocol = kProtocolVersion;  // of the founder
};

// The node that joins, with the address and zone that it gave.
struct NewMember {
  NodeId id;
  Address address;
  Zone zone;
};

// Members that do not answer. They keep the copies that they have, and get none: a move would wait
// for them. Where too few others are there, a partition has a copy less, until the next change.
using Away = std::span<const NodeNumber>;

// The first document: `founder` is number 1 and owns everything.
Result<Ring> FoundRing(const RingConstants& constants, const NewMember& founder);

// `member` takes its share. kAlreadyInUse while another change is under way, or for an id that
// is or was a member: one that has left comes back only with an empty data folder and a new id.
Result<Ring> BeginJoin(const Ring& ring, const NewMember& member, Away away = {});

// `id` gives up what it has: it hands that over (decommission), or is one of `away` and is removed.
// Refused for the last active member, and with kAlreadyInUse where a partition would be left with
// too few owners that answer to be read. Copies that fewer members can no longer hold are dropped.
Result<Ring> BeginLeave(const Ring& ring, const NodeId& id, Away away = {});

// `member` takes the place of `dead`, which is one of `away`: in the same zone, exactly what that
// one had. kAlreadyInUse as for BeginLeave, and where too few other owners answer to read a
// partition of `dead`: then words might be on its disk alone.
Result<Ring> BeginReplace(const Ring& ring, const NodeId& dead, const NewMember& member,
                          Away away = {});

// The next node that joins is to take the place of `id`, which is gone for good.
Result<Ring> AwaitReplacement(const Ring& ring, const NodeId& id);
// Takes that back: the member is there again.
Result<Ring> KeepMember(const Ring& ring);

// Lets the members `survivors` go on by themselves, as the cluster `cluster`, where the others are
// gone for good and with them the majority. What they own is what one of them may hold by `ring`,
// the document in force, or by one of `accepted`, which may have been agreed on by nodes that are
// gone. A partition of which nobody has a copy begins empty. Where several have a copy, each
// fetches what the others have (RingChangeKind::kRecover), and missing copies are made.
Result<Ring> Recover(const Ring& ring, std::span<const RingPtr> accepted, const NodeId& cluster,
                     std::span<const NodeId> survivors);

// Plans the change under way anew, since some of its targets are gone for good: moves before
// kWriteBothReadNew are taken back and get other targets, later ones go on. What was streamed for
// the change before is streamed again. The caller has made sure that those that came back from
// kWriteBothReadNew have that recorded, as for AbortChange.
Result<Ring> PlanAnew(const Ring& ring, Away away);

// A partition that is to be two: its words from `at` on become another one.
struct Split {
  uint32_t partition = 0;
  std::string at;
};

// Divides partitions, and notes what each one holds. Nothing moves: both halves have the owners of
// the whole. `bytes`: by partition, before they are divided; of one that is, each half gets half.
// kAlreadyInUse while a change is under way, kInvalidArgument for a place that is not inside the
// partition or where there are kPartitionsMax already.
Result<Ring> Reshape(const Ring& ring, std::span<const uint64_t> bytes,
                     std::span<const Split> splits);

// The mirror of a division: each of `merged` becomes a part of the partition before it in the order
// of words. Nothing moves. The last partitions get the numbers that are free then. `bytes` as
// above. kAlreadyInUse while a change is under way, kInvalidArgument where two have other owners.
Result<Ring> MergePartitions(const Ring& ring, std::span<const uint64_t> bytes,
                             std::span<const uint32_t> merged);

// Moves copies from members that hold much to others. kNotFound where none has to move.
Result<Ring> BeginBalance(const Ring& ring, Away away = {});

// Whether the change under way does only that: such a one makes way for any other. A change of the
// number of copies, which has the same kind, does not.
bool EvensOut(const Ring& ring);

// Describes the change in progress, as in "node NODE joins" or "node NODE replaces REPLACED".
std::string DescribeChange(const Ring& ring, std::string_view node, std::string_view replaced);

// What operators can change while the cluster serves.
enum class RingSetting { kReplicationFactor, kReadQuorum, kWriteQuorum, kTombstoneGrace, kLexicon };

struct SettingChange {
  RingSetting setting = RingSetting::kReadQuorum;
  uint64_t number = 0;    // of copies, 0 being a majority; of milliseconds for kTombstoneGrace
  std::string text = {};  // of kLexicon

  bool operator==(const SettingChange&) const = default;
};

// Has all tombstones up to the time `horizon` forgotten. The caller has made sure that every owner
// has had what was written until then. kAlreadyInUse while a change is under way.
Result<Ring> RaiseHorizon(const Ring& ring, uint64_t horizon);

// Has the cluster speak the next version. The caller has made sure that the members can.
// kAlreadyInUse while a change is under way, unless the ring is still too old for updates.
Result<Ring> RaiseProtocol(const Ring& ring);

// Gives the cluster another number of copies, which begins a change that makes or drops them, or
// another quorum, or what else there is to set. kInvalidArgument with a sentence for quorums that
// do not meet, and where reads ask less than a majority, before or after (ReadsMajority in
// net/ring/preference.h); kAlreadyInUse for copies and quorums while a change is under way, since
// its steps count by quorums.
Result<Ring> ChangeSetting(const Ring& ring, const SettingChange& change, Away away = {});

// Takes these partitions, all of which are at the step before `to`, to `to`. MoveStep::kNone ends
// a move that is at kCleanUp: the targets become the owners. The caller has made sure that the last
// step is recorded (StepIsRecorded) and its work done.
Result<Ring> AdvanceMoves(const Ring& ring, std::span<const uint32_t> partitions, MoveStep to);

// Ends the change, whose moves have all ended: the node that joined is active, the one that left
// has left. The caller has made sure that the node that joined has the document on disk: a node
// cannot begin with one in which it has a vote already (net/ring/ring_register.h).
Result<Ring> FinishChange(const Ring& ring);

// Takes these partitions from kWriteBothReadNew back to kStreaming: the first half of giving a
// change up.
Result<Ring> StepBack(const Ring& ring, std::span<const uint32_t> partitions);

// Gives the change up. Moves before kUseNew go back to the owners, which have everything since
// every write went to them too; those from kUseNew on stay at their targets, which alone have
// everything. So a member that was leaving is active again with what it still has, and one that was
// joining is active with what it got, or has left if it got nothing. What is then unbalanced, the
// next change balances. Nothing of the session may be taken any more. Refused while a move is at
// kWriteBothReadNew: coordinators that read its targets would miss what is written to its owners
// alone. StepBack it, and wait until that step is recorded. Refused too when no move is left to
// give up: then FinishChange is near.
Result<Ring> AbortChange(const Ring& ring);

// A member that has moved to another address.
Result<Ring> ChangeAddress(const Ring& ring, const NodeId& id, const Address& address);

// Ok when `next` may follow `ring`: the checks of CheckRing, the next epoch, the same constants; no
// replica gone, renumbered, or back after it left; no owner changed but at the end of a move; steps
// taken one at a time; and each partition's `changed` right. For proposers, and as the one place
// that says what a change is.
Status CheckSuccessor(const Ring& ring, const Ring& next);

// Whether `later` may have come of `ring` by any number of changes: it knows every replica under
// the same number, and none that had left is back. Two histories of one cluster, which only data
// folders put back from old copies can begin, differ in this as soon as each has let another node
// join.
bool MayDescend(const Ring& ring, const Ring& later);

}  // namespace trifecta::net
