// Clusters as one of their nodes sees them, for tests of what is planned by that.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "net/ring/ring_change.h"
#include "storage/base/status.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

inline constexpr unsigned kPartitions = 16;

inline net::NodeId IdOf(size_t node) {
  std::array<uint8_t, net::NodeId::kBytes> bytes{};
  bytes[0] = static_cast<uint8_t>(0xa0 + node);
  return net::NodeId(bytes);
}

inline std::string AddressOf(size_t node) { return StrCat("10.0.0.", node + 1, ":8000"); }

// The operation under way, to its end.
inline net::Ring Finished(net::Ring ring) {
  for (uint8_t step = 2; step <= 7; ++step) {
    std::vector<uint32_t> moving;
    for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
      if (ring.partitions[i].step != net::MoveStep::kNone) moving.push_back(i);
    }
    if (moving.empty()) break;
    const auto to = step == 7 ? net::MoveStep::kNone : static_cast<net::MoveStep>(step);
    ring = *net::AdvanceMoves(ring, moving, to);
  }
  return *net::FinishChange(ring);
}

inline net::Ring RingOf(size_t nodes, unsigned copies) {
  net::Ring ring =
      *net::FoundRing({"words", IdOf(99), kPartitions, copies, 2}, {IdOf(0), AddressOf(0), "z0"});
  for (size_t node = 1; node < nodes; ++node) {
    ring = Finished(*net::BeginJoin(ring, {IdOf(node), AddressOf(node), StrCat("z", node)}));
  }
  return ring;
}

// All of them up; the first one asks.
inline ClusterSnapshot SnapshotOf(const net::Ring& ring) {
  ClusterSnapshot cluster;
  cluster.ring = std::make_shared<const net::Ring>(ring);
  for (const net::Member& member : ring.members) {
    NodeSnapshot node{member, net::Liveness::kAlive, member.number == 1, {}, {}, {}};
    node.status = replication::StatusReply{};
    node.status->reads = node.status->writes = true;
    cluster.nodes.push_back(std::move(node));
  }
  return cluster;
}

inline void TakeDown(ClusterSnapshot* cluster, size_t node,
                     net::Liveness liveness = net::Liveness::kDead) {
  cluster->nodes[node].status.reset();
  cluster->nodes[node].liveness = liveness;
}

inline bool Says(const Status& status, std::string_view text) {
  return status.code() == StatusCode::kAlreadyInUse &&
         status.message().find(text) != std::string::npos;
}

}  // namespace trifecta::daemon
