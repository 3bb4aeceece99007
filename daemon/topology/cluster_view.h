// What a node knows of its cluster at one instant, as operations use it: the ring document in
// force, who answers, and how many replicas make a quorum. A value that is never changed, only
// followed by a later one; shared by all requests that began with it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/node.h"
#include "net/ring/preference.h"
#include "net/ring/ring.h"
#include "net/ring/ring_messages.h"

namespace trifecta::replication {

using net::Millis;
using net::NodeNumber;

// How many of a word's replicas must have answered before the client is.
enum class Consistency { kOne, kQuorum, kAll };

// A read lease (daemon/replication/read_leases.h) lasts this long for its holder, from when it has
// asked. All others count the second time, so their clocks may run 6% faster.
inline constexpr Millis kReadLeaseTime = 250, kReadGrantTime = 267;

// Why a node is not ready while ClusterView::IsAboutToReachFloor.
inline constexpr std::string_view kSwitchingProtocols =
    "the cluster is switching from the protocol of an older release";

// A member that has not left.
struct NodeView {
  NodeNumber number = net::kNoNodeNumber;
  net::NodeId id;
  net::Address address;
  net::Zone zone;
  bool live = true;       // alive or suspect, as the membership has it; this node itself always
  Millis round_trip = 0;  // 0: not measured yet
  net::ProtocolVersion protocol = 0;  // the latest that it speaks; 0: unknown
  bool is_search_node = false;
};

struct ClusterView {
  net::RingPtr ring;  // never null
  NodeNumber self = net::kNoNodeNumber;
  std::vector<NodeView> nodes;  // by ascending number; without this one if it has left
  std::string given_up;         // OtherClusters::GivenUp
  std::string stranded;         // OtherClusters::Stranded

  // Null when there is none; valid as long as this view.
  const NodeView* Find(NodeNumber number) const;
  bool IsLive(NodeNumber number) const;
  // Of this node, also once it has left.
  bool IsSearchNode() const;
  size_t replica_count() const { return ring->CountReplicas(); }
  // True when every partition is this node's alone and none moves: no other node has to be asked.
  bool IsSole() const { return sole; }
  bool sole = false;  // kept by Finish

  // The version whose rules requests follow. Every live node speaks it.
  net::ProtocolVersion protocol() const { return std::max(ring->protocol, net::kProtocolFloor); }
  // The one check before a write: kUnavailable below the floor, and until the switch if the
  // previous release lacks what is `needed`. It names the nodes that hold the protocol back.
  Status CheckCarries(const net::Vocabulary& needed = {}) const;
  net::Vocabulary of_floor = net::kFloorVocabulary;
  // Whether the ring is below the floor, and will rise without an operator's help: a majority of
  // the voters is live, and one of them has a later release than the floor's.
  bool IsAboutToReachFloor() const;

  // How many of `copies` owners a read or a write needs: a majority, or the configured number, but
  // never more than there are copies.
  size_t ReadsNeeded(size_t copies, Consistency consistency) const;
  size_t WritesNeeded(size_t copies, Consistency consistency) const;

  // For messages: the node's address, or its number once it has left.
  std::string NameOf(NodeNumber number) const;
  // The error of a read that needs `needed` replicas of the partition. `why` may be empty.
  Status NoReadQuorum(uint32_t index, size_t needed, std::string_view why) const;
  // What a search node appends to an error about too few replicas; "" on a replica.
  std::string CutOffAdvice() const;

  // Whether this node fetches what the partition's owners have, for its move
  // (net/ring/preference.h).
  bool Fetches(const net::Partition& partition) const;

  uint32_t PartitionOfWord(std::string_view word) const { return ring->PartitionOf(word); }
  const net::Partition& partition(size_t index) const { return ring->partitions[index]; }

  // `owners` in the order in which to ask them: live ones first; this node, then those of its zone,
  // then by round trip.
  std::vector<NodeNumber> NearestFirst(std::span<const NodeNumber> owners) const;

  // Fills in what follows from the rest. Call once, when all else is set.
  void Finish();
};

using ViewPtr = std::shared_ptr<const ClusterView>;

}  // namespace trifecta::replication
