// What is left of a cluster after nodes were lost for good, and whether the others may go on by
// themselves. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "net/ring/ring.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct RecoverPlan {
  std::vector<net::Member> survivors;  // the members that answer
  std::vector<net::Member> lost;       // all others
  // Partitions of which no survivor has a copy: their words are lost.
  size_t partitions_lost = 0;
  // Partitions of which fewer survivors have a whole copy than a read asks: of what was written
  // last, something may be on the lost nodes alone.
  size_t partitions_incomplete = 0;
};

RecoverPlan PlanRecover(const ClusterSnapshot& cluster);

// Ok when there is no other way: nodes are known to be down, and those that answer are no majority,
// or cannot read every word. kAlreadyInUse with a sentence that says what to do instead.
Status CheckRecover(const ClusterSnapshot& cluster);

}  // namespace trifecta::daemon
