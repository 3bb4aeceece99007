// Search nodes that come, go and return.
#include "tests/sim/topology_steps.h"
#include "tests/sim/topology_world.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::sim {
namespace {

class SearchNodeWorld : public TopologyWorld {
 public:
  // The first nodes are settled replicas.
  SearchNodeWorld(uint64_t seed, NodeIndex replicas) : TopologyWorld(seed, kQuick) {
    for (const NodeIndex node : UpTo(replicas)) {
      Add({0});
      Start(node);
      Settle();
    }
  }

  NodeIndex StartSearchNode(const std::vector<NodeIndex>& seeds = {0}) {
    const NodeIndex node = Add(seeds);
    SetRole(node, net::Role::kSearch);
    Start(node);
    return node;
  }
  NodeIndex JoinSearchNode(const std::vector<NodeIndex>& seeds = {0}) {
    const NodeIndex node = StartSearchNode(seeds);
    Settle();
    return node;
  }
  void Settle(Millis limit = 30'000) {
    const bool settled = RunUntilSettled(UpTo(size()), limit);
    INFO(broken());
    REQUIRE(settled);
  }
  void Upgrade(NodeIndex node, net::ProtocolVersion protocol) {
    Crash(node);
    SetProtocol(node, protocol);
    Start(node);
  }
  void Request(NodeIndex at, const replication::OperatorRequest& request) {
    REQUIRE(topology(at).Propose(request, network().now()).ok());
    Pump(at);
  }
  bool Within(Millis limit, const std::function<bool()>& holds) {
    return network().RunUntilHolds(limit, 10, holds);
  }
  bool IsListed(NodeIndex node) const { return Newest()->Find(id(node)) != nullptr; }
};

TEST_CASE("six search nodes that start together join within seconds, and nothing moves") {
  for (uint64_t seed = 1; seed <= test::Seeds(10); ++seed) {
    CAPTURE(seed);
    SearchNodeWorld world(seed, seed % 2 == 0 ? 1 : 3);
    const net::RingPtr before = world.Newest();
    for (int i = 0; i < 6; ++i) world.StartSearchNode();
    world.Settle(5'000);
    CHECK(world.Newest()->epoch == before->epoch + 6);
    CHECK(world.Newest()->partitions == before->partitions);
    CHECK(net::VotersOf(*world.Newest()) == net::VotersOf(*before));
  }
}

TEST_CASE("search nodes among the seeds neither bootstrap a cluster nor prevent it") {
  SearchNodeWorld world(1, 0);
  world.StartSearchNode({0, 1});
  world.StartSearchNode({0, 1});
  world.network().RunFor(70'000);
  CHECK(world.Newest() == nullptr);
  for (int i = 0; i < 2; ++i) world.Start(world.Add({0, 1, 2, 3}));
  world.Settle();
  CHECK(world.Newest()->CountReplicas() == 2);
}

TEST_CASE("a search node joins while partitions are moving") {
  SearchNodeWorld world(1, 3);
  world.Start(world.Add({0}));
  REQUIRE(RunUntilStep(&world, net::MoveStep::kStreaming));
  world.Crash(3);
  const NodeIndex search = world.StartSearchNode();
  CHECK(world.Within(5'000, [&] { return world.ready(search); }));
  CHECK(world.Newest()->change);
  world.Start(3);
  world.Settle();
}

TEST_CASE("an unreachable search node holds back no restart, upgrade or join") {
  SearchNodeWorld world(1, 1);
  const NodeIndex search = world.JoinSearchNode();
  world.Add({0});
  world.network().Partition({{0, 2}, {search}});
  world.Upgrade(0, net::kProtocolVersion + 1);
  CHECK(world.Within(100, [&] { return world.ready(0); }));
  CHECK(world.Within(10'000, [&] { return world.Newest()->protocol > net::kProtocolVersion; }));
  world.Upgrade(2, net::kProtocolVersion + 1);
  CHECK(world.Within(20'000, [&] { return world.ready(2); }));
  CHECK(world.IsListed(search));
}

TEST_CASE("a search node that is down for long is dropped, and returns as the same member") {
  for (uint64_t seed = 1; seed <= test::Seeds(12); ++seed) {
    CAPTURE(seed);
    const NodeIndex replicas = seed % 3 + 1;
    const bool restarts = seed % 2 == 0;
    SearchNodeWorld world(seed, replicas);
    const NodeIndex search = world.JoinSearchNode();
    const net::RingPtr before = world.Newest();
    for (const NodeIndex node : UpTo(replicas)) {
      world.network().Cut(node, search);
      world.network().Cut(search, node);
    }
    world.network().RunFor(kQuick.search_node_patience);
    CHECK(world.IsListed(search));
    REQUIRE(world.RunUntilSettled(UpTo(replicas), 40'000));
    // Restarted replicas have never heard of it.
    if (seed > 6) {
      for (const NodeIndex node : UpTo(replicas)) world.Upgrade(node, net::kProtocolVersion);
      world.network().RunFor(5'000);
    }
    world.network().MendAll();
    if (restarts) world.Upgrade(search, net::kProtocolVersion);
    world.Settle(10'000);
    CHECK(world.Newest()->members == before->members);
    CHECK(world.yields(search) == 0);
  }
}

TEST_CASE("a search node that was cut off does not make the replicas give each other up") {
  for (uint64_t seed = 1; seed <= test::Seeds(5); ++seed) {
    SearchNodeWorld world(seed, 3);
    const NodeIndex search = world.JoinSearchNode();
    world.network().Partition({{0, 1, 2}, {search}});
    REQUIRE(
        world.Within(200'000, [&] { return world.topology(search).members().live_count() == 1; }));
    world.network().MendAll();
    world.network().RunFor(10'000);
    for (const NodeIndex node : UpTo(3)) {
      for (const NodeIndex other : UpTo(3))
        CHECK_FALSE(world.Warned(node, TopologyWorld::AddressOf(other) + " is down"));
    }
  }
}

TEST_CASE("a new node at the address of a search node displaces it") {
  for (const net::Role role : {net::Role::kSearch, net::Role::kReplica}) {
    SearchNodeWorld world(1, 3);
    const NodeIndex node = world.JoinSearchNode();
    world.Crash(node);
    world.Wipe(node);
    world.SetRole(node, role);
    world.Start(node);
    world.Settle();
    CHECK(world.Newest()->members.size() == 4);
  }
}

TEST_CASE("a decommissioned search node exits, and the ring forgets it later") {
  for (const NodeIndex asked : {0, 3}) {
    SearchNodeWorld world(1, 3);
    const NodeIndex search = world.JoinSearchNode();
    world.Request(asked, replication::LeaveRequest{world.id(search)});
    REQUIRE(world.Within(2'000, [&] { return world.left(search); }));
    CHECK(world.left_status(search).ok());
    world.Crash(search);
    CHECK(world.Within(100'000, [&] { return !world.IsListed(search); }));
    world.Start(search);
    CHECK(world.fatal(search).find("was decommissioned") != std::string::npos);
  }
}

TEST_CASE("after a recovery a search node starts over, even if its seed was lost") {
  SearchNodeWorld world(1, 3);
  const NodeIndex search = world.JoinSearchNode();
  for (const NodeIndex node : UpTo(2)) world.Crash(node);
  REQUIRE(world.Recover(2, {0, 1}));
  CHECK(world.RunUntilSettled({2, search}));
  CHECK(world.yields(search) == 1);
}

TEST_CASE("neither a search node nor its only replica counts as rolled back") {
  for (const NodeIndex restored : UpTo(2)) {
    SearchNodeWorld world(1, 1);
    world.JoinSearchNode();
    const TopologyWorld::Disk snapshot = world.disk(restored);
    world.SetLogFrames(restored, 1'000);
    world.network().RunFor(5'000);
    world.Crash(restored);
    world.PutBack(restored, snapshot);
    world.Start(restored);
    world.network().RunFor(5'000);
    world.Settle();
    CHECK(world.older_copies(restored) == 0);
  }
}

TEST_CASE("a rolled-back replica votes again while a search node is down") {
  SearchNodeWorld world(1, 2);
  world.Crash(world.JoinSearchNode());
  const TopologyWorld::Disk snapshot = world.disk(1);
  world.SetLogFrames(1, 1'000);
  world.network().RunFor(5'000);
  world.Crash(1);
  world.PutBack(1, snapshot);
  world.Start(1);
  CHECK(world.Within(20'000, [&] { return world.topology(1).votes(); }));
  CHECK(world.older_copies(1) == 1);
}

}  // namespace
}  // namespace trifecta::sim
