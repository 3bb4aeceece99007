// Ballots, under which one node at a time applies the updates of a replica set.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "net/ring/preference.h"
#include "storage/base/entry.h"

namespace trifecta::replication {

// A ballot's number is normally the time of its takeover in milliseconds, less this lag, which
// exceeds the duration of most plain writes. DO NOT CHANGE: the clock file stores promises by it.
inline constexpr uint64_t kBallotLag = 10'000;
inline constexpr uint64_t kBallotMax = (uint64_t{1} << 47) - 1;

struct Ballot {
  uint64_t number = 0;   // 0: none
  net::Epoch epoch = 0;  // it is void for partitions that changed after this ring
  net::NodeNumber leader = net::kNoNodeNumber;
};

// The least version of a result under ballot `number`. So a write that failed long ago, or a
// tombstone that some replicas have purged, cannot undo an update.
inline Version FloorOf(uint64_t number) { return {number << 16, 0}; }

// Whether a replica's state is final, provided that the rest of a quorum says the same. A result
// that came by repair may be one that its leader's successor has missed. During a move, a quorum of
// one list of replicas says nothing about the other.
inline bool IsFinalAt(const WordState& state, bool partition_moves) {
  return state.stamp.empty() || (state.stamp.accepted() && !partition_moves);
}

// The replicas of a partition, and its other replicas during a move. Partitions with equal sets
// share a leader.
using QuorumSet = std::pair<std::vector<net::NodeNumber>, std::vector<net::NodeNumber>>;

inline QuorumSet QuorumSetOf(const net::Partition& partition) {
  const net::OwnerSets owners = net::OwnersFor(partition);
  QuorumSet set{{owners.write.begin(), owners.write.end()},
                {owners.also_write.begin(), owners.also_write.end()}};
  std::ranges::sort(set.first);
  std::ranges::sort(set.second);
  return set;
}

}  // namespace trifecta::replication
