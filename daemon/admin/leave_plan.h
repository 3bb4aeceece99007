// What happens when a member leaves, before it begins: which copies are made where, and whether the
// cluster as it is now can do it. Pure.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "net/ring/ring.h"
#include "net/ring/ring_change.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct LeavePlan {
  size_t partitions = 0;  // of which the node has a copy
  // The copies that are made: the address of the node that gets them, and how many partitions.
  std::vector<std::pair<net::Address, size_t>> moves;
  size_t copies_before = 0;  // of each word; the fewest
  size_t copies_after = 0;
};

// What happens when `node` leaves while the members `away` are down; where it leaves already, what
// is still to be done. Fails as net::BeginLeave does.
Result<LeavePlan> PlanLeave(const net::Ring& ring, const net::NodeId& node, net::Away away = {});

// Ok when the node, which is one of the cluster's, can hand over what it has: it answers, and so do
// all others. kAlreadyInUse with a sentence that says why not and what to do.
Status CheckDecommission(const ClusterSnapshot& cluster, const NodeSnapshot& node);

using LeaveCheck = Status (*)(const ClusterSnapshot& cluster, const NodeSnapshot& node);
// Whether `check` refuses the node only because another change of the cluster is under way: then it
// is worth waiting for the end of that.
bool WaitsForChange(LeaveCheck check, const ClusterSnapshot& cluster, const NodeSnapshot& node);

// Ok when the copies of the node can be made anew from the other owners: the node is gone, and
// those that are there have all words and are enough to agree. Others may be gone, too.
Status CheckRemove(const ClusterSnapshot& cluster, const NodeSnapshot& node);

}  // namespace trifecta::daemon
