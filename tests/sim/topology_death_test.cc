// Changes of a cluster while nodes die for good, and of its settings.
#include <algorithm>
#include <set>

#include "net/ring/preference.h"
#include "storage/base/text.h"
#include "tests/sim/topology_steps.h"
#include "tests/sim/topology_world.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::sim {
namespace {

using net::MoveStep;

// Every node that runs was told to drop whatever it does not own.
void MustHaveDroppedTheRest(TopologyWorld* world) {
  const net::RingPtr ring = world->Newest();
  for (NodeIndex node = 0; node < world->size(); ++node) {
    const net::Member* member = ring->Find(world->id(node));
    if (!world->runs(node) || member == nullptr || member->state == net::MemberState::kLeft)
      continue;
    for (uint32_t i = 0; i < ring->partitions.size(); ++i) {
      INFO("node " << node << ", partition " << i);
      CHECK(world->purged(node).contains(i) !=
            net::Contains(ring->partitions[i].owners, member->number));
    }
  }
}

TEST_CASE("a node leaves though another one dies for good at any step, and that is removed then") {
  for (uint64_t seed = 1; seed <= test::Seeds(5); ++seed) {
    for (const NodeIndex victim : {0, 3}) {
      for (int step = 1; step <= 6; ++step) {
        TopologyWorld world(seed, kQuick);
        world.AddStarted(5);
        REQUIRE(world.RunUntilSettled(UpTo(5)));
        REQUIRE(world.topology(1)
                    .Propose(replication::LeaveRequest{world.id(4)}, world.network().now())
                    .ok());
        world.Pump(1);
        REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
        world.Crash(victim);
        INFO("seed " << seed << ", victim " << victim << ", step " << step);
        REQUIRE(world.RunUntilSettled(UpTo(4)));
        world.network().RunFor(200);  // until the last ring is in use
        MustHaveDroppedTheRest(&world);
        REQUIRE(world.topology(1)
                    .Propose(replication::LeaveRequest{world.id(victim)}, world.network().now())
                    .ok());
        world.Pump(1);
        std::set<NodeIndex> left = UpTo(4);
        left.erase(victim);
        REQUIRE(world.RunUntilSettled(left));
        for (const net::Partition& partition : world.Newest()->partitions) {
          REQUIRE(partition.owners.size() == 3);
        }
        // Others can join again.
        world.Add({1, 2});
        world.Start(5);
        left.insert(5);
        REQUIRE(world.RunUntilSettled(left));
        CHECK(world.broken().empty());
      }
    }
  }
}

TEST_CASE("a node joins though another one dies for good at any step, and that is removed then") {
  for (const NodeIndex victim : {0, 3}) {
    for (int step = 1; step <= 6; ++step) {
      TopologyWorld world(static_cast<uint64_t>(step), kQuick);
      world.AddStarted(5);
      REQUIRE(world.RunUntilSettled(UpTo(5)));
      world.Add({1, 2});
      world.Start(5);
      REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
      world.Crash(victim);
      INFO("victim " << victim << ", step " << step);
      REQUIRE(world.RunUntilSettled(UpTo(6)));
      REQUIRE(world.topology(1)
                  .Propose(replication::LeaveRequest{world.id(victim)}, world.network().now())
                  .ok());
      world.Pump(1);
      std::set<NodeIndex> left = UpTo(6);
      left.erase(victim);
      REQUIRE(world.RunUntilSettled(left));
      for (const net::Partition& partition : world.Newest()->partitions) {
        REQUIRE(partition.owners.size() == 3);
      }
      CHECK(world.broken().empty());
    }
  }
}

TEST_CASE(
    "two nodes that died at once are removed one after the other, and a third that dies then") {
  TopologyWorld::Options options = kQuick;
  options.copies = 5;
  for (int step = 1; step <= 6; ++step) {
    TopologyWorld world(static_cast<uint64_t>(step), options);
    world.AddStarted(8);
    REQUIRE(world.RunUntilSettled(UpTo(8)));
    INFO("step " << step);
    const auto remove = [&world](NodeIndex node) {
      return world.network().RunUntilHolds(60'000, 100, [&world, node] {
        const bool begun =
            world.topology(0)
                .Propose(replication::LeaveRequest{world.id(node)}, world.network().now())
                .ok();
        world.Pump(0);
        return begun;
      });
    };
    world.Crash(7);
    world.Crash(6);
    world.network().RunFor(20'000);
    REQUIRE(remove(7));
    REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
    // With five copies each partition still has three owners.
    REQUIRE(world.RunUntilSettled(UpTo(7)));
    REQUIRE(remove(6));
    REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
    world.Crash(5);
    REQUIRE(world.RunUntilSettled(UpTo(6)));
    REQUIRE(remove(5));
    REQUIRE(world.RunUntilSettled(UpTo(5)));
    for (const net::Partition& partition : world.Newest()->partitions) {
      REQUIRE(partition.owners.size() == 5);
    }
    CHECK(world.broken().empty());
  }
}

TEST_CASE("the last node but one ends only when the last one knows that it has left") {
  TopologyWorld world(GENERATE(range(1, 21)), kQuick);
  // The founder drives, and so is the first to know what is agreed on.
  const NodeIndex leaver = world.Add({}), last = world.Add({leaver});
  for (const NodeIndex node : {leaver, last}) world.Start(node);
  REQUIRE(world.RunUntilSettled({leaver, last}));
  REQUIRE(world.topology(leaver)
              .Propose(replication::LeaveRequest{world.id(leaver)}, world.network().now())
              .ok());
  world.Pump(leaver);
  REQUIRE(RunUntilStep(&world, net::MoveStep::kWriteBothReadNew));
  world.network().SetFaults({.loss_per_million = 200'000});
  REQUIRE(world.network().RunUntilHolds(120'000, 1, [&] { return world.left(leaver); }));
  world.Crash(leaver);
  CHECK(world.RunUntilSettled({last}));
}

TEST_CASE("a leave that too many dead owners hold up is given up, and the node stays") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(6);
  REQUIRE(world.RunUntilSettled(UpTo(6)));
  REQUIRE(world.topology(1)
              .Propose(replication::LeaveRequest{world.id(5)}, world.network().now())
              .ok());
  world.Pump(1);
  REQUIRE(RunUntilStep(&world, MoveStep::kPlanned));
  // The two others that have something of what the node has to hand over.
  const auto ring = world.Newest();
  const auto moves = std::find_if(ring->partitions.begin(), ring->partitions.end(),
                                  [](const auto& one) { return one.step != MoveStep::kNone; });
  REQUIRE(moves != ring->partitions.end());
  for (NodeIndex node = 0; node < 5; ++node) {
    if (net::Contains(moves->owners, ring->Find(world.id(node))->number)) world.Crash(node);
  }
  CHECK(world.RunUntilSettled(UpTo(6), 300'000));
  CHECK(world.broken().empty());
}

// A node that is down is replaced by the next one that joins. Asks until that is agreed on, as the
// daemon does: a proposal may lose against another.
bool BeginReplace(TopologyWorld* world, NodeIndex dead) {
  return world->network().RunUntilHolds(60'000, 100, [world, dead] {
    if (world->Newest()->to_replace != net::kNoNodeNumber) return true;
    (void)world->topology(0).Propose(replication::ReplaceRequest{world->id(dead)},
                                     world->network().now());
    world->Pump(0);
    return false;
  });
}

// As where a disk is not mounted at a start, and the operator mounts it and starts all again.
TEST_CASE("a change ends though who took a place is gone for good, and all others were restarted") {
  for (int step = 0; step <= 6; ++step) {
    for (const bool is_back : {true, false}) {
      INFO("step " << step << ", the one that was replaced is back: " << is_back);
      TopologyWorld world(static_cast<uint64_t>(step), kQuick);
      world.AddStarted(4);
      REQUIRE(world.RunUntilSettled(UpTo(4)));
      world.Crash(3);
      world.network().RunFor(30'000);
      REQUIRE(BeginReplace(&world, 3));
      world.Add({0, 1, 2});
      world.Start(4);
      if (step > 0) {
        REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
        REQUIRE(world.Newest()->change->kind == net::RingChangeKind::kReplace);
      } else {  // all that is left is to finish
        REQUIRE(world.network().RunUntilHolds(300'000, 1, [&world] {
          const auto ring = world.Newest();
          return ring->change && ring->change->kind == net::RingChangeKind::kReplace &&
                 std::all_of(ring->partitions.begin(), ring->partitions.end(),
                             [](const auto& one) { return one.step == MoveStep::kNone; });
        }));
      }
      for (const NodeIndex node : {0, 1, 2, 4}) world.Crash(node);
      for (const NodeIndex node : {0, 1, 2}) world.Start(node);
      if (is_back) world.Start(3);
      REQUIRE(world.network().RunUntilHolds(300'000, 100, [&world, is_back] {
        const auto ring = world.Newest();
        return !ring->change && (!is_back || ring->to_replace == net::kNoNodeNumber);
      }));
      CHECK(world.broken().empty());
    }
  }
}

TEST_CASE("a node that was to be replaced keeps its place once it is back") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(4);
  REQUIRE(world.RunUntilSettled(UpTo(4)));
  world.Crash(3);
  world.network().RunFor(30'000);
  REQUIRE(BeginReplace(&world, 3));
  world.Start(3);
  REQUIRE(world.network().RunUntilHolds(
      60'000, 100, [&world] { return world.Newest()->to_replace == net::kNoNodeNumber; }));
  // It is restarted one day, while another one joins.
  world.Crash(3);
  world.network().RunFor(30'000);
  world.Add({0, 1, 2});
  world.Start(4);
  REQUIRE(world.network().RunUntilHolds(300'000, 100, [&world] { return world.ready(4); }));
  CHECK(world.Newest()->Find(world.id(3))->state == net::MemberState::kActive);
}

TEST_CASE("a dead node is replaced though another one dies for good at any step") {
  TopologyWorld::Options options = kQuick;
  options.copies = 5;
  for (const NodeIndex victim : {1, 3, 7}) {
    for (int step = 1; step <= 6; ++step) {
      TopologyWorld world(static_cast<uint64_t>(step), options);
      world.AddStarted(7);
      REQUIRE(world.RunUntilSettled(UpTo(7)));
      world.Crash(6);
      world.network().RunFor(30'000);
      REQUIRE(BeginReplace(&world, 6));
      world.Add({0, 1, 2});
      world.Start(7);
      REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
      world.Crash(victim);
      INFO("victim " << victim << ", step " << step);
      if (victim != 7) {
        std::set<NodeIndex> members = UpTo(6);
        members.insert(7);
        REQUIRE(world.RunUntilSettled(members, 300'000));
        CHECK(world.Newest()->Find(world.id(6))->state == net::MemberState::kLeft);
        for (const net::Partition& partition : world.Newest()->partitions) {
          REQUIRE(partition.owners.size() == 5);
        }
      } else {
        // The node that was to take the place died itself: another one does it, unless it had
        // parts.
        REQUIRE(world.network().RunUntilHolds(300'000, 100,
                                              [&world] { return !world.Newest()->change; }));
        const bool joined = world.Newest()->Find(world.id(7))->state == net::MemberState::kActive;
        if (!joined) {
          CHECK(world.Newest()->to_replace == world.Newest()->Find(world.id(6))->number);
        }
      }
      CHECK(world.broken().empty());
    }
  }
}

TEST_CASE("a join that dead owners hold up for ever ends when the others go on without them") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(5);
  REQUIRE(world.RunUntilSettled(UpTo(5)));
  world.Add({0, 1, 2});
  world.Start(5);
  REQUIRE(RunUntilStep(&world, MoveStep::kPlanned));
  // With three copies some words are on one other node alone.
  for (const NodeIndex node : {3, 4}) world.Crash(node);
  world.network().RunFor(300'000);
  REQUIRE(world.Newest()->change);
  REQUIRE(world.Recover(0, {3, 4}));
  REQUIRE(world.RunUntilSettled({0, 1, 2, 5}));
  for (const net::Partition& partition : world.Newest()->partitions) {
    CHECK(partition.owners.size() == 3);
  }
  CHECK(world.broken().empty());
}

TEST_CASE("a node with an empty folder takes the place of the dead one that was at its address") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(4);
  REQUIRE(world.RunUntilSettled(UpTo(4)));
  const net::NodeId before = world.id(3);
  const net::RingPtr ring = world.Newest();
  world.Crash(3);
  world.Wipe(3);
  world.Start(3);
  REQUIRE(world.RunUntilSettled(UpTo(4)));
  CHECK(world.Newest()->Find(before)->state == net::MemberState::kLeft);
  for (size_t i = 0; i < ring->partitions.size(); ++i) {
    const auto& owners = world.Newest()->partitions[i].owners;
    const net::NodeNumber number = world.Newest()->Find(world.id(3))->number;
    const net::NodeNumber former = ring->Find(before)->number;
    CHECK(net::Contains(owners, number) == net::Contains(ring->partitions[i].owners, former));
  }
  CHECK(world.broken().empty());
}

TEST_CASE("a node whose words too few others have is waited for, not replaced by an empty one") {
  TopologyWorld::Options options = kQuick;
  options.copies = 2;
  TopologyWorld world(1, options);
  world.AddStarted(4);
  REQUIRE(world.RunUntilSettled(UpTo(4)));
  world.Crash(3);
  world.Wipe(3);
  world.Start(3);
  world.network().RunFor(120'000);
  CHECK_FALSE(world.ready(3));
  CHECK(world.topology(3).Waiting().find("may be the only one to hold some words") !=
        std::string::npos);
}

TEST_CASE("nodes that start empty where a majority was say what leads out of that") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(3);
  REQUIRE(world.RunUntilSettled(UpTo(3)));
  for (const NodeIndex node : {1, 2}) {
    world.Crash(node);
    world.Wipe(node);
    world.Start(node);
  }
  world.network().RunFor(60'000);
  for (const NodeIndex node : {1, 2}) {
    CHECK_FALSE(world.ready(node));
    const std::string waiting = world.topology(node).Waiting();
    CHECK(waiting.find("2 of 3 members are down") != std::string::npos);
    CHECK(waiting.find("cluster recover --node") != std::string::npos);
  }
}

TEST_CASE("after a majority was lost at any step of a leave or a join, the others go on") {
  for (const bool joins : {false, true}) {
    for (int step = 1; step <= 6; ++step) {
      TopologyWorld world(static_cast<uint64_t>(step), kQuick);
      world.AddStarted(5);
      REQUIRE(world.RunUntilSettled(UpTo(5)));
      INFO((joins ? "join" : "leave") << ", step " << step);
      if (joins) {
        world.Add({0, 1, 2});
        world.Start(5);
      } else {
        REQUIRE(world.topology(1)
                    .Propose(replication::LeaveRequest{world.id(4)}, world.network().now())
                    .ok());
        world.Pump(1);
      }
      REQUIRE(RunUntilStep(&world, static_cast<MoveStep>(step)));
      const std::set<NodeIndex> lost{0, 1, 2};
      for (const NodeIndex node : lost) world.Crash(node);
      REQUIRE(world.Recover(3, lost));
      std::set<NodeIndex> members{3, 4};
      if (joins) members.insert(5);
      REQUIRE(world.RunUntilSettled(members));
      // Nodes join again, and the lost ones, when they are back after all, change nothing.
      const NodeIndex fresh = world.Add({3, 4});
      world.Start(fresh);
      members.insert(fresh);
      for (const NodeIndex node : lost) world.Start(node);
      REQUIRE(world.RunUntilSettled(members));
      CHECK(world.broken().empty());
    }
  }
}

TEST_CASE("nodes that were given up know that before they serve, though they are a majority") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(5);
  REQUIRE(world.RunUntilSettled(UpTo(5)));
  const std::set<NodeIndex> lost{0, 1, 2};
  for (const NodeIndex node : lost) world.Crash(node);
  REQUIRE(world.Recover(3, lost));
  REQUIRE(world.RunUntilSettled({3, 4}));
  for (const NodeIndex node : lost) world.Start(node);
  for (const NodeIndex node : lost) {
    REQUIRE(world.network().RunUntilHolds(60'000, 1, [&] { return world.ready(node); }));
    CHECK(world.topology(node).View()->given_up.find("continues without it") != std::string::npos);
  }
}

TEST_CASE("a cluster is not recovered while a lost node is alive for one of the others") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(5);
  REQUIRE(world.RunUntilSettled(UpTo(5)));
  for (const NodeIndex node : {0, 1}) world.Crash(node);
  CHECK_FALSE(world.Recover(4, {0, 1, 2}));
}

TEST_CASE("the number of copies and the quorums are changed while the nodes run") {
  TopologyWorld world(1, kQuick);
  world.AddStarted(5);
  REQUIRE(world.RunUntilSettled(UpTo(5)));
  const auto set = [&world](net::RingSetting setting, unsigned value) {
    REQUIRE(
        world.topology(2).Propose(net::SettingChange{setting, value}, world.network().now()).ok());
    world.Pump(2);
    const net::Epoch epoch = world.Newest()->epoch;
    REQUIRE(
        world.network().RunUntilHolds(5'000, 10, [&] { return world.Newest()->epoch > epoch; }));
    REQUIRE(world.RunUntilSettled(UpTo(5)));
  };
  set(net::RingSetting::kReplicationFactor, 5);
  for (const net::Partition& partition : world.Newest()->partitions) {
    CHECK(partition.owners.size() == 5);
  }
  set(net::RingSetting::kWriteQuorum, 4);
  CHECK(world.topology(0).View()->WritesNeeded(5, replication::Consistency::kQuorum) == 4);
  CHECK(world.outcomes(2).size() == 2);
  CHECK(world.broken().empty());
}

}  // namespace
}  // namespace trifecta::sim
