// Runs the workloads on named collections while faults happen. They check that no acknowledged
// write is lost, nothing dropped or replaced comes back, no result crosses collections, and no
// conditional insert has two winners.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

class CollectionCrowd {
 public:
  // Starts the clients. The cluster outlives the object.
  CollectionCrowd(FaultCluster* cluster, uint64_t seed);

  // Waits for the requests in progress.
  void Stop();
  // Completes interrupted changes, and reads everything through every node. The clients must have
  // stopped and the cluster must be healthy. Returns the violations of the whole run, or "".
  std::string Verify();
  std::string Summary() const;

 private:
  bool ReplicasAgree(const std::string& name, CollectionClient* client) const;

  FaultCluster* const cluster_;
  Random random_;
  Violations violations_;
  std::vector<std::unique_ptr<CollectionWorkload>> workloads_;
  std::vector<std::jthread> threads_;
};

}  // namespace trifecta::faults
