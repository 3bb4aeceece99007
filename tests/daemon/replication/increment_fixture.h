// Nodes of a MiniCluster that carry out increments.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/protocol2/increments.h"
#include "daemon/replication/states_operation.h"
#include "tests/daemon/replication/write_fixture.h"

namespace trifecta::replication {

// Each node, as daemon/coordinator/coordinator.cc does.
class Counters {
 public:
  explicit Counters(MiniCluster* cluster) : cluster_(*cluster) {}

  // Gives the new weight.
  uint64_t Increment(std::string_view word, uint64_t by, NodeNumber coordinator = 1) {
    const WordIncrement one{word, by, {}};
    return IncrementAll({&one, 1}, coordinator)[0].weight;
  }

  // Gives the new states.
  std::vector<Lookup> IncrementAll(std::span<const WordIncrement> words,
                                   NodeNumber coordinator = 1) {
    std::vector<Lookup> after;
    const Status status = Try(words, &after, coordinator);
    INFO(status.ToString());
    REQUIRE(status.ok());
    return after;
  }

  Status Try(std::span<const WordIncrement> words, std::vector<Lookup>* after,
             NodeNumber coordinator = 1) {
    std::vector<Lookup> before;
    const auto run = [&](const std::shared_ptr<Operation>& operation) {
      cluster_.Run(operation.get(), coordinator);
      return Status::Ok();
    };
    return Apply(words, coordinator, run, &before, after);
  }

  Status Apply(std::span<const WordIncrement> words, NodeNumber coordinator,
               const RunOperation& run, std::vector<Lookup>* before, std::vector<Lookup>* after) {
    return ApplyIncrements(words, false, cluster_.now() + patience,
                           cluster_.node(coordinator).stamper.get(), run, before, after);
  }

  Millis patience = 1'000;  // of a client

 private:
  MiniCluster& cluster_;
};

inline uint64_t Increment(MiniCluster* cluster, std::string_view word, uint64_t by,
                          NodeNumber coordinator = 1) {
  return Counters(cluster).Increment(word, by, coordinator);
}

inline Lookup Read(MiniCluster* cluster, std::string_view word) {
  StatesOperation reading({&word, 1}, cluster->now() + 1'000);
  cluster->Run(&reading);
  REQUIRE(reading.status().ok());
  return reading.states()[0];
}

}  // namespace trifecta::replication
