// How a node's clocks stand to the cluster time, in milliseconds.
#pragma once

#include <cstdint>

namespace trifecta::replication {

struct ClockReport {
  int64_t machine_ahead = 0;
  uint64_t versions_ahead = 0;
  uint64_t expiry_hold = 0;  // ClusterTime::hold_left
};

}  // namespace trifecta::replication
