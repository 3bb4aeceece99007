// Data folders that were copied, moved or put back from an older copy while their cluster runs, and
// nodes that were away while its members changed.
#include <set>
#include <utility>
#include <vector>

#include "daemon/topology/topology.h"
#include "tests/sim/sim_cluster.h"
#include "tests/sim/sim_service.h"
#include "tests/sim/topology_steps.h"
#include "tests/sim/topology_world.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::sim {
namespace {

const TopologyWorld::Options kSmall{.partitions = 8, .copies = 3, .stream_most = 500};
const std::set<NodeIndex> kThree = {0, 1, 2};

TEST_CASE("a copy of a node that runs ends, and the cluster does not notice it") {
  TopologyWorld world(1, kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  const net::RingPtr ring = world.Newest();
  const NodeIndex copy = world.AddCopy(2, {0, 1, 2});
  SECTION("the original answers it") {}
  SECTION("only the members hear the original") {
    world.network().Cut(2, copy);
    world.network().Cut(copy, 2);
  }
  world.Start(copy);
  REQUIRE(world.network().RunUntilHolds(10'000, 10, [&] { return !world.fatal(copy).empty(); }));
  CHECK(world.fatal(copy).find("is already running at 10.0.0.3:8000") != std::string::npos);
  CHECK_FALSE(world.ready(copy));
  world.Crash(copy);
  world.network().RunFor(30'000);
  CHECK(world.fatal(2).empty());
  CHECK(*world.Newest() == *ring);
}

TEST_CASE("a node that gives the address of another one as its own is warned of there") {
  TopologyWorld world(1, {});
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled({0, 1, 2}));
  replication::TopologyMessage hello;
  hello.kind = replication::TopologyKind::kHello;
  hello.address = TopologyWorld::AddressOf(0);
  world.topology(0).Receive(net::ItemKind::kTopology, world.id(1),
                            replication::EncodeTopologyMessage(hello), world.network().now());
  world.Pump(0);
  CHECK(world.Warned(0, "advertises " + hello.address + ", which is this node's address"));
}

TEST_CASE("a data folder that was moved to a machine with another address goes on there") {
  TopologyWorld world(1, kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  world.Crash(2);
  const NodeIndex moved = world.AddCopy(2, {3, 4, 5});
  world.Start(moved);
  SECTION("the old machine refuses connections") {
    CHECK(world.network().RunUntilHolds(500, 10, [&] { return world.ready(moved); }));
  }
  SECTION("the other members have moved, too") {
    for (const NodeIndex node : {0, 1}) {
      world.Crash(node);
      world.Start(world.AddCopy(node, {3, 4, 5}));
    }
  }
  REQUIRE(world.network().RunUntilHolds(60'000, 100, [&] {
    const net::Member* member = world.Newest()->Find(world.id(moved));
    return member->address == TopologyWorld::AddressOf(moved);
  }));
  CHECK(world.ready(moved));
  CHECK(world.broken().empty());
}

TEST_CASE("of two processes with one id that have both begun, the one with the lower life ends") {
  TopologyWorld world(1, kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  const NodeIndex copy = world.AddCopy(2, {0, 1, 2});
  world.network().Partition({{0, 1, 2}, {copy}});
  world.Start(copy);
  world.network().RunFor(20'000);
  REQUIRE(world.ready(copy));  // nobody has told it
  world.network().MendAll();
  REQUIRE(world.network().RunUntilHolds(
      60'000, 10, [&] { return !world.fatal(copy).empty() || !world.fatal(2).empty(); }));
  const NodeIndex loser = world.fatal(2).empty() ? copy : 2;
  const NodeIndex winner = loser == 2 ? copy : 2;
  CHECK(world.topology(loser).members().Find(world.id(2))->record.incarnation <
        world.topology(winner).members().Find(world.id(2))->record.incarnation);
  world.Crash(loser);
  world.network().RunFor(60'000);
  CHECK(world.fatal(winner).empty());
  CHECK(world.topology(0).members().Find(world.id(2))->record.address ==
        TopologyWorld::AddressOf(winner));
}

void JoinAnother(TopologyWorld* world) {
  const NodeIndex fresh = world->Add({0, 1, 2});
  world->Start(fresh);
  std::set<NodeIndex> members = kThree;
  members.insert(fresh);
  REQUIRE(world->RunUntilSettled(members));
}

TEST_CASE("a node whose folder is put back from an older copy hears of it, and votes again") {
  TopologyWorld world(1, kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  const TopologyWorld::Disk copy = world.disk(2);
  JoinAnother(&world);
  world.network().RunFor(5'000);
  world.Crash(2);
  world.PutBack(2, copy);
  SECTION("the others run") {}
  SECTION("all start at once") {
    world.network().RunFor(70'000);  // until the others have written down what they know
    for (const NodeIndex node : {0, 1, 3}) world.Crash(node);
    for (const NodeIndex node : {0, 1, 3}) world.Start(node);
  }
  world.Start(2);
  REQUIRE(world.network().RunUntilHolds(20'000, 10, [&] { return world.ready(2); }));
  CHECK(world.older_copies(2) == 1);
  // By the copy's own ring there may have been no other copies of its words yet.
  CHECK(world.older_copy_ring(2)->Find(world.id(3)) != nullptr);
  REQUIRE(world.network().RunUntilHolds(20'000, 10, [&] { return world.topology(2).votes(); }));
  world.network().RunFor(5'000);

  // It is not told again of the same copy, but of the next one.
  world.Crash(2);
  world.Start(2);
  world.network().RunFor(5'000);
  CHECK(world.older_copies(2) == 1);
  world.Crash(2);
  world.PutBack(2, copy);
  world.Start(2);
  world.network().RunFor(5'000);
  CHECK(world.older_copies(2) == 2);
  CHECK(world.broken().empty());
}

TEST_CASE("an older copy is noticed that lacks only the write just before a kill") {
  TopologyWorld world(GENERATE(1, 2, 3), kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  world.network().RunFor(5'000);
  const TopologyWorld::Disk copy = world.disk(2);
  world.SetLogFrames(2, 1);
  SECTION("the others run on") { world.network().RunFor(1); }
  SECTION("the others are killed, too, once they have had the time to write a file") {
    world.network().RunFor(200);
    for (const NodeIndex node : {0, 1}) world.Crash(node);
    for (const NodeIndex node : {0, 1}) world.Start(node);
  }
  world.Crash(2);
  world.network().RunFor(100);
  world.PutBack(2, copy);
  world.Start(2);
  REQUIRE(world.network().RunUntilHolds(20'000, 10, [&] { return world.ready(2); }));
  CHECK(world.older_copies(2) == 1);
}

TEST_CASE("an older copy is noticed though it has stored much more before anybody could tell it") {
  TopologyWorld world(1, kSmall);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(kThree));
  const TopologyWorld::Disk copy = world.disk(2);
  world.SetLogFrames(2, 5);
  world.network().RunFor(5'000);
  world.Crash(2);
  const bool put_back = GENERATE(true, false);
  if (put_back) world.PutBack(2, copy);
  world.network().Partition({{0, 1}, {2}});
  world.Start(2);
  REQUIRE(world.network().RunUntilHolds(20'000, 10, [&] { return world.ready(2); }));
  world.SetLogFrames(2, 1'000);
  world.network().MendAll();
  world.network().RunFor(30'000);
  CHECK(world.older_copies(2) == put_back);
  // The others take its marks again.
  CHECK(world.topology(0).marks().Of(world.id(2)) == world.topology(2).Mark());
}

TEST_CASE("a member that has lost its ring says so, and founds no cluster of its own") {
  TopologyWorld world(1, kSmall);
  world.Start(world.Add({}));
  for (int i = 0; i < 2; ++i) world.Start(world.Add({0}));
  REQUIRE(world.RunUntilSettled(kThree));
  world.network().RunFor(5'000);
  world.Crash(0);
  world.LoseFile(0, net::RingRegister::kFileName);
  SECTION("without seeds") {}
  SECTION("with seeds and words") {
    world.SetSeeds(0, {1, 2});
    world.SetHasWords(0);
  }
  world.Start(0);
  CHECK(world.fatal(0).find("its 'ring' file is missing") != std::string::npos);
}

TEST_CASE("folders put back while nodes join and leave make no second ring of an epoch") {
  unsigned found = 0;
  for (uint64_t seed = 1; seed <= test::Seeds(40); ++seed) {
    TopologyWorld world(seed, kSmall);
    LinkFaults faults;
    faults.loss_per_million = 50'000;
    faults.delay_max = 30;
    faults.slow_per_million = 20'000;
    faults.slow_max = 2'000;
    world.network().SetFaults(faults);
    world.AddStarted(4);
    REQUIRE(world.RunUntilSettled(UpTo(4), 300'000));
    Random* random = world.network().random();
    for (int turn = 0; turn < 6; ++turn) {
      const NodeIndex node = random->Below(4);
      const TopologyWorld::Disk copy = world.disk(node);
      // A node joins, or one of those that have joined leaves.
      if (world.size() == 4 || random->Below(2) == 0) {
        world.Start(world.Add({0, 1, 2, 3}));
      } else {
        (void)world.topology(0).Propose(replication::LeaveRequest{world.id(world.size() - 1)},
                                        world.network().now());
        world.Pump(0);
      }
      world.network().RunFor(random->Below(20'000));
      world.Crash(node);
      world.PutBack(node, copy);
      world.Start(node);
      // One at a time has forgotten something.
      INFO("seed " << seed << ", turn " << turn << ", node " << node);
      const bool votes = world.network().RunUntilHolds(
          120'000, 10, [&] { return world.ready(node) && world.topology(node).votes(); });
      INFO(world.broken());
      REQUIRE(votes);
      REQUIRE(world.broken().empty());
    }
    for (NodeIndex node = 0; node < 4; ++node) found += world.older_copies(node);
  }
  CHECK(found > 2 * test::Seeds(40));
}

TEST_CASE("a folder from when the node was alone does not make a second cluster") {
  TopologyWorld world(1, kSmall);
  world.Add({0});
  world.Add({0});
  world.Start(0);
  REQUIRE(world.network().RunUntilHolds(60'000, 1, [&] { return world.ready(0); }));
  const TopologyWorld::Disk copy = world.disk(0);
  world.Start(1);
  REQUIRE(world.RunUntilSettled({0, 1}));
  world.Crash(0);
  world.PutBack(0, copy);
  SECTION("it asks its seeds") { world.SetSeeds(0, {0, 1}); }
  SECTION("it has none, and is asked") {}
  world.Start(0);
  CHECK(world.RunUntilSettled({0, 1}, 30'000));
  CHECK(world.older_copies(0) == 1);
  CHECK(world.fatal(0).empty());
}

// Nodes that start with the ring of a time when none of those that are alive now was a member.

void JoinOneAfterTheOther(TopologyWorld* world, NodeIndex count, std::set<NodeIndex>* members) {
  for (NodeIndex i = 0; i < count; ++i) {
    const NodeIndex node = world->Add({0, 1, 2});
    world->Start(node);
    members->insert(node);
    REQUIRE(world->RunUntilSettled(*members));
  }
}

void Remove(TopologyWorld* world, NodeIndex asked, NodeIndex node, std::set<NodeIndex>* members) {
  members->erase(node);
  REQUIRE(world->network().RunUntilHolds(60'000, 100, [&] {
    const bool begun =
        world->topology(asked)
            .Propose(replication::LeaveRequest{world->id(node)}, world->network().now())
            .ok();
    world->Pump(asked);
    return begun;
  }));
  REQUIRE(world->RunUntilSettled(*members));
}

TEST_CASE("a node that was away finds its cluster though only nodes that joined since are left") {
  for (uint64_t seed = 1; seed <= test::Seeds(10); ++seed) {
    TopologyWorld world(seed, kQuick);
    world.AddStarted(3);
    std::set<NodeIndex> members = UpTo(3);
    REQUIRE(world.RunUntilSettled(members));
    world.Crash(0);
    JoinOneAfterTheOther(&world, 2, &members);
    for (const NodeIndex node : {1, 2}) world.Crash(node);
    world.network().RunFor(world.network().random()->Below(60'000));
    world.Start(0);
    INFO("seed " << seed);
    // With it three of five members are there, and can agree.
    REQUIRE(world.RunUntilSettled(members));
    // The dead ones had two of three copies of some words.
    members = {0, 3, 4};
    REQUIRE(world.Recover(4, {1, 2}));
    REQUIRE(world.RunUntilSettled(members));
    CHECK(world.older_copies(0) == 0);
    CHECK(world.broken().empty());
  }
}

// Two of the first three nodes are a majority of the ring in their old folders.
TEST_CASE("two old folders do not go on by themselves beside the nodes that joined since") {
  for (uint64_t seed = 1; seed <= test::Seeds(20); ++seed) {
    TopologyWorld world(seed, kQuick);
    world.AddStarted(3);
    std::set<NodeIndex> members = UpTo(3);
    REQUIRE(world.RunUntilSettled(members));
    const std::vector<TopologyWorld::Disk> copies = {world.disk(0), world.disk(1)};
    JoinOneAfterTheOther(&world, 3, &members);
    Remove(&world, 0, 2, &members);
    for (const NodeIndex node : {0, 1}) world.SetLogFrames(node, 1'000);
    world.network().RunFor(5'000);
    const net::Epoch epoch = world.Newest()->epoch;

    INFO("seed " << seed);
    const bool at_once = world.network().random()->Chance(500'000);
    for (const NodeIndex node : {0, 1}) world.Crash(node);
    if (!at_once) world.network().RunFor(40'000);
    world.Crash(2);
    // For a while one of them hears of the others by the other old copy alone.
    const bool hidden = world.network().random()->Chance(500'000);
    for (const NodeIndex node : {3, 4, 5}) {
      if (!hidden) break;
      world.network().Cut(node, 1);
      world.network().Cut(1, node);
    }
    for (const NodeIndex node : {0, 1}) {
      world.PutBack(node, copies[node]);
      world.Start(node);
      world.network().RunFor(world.network().random()->Below(1'000));
    }
    for (int turn = 0; turn < 6'000; ++turn) {
      world.network().RunFor(10);
      for (const NodeIndex node : {0, 1}) {
        if (world.ready(node)) REQUIRE(world.topology(node).ring()->epoch >= epoch);
      }
    }
    world.network().MendAll();
    REQUIRE(world.RunUntilSettled(members));
    CHECK(world.network().RunUntilHolds(
        30'000, 10, [&] { return world.older_copies(0) == 1 && world.older_copies(1) == 1; }));
    CHECK(world.broken().empty());
  }
}

TEST_CASE("an old folder finds its cluster though all others were replaced since") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  std::set<NodeIndex> members = UpTo(3);
  REQUIRE(world.RunUntilSettled(members));
  const TopologyWorld::Disk copy = world.disk(0);
  JoinOneAfterTheOther(&world, 2, &members);
  for (const NodeIndex node : {1, 2}) {
    Remove(&world, 0, node, &members);
    world.Crash(node);
  }
  world.network().RunFor(5'000);
  world.Crash(0);
  world.PutBack(0, copy);
  world.Start(0);
  REQUIRE(world.RunUntilSettled(members));
  CHECK(world.older_copies(0) == 1);
  CHECK(world.broken().empty());
}

TEST_CASE("an old folder of a node that has been removed since does not serve again") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  std::set<NodeIndex> members = UpTo(3);
  REQUIRE(world.RunUntilSettled(members));
  const std::vector<TopologyWorld::Disk> copies = {world.disk(0), world.disk(1)};
  JoinOneAfterTheOther(&world, 2, &members);
  for (const NodeIndex node : {0, 1}) {
    Remove(&world, 2, node, &members);
    world.Crash(node);
    world.PutBack(node, copies[node]);
  }
  for (const NodeIndex node : {0, 1}) world.Start(node);
  for (int turn = 0; turn < 3'000; ++turn) {
    world.network().RunFor(10);
    for (const NodeIndex node : {0, 1}) REQUIRE_FALSE(world.ready(node));
  }
  for (const NodeIndex node : {0, 1}) CHECK((world.left(node) || !world.fatal(node).empty()));
  CHECK(world.Settled(members));
  CHECK(world.broken().empty());
}

TEST_CASE("a removed node does not serve again though all members have forgotten where it was") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(4);
  std::set<NodeIndex> members = UpTo(4);
  REQUIRE(world.RunUntilSettled(members));
  const TopologyWorld::Disk copy = world.disk(3);
  Remove(&world, 0, 3, &members);
  for (const NodeIndex node : UpTo(4)) world.Crash(node);
  for (const NodeIndex node : members) world.Start(node);
  REQUIRE(world.RunUntilSettled(members));
  world.PutBack(3, copy);
  world.Start(3);
  CHECK_FALSE(world.network().RunUntilHolds(30'000, 1, [&] { return world.ready(3); }));
  CHECK((world.left(3) || !world.fatal(3).empty()));
}

constexpr Millis kPatience = 10'000;

// The answer of `node`, which runs as long as that takes.
Answer Ask(SimCluster* cluster, NodeIndex node, Request request) {
  Answer answer;
  bool answered = false;
  request.deadline = cluster->now() + kPatience;
  Execute(&cluster->node(node), request, [&](Answer given) {
    answer = std::move(given);
    answered = true;
  });
  REQUIRE(cluster->network().RunUntilHolds(2 * kPatience, 1, [&] { return answered; }));
  return answer;
}

// One of three owners has missed some words, one loses them with its disk, while the third hands
// over what it has and leaves.
TEST_CASE("a disk that is put back while copies get fewer gets its words from the one that stays") {
  ClusterOptions options;
  options.topology = true;
  options.flaws.no_repair = true;  // what a node has missed stays missing
  SimCluster cluster(1, options);
  SimNetwork& network = cluster.network();
  cluster.StartAll();
  REQUIRE(network.RunUntilHolds(60'000, 100, [&] { return cluster.Converged(); }));
  const NodeIndex leaves = 0, misses = 1, put_back = 2;
  REQUIRE(cluster.TakeCopy(put_back));

  cluster.node(misses).Kill();
  Request add;
  add.action = Action::kAdd;
  add.words = {"apple", "pear", "plum", "quince"};
  REQUIRE(Ask(&cluster, leaves, add).outcome == Outcome::kOk);
  cluster.Start(misses);
  REQUIRE(network.RunUntilHolds(kPatience, 1, [&] { return cluster.node(misses).ready(); }));

  cluster.TakeOut(leaves);
  REQUIRE(network.RunUntilHolds(kPatience, 1, [&] { return cluster.ring()->change.has_value(); }));
  REQUIRE(network.RunUntilHolds(kPatience, 1, [&] { return cluster.PutBackCopy(put_back); }));
  REQUIRE(network.RunUntilHolds(60'000, 100, [&] {
    return !cluster.node(leaves).running() && cluster.node(put_back).is_whole();
  }));
  CHECK(cluster.node(put_back).older_copies() == 1);
  Request count;
  count.action = Action::kCount;
  count.words = {""};
  for (const NodeIndex node : {misses, put_back}) {
    const Answer answer = Ask(&cluster, node, count);
    CHECK(answer.outcome == Outcome::kOk);
    CHECK(answer.count == add.words.size());
  }
}

}  // namespace
}  // namespace trifecta::sim
