// Each check of collection_checker.h can fail: the mistake that it guards against is made on
// purpose, and must be found by name.
#include "tests/sim/must_break.h"

namespace trifecta::sim {
namespace {

// Three nodes without faults, and only clients of named collections.
Scenario CollectionsAlone() {
  Scenario scenario;
  scenario.duration = 8'000;
  scenario.heal_max = 15'000;
  scenario.clients = 1;
  scenario.workload.think_max = 2'000;
  scenario.collections.clients = 4;
  scenario.collections.drops = scenario.collections.publishes = 3;
  return scenario;
}

Scenario OverBadLinks() {
  Scenario scenario = CollectionsAlone();
  scenario.climate.links = 1;
  scenario.collections.drops = scenario.collections.publishes = 0;
  scenario.collections.insert_races = scenario.collections.block_races = 100;
  return scenario;
}

TEST_CASE("a drop that is acknowledged before the leases expire lets dropped words be read") {
  MustBreak(Rule::kDroppedReturns, CollectionsAlone(),
            [](Flaws* flaws) { flaws->no_lease_wait = true; });
}

TEST_CASE("a purge before the leases expire lets readers see a part of the old generation") {
  MustBreak(Rule::kPartialGeneration, CollectionsAlone(),
            [](Flaws* flaws) { flaws->early_purge = true; });
}

TEST_CASE("without the sweeper dead generations stay on disk") {
  MustBreak(Rule::kDeadGenerationKept, CollectionsAlone(),
            [](Flaws* flaws) { flaws->no_sweep = true; });
}

TEST_CASE("a first write that does not store the catalog record loses its collection") {
  MustBreak(Rule::kCollectionLost, CollectionsAlone(),
            [](Flaws* flaws) { flaws->no_creation = true; });
}

TEST_CASE("similar names that share a lead let results cross collections") {
  MustBreak(GENERATE(Rule::kCollectionsCross, Rule::kWrongCount), CollectionsAlone(),
            [](Flaws* flaws) { flaws->short_names = true; });
}

TEST_CASE("an increment that adds its word again loses the value") {
  MustBreak(Rule::kValueLost, CollectionsAlone(),
            [](Flaws* flaws) { flaws->increment_adds = true; });
}

TEST_CASE("a write that removes what it does not name loses values and expiries") {
  MustBreak(Rule::kPartLost, CollectionsAlone(), [](Flaws* flaws) { flaws->whole_writes = true; });
}

TEST_CASE("acknowledging before the sync loses values when all lose power") {
  Scenario scenario = CollectionsAlone();
  scenario.climate.blackout = 1;
  scenario.climate.down_max = 200;
  MustBreak(Rule::kValueLost, scenario, [](Flaws* flaws) { flaws->forgetful_disk = true; });
}

TEST_CASE("without ballots, an increment that creates a word undoes a concurrent block") {
  MustBreak(Rule::kBlockUndone, OverBadLinks(), [](Flaws* flaws) { flaws->no_ballots = true; });
}

TEST_CASE("without ballots, increments and patches are lost when the network is partitioned") {
  Scenario scenario = CollectionsAlone();
  scenario.climate.partition = scenario.climate.cut = 1;
  scenario.collections.counter_races = 1'000;
  MustBreak(GENERATE(Rule::kNoOrder, Rule::kPatchLost), scenario,
            [](Flaws* flaws) { flaws->no_ballots = true; });
}

TEST_CASE("blocks that are garbage-collected like tombstones are undone") {
  Scenario scenario = CollectionsAlone();
  scenario.cluster.topology = true;
  scenario.cluster.tombstone_grace = 5'000;
  scenario.cluster.pace.checkpoint_max = 4'000;
  scenario.duration = 60'000;
  scenario.collections.drops = scenario.collections.publishes = 0;
  scenario.collections.think_max = 1'000;
  MustBreak(Rule::kBlockUndone, scenario, [](Flaws* flaws) { flaws->forgets_blocks = true; });
}

TEST_CASE("inserts that only read before they write have two winners") {
  MustBreak(Rule::kTwoWinners, CollectionsAlone(),
            [](Flaws* flaws) { flaws->unordered_inserts = true; });
}

TEST_CASE("a failed insert that is retried as an add overwrites the winner") {
  MustBreak(Rule::kWinnerOverwritten, OverBadLinks(),
            [](Flaws* flaws) { flaws->blind_retry = true; });
}

TEST_CASE("a replica that searches items alone shows old texts and weights, and misses new ones") {
  Scenario scenario = OverBadLinks();
  scenario.collections.items = true;
  scenario.collections.insert_races = scenario.collections.block_races = 0;
  MustBreak(GENERATE(Rule::kValueLost, Rule::kWrongWeight, Rule::kItemMissed), scenario,
            [](Flaws* flaws) { flaws->trusts_own_store = true; });
}

TEST_CASE("a search of other replica sets whose searchers do not catch up misses items") {
  Scenario scenario = OverBadLinks();
  scenario.cluster.nodes = 6;
  scenario.collections.items = true;
  scenario.collections.insert_races = scenario.collections.block_races = 0;
  MustBreak(Rule::kItemMissed, scenario, [](Flaws* flaws) { flaws->trusts_searchers = true; });
}

TEST_CASE("a node that stretches its staleness bound shows old values") {
  Scenario scenario = OverBadLinks();
  scenario.cluster.max_staleness = 100;
  scenario.collections.insert_races = scenario.collections.block_races = 0;
  scenario.climate.partition = 1;
  MustBreak(Rule::kValueLost, scenario, [](Flaws* flaws) { flaws->stretches_bound = true; });
}

TEST_CASE("a bounded search that may be older than its generation shows a part of it") {
  Scenario scenario = CollectionsAlone();
  scenario.cluster.topology = true;
  scenario.cluster.mirrors = {"*", "*"};
  scenario.cluster.max_staleness = 5'000;
  scenario.come_by = 0;
  scenario.collections.clients = 8;
  scenario.collections.publishes = 30;
  scenario.collections.searches = 500;
  MustBreak(Rule::kValueLost, scenario, [](Flaws* flaws) { flaws->ignores_publish = true; });
}

TEST_CASE("items that are loaded while their collection is being dropped are published as items") {
  Scenario scenario = CollectionsAlone();
  scenario.duration = 2'000;
  scenario.collections.items = true;
  scenario.collections.drops = scenario.collections.publishes = 30;
  const uint64_t seed = GENERATE(range(1, 21));
  CAPTURE(seed);
  CHECK(ToText(Simulate(seed, scenario).violations) == "");
}

}  // namespace
}  // namespace trifecta::sim
