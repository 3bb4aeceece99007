// Which nodes to ask: the owners that a read and a write of a partition need, also while it moves
// from its owners to its targets.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "net/node.h"
#include "net/ring/ring.h"

namespace trifecta::net {

inline bool Contains(std::span<const NodeNumber> nodes, NodeNumber node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// A majority of `copies`.
constexpr size_t Majority(size_t copies) { return copies / 2 + 1; }
// How many of `copies` owners make a quorum, where the cluster's setting is `configured`: 0 stands
// for a majority, and a larger number than there are copies for all of them.
constexpr size_t QuorumOf(size_t copies, unsigned configured) {
  return configured == 0 ? Majority(copies) : std::min<size_t>(configured, copies);
}

// The nodes that a request for one partition concerns. The lists are those of the ring, in the
// order in which to prefer them where nothing else (zone, delay) decides, and live as long as it.
struct OwnerSets {
  Epoch changed = 0;                       // goes with every request, see CompareFence
  std::span<const NodeNumber> read;        // R of these make a read
  std::span<const NodeNumber> write;       // W of these make a write
  std::span<const NodeNumber> also_write;  // and W of these; empty unless the partition moves
};

OwnerSets OwnersFor(const Partition& partition);

// Every node that a write of the partition goes to, each once; those that are read come first.
std::vector<NodeNumber> PreferenceList(const Partition& partition);

// Whether `node` holds data of the partition at this step, or is about to be given some.
bool Holds(const Partition& partition, NodeNumber node);

// Whether `node` has a part in it at any step, of the move under way too. Where it has none, what
// it still holds of the partition may be dropped.
inline bool IsConcerned(const Partition& partition, NodeNumber node) {
  return Contains(partition.owners, node) || Contains(partition.targets, node);
}

// What a node that is asked about a partition does with the request, by the epoch at which the
// partition last changed as the request has it and as the node's own document has it.
enum class Fence {
  kEqual,         // serve it
  kRequestStale,  // refuse it and say this node's epoch: the coordinator is behind, fetches the
                  // document and tries again
  kOwnerStale,    // this node is behind: fetch the document first, and serve or refuse then; refuse
                  // where it cannot be had in time
};
constexpr Fence CompareFence(Epoch of_request, Epoch own) {
  if (of_request == own) return Fence::kEqual;
  return of_request < own ? Fence::kRequestStale : Fence::kOwnerStale;
}

// Whether a read asks a majority of a word's copies, at least. Only then can the quorums of a
// cluster be changed: any two majorities meet, so nodes that go by the quorums before and by those
// after miss nothing of each other.
inline bool ReadsMajority(const Ring& ring) {
  return QuorumOf(ring.replication_factor, ring.read_quorum) >= Majority(ring.replication_factor);
}

// How many of the `copies` nodes of one owner list must have a step of a move on disk before the
// next may be proposed, where `reads` of them make a read and `writes` a write:
// max(copies - writes, copies - reads) + 1. Fewer nodes than that are left which do not know the
// step, and requests need more of them: none can succeed by the step before without one that
// refuses it.
size_t StepBarrier(size_t copies, size_t reads, size_t writes);

struct Quorums {
  size_t reads;
  size_t writes;
};
// The quorums of an owner list of `copies` nodes in the cluster of `ring`. After a majority was
// lost reads ask all owners until these have fetched what each of them has
// (RingChangeKind::kRecover).
inline Quorums QuorumsOf(const Ring& ring, size_t copies) {
  const Quorums set = {QuorumOf(copies, ring.read_quorum), QuorumOf(copies, ring.write_quorum)};
  const bool recovers = ring.change && ring.change->kind == RingChangeKind::kRecover;
  return recovers ? Quorums{copies, std::max(set.writes, Majority(copies))} : set;
}
// True when the partition's step may be followed by the next: enough of the owners, and enough of
// the targets, are among the nodes of `recorded` (in any order), which have this step on disk. The
// quorums are those of owner lists as long as the partition's two.
bool StepIsRecorded(const Partition& partition, std::span<const NodeNumber> recorded,
                    Quorums of_owners, Quorums of_targets);

// Whether `node` has to fetch what the partition's owners have before its targets may be read: a
// target that is not an owner always has to. One that is an owner has what was acknowledged only as
// far as its quorum: copies - reads + 1 of the owners have a word at least, and as many of the
// targets, by their own numbers, must. Where owners are replaced that comes out even; where copies
// get fewer it may not (of two copies one may lack a word, and be the one that stays), and then
// owners fetch too.
bool HasToFetch(const Partition& partition, NodeNumber node, Quorums of_owners, Quorums of_targets);

// Whether `node` fetches as the partition is streamed. Besides those that have to, every owner that
// stays does where copies get fewer: one copy of an acknowledged word may be left otherwise, which
// reads find, and which is gone for good if its node loses what it has while the change goes on.
// Nobody waits for such an owner once it is gone.
bool Fetches(const Partition& partition, NodeNumber node, Quorums of_owners, Quorums of_targets);

}  // namespace trifecta::net
