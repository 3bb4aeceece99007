// The ring document: who is a member of the cluster and which members own which partition.
//
// There is one document at a time, numbered by its epoch and agreed by the active members
// (net/ring/ring_register.h); it never depends on who is up. A partition is a range of neighbouring
// words in the order of bytes, with an explicit list of owners. Where words gather, partitions
// split, which moves nothing; and whole partitions move where members hold more than others
// (net/ring/claim.h). A hash of a word's beginning had put 300,000 URLs of one site on three nodes
// of five, and asked all partitions for what one letter begins.
//
// A document is a value: it is never changed after it was agreed, only followed by the next one
// (net/ring/ring_change.h makes those). Its bytes are described in docs/internals/wire-protocol.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/node.h"
#include "net/protocol_version.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"

namespace trifecta::net {

// Counts agreed documents from 1, the founding. 0: no document yet.
using Epoch = uint64_t;
// Epochs stay below this, so that arithmetic on those of a message cannot overflow.
inline constexpr Epoch kEpochMax = uint64_t{1} << 62;

// At 3 owners and a border of 20 bytes each some 250 KB of document; at 1,000 nodes 24 copies a
// node.
inline constexpr unsigned kPartitionsMax = 8192;
// Where a partition begins is told in the fewest bytes that divide its words; 8,192 of the longest
// take 1 MB.
inline constexpr size_t kBorderBytesMax = 128;
// The same with the lead of a collection (storage/base/key.h), which adds up to 0.5 MB.
inline constexpr size_t kKeyBorderBytesMax = kBorderBytesMax + 64;
// Copies of a partition. More than a few only slow writes down; 16 is what an owner list holds.
inline constexpr unsigned kCopiesMax = 16;
// The largest k_factor: with more characters nearly every word would be a shard of its own.
inline constexpr unsigned kFactorMax = 16;
// Members that are not left. Above the 1,000 that the simulations cover.
inline constexpr size_t kLiveMembersMax = 4096;
inline constexpr size_t kClusterNameBytesMax = 64;
// The lexicon goes with each document: this is every character of a large Chinese dictionary.
inline constexpr size_t kLexiconBytesMax = 16 * 1024;
inline constexpr uint64_t kHourMs = 3'600'000;
// What operators can set: deletions have to outlive a node that restarts or is paused, and end some
// day.
inline constexpr uint64_t kTombstoneGraceMsMin = kHourMs;
inline constexpr uint64_t kTombstoneGraceMsMax = 3650 * 24 * kHourMs;
// What a document may have: simulated clusters live for minutes.
inline constexpr uint64_t kTombstoneGraceMsLeast = 1'000;
// No clock gives a time from here on (daemon/coordinator/hybrid_clock.h).
inline constexpr uint64_t kHorizonMax = (uint64_t{1} << 63) - 1;

// DO NOT CHANGE the numbers of this header: they are in messages and on disk.
enum class MemberState : uint8_t {
  kJoining = 1,  // takes its share; owns nothing that is read yet, agrees on nothing
  kActive = 2,
  kLeaving = 3,  // hands its share over; still an owner and one of those who agree
  kLeft = 4,     // gone for ever; kept so that neither its id nor its number is given again
};

struct Member {
  NodeId id;
  NodeNumber number = kNoNodeNumber;
  MemberState state = MemberState::kActive;
  Address address;             // empty once left
  Zone zone;                   // empty once left
  Role role = Role::kReplica;  // a search node is active or left (net/ring/search_nodes.h)

  bool is_search_node() const { return role == Role::kSearch; }
  // False once it has left.
  bool is_replica() const { return !is_search_node() && state != MemberState::kLeft; }
  bool operator==(const Member&) const = default;
};

// How far a partition's move from its owners to its targets has come. Each step is taken only
// after enough of the nodes concerned have the last one on disk (StepBarrier in
// net/ring/preference.h).
enum class MoveStep : uint8_t {
  kNone = 0,              // no move: the owners are all there is
  kPlanned = 1,           // targets are known; nothing has begun
  kWriteBothReadOld = 2,  // W of the owners and W of the targets make a write; owners are read
  kStreaming = 3,         // the same, and the targets fetch what was there before
  kWriteBothReadNew = 4,  // the same writes; the targets have all of it and are read
  kUseNew = 5,            // targets alone are written and read
  kCleanUp = 6,           // owners that are not targets drop what they have of it
};

struct Partition {
  std::vector<NodeNumber> owners;   // distinct; the first is the first to ask
  std::vector<NodeNumber> targets;  // of the move under way; empty when there is none
  MoveStep step = MoveStep::kNone;
  // The epoch at which any of this but `bytes` last changed, or its end did: the fence of its
  // requests. So a number and its fence name the same words and the same owners everywhere.
  Epoch changed = 0;
  // Its first possible word; the last one is before the begin of the partition that follows.
  std::string begin{};
  // How many bytes it holds, words and what each takes besides, as an owner told when that last
  // mattered.
  uint64_t bytes = 0;

  bool operator==(const Partition&) const = default;
};

enum class RingChangeKind : uint8_t {
  kJoin = 1,     // `node` takes its share
  kLeave = 2,    // `node`, which is alive, hands over what it has
  kReplace = 3,  // `node` takes the place of `replaced`, which is dead
  // No member changes: copies are made or dropped, as replication_factor says, or move to members
  // that hold less.
  kBalance = 4,
  // No member changes: after a majority was lost each owner fetches what the others have, since an
  // acknowledged word may be left on one alone. Until the end of it reads ask all owners.
  kRecover = 5,
  // `node`, which is gone, gives up what it has. Should it come back, it has to hear that it was
  // removed, and not that it has handed anything over.
  kRemove = 6,
};

// The one change of owners under way.
struct RingChange {
  RingChangeKind kind = RingChangeKind::kJoin;
  NodeId node;      // zero for kBalance and kRecover
  NodeId replaced;  // zero unless kReplace
  // Names the streams of this change, so that late batches of one that was given up are known
  // as such: the epoch at which it was planned, which no other change can have.
  Epoch session = 0;

  bool operator==(const RingChange&) const = default;
};

struct Ring {
  // What the cluster speaks: all members can, and the document itself is written in it. It only
  // rises, one at a time.
  ProtocolVersion protocol = kProtocolVersion;
  std::string cluster_name;
  NodeId cluster_id;  // made at founding; documents of two clusters never mix
  Epoch epoch = 0;
  unsigned replication_factor = 3;
  // How many owners make a read and a write where a word has replication_factor copies; 0: a
  // majority. All nodes must go by the same ones: a write that one node thinks done with a single
  // copy is not there for the others.
  unsigned read_quorum = 0;
  unsigned write_quorum = 0;
  // How many characters a border has at most while that divides evenly enough. The words that
  // begin with the same ones, as many, are a shard: by shards, people are told what a node holds.
  unsigned k_factor = 2;
  // How long a deletion is remembered at least.
  uint64_t tombstone_grace_ms = 240 * kHourMs;
  // The horizon, a time of the clocks that stamp versions (storage/base/entry.h): all owners have
  // had every entry up to it, so a tombstone from then says nothing more, and counts as absent. It
  // only rises. 0: no deletion is forgotten yet.
  uint64_t horizon = 0;
  std::string lexicon;          // the characters that words added may have; empty: all
  std::vector<Member> members;  // by ascending number; left ones too
  // By number. One that splits keeps its number for the first half, and the other half is added
  // behind the last; where some are merged, the last ones get the numbers that are free then.
  std::vector<Partition> partitions;
  // The numbers of the partitions in the order of words. Follows from the above (SetOrder).
  std::vector<uint32_t> order;
  std::optional<RingChange> change;
  // An active member that is gone for good: the next node that joins takes its place. 0: none.
  NodeNumber to_replace = kNoNodeNumber;

  bool operator==(const Ring&) const = default;

  // Null when there is none; valid as long as this ring.
  const Member* Find(const NodeId& id) const;
  const Member* Find(NodeNumber number) const;
  size_t CountReplicas() const;

  // Call after partitions were added, and before any of the following.
  void SetOrder();
  // The partition of a word, or of any place between words. Some 50 ns with 100 partitions.
  uint32_t PartitionOf(std::string_view word) const;
  WordRange RangeOf(uint32_t partition) const;
  // The partitions that hold words of `range`, or could, in the order of words.
  std::vector<uint32_t> Within(const WordRange& range) const;
};

// Whether a change of this kind concerns all members alike, and names none.
inline bool ConcernsAll(RingChangeKind kind) {
  return kind == RingChangeKind::kBalance || kind == RingChangeKind::kRecover;
}

// Whether a change of this kind ends with `node` out of the cluster.
inline bool TakesOut(RingChangeKind kind) {
  return kind == RingChangeKind::kLeave || kind == RingChangeKind::kRemove;
}

// Whether a partition may begin at `border`.
bool IsValidBorder(std::string_view border);

// Takes part in the agreement on the next document.
inline bool Votes(const Member& member) {
  return member.is_replica() && member.state != MemberState::kJoining;
}

// Ok when a read of `reads` copies out of `copies` meets every write of `writes`, and so do any two
// writes: else a write could get a version below that of an acknowledged one that it never met, and
// have no effect. 0 stands for a majority. kInvalidArgument with a sentence.
Status CheckQuorums(unsigned copies, unsigned reads, unsigned writes);

// Ok for valid characters, at most kLexiconBytesMax of them in bytes; kInvalidArgument with a
// clause.
Status CheckLexicon(std::string_view lexicon);

// Ok when `ring` keeps every rule that holds for one document by itself: bounds, distinct ids and
// ascending numbers, owners that are members, moves that belong to a change. A document that
// breaks one is kInvalidArgument with a sentence that names the member or partition.
Status CheckRing(const Ring& ring);

// The bytes of a valid document: equal documents have equal bytes, and only they.
std::string EncodeRing(const Ring& ring);
// Reads what EncodeRing wrote, for a node whose version is `speaks`. kDataDamaged for bytes that
// are not a valid document; kExcluded, with what to do, for a version that such a node does not
// speak.
Result<Ring> DecodeRing(std::string_view bytes, ProtocolVersion speaks = kProtocolVersion);

// A document is never longer: 4,096 live members at their longest names take 2.2 MB, 61,439 left
// ones 1.3 MB, 8,192 partitions with borders, owners and targets 2.6 MB, and a lexicon 16 KB.
inline constexpr size_t kRingBytesMax = 6u << 20;

}  // namespace trifecta::net
