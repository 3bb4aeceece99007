// One simulated cluster from start to end, by a seed: clients at work, weather, then peace, in
// which replicas must become equal, and the verdict.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/sim/checker.h"
#include "tests/sim/collections/collection_client.h"
#include "tests/sim/sim_client.h"
#include "tests/sim/sim_cluster.h"
#include "tests/sim/weather.h"

namespace trifecta::sim {

struct Scenario {
  ClusterOptions cluster;
  Workload workload;
  CollectionWorkload collections;
  Climate climate;
  size_t clients = 4;
  // In percent of the working time: by when all nodes that come later have started, and from when
  // on that many are asked to leave.
  uint64_t come_by = 50;
  uint64_t leave_from = 40;
  size_t leaves = 0;
  // So many nodes die for good at some time of work, and are taken out.
  size_t deaths = 0;
  Millis duration = 15'000;  // of work in such weather
  // In peace and without clients, replicas are equal within this.
  Millis heal_max = 30'000;
  bool must_converge = true;
};

struct Verdict {
  std::vector<Violation> violations;
  uint64_t history = 0;  // of the network: equal runs have equal ones
  size_t operations = 0;
  size_t acknowledged = 0;
  std::map<Verb, size_t> in_collections;  // acknowledged requests; of inserts, the winners
  size_t later_pages = 0;                 // acknowledged searches with a cursor
  size_t from_mirrors = 0;                // searches, since the last start of each search node
  Millis healed_after = 0;
  net::Epoch epoch = 0;    // of the last ring
  uint64_t horizon = 0;    // the same
  size_t merges = 0;       // rings with fewer partitions than the one before
  size_t left = 0;         // nodes that have left the cluster
  uint64_t rollbacks = 0;  // disks that were put back from older copies, as their nodes found out
  std::string log;         // of the weather
};

Verdict Simulate(uint64_t seed, const Scenario& scenario);

// Which seeds to run: from 1 on, `count` of them, or as many as TRIFECTA_SIM_SEEDS says;
// TRIFECTA_SIM_SEED names the first, and then it is the only one unless the other is set too.
struct Seeds {
  uint64_t first = 1;
  uint64_t count = 1;
};
Seeds SeedsOr(uint64_t count);

}  // namespace trifecta::sim
