#include "daemon/admin/leave_plan.h"

#include "net/ring/ring_change.h"
#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("a plan says which copies are made where, and changes nothing") {
  const net::Ring ring = RingOf(4, 3);
  const auto plan = PlanLeave(ring, IdOf(3));
  REQUIRE(plan.ok());
  CHECK(plan->partitions == 12);
  CHECK(plan->copies_before == 3);
  CHECK(plan->copies_after == 3);
  size_t moved = 0;
  for (const auto& [address, partitions] : plan->moves) {
    CHECK(address != AddressOf(3));
    moved += partitions;
  }
  CHECK(moved == 12);
  SECTION("what is under way is planned like what is asked for") {
    const auto again = PlanLeave(*net::BeginLeave(ring, IdOf(3)), IdOf(3));
    REQUIRE(again.ok());
    CHECK(again->moves == plan->moves);
  }
}

TEST_CASE("with fewer nodes than copies the plan says that copies are fewer afterwards") {
  const auto plan = PlanLeave(RingOf(3, 3), IdOf(1));
  REQUIRE(plan.ok());
  CHECK(plan->moves.empty());
  CHECK(plan->copies_before == 3);
  CHECK(plan->copies_after == 2);
}

TEST_CASE("the last node cannot leave, nor a stranger") {
  CHECK(PlanLeave(RingOf(1, 3), IdOf(0)).status().code() == StatusCode::kInvalidArgument);
  CHECK(PlanLeave(RingOf(1, 3), IdOf(7)).status().code() == StatusCode::kNotFound);
}

TEST_CASE("a node is decommissioned only while all nodes are responding") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 3));
  CHECK(CheckDecommission(cluster, cluster.nodes[3]).ok());
  SECTION("one that is down is removed instead") {
    TakeDown(&cluster, 3);
    CHECK(Says(CheckDecommission(cluster, cluster.nodes[3]), "'trifecta cluster remove'"));
  }
  SECTION("one that may be down is asked for again") {
    TakeDown(&cluster, 3, net::Liveness::kSuspect);
    CHECK(Says(CheckDecommission(cluster, cluster.nodes[3]), "retry in a few seconds"));
  }
  SECTION("another one that is down would hold it up") {
    TakeDown(&cluster, 2);
    CHECK(
        Says(CheckDecommission(cluster, cluster.nodes[3]), "node 10.0.0.3:8000 is not responding"));
  }
  SECTION("one that is drained is named so") {
    TakeDown(&cluster, 2, net::Liveness::kLeft);
    CHECK(Says(CheckDecommission(cluster, cluster.nodes[3]),
               "node 10.0.0.3:8000 is drained and may"));
    CHECK(Says(CheckDecommission(cluster, cluster.nodes[2]), "is drained and cannot hand over"));
  }
  SECTION("one whose disk is full could not take anything") {
    for (size_t node : {0, 1}) cluster.nodes[node].status->writes = false;
    CHECK(
        Says(CheckDecommission(cluster, cluster.nodes[3]), "cannot currently be read or written"));
  }
  SECTION("a single full disk is named, and its own node may go") {
    cluster.nodes[1].status->writes = false;
    CHECK(Says(CheckDecommission(cluster, cluster.nodes[3]), "disk of node 10.0.0.2:8000 is full"));
    CHECK(CheckDecommission(cluster, cluster.nodes[1]).ok());
  }
}

TEST_CASE("a node is removed only when it is known to be gone, and the others have everything") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 3));
  CHECK(Says(CheckRemove(cluster, cluster.nodes[3]), "'trifecta cluster decommission'"));
  TakeDown(&cluster, 3, net::Liveness::kSuspect);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[3]), "not yet marked down"));
  TakeDown(&cluster, 3);
  CHECK(CheckRemove(cluster, cluster.nodes[3]).ok());
  TakeDown(&cluster, 2);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[3]), "only 2 of 4 nodes are responding"));
}

TEST_CASE("of two nodes that are gone each is removed, where the others have everything") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(6, 5));
  TakeDown(&cluster, 4);
  TakeDown(&cluster, 5);
  for (const size_t node : {4, 5}) {
    CHECK(CheckRemove(cluster, cluster.nodes[node]).ok());
    const auto plan = PlanLeave(*cluster.ring, IdOf(node), DownIn(cluster));
    REQUIRE(plan.ok());
    for (const auto& [address, partitions] : plan->moves) {
      CHECK(address != AddressOf(4));
      CHECK(address != AddressOf(5));
    }
  }
  SECTION("with three copies words might be on these two alone") {
    cluster = SnapshotOf(RingOf(6, 3));
    TakeDown(&cluster, 4);
    TakeDown(&cluster, 5);
    CHECK(Says(CheckRemove(cluster, cluster.nodes[5]), "too few live replicas"));
  }
}

TEST_CASE("of two nodes none is removed, since one is no majority") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(2, 3));
  TakeDown(&cluster, 1);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[1]), "only 1 of 2 nodes are responding"));
}

TEST_CASE("with two copies a node that has one of a quorum is not removed") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 2));
  TakeDown(&cluster, 3);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[3]), "too few live replicas"));
}

TEST_CASE("while another change is under way nothing begins, but the same may be asked for again") {
  const net::Ring ring = RingOf(4, 3);
  ClusterSnapshot cluster = SnapshotOf(*net::BeginLeave(ring, IdOf(3)));
  CHECK(CheckDecommission(cluster, cluster.nodes[3]).ok());
  CHECK(Says(CheckDecommission(cluster, cluster.nodes[2]), "for node 10.0.0.4:8000; wait"));
  TakeDown(&cluster, 3);
  CHECK(CheckRemove(cluster, cluster.nodes[3]).ok());
  cluster = SnapshotOf(*net::BeginJoin(ring, {IdOf(4), AddressOf(4), "z4"}));
  CHECK(Says(CheckDecommission(cluster, cluster.nodes[4]), "is joining"));
}

TEST_CASE("a node that went down while it joined is removed, at whatever step that was") {
  net::Ring ring = *net::BeginJoin(RingOf(4, 3), {IdOf(4), AddressOf(4), "z4"});
  for (int step = 1; step <= 6; ++step) {
    ClusterSnapshot cluster = SnapshotOf(ring);
    CHECK(Says(CheckRemove(cluster, cluster.nodes[4]), "'trifecta cluster decommission'"));
    TakeDown(&cluster, 4);
    CHECK(CheckRemove(cluster, cluster.nodes[4]).ok());
    const auto plan = PlanLeave(ring, IdOf(4), DownIn(cluster));
    INFO("step " << step << plan.status().message());
    REQUIRE(plan.ok());
    CHECK((plan->partitions > 0) == (step >= 5));  // what it got it may have alone
    std::vector<uint32_t> moving;
    for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
      if (ring.partitions[i].step != net::MoveStep::kNone) moving.push_back(i);
    }
    if (step < 6) ring = *net::AdvanceMoves(ring, moving, static_cast<net::MoveStep>(step + 1));
  }
}

TEST_CASE("a removal waits for another change, but not for one that waits for the same dead node") {
  const net::NewMember fresh{IdOf(4), AddressOf(4), "z4"};
  ClusterSnapshot cluster = SnapshotOf(*net::BeginJoin(RingOf(4, 3), fresh));
  TakeDown(&cluster, 3);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[3]), "for node 10.0.0.5:8000; wait"));
  CHECK(WaitsForChange(CheckRemove, cluster, cluster.nodes[3]));
  CHECK_FALSE(WaitsForChange(CheckRemove, cluster, cluster.nodes[2]));  // it is up

  cluster = SnapshotOf(*net::BeginJoin(RingOf(2, 3), fresh));
  TakeDown(&cluster, 1);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[1]), "'trifecta cluster recover --dry-run'"));
  CHECK_FALSE(WaitsForChange(CheckRemove, cluster, cluster.nodes[1]));
}

TEST_CASE("a node is found by its address, its id, or the beginning of that") {
  const ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  CHECK(FindNode(cluster, AddressOf(1)) == &cluster.nodes[1]);
  CHECK(FindNode(cluster, "10.0.0.2") == &cluster.nodes[1]);  // the default port
  CHECK(FindNode(cluster, IdOf(2).ToString()) == &cluster.nodes[2]);
  CHECK(FindNode(cluster, IdOf(2).ToString().substr(0, 8)) == &cluster.nodes[2]);
  CHECK(FindNode(cluster, IdOf(2).ToString().substr(0, 7)) == nullptr);
  CHECK(FindNode(cluster, "") == nullptr);
  // A machine that was given an empty data folder has two nodes: only the id says which is meant.
  ClusterSnapshot replaced = cluster;
  replaced.nodes[2].member.address = AddressOf(1);
  CHECK(FindNode(replaced, AddressOf(1)) == nullptr);
  CHECK(NodesAt(replaced, AddressOf(1)).size() == 2);
}

}  // namespace
}  // namespace trifecta::daemon
