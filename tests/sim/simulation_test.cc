// Whole clusters in all weathers: many seeds, each a history that is judged. `./dev sim N` runs
// more of them; TRIFECTA_SIM_SEED=S one of them again.
#include "tests/sim/simulation.h"

#include <algorithm>
#include <cstdio>
#include <functional>
#include <map>
#include <string>

#include "storage/base/text.h"
#include "tests/net/membership/quick_options.h"
#include "tests/sim/late_messages.h"
#include "tests/support/catch.h"

namespace trifecta::sim {
namespace {

// For people: what happened with this seed, and how to see it again.
std::string Report(uint64_t seed, const Verdict& verdict) {
  return StrCat("seed ", seed, ", to be seen again with TRIFECTA_SIM_SEED=", seed, "\n",
                ToText(verdict.violations), "weather:\n", verdict.log);
}

// What happened in all seeds.
struct Events {
  size_t left = 0;       // nodes
  size_t rollbacks = 0;  // disks that were put back from older copies
  size_t forgot = 0;     // seeds in which deletions were forgotten
  size_t merged = 0;     // seeds in which partitions were merged
  size_t later_pages = 0, from_mirrors = 0;
  std::map<Verb, size_t> in_collections;
};

// All seeds of the scenarios that `draw` makes are good.
Events MustBeGood(uint64_t count, const std::function<Scenario(Random*)>& draw) {
  const Seeds seeds = SeedsOr(count);
  size_t operations = 0, acknowledged = 0;
  Events events;
  Millis healed_after = 0;
  for (uint64_t seed = seeds.first; seed < seeds.first + seeds.count; ++seed) {
    Random random(seed);
    Scenario scenario = draw(&random);
    // A reader that takes a short page for the last one then loses entries.
    if (seed % 3 == 0) scenario.cluster.page_bytes = 64;
    const Verdict verdict = Simulate(seed, scenario);
    INFO(Report(seed, verdict));
    REQUIRE(verdict.violations.empty());
    operations += verdict.operations;
    acknowledged += verdict.acknowledged;
    events.left += verdict.left;
    events.later_pages += verdict.later_pages;
    events.from_mirrors += verdict.from_mirrors;
    events.rollbacks += verdict.rollbacks;
    events.forgot += verdict.horizon > 0;
    events.merged += verdict.merges > 0;
    for (const auto& [verb, acknowledged_of_verb] : verdict.in_collections) {
      events.in_collections[verb] += acknowledged_of_verb;
    }
    healed_after = std::max(healed_after, verdict.healed_after);
  }
  // Else nothing was tried.
  CHECK(acknowledged > operations / 10);
  std::printf("%llu seeds: %zu operations, %zu acknowledged; equal after %llu ms at most\n",
              static_cast<unsigned long long>(seeds.count), operations, acknowledged,
              static_cast<unsigned long long>(healed_after));
  if (!events.in_collections.empty()) {
    std::printf(
        "acknowledged in collections: %zu puts, %zu blocks, %zu inserts, %zu searches, %zu drops, "
        "%zu publishes\n",
        events.in_collections[Verb::kPut], events.in_collections[Verb::kBlock],
        events.in_collections[Verb::kInsert], events.in_collections[Verb::kSearch],
        events.in_collections[Verb::kDrop], events.in_collections[Verb::kPublish]);
  }
  return events;
}

Scenario InAnyWeather(Scenario scenario, Random* random) {
  scenario.climate = RandomClimate(random);
  return scenario;
}

// Nodes that find each other; `later` more join, and then so many leave.
Scenario Growing(size_t later, size_t leaves) {
  Scenario scenario;
  scenario.cluster.topology = true;
  scenario.cluster.later = later;
  scenario.leaves = leaves;
  scenario.duration = 30'000 + 10'000 * (later + leaves);
  return scenario;
}

SimNodePace AnyPace(Random* random) {
  SimNodePace pace;
  pace.serve_max = random->Below(10);
  pace.reply_max = random->Below(3) == 0 ? random->Below(200) : random->Below(10);
  pace.checkpoint_max = 500 + random->Below(20'000);
  pace.view_max = random->Below(3) == 0 ? random->Below(1'000) : random->Below(30);
  pace.fill_max = random->Below(10'000);
  return pace;
}

Workload AnyWorkload(Random* random) {
  Workload workload;
  workload.words = 5 + random->Below(100);
  workload.adds = 10 + random->Below(40);
  workload.deletes = random->Below(30);
  workload.lookups = 5 + random->Below(40);
  workload.searches = random->Below(30);
  workload.counts = random->Below(10);
  workload.one_per_million = random->Below(3) == 0 ? random->Below(200'000) : 0;
  workload.all_per_million = random->Below(3) == 0 ? random->Below(200'000) : 0;
  workload.bulk_per_million = random->Below(300'000);
  workload.think_max = random->Below(100);
  return workload;
}

// What one copy alone has acknowledged may go with it. And a node whose disk is full learns of no
// new ring, so that what it reads by itself may be older than what all owners have acknowledged.
Workload ByQuorum(Workload workload = {}) {
  workload.one_per_million = workload.all_per_million = 0;
  return workload;
}

// Any number of nodes, copies, zones, partitions; slow disks and fast ones.
Scenario Any(Random* random) {
  Scenario scenario;
  ClusterOptions& cluster = scenario.cluster;
  cluster.topology = random->Below(4) != 0;
  cluster.nodes = 1 + random->Below(6);
  cluster.zones = 1 + random->Below(4);
  cluster.replication_factor = static_cast<unsigned>(1 + random->Below(5));
  cluster.partitions = 8u << random->Below(4);
  cluster.k_factor = static_cast<unsigned>(1 + random->Below(3));
  cluster.pace = AnyPace(random);
  if (random->Below(3) == 0) cluster.detector = net::kQuickOptions;
  if (cluster.topology) {
    cluster.later = random->Below(4);
    scenario.leaves = random->Below(3) == 0 ? random->Below(3) : 0;
  }
  // Nodes join one after the other.
  scenario.heal_max += 20'000 * (cluster.topology ? cluster.nodes + cluster.later : 0);
  scenario.clients = 1 + random->Below(8);
  scenario.duration = 10'000 + random->Below(60'000);
  scenario.workload = AnyWorkload(random);
  scenario.climate = RandomClimate(random);
  if (random->Below(4) == 0) {
    scenario.climate.rollback = scenario.climate.sum() / 4 + 1;
    scenario.workload = ByQuorum(scenario.workload);
  }
  return scenario;
}

// Adds clients of named collections. Half of the seeds have good clocks, for the strict checks.
Scenario WithCollections(Scenario scenario, Random* random) {
  scenario.clients = 1 + random->Below(2);
  scenario.workload.think_max += 100;
  scenario.collections.clients = 2 + random->Below(3);
  scenario.collections.drops = random->Below(6);
  scenario.collections.publishes = random->Below(20);
  scenario.heal_max += 60'000;
  if (random->Below(2) == 0) scenario.climate.jump = scenario.climate.drift = 0;
  return scenario;
}

// Any cluster and weather; in some, nodes also die for good or files are corrupted.
Scenario AllFaultsMixed(Random* random) {
  if (random->Below(4) != 0) {
    Scenario scenario = WithCollections(Any(random), random);
    scenario.duration = 10'000 + random->Below(20'000);
    return scenario;
  }
  Scenario scenario = InAnyWeather(Growing(random->Below(2), random->Below(2)), random);
  scenario.duration = 25'000;
  scenario.cluster.nodes = 5;
  scenario.heal_max = 240'000;
  scenario.workload = ByQuorum();
  if (random->Below(2) == 0) {
    scenario.deaths = 1;
  } else {
    scenario.cluster.pace.checkpoint_max = 2'000;
    scenario.climate.damage = scenario.climate.sum() / 4 + 1;
  }
  return WithCollections(scenario, random);
}

// The same with items in several partitions. A topology splits the collection by itself.
Scenario ItemsWithAllFaultsMixed(Random* random) {
  Scenario scenario = AllFaultsMixed(random);
  for (const char* id : {"a", "race", "trail", "w"}) {
    scenario.cluster.splits.push_back(LeadOfWords(kItemsCollection, 0) + id);
  }
  CollectionWorkload& workload = scenario.collections;
  workload.items = true;
  workload.lookups = 10;
  workload.insert_races = workload.block_races = 2;
  if (random->Below(4) != 0) workload.drops = workload.publishes = 0;
  return scenario;
}

}  // namespace

TEST_CASE("three nodes on a fixed ring keep their word in every weather", "[seeds]") {
  MustBeGood(100, [](Random* random) { return InAnyWeather({}, random); });
}

TEST_CASE("three nodes that find each other keep their word in every weather", "[seeds]") {
  MustBeGood(50, [](Random* random) { return InAnyWeather(Growing(0, 0), random); });
}

TEST_CASE("nodes join while words are written and read, in every weather", "[seeds]") {
  MustBeGood(40, [](Random* random) { return InAnyWeather(Growing(2, 0), random); });
}

TEST_CASE("nodes join and leave while words are written and read, in every weather", "[seeds]") {
  MustBeGood(40, [](Random* random) { return InAnyWeather(Growing(2, 2), random); });
}

TEST_CASE("nodes are decommissioned one after the other, and nobody notices", "[seeds]") {
  const Events events = MustBeGood(30, [](Random* random) {
    Scenario scenario = Growing(0, 3);
    scenario.cluster.nodes = 4 + random->Below(3);
    scenario.cluster.zones = 2 + random->Below(3);
    scenario.workload = AnyWorkload(random);
    return scenario;
  });
  CHECK(events.left >= SeedsOr(30).count / 2);
}

TEST_CASE("nodes that die for good are removed, in every weather", "[seeds]") {
  const Events events = MustBeGood(30, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(0, 0), random);
    scenario.cluster.nodes = 5 + random->Below(3);
    scenario.deaths = 1 + random->Below(2);
    scenario.duration = 60'000;
    scenario.heal_max = 120'000;
    return scenario;
  });
  CHECK(events.left >= SeedsOr(30).count / 2);
}

TEST_CASE("nodes leave while others die for good and are removed, in every weather", "[seeds]") {
  const Events events = MustBeGood(30, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(0, 2), random);
    scenario.cluster.nodes = 6 + random->Below(3);
    scenario.leave_from = 10;
    scenario.deaths = 1 + random->Below(2);
    scenario.duration = 80'000;
    scenario.heal_max = 240'000;
    return scenario;
  });
  CHECK(events.left >= SeedsOr(30).count / 2);
}

TEST_CASE("clusters of any shape keep their word in every weather", "[seeds]") {
  MustBeGood(50, Any);
}

TEST_CASE("a node gets back what it loses with a damaged file, in every weather", "[seeds]") {
  MustBeGood(50, [](Random* random) {
    Scenario scenario = InAnyWeather({}, random);
    scenario.cluster.nodes = 3 + random->Below(3);
    scenario.cluster.pace.checkpoint_max = 2'000;
    scenario.climate.damage = scenario.climate.sum() / 4 + 1;
    return scenario;
  });
}

TEST_CASE("disks put back from older copies lose nothing, in every weather", "[seeds]") {
  const Events events = MustBeGood(50, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(random->Below(2), random->Below(2)), random);
    scenario.cluster.nodes = 3 + random->Below(3);
    scenario.climate.rollback = scenario.climate.sum() / 3 + 1;
    if (random->Below(3) == 0) scenario.climate.damage = scenario.climate.rollback / 2;
    scenario.cluster.pace.checkpoint_max = 2'000;
    scenario.heal_max = 120'000;
    scenario.workload = ByQuorum();
    return scenario;
  });
  CHECK(events.rollbacks >= SeedsOr(50).count / 2);
}

TEST_CASE("disks are put back while nodes join, leave and die for good", "[seeds]") {
  MustBeGood(30, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(random->Below(3), random->Below(3)), random);
    scenario.cluster.nodes = 5 + random->Below(3);
    scenario.deaths = random->Below(3);
    scenario.climate.rollback = scenario.climate.sum() / 4 + 1;
    scenario.duration = 80'000;
    scenario.heal_max = 240'000;
    scenario.workload = ByQuorum();
    return scenario;
  });
}

TEST_CASE("deletions are forgotten, and what was deleted stays away, in every weather", "[seeds]") {
  const Events events = MustBeGood(20, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(random->Below(2), random->Below(2)), random);
    scenario.cluster.tombstone_grace = 40'000;
    scenario.cluster.pace.checkpoint_max = 3'000;
    scenario.climate.calm_max = 10'000;
    if (random->Below(2) == 0) scenario.climate.rollback = scenario.climate.sum() / 4 + 1;
    scenario.duration = 240'000;
    scenario.heal_max = 120'000;
    scenario.workload = ByQuorum();
    scenario.workload.deletes = 30;
    scenario.workload.think_max = 400;
    return scenario;
  });
  CHECK(events.forgot >= SeedsOr(20).count / 2);
}

TEST_CASE("partitions are divided and merged while words come and go, in every weather",
          "[seeds]") {
  const Events events = MustBeGood(30, [](Random* random) {
    Scenario scenario = InAnyWeather(Growing(random->Below(2), random->Below(2)), random);
    scenario.cluster.nodes = 3 + random->Below(3);
    scenario.cluster.tombstone_grace = 5'000;
    scenario.cluster.pace.checkpoint_max = 3'000;
    scenario.climate.calm_max = 10'000;
    scenario.duration = 120'000;
    scenario.heal_max = 120'000;
    scenario.workload = ByQuorum();
    scenario.workload.words = 60;
    scenario.workload.deletes = 30;
    scenario.workload.think_max = 400;
    return scenario;
  });
  CHECK(events.merged >= SeedsOr(30).count / 2);
}

TEST_CASE("collections, values, blocks and inserts hold with all faults mixed", "[seeds]") {
  Events events = MustBeGood(12, AllFaultsMixed);
  for (const Verb verb : {Verb::kPut, Verb::kBlock, Verb::kIncrement, Verb::kInsert, Verb::kSearch,
                          Verb::kCount, Verb::kDrop, Verb::kPublish}) {
    CAPTURE(static_cast<int>(verb));
    CHECK(events.in_collections[verb] >= SeedsOr(12).count / 4);
  }
}

TEST_CASE("contended updates have one order, with all faults mixed", "[seeds]") {
  Events events = MustBeGood(10, [](Random* random) {
    Scenario scenario = AllFaultsMixed(random);
    CollectionWorkload& workload = scenario.collections;
    workload.items = random->Below(2) == 0;
    workload.drops = workload.publishes = workload.counts = workload.searches = 0;
    workload.increments = workload.counter_races = 150;
    return scenario;
  });
  CHECK(events.in_collections[Verb::kCounter] > 0);
}

TEST_CASE("no failed write comes back, with late messages and a jumping clock", "[seeds]") {
  Events events = MustBeGood(20, [](Random* random) {
    Scenario scenario = WithLateMessages();
    scenario.cluster.later = random->Below(3) == 0 ? 1 + random->Below(2) : 0;
    scenario.climate.calm_max = 500 + random->Below(3'000);
    scenario.collections.items = random->Below(4) != 0;
    scenario.collections.drops = scenario.collections.publishes = random->Below(2);
    return scenario;
  });
  CHECK(events.in_collections[Verb::kCounter] > 0);
}

TEST_CASE("no abandoned write undoes a later one, with clients that fail over", "[seeds]") {
  Events events = MustBeGood(15, [](Random* random) {
    Scenario scenario = WithImpatientClients();
    scenario.cluster.later = random->Below(3) == 0 ? 1 : 0;
    scenario.climate.calm_max = 500 + random->Below(3'000);
    scenario.collections.items = random->Below(4) != 0;
    return scenario;
  });
  CHECK(events.in_collections[Verb::kPut] > 0);
}

TEST_CASE("searches of items equal a full scan, page by page, with all faults mixed", "[seeds]") {
  Events events = MustBeGood(10, ItemsWithAllFaultsMixed);
  CHECK(events.later_pages >= SeedsOr(10).count);
  for (const Verb verb : {Verb::kPut, Verb::kDelete, Verb::kIncrement, Verb::kSearch}) {
    CAPTURE(static_cast<int>(verb));
    CHECK(events.in_collections[verb] >= SeedsOr(10).count);
  }
}

TEST_CASE("blocks and collections outlive the tombstone horizon, in every weather", "[seeds]") {
  const Events events = MustBeGood(2, [](Random* random) {
    Scenario scenario = WithCollections(InAnyWeather(Growing(random->Below(2), 0), random), random);
    scenario.cluster.tombstone_grace = 60'000;
    scenario.climate.pause_max = std::min<Millis>(scenario.climate.pause_max, 4'000);
    scenario.collections.drops = scenario.collections.publishes = random->Below(2);
    scenario.climate.calm_max = 10'000;
    scenario.duration = 240'000;
    scenario.workload = ByQuorum();
    scenario.workload.think_max = 2'000;
    scenario.collections.think_max = 1'000;
    return scenario;
  });
  CHECK(events.forgot >= SeedsOr(2).count / 2);
}

Scenario WithMirrors(Random* random) {
  Scenario scenario = InAnyWeather(Growing(random->Below(3) / 2, 0), random);
  scenario.workload = ByQuorum();
  scenario.workload.words = 12;
  scenario.workload.searches = 60;
  scenario = WithCollections(scenario, random);
  scenario.duration = 20'000;
  scenario.come_by = 20;
  scenario.climate.calm_max += 2'000;
  ClusterOptions& cluster = scenario.cluster;
  cluster.partitions = 8;
  cluster.mirrors = {random->Below(4) == 0 ? "shop*" : "*"};
  cluster.max_staleness = random->Below(4) == 0 ? 0 : 400 + random->Below(2'000);
  cluster.journal_bytes = size_t{256} << random->Below(8);
  cluster.pace.fill_max = 50;
  CollectionWorkload& workload = scenario.collections;
  workload.items = random->Below(2) == 0;
  workload.searches = 200;
  workload.think_max = 200;
  workload.insert_races = workload.block_races = workload.counter_races = 2;
  if (const uint64_t loss = random->Below(4); loss == 0) {
    scenario.climate.rollback = scenario.climate.sum() + 1;
  } else if (loss == 1) {
    scenario.climate.damage = scenario.climate.sum() / 2 + 1;
    cluster.pace.checkpoint_max = 3'000;
  } else if (loss == 2) {
    // Updates and late messages need a longer grace than a seed lasts.
    cluster.tombstone_grace = 5'000;
    workload.clients = 0;
    scenario.duration = 40'000;
    scenario.climate.calm_max = 10'000;
  }
  return scenario;
}

TEST_CASE("rounds and mirrors keep searches exact or within their bound", "[seeds]") {
  const Events events = MustBeGood(20, WithMirrors);
  std::printf("%zu searches of mirrors, %zu rollbacks, %zu seeds with a horizon\n",
              events.from_mirrors, events.rollbacks, events.forgot);
  CHECK(events.from_mirrors >= SeedsOr(20).count);
}

TEST_CASE("a mirror is audited although the horizon keeps rising") {
  constexpr uint64_t kSeed = 907;  // its mirror keeps a weight version that the replicas forgot
  Random random(kSeed);
  const Verdict verdict = Simulate(kSeed, WithMirrors(&random));
  INFO(Report(kSeed, verdict));
  CHECK(verdict.horizon > 0);
  CHECK(verdict.violations.empty());
}

TEST_CASE("the same seed gives the same run of a whole cluster, another seed another one") {
  Random random(5);
  const Scenario scenario = WithCollections(InAnyWeather(Growing(1, 0), &random), &random);
  const Verdict first = Simulate(5, scenario), again = Simulate(5, scenario);
  CHECK(first.history == again.history);
  CHECK(first.operations == again.operations);
  CHECK(first.log == again.log);
  CHECK(Simulate(6, scenario).history != first.history);
}

}  // namespace trifecta::sim
