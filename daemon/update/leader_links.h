// What a coordinator knows of the nodes to which it forwards updates: their clocks, and whether
// they have failed it.
//
// A forwarded update is valid until a time on its leader's *process clock*, which is the boot clock
// plus a random number. Each reply has a reading of it. For example, a reply that arrived 3 s ago
// said 100 s, so that clock will show at least 103.4 s in 0.4 s. A request that is valid until
// 103.4 s is therefore void in 0.4 s, whatever any wall clock does.
#pragma once

#include <cstdint>
#include <map>

#include "daemon/replication/ballot.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// The leader that all nodes try first. Nodes that each began by taking over would depose each other
// in the middle of a round. The choice varies with the set, so that leaders spread over the nodes.
NodeNumber FirstLeaderOf(const ClusterView& view, const QuorumSet& set);

// Thread-safe. Times of type Millis are this node's.
class LeaderLinks {
 public:
  void OnReply(NodeNumber node, uint64_t clock, Millis now);
  // Forgets the node's clock. The next request is then void from the start and only tests the link,
  // so that a link that stays dead leaves no further outcome unknown.
  void OnFailure(NodeNumber node, Millis now);

  // A reading that the node's process clock will have passed at `time`; 0 if none is known.
  uint64_t ClockAt(NodeNumber node, Millis time) const;
  // Who should take over from a leader that has failed. Only the link to it may be broken, so a
  // third replica is best: the old leader would depose this node again.
  NodeNumber Successor(const ClusterView& view, const QuorumSet& set, Millis now) const;

 private:
  struct Link {
    uint64_t clock = 0;  // 0 after a failure
    Millis at = 0;       // of the reply or the failure
  };

  mutable Mutex mutex_;
  std::map<NodeNumber, Link> links_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
