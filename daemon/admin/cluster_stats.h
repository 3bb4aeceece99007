// What a node counts of its part in the cluster, for metrics: what it knows without asking anybody
// and without waiting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/replication/clock_report.h"
#include "daemon/replication/mirror_stats.h"
#include "net/node.h"
#include "net/peer/peer_transport.h"
#include "net/ring/ring.h"

namespace trifecta::daemon {

// Another replica of the cluster that has not left.
struct MemberStats {
  net::Address address;
  bool live = false;                       // alive or suspect
  std::optional<int64_t> clock_offset_ms;  // its clock less ours; nothing: not measured
};

struct ClusterStats {
  std::string name;
  net::NodeId id;
  replication::ClockReport clocks;
  size_t members = 0;       // replicas that have not left, this node included
  size_t members_live = 0;  // of them: alive or suspect
  std::vector<MemberStats> others;

  size_t partitions = 0;
  // Fewer live copies than replication_factor, or than there are members.
  size_t under_replicated = 0;
  size_t without_quorum = 0;  // that cannot be read, or not be written

  replication::MirrorStats mirrors;

  net::Epoch ring_epoch = 0;
  bool disk_full = false;    // there is no room for the next ring document
  size_t operations = 0;     // of clients and of this node, under way
  uint64_t lease_waits = 0;  // see OperationRunner
  uint64_t hints = 0;        // kept for nodes that are away
  size_t streams_left = 0;   // partitions still to be fetched
  size_t lost_ranges = 0;    // of words, being fetched again after damage

  // What anti-entropy did since the start.
  uint64_t exchanges = 0;
  uint64_t exchange_failures = 0;
  uint64_t pulled = 0;  // entries written here
  uint64_t pushed = 0;  // entries stored by peers

  std::vector<net::PeerStats> peers;
};

}  // namespace trifecta::daemon
