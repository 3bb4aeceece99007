// Checks continuously that no search or lookup is staler than its node promises.
//
// Step N of one writer adds the item N, deletes it, and sets the weight of a counter item to N. A
// read must reflect every step that was acknowledged before it was sent, less its bound.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

class FreshnessProbe {
 public:
  struct Reader {
    size_t node;
    std::chrono::milliseconds bound{0};
    std::string parameters = {};
  };

  // Writes to the collection `probe` through node 0. The cluster must outlive the object.
  FreshnessProbe(const FaultCluster* cluster, const std::vector<Reader>& readers);

  // Each waits for a few more steps: until they are acknowledged; until every reader has seen them.
  bool AwaitWrites() const;
  bool AwaitReads() const;
  std::string violations() const { return violations_.Text(); }

 private:
  using Clock = std::chrono::steady_clock;

  void Write(const std::stop_token& stop);
  void Read(const Reader& reader, std::atomic<size_t>* seen, const std::stop_token& stop);
  size_t StepsBefore(Clock::time_point time) const;

  const FaultCluster* const cluster_;
  Violations violations_;
  mutable std::mutex mutex_;                     // guards acknowledged_
  std::vector<Clock::time_point> acknowledged_;  // by step
  std::vector<std::atomic<size_t>> seen_;        // by reader: the counter in its last search
  std::vector<std::jthread> threads_;
};

}  // namespace trifecta::faults
