#include "daemon/admin/recover_plan.h"

#include "daemon/admin/leave_plan.h"
#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("a cluster is recovered only where nothing else helps") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  CHECK(Says(CheckRecover(cluster), "nothing to recover"));
  TakeDown(&cluster, 2);
  CHECK(Says(CheckRecover(cluster), "'trifecta cluster remove'"));
  TakeDown(&cluster, 1, net::Liveness::kSuspect);
  CHECK(Says(CheckRecover(cluster), "not yet marked down"));
  TakeDown(&cluster, 1);
  CHECK(CheckRecover(cluster).ok());
  SECTION("a majority that lacks words cannot go on otherwise either") {
    cluster = SnapshotOf(RingOf(6, 3));
    TakeDown(&cluster, 4);
    TakeDown(&cluster, 5);
    CHECK(CheckRecover(cluster).ok());
  }
}

TEST_CASE("nodes that were given up go on only where those that went on without them are lost") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.given_up = "given up: the others go on";
  TakeDown(&cluster, 2);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[2]), "'trifecta cluster recover'"));
  CHECK(Says(CheckDecommission(cluster, cluster.nodes[1]), "use a node of the recovered cluster"));
  CHECK(CheckRecover(cluster).ok());
  cluster.nodes[2].fault = PeerFault::kOtherNode;
  CHECK(Says(CheckRecover(cluster), "cannot be considered lost"));
}

TEST_CASE("nodes that refuse the token of the one that is asked are neither lost nor removed") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  for (const size_t node : {1, 2}) {
    TakeDown(&cluster, node);
    cluster.nodes[node].fault = PeerFault::kToken;
  }
  CHECK(Says(CheckRecover(cluster), "cannot be considered lost: it rejects this node's token"));
  CHECK(Says(CheckRemove(cluster, cluster.nodes[1]), "is running, but rejects this node's token"));
  CHECK(StateOf(cluster.nodes[1]) == "refusing");
}

TEST_CASE("nodes that run with other folders are not given up for lost before they are stopped") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  for (const size_t node : {1, 2}) {
    TakeDown(&cluster, node);
    cluster.nodes[node].fault = PeerFault::kOtherNode;
  }
  CHECK(Says(CheckRecover(cluster), "cannot be considered lost: it has a different node ID"));
  CHECK(Says(CheckRecover(cluster), "stop trifectad there first"));
}

TEST_CASE("the plan names who goes on, and counts what is lost") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 0);
  cluster.nodes[0].self = false;
  TakeDown(&cluster, 2);
  RecoverPlan plan = PlanRecover(cluster);
  REQUIRE(plan.survivors.size() == 1);
  CHECK(plan.survivors[0].id == IdOf(1));
  CHECK(plan.lost.size() == 2);
  CHECK(plan.partitions_lost == 0);
  CHECK(plan.partitions_incomplete == kPartitions);

  cluster = SnapshotOf(RingOf(6, 2));
  for (const size_t node : {1, 2, 3, 4}) TakeDown(&cluster, node);
  plan = PlanRecover(cluster);
  CHECK(plan.partitions_lost > 0);
  CHECK(plan.partitions_lost + plan.partitions_incomplete <= kPartitions);
}

TEST_CASE("a survivor that has lost words, or has an older copy, does not count as having them") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 2);
  CHECK(PlanRecover(cluster).partitions_incomplete == 0);
  cluster.nodes[1].status->reads = false;
  REQUIRE(CheckRecover(cluster).ok());
  CHECK(PlanRecover(cluster).partitions_incomplete == kPartitions);
}

TEST_CASE("the cluster knows how many nodes may fail, and which zones") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  ClusterHealth health = HealthOf(cluster);
  CHECK(health.nodes_may_fail == 1);
  CHECK(health.zones_may_fail == std::vector<net::Zone>{"z0", "z1", "z2"});
  TakeDown(&cluster, 2);
  health = HealthOf(cluster);
  CHECK(health.nodes_may_fail == 0);
  CHECK(health.zones_may_fail.empty());
  // Five copies in three zones.
  cluster = SnapshotOf(RingOf(5, 5));
  for (const size_t node : {3, 4}) cluster.nodes[node].member.zone = "z0";
  health = HealthOf(cluster);
  CHECK(health.nodes_may_fail == 2);
  CHECK(health.zones_may_fail == std::vector<net::Zone>{"z1", "z2"});
  CHECK(HealthOf(SnapshotOf(RingOf(1, 3))).nodes_may_fail == 0);
}

}  // namespace
}  // namespace trifecta::daemon
