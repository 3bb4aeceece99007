// What a node's ExpirySweeper reports, for metrics.
#pragma once

#include <atomic>
#include <cstdint>

namespace trifecta::replication {

struct ExpiryStats {
  std::atomic<uint64_t> swept = 0;    // since the start
  std::atomic<uint64_t> backlog = 0;  // an estimate of the due entries that are still stored
  std::atomic<uint64_t> lag_ms = 0;   // for how long there has been a backlog
};

}  // namespace trifecta::replication
