// Clusters whose nodes are upgraded one after the other, to releases that speak a later version.
#include <set>
#include <string_view>

#include "storage/base/text.h"
#include "tests/sim/topology_steps.h"
#include "tests/sim/topology_world.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::sim {
namespace {

constexpr net::ProtocolVersion kOld = net::kProtocolVersion, kNext = kOld + 1,
                               kAfterNext = kOld + 2;

void Restart(TopologyWorld* world, NodeIndex node, net::ProtocolVersion protocol) {
  world->Crash(node);
  world->SetProtocol(node, protocol);
  world->Start(node);
}

bool Says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

bool RunUntilSpoken(TopologyWorld* world, net::ProtocolVersion protocol) {
  return world->network().RunUntilHolds(60'000, 100,
                                        [&] { return world->Newest()->protocol == protocol; });
}

// Three settled nodes of an earlier release.
void StartAt(TopologyWorld* world, net::ProtocolVersion protocol) {
  for (const NodeIndex node : UpTo(3)) {
    world->Add({0, 1, 2});
    world->SetProtocol(node, protocol);
  }
  for (const NodeIndex node : UpTo(3)) world->Start(node);
  REQUIRE(world->RunUntilSettled(UpTo(3)));
}

// Stops these nodes, and then starts them with today's release.
void UpgradeTogether(TopologyWorld* world, const std::set<NodeIndex>& nodes) {
  for (const NodeIndex node : nodes) world->Crash(node);
  for (const NodeIndex node : nodes) {
    world->SetProtocol(node, net::kProtocolVersion);
    world->Start(node);
  }
}

TEST_CASE("a cluster speaks the next version once all nodes can, and not before") {
  for (uint64_t seed = 1; seed <= test::Seeds(20); ++seed) {
    TopologyWorld world(seed, kQuick);
    world.AddStarted(4);
    REQUIRE(world.RunUntilSettled(UpTo(4)));
    INFO("seed " << seed);
    for (const NodeIndex node : UpTo(4)) {
      REQUIRE(world.Newest()->protocol == kOld);
      Restart(&world, node, kNext);
      world.network().RunFor(10'000);
      REQUIRE(world.ready(node));
    }
    REQUIRE(RunUntilSpoken(&world, kNext));
    REQUIRE(world.RunUntilSettled(UpTo(4)));
    REQUIRE(world.Newest()->protocol == kNext);
  }
}

TEST_CASE("a switch of the protocol renews the fence of every partition") {
  TopologyWorld world(1, kQuick);
  StartAt(&world, net::kProtocolVersion - 1);
  const net::RingPtr before = world.Newest();
  REQUIRE(before->protocol < net::kProtocolVersion);
  for (const NodeIndex node : UpTo(3)) Restart(&world, node, net::kProtocolVersion);
  REQUIRE(RunUntilSpoken(&world, net::kProtocolVersion));
  for (const net::Partition& partition : world.Newest()->partitions) {
    CHECK(partition.changed > before->epoch);
  }
}

TEST_CASE("a member that is away keeps its cluster at the version that it may come back with") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  world.Crash(2);
  for (const NodeIndex node : {0, 1}) Restart(&world, node, kNext);
  world.network().RunFor(60'000);
  CHECK(world.Newest()->protocol == kOld);
  world.Start(2);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  SECTION("until it is upgraded, too") {
    Restart(&world, 2, kNext);
    CHECK(RunUntilSpoken(&world, kNext));
  }
  SECTION("so that the others can go back") {
    Restart(&world, 0, kOld);
    world.network().RunFor(10'000);
    CHECK(world.ready(0));
    CHECK(world.fatal(0).empty());
  }
}

TEST_CASE("a stopped cluster skips releases, and switches once its dead node is back or replaced") {
  const uint64_t seed = GENERATE(1, 2, 3);
  const auto latest = static_cast<net::ProtocolVersion>(kOld + 1 + seed);
  TopologyWorld world(seed, kQuick);
  world.AddStarted(3);
  std::set<NodeIndex> members = UpTo(3);
  REQUIRE(world.RunUntilSettled(members));
  for (const NodeIndex node : members) world.Crash(node);
  const auto start = [&world](NodeIndex node, net::ProtocolVersion protocol) {
    world.SetProtocol(node, protocol);
    world.Start(node);
    world.network().RunFor(30'000);
    return world.ready(node);
  };
  for (const NodeIndex node : {0, 1}) REQUIRE(start(node, latest));

  SECTION("it returns late") { world.network().RunFor(60'000); }
  SECTION("it is replaced") { world.Wipe(2); }
  SECTION("it first returns with its old release, and is refused") {
    CHECK_FALSE(start(2, kOld));
    CHECK(Says(world.fatal(2), "is too old for the cluster of 10.0.0."));
    CHECK(world.Warned(0, "is too old for this cluster"));
    world.Crash(2);
  }
  SECTION("a node joins first, but not with the old release") {
    members.insert(world.Add({0, 1}));
    CHECK_FALSE(start(3, kOld));
    CHECK(Says(world.fatal(3), "is too old for the cluster of 10.0.0."));
    world.Crash(3);
    start(3, latest);
    CHECK(world.Newest()->Find(world.id(3)) != nullptr);
  }
  CHECK(world.Newest()->protocol == kOld);
  start(2, latest);
  CHECK(RunUntilSpoken(&world, latest));
  CHECK(world.RunUntilSettled(members));
  CHECK(world.broken().empty());
}

TEST_CASE("an old ring reaches the floor before its nodes are ready, though a member is dead") {
  const auto old = GENERATE(as<net::ProtocolVersion>(), 1, 2, 3, 4, 5, 6);
  TopologyWorld world(GENERATE(as<uint64_t>(), 1, 2, 3), kQuick);
  StartAt(&world, old);
  world.Crash(0);
  UpgradeTogether(&world, {1, 2});
  REQUIRE(world.network().RunUntilHolds(60'000, 1, [&] { return world.ready(1); }));
  CHECK(world.topology(1).ring()->protocol == net::kProtocolFloor);
  world.Start(0);
  world.network().RunFor(60'000);
  CHECK(Says(world.fatal(0), "is too old"));
  CHECK(world.Newest()->protocol == net::kProtocolFloor);
  UpgradeTogether(&world, {0});
  CHECK(RunUntilSpoken(&world, net::kProtocolVersion));
  CHECK(world.broken().empty());
}

TEST_CASE("one upgraded node raises an old ring to the floor, also beside the previous release") {
  TopologyWorld world(GENERATE(as<uint64_t>(), 1, 2, 3), kQuick);
  StartAt(&world, net::kProtocolFloor - 1);
  for (const NodeIndex node : UpTo(3)) world.Crash(node);
  for (const NodeIndex node : {1, 2}) {
    world.SetProtocol(node, net::kProtocolFloor);
    world.Start(node);
  }
  world.network().RunFor(30'000);
  REQUIRE(world.Newest()->protocol == net::kProtocolFloor - 1);
  const NodeIndex upgraded = GENERATE(1, 2);
  UpgradeTogether(&world, {upgraded});
  REQUIRE(world.network().RunUntilHolds(60'000, 1, [&] { return world.ready(upgraded); }));
  CHECK(world.topology(upgraded).ring()->protocol == net::kProtocolFloor);
  CHECK(world.broken().empty());
}

TEST_CASE("an upgraded minority is ready, and keeps its old ring until it is recovered") {
  const auto old = GENERATE(as<net::ProtocolVersion>(), 1, 2, 3, 4, 5, 6);
  TopologyWorld world(1, kQuick);
  StartAt(&world, old);
  for (const NodeIndex node : {0, 1}) world.Crash(node);
  UpgradeTogether(&world, {2});
  world.network().RunFor(15'000);
  CHECK(world.ready(2));
  CHECK(world.Newest()->protocol == old);
  REQUIRE(world.Recover(2, {0, 1}));
  CHECK(RunUntilSpoken(&world, net::kProtocolVersion));
}

TEST_CASE("a member that was cut off with an old release counts as down until it is upgraded") {
  TopologyWorld world(1, kQuick);
  StartAt(&world, GENERATE(as<net::ProtocolVersion>(), 2, 6));
  world.network().Partition({{1, 2}});
  UpgradeTogether(&world, {1, 2});
  REQUIRE(RunUntilSpoken(&world, net::kProtocolFloor));
  world.network().MendAll();
  world.network().RunFor(60'000);
  const net::NodeNumber old = world.Newest()->Find(world.id(0))->number;
  REQUIRE(net::IsLive(world.topology(1).members().Find(world.id(0))->record.liveness));
  CHECK_FALSE(world.topology(1).View()->IsLive(old));
  CHECK(world.Newest()->protocol == net::kProtocolFloor);
  UpgradeTogether(&world, {0});
  CHECK(RunUntilSpoken(&world, net::kProtocolVersion));
  CHECK(world.topology(1).View()->IsLive(old));
  CHECK(world.broken().empty());
}

TEST_CASE("an old ring reaches the floor without waiting for a join, which then completes") {
  using enum net::MoveStep;
  TopologyWorld world(GENERATE(as<uint64_t>(), 1, 2, 3), kQuick);
  const auto old = GENERATE(as<net::ProtocolVersion>(), 2, 6);
  StartAt(&world, old);
  world.SetProtocol(world.Add({0, 1, 2}), old);
  world.Start(3);
  REQUIRE(RunUntilStep(&world, GENERATE(kPlanned, kWriteBothReadOld, kStreaming)));
  world.Crash(3);
  UpgradeTogether(&world, UpTo(3));
  REQUIRE(world.network().RunUntilHolds(
      60'000, 1, [&] { return world.Newest()->protocol == net::kProtocolFloor; }));
  CHECK(world.Newest()->change.has_value());
  world.SetProtocol(3, net::kProtocolVersion);
  world.Start(3);
  CHECK(RunUntilSpoken(&world, net::kProtocolVersion));
  CHECK(world.RunUntilSettled(UpTo(4)));
  CHECK(world.broken().empty());
}

TEST_CASE("a node two releases ahead of a cluster is refused, and both sides say why") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  SECTION("a new one") {
    world.Add({0, 1, 2});
    world.SetProtocol(3, kAfterNext);
    world.Start(3);
    world.network().RunFor(3'000);
    INFO(world.fatal(3));
    CHECK(Says(world.fatal(3), StrCat("this node (Trifecta 0.", kAfterNext,
                                      ".0) is too new for the cluster of 10.0.0.")));
    CHECK(world.Warned(0, StrCat("the node at 10.0.0.4:8000 (Trifecta 0.", kAfterNext,
                                 ".0) is too new for this cluster")));
  }
  SECTION("a member that skips a release") {
    Restart(&world, 2, kAfterNext);
    world.network().RunFor(3'000);
    CHECK(Says(world.fatal(2), "is too new for the cluster of 10.0.0."));
    CHECK(Says(world.fatal(2), "stop all nodes and upgrade them together"));
    CHECK(world.Warned(0, "is too new for this cluster"));
    Restart(&world, 2, GENERATE(kOld, kNext));
  }
  SECTION("a new one whose seed is only one release behind it") {
    Restart(&world, 0, kNext);
    world.network().RunFor(10'000);
    world.Add({0});
    world.SetProtocol(3, kAfterNext);
    world.Start(3);
    world.network().RunFor(10'000);
    CHECK(Says(world.fatal(3), "is too new for the cluster of 10.0.0."));
  }
  world.network().RunFor(10'000);
  CHECK(world.RunUntilSettled(UpTo(3)));
}

TEST_CASE("a node that is older than what its cluster speaks is refused, and both sides say why") {
  TopologyWorld world(1, kQuick);
  const TopologyWorld::Disk before = [&world] {
    world.AddStarted(3);
    REQUIRE(world.RunUntilSettled(UpTo(3)));
    return world.disk(2);
  }();
  for (const NodeIndex node : UpTo(3)) Restart(&world, node, kNext);
  REQUIRE(RunUntilSpoken(&world, kNext));
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  const std::string told =
      StrCat("this node (Trifecta 0.", kOld, ".0) is too old for the cluster of 10.0.0.");
  SECTION("a new one") {
    world.Add({0, 1, 2});
    world.Start(3);
    world.network().RunFor(3'000);
    CHECK(Says(world.fatal(3), told));
    CHECK(world.Warned(0, StrCat("the node at 10.0.0.4:8000 (Trifecta 0.", kOld,
                                 ".0) is too old for this cluster")));
  }
  SECTION("a member that goes back") {
    Restart(&world, 2, kOld);
    CHECK(Says(world.fatal(2), "this node is too old for the cluster of this ring"));
  }
  SECTION("a member that goes back, data folder and all") {
    world.Crash(2);
    world.PutBack(2, before);
    Restart(&world, 2, kOld);
    world.network().RunFor(10'000);
    CHECK(Says(world.fatal(2), told));
  }
}

TEST_CASE("an old node that joins as the last member is upgraded is let in or refused") {
  unsigned refused = 0;
  for (uint64_t seed = 1; seed <= test::Seeds(100); ++seed) {
    TopologyWorld world(seed, kQuick);
    world.AddStarted(3);
    REQUIRE(world.RunUntilSettled(UpTo(3)));
    for (const NodeIndex node : UpTo(3)) Restart(&world, node, kNext);
    world.Add({0, 1, 2});
    world.network().RunFor(world.network().random()->Below(4'000));
    world.Start(3);
    INFO("seed " << seed);
    REQUIRE(world.network().RunUntilHolds(
        60'000, 10, [&] { return world.ready(3) || !world.fatal(3).empty(); }));
    REQUIRE(world.ready(3) == world.fatal(3).empty());
    REQUIRE(world.Newest()->protocol == (world.ready(3) ? kOld : kNext));
    REQUIRE(world.RunUntilSettled(world.ready(3) ? UpTo(4) : UpTo(3)));
    refused += !world.ready(3);
  }
  CHECK(refused > 0);
  CHECK(refused < test::Seeds(100));
}

}  // namespace
}  // namespace trifecta::sim
