// A check that cannot fail is no check: each mistake that the protocol is there to prevent is made
// on purpose here, and must be found, by name, within some seeds.
#include "tests/sim/must_break.h"

namespace trifecta::sim {
namespace {

// Nodes join while links are bad, so that some know of it late.
Scenario Joins() {
  Scenario scenario;
  scenario.cluster.topology = true;
  scenario.cluster.later = 3;
  scenario.duration = 40'000;
  return scenario;
}

}  // namespace

TEST_CASE("acknowledging before the sync loses words when all lose power") {
  Scenario scenario;
  scenario.climate.blackout = 1;
  MustBreak(GENERATE(Rule::kWordLost, Rule::kDeleteUndone), scenario,
            [](Flaws* flaws) { flaws->forgetful_disk = true; });
}

TEST_CASE("without read repair, hints and anti-entropy replicas stay different") {
  Scenario scenario;
  scenario.climate.kill = 1;
  MustBreak(Rule::kReplicasDiffer, scenario, [](Flaws* flaws) { flaws->no_repair = true; });
}

TEST_CASE("where the last write to arrive wins, readers disagree and deletes are undone") {
  Scenario scenario;
  scenario.climate.links = 1;
  MustBreak(GENERATE(Rule::kReadersDisagree, Rule::kDeleteUndone), scenario,
            [](Flaws* flaws) { flaws->last_by_arrival = true; });
}

TEST_CASE("a clock that forgets what it gave gives versions twice") {
  Scenario scenario;
  scenario.climate.kill = 1;
  scenario.climate.jump = 1;
  MustBreak(Rule::kVersionTwice, scenario, [](Flaws* flaws) { flaws->no_ceiling = true; });
}

TEST_CASE("owners that serve requests of an older ring lose words to it") {
  Scenario scenario = Joins();
  // Some nodes do not hear that others have joined.
  scenario.cluster.replication_factor = 1;
  scenario.climate.deaf = 1;
  scenario.climate.pause_max = 15'000;
  MustBreak(Rule::kWordLost, scenario, [](Flaws* flaws) { flaws->no_fence = true; });
}

TEST_CASE("a partition that is streamed from one old owner lacks what that one lacked") {
  Scenario scenario = Joins();
  // A newcomer reads from any of the old owners, and what it lacks then is not mended.
  scenario.cluster.zones = 1;
  scenario.cluster.flaws.no_repair = true;
  scenario.climate.links = 1;
  scenario.climate.calm_max = 500;
  scenario.workload.words = 150;
  scenario.workload.deletes = 0;
  MustBreak(Rule::kWordLost, scenario, [](Flaws* flaws) { flaws->one_source = true; });
}

TEST_CASE("a write that does not wait for the holder of a read lease is missed by its searches") {
  Scenario scenario;
  scenario.workload.searches = 200;
  scenario.workload.think_max = 5;
  scenario.climate.cut = scenario.climate.mend = scenario.climate.kill = 1;
  scenario.climate.calm_max = 300;
  scenario.climate.down_max = 20;
  const auto flaw = GENERATE(&Flaws::hasty_grants, &Flaws::forgets_grants);
  MustBreak(Rule::kWordLost, scenario, [flaw](Flaws* flaws) { flaws->*flaw = true; });
}

TEST_CASE("a disk that is put back from an older copy, and counts as whole, loses words") {
  Scenario scenario;
  scenario.cluster.topology = true;
  // What a node has missed is not mended.
  scenario.cluster.flaws.no_repair = true;
  scenario.climate.links = 1;
  scenario.climate.rollback = 1;
  scenario.workload.words = 150;
  scenario.workload.deletes = 0;
  MustBreak(Rule::kWordLost, scenario, [](Flaws* flaws) { flaws->trusts_copies = true; });
}

}  // namespace trifecta::sim
