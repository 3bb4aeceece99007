// Clusters of one name, side by side or one after the other: a node alone gives way, several nodes
// never do, and who waits to join one that is gone turns to the next.
#include <set>

#include "daemon/topology/topology.h"
#include "tests/sim/topology_steps.h"
#include "tests/sim/topology_world.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::sim {
namespace {

const TopologyWorld::Options kSeveral{
    .partitions = 8, .copies = 3, .stream_most = 500, .several_clusters = true};

TEST_CASE("nodes that founded a cluster each before they were told of the others become one") {
  for (uint64_t seed = 1; seed <= test::Seeds(30); ++seed) {
    TopologyWorld world(seed, kSeveral);
    for (NodeIndex node = 0; node < 3; ++node) {
      world.Add({});
      world.Start(node);
      world.network().RunFor(1 + world.network().random()->Below(1'000));
      REQUIRE(world.ready(node));
    }
    std::vector<NodeIndex> order = {0, 1, 2};
    world.network().random()->Shuffle(&order);
    const bool common_seed = world.network().random()->Chance(500'000);
    for (const NodeIndex node : order) {
      world.Crash(node);
      world.SetSeeds(node, common_seed ? std::vector<NodeIndex>{1} : order);
      world.Start(node);
      world.network().RunFor(world.network().random()->Below(3'000));
    }
    INFO("seed " << seed);
    const bool settled = world.RunUntilSettled(UpTo(3));
    INFO(world.broken());
    REQUIRE(settled);
    CHECK(world.yields(0) + world.yields(1) + world.yields(2) >= 2);
  }
}

TEST_CASE("the only seed of all, with an empty disk, founds a cluster and gives it up for theirs") {
  TopologyWorld world(1, kSeveral);
  for (int i = 0; i < 3; ++i) world.Add({0});
  for (const NodeIndex node : {0, 1, 2}) world.Start(node);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  const net::NodeId cluster = world.Newest()->cluster_id;
  world.Crash(0);
  world.Wipe(0);
  world.Start(0);
  CHECK(world.network().RunUntilHolds(
      60'000, 100, [&] { return world.ready(0) && world.topology(0).cluster() == cluster; }));
  CHECK(world.yields(0) == 1);
  CHECK(world.yields(1) + world.yields(2) == 0);
}

TEST_CASE("a node that an operator had go on alone stays, whatever lost nodes come back or go") {
  for (uint64_t seed = 1; seed <= test::Seeds(10); ++seed) {
    INFO("seed " << seed);
    TopologyWorld world(seed, kSeveral);
    world.AddStarted(3);
    REQUIRE(world.RunUntilSettled(UpTo(3)));
    for (const NodeIndex node : {1, 2}) world.Crash(node);
    REQUIRE(world.Recover(0, {1, 2}));
    const net::NodeId cluster = world.topology(0).cluster();
    const auto goes_on = [&] {
      return world.ready(0) && world.topology(0).cluster() == cluster && world.yields(0) == 0;
    };
    // They are a majority of the ring that they know, for some seconds, and learn what happened.
    for (const NodeIndex node : {1, 2}) world.Start(node);
    const auto knows = [&](NodeIndex node) {
      const auto view = world.topology(node).View();
      return view && !view->given_up.empty();
    };
    const auto know = [&] { return knows(1) && knows(2); };
    CHECK(world.network().RunUntilHolds(60'000, 100, know));
    CHECK(goes_on());
    for (const NodeIndex node : {1, 2}) world.Crash(node);
    world.network().RunFor(60'000);
    CHECK(goes_on());
    // They join with empty folders.
    for (const NodeIndex node : {1, 2}) {
      world.Wipe(node);
      world.Start(node);
    }
    const bool settled = world.RunUntilSettled(UpTo(3));
    INFO(world.broken());
    REQUIRE(settled);
    CHECK(goes_on());
  }
}

TEST_CASE("a recovery right after the survivor's start is put off, not refused") {
  TopologyWorld world(1, kSeveral);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  const std::vector<net::NodeId> lost = {world.id(1), world.id(2)};
  const net::NodeId cluster = RandomId(world.network().random());
  const auto recover = [&] {
    return world.topology(0).Propose(replication::RecoverRequest{cluster, lost},
                                     world.network().now());
  };
  CHECK(recover().code() == StatusCode::kAlreadyInUse);
  for (const NodeIndex node : UpTo(3)) world.Crash(node);
  world.Start(0);
  REQUIRE(world.network().RunUntilHolds(60'000, 10, [&] { return world.ready(0); }));
  CHECK(recover().code() == StatusCode::kUnavailable);
  world.network().RunFor(6'000);
  CHECK(recover().ok());
}

TEST_CASE("a founder's folder from when it was alone gives nothing to its recovered cluster") {
  const bool hears_at_start = GENERATE(true, false);
  TopologyWorld world(1, kSeveral);
  world.Add({});
  world.Start(0);
  REQUIRE(world.RunUntilSettled({0}));
  const TopologyWorld::Disk alone = world.disk(0);
  for (const NodeIndex node : {1, 2}) {
    world.Add({0, 1, 2});
    world.Start(node);
  }
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  for (const NodeIndex node : {0, 2}) world.Crash(node);
  REQUIRE(world.Recover(1, {0, 2}));
  world.network().RunFor(10'000);

  if (!hears_at_start) world.network().Partition({{0}, {1}});
  world.PutBack(0, alone);
  world.SetSeeds(0, {0, 1, 2});
  world.Start(0);
  world.network().RunFor(20'000);
  world.network().MendAll();
  world.network().RunFor(20'000);
  CHECK(world.yields(0) == 0);
  CHECK(world.fatal(0).find("predates the joining of other nodes") != std::string::npos);
}

TEST_CASE("two clusters of several nodes go on side by side, and the nodes of both say so") {
  TopologyWorld world(1, kSeveral);
  for (const NodeIndex first : {0, 2}) {
    for (int i = 0; i < 2; ++i) world.Add({first});
    for (const NodeIndex node : {first, first + 1}) world.Start(node);
    REQUIRE(world.network().RunUntilHolds(
        60'000, 100, [&] { return world.ready(first) && world.ready(first + 1); }));
  }
  for (const NodeIndex node : UpTo(4)) {
    world.Crash(node);
    world.SetSeeds(node, {0, 2});
    world.Start(node);
  }
  world.network().RunFor(60'000);
  for (const NodeIndex node : UpTo(4)) {
    CHECK(world.ready(node));
    CHECK(world.yields(node) == 0);
    CHECK(world.Warned(node, "found another cluster named 'sample'"));
  }
  CHECK(world.topology(0).cluster() == world.topology(1).cluster());
  CHECK(world.topology(0).cluster() != world.topology(2).cluster());
  CHECK(world.broken().empty());
}

TEST_CASE("who waits to join a cluster whose nodes all start anew founds the next one with them") {
  for (uint64_t seed = 1; seed <= test::Seeds(30); ++seed) {
    TopologyWorld world(seed, kSeveral);
    world.AddStarted(3);
    REQUIRE(world.RunUntilSettled(UpTo(3)));
    const net::NodeId cluster = world.Newest()->cluster_id;
    // Each hears of the cluster as long as one of the old nodes runs.
    for (const NodeIndex node : UpTo(3)) {
      world.Crash(node);
      world.Wipe(node);
      world.Start(node);
      world.network().RunFor(world.network().random()->Below(3'000));
    }
    INFO("seed " << seed);
    INFO(world.topology(0).Waiting());
    REQUIRE(world.network().RunUntilHolds(
        120'000, 100, [&] { return world.ready(0) && world.ready(1) && world.ready(2); }));
    CHECK(world.topology(0).cluster() != cluster);
    CHECK(world.topology(0).cluster() == world.topology(1).cluster());
    CHECK(world.topology(0).cluster() == world.topology(2).cluster());
    CHECK(world.yields(0) + world.yields(1) + world.yields(2) == 0);
  }
}

TEST_CASE("who waits to join a cluster founds none while that is off, for however long") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  world.Crash(2);
  world.Wipe(2);
  world.Start(2);
  REQUIRE(world.network().RunUntilHolds(
      10'000, 1, [&] { return world.topology(2).cluster() == world.topology(0).cluster(); }));
  world.Crash(0);
  world.Crash(1);
  world.network().RunFor(300'000);
  CHECK_FALSE(world.ready(2));
  world.Start(0);
  world.network().RunFor(60'000);
  CHECK_FALSE(world.ready(2));
  world.Start(1);
  CHECK(world.RunUntilSettled(UpTo(3)));
}

TEST_CASE("who waits to join a cluster joins it as well once that was recovered under another id") {
  for (uint64_t seed = 1; seed <= test::Seeds(10); ++seed) {
    TopologyWorld world(seed, kQuick);
    world.AddStarted(5);
    REQUIRE(world.RunUntilSettled(UpTo(5)));
    for (const NodeIndex node : {2, 3, 4}) world.Crash(node);
    world.Add({0, 1});
    world.Start(5);
    world.network().RunFor(30'000);
    CHECK_FALSE(world.ready(5));
    REQUIRE(world.Recover(0, {2, 3, 4}));
    INFO("seed " << seed);
    const bool settled = world.RunUntilSettled({0, 1, 5});
    INFO(world.fatal(5) << world.broken());
    REQUIRE(settled);
  }
}

}  // namespace
}  // namespace trifecta::sim
