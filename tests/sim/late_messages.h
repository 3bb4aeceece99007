// A scenario in which failed writes have their best chance to come back.
#pragma once

#include "tests/sim/simulation.h"

namespace trifecta::sim {

// Three nodes, messages that are up to 15 s late, one clock that jumps, and many writes of few
// keys.
inline Scenario WithLateMessages() {
  Scenario scenario;
  scenario.cluster.topology = true;
  scenario.duration = 25'000;
  scenario.heal_max = 120'000;
  scenario.clients = 1;
  scenario.workload.words = 5;
  scenario.workload.think_max = 2'000;
  Climate& climate = scenario.climate;
  climate.links = climate.wrong_clock = climate.partition = climate.mend = climate.kill = 2;
  climate.cut = climate.pause = 1;
  climate.down_max = 300;
  climate.late_max = 15'000;
  CollectionWorkload& workload = scenario.collections;
  workload.clients = 6;
  workload.items = workload.repeats = true;
  workload.drops = workload.publishes = workload.counts = workload.searches = 0;
  workload.insert_races = workload.block_races = 0;
  workload.puts = workload.lookups = workload.counter_races = 150;
  return scenario;
}

// The same messages, with clients that leave and fail over. Wrong clocks and crashes would put
// versions ahead, which voids the guarantee for a client that does not wait for its error.
inline Scenario WithImpatientClients() {
  Scenario scenario = WithLateMessages();
  scenario.climate.wrong_clock = scenario.climate.kill = 0;
  scenario.collections.impatient = 50;
  return scenario;
}

}  // namespace trifecta::sim
