// The state of a cluster in sentences for people. The tool and the status page show these as they
// stand here, so that both say the same.
#pragma once

#include <string>

#include "daemon/admin/cluster_snapshot.h"

namespace trifecta::daemon {

struct ClusterVerdict {
  std::string state;      // "healthy: all data can be read and written", or what is wrong
  std::string next_step;  // what somebody has to do; "" when there is nothing to do
  std::string spare;      // what may fail from now on; "" when something does not work already
};

// `health` is that of `cluster`.
ClusterVerdict VerdictOn(const ClusterSnapshot& cluster, const ClusterHealth& health);

}  // namespace trifecta::daemon
