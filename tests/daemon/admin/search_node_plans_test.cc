// Health and operator requests in a cluster that has search nodes.
#include "daemon/admin/cluster_verdict.h"
#include "daemon/admin/leave_plan.h"
#include "daemon/admin/recover_plan.h"
#include "net/ring/search_nodes.h"
#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

// After the replicas come a search node that is up, and one that is down.
ClusterSnapshot WithTwoSearchNodes(size_t replicas) {
  net::Ring ring = RingOf(replicas, 3);
  for (const size_t node : {replicas, replicas + 1})
    ring = *net::AddSearchNode(ring, {IdOf(node), AddressOf(node), "far"});
  ClusterSnapshot cluster = SnapshotOf(ring);
  TakeDown(&cluster, replicas + 1);
  return cluster;
}

TEST_CASE("search nodes change neither health nor advice, but one that is down gets a note") {
  CHECK(HealthOf(WithTwoSearchNodes(1)).healthy);
  ClusterSnapshot with = WithTwoSearchNodes(3), without = SnapshotOf(RingOf(3, 3));
  REQUIRE(HealthOf(with).notes.size() == 1);
  CHECK(HealthOf(with).notes[0].find(AddressOf(4)) != std::string::npos);
  for (size_t node = 3; node-- > 0;) {
    const ClusterVerdict verdict = VerdictOn(with, HealthOf(with));
    const ClusterVerdict expected = VerdictOn(without, HealthOf(without));
    CHECK(verdict.state == expected.state);
    CHECK(verdict.next_step == expected.next_step);
    CHECK(verdict.spare == expected.spare);
    TakeDown(&with, node);
    TakeDown(&without, node);
  }
}

TEST_CASE("a search node holds back no decommission, and needs only a majority to leave") {
  ClusterSnapshot cluster = WithTwoSearchNodes(3);
  cluster.nodes[3].status.emplace().writes = false;
  CHECK(CheckDecommission(cluster, cluster.nodes[1]).ok());
  TakeDown(&cluster, 1);
  CHECK(CheckDecommission(cluster, cluster.nodes[3]).ok());
  CHECK(PlanLeave(*cluster.ring, IdOf(3))->moves.empty());
  CHECK(Says(CheckDecommission(cluster, cluster.nodes[4]), "cluster remove"));
  CHECK(CheckRemove(cluster, cluster.nodes[4]).ok());
  TakeDown(&cluster, 2);
  CHECK(Says(CheckRemove(cluster, cluster.nodes[4]), "a majority must agree"));
}

TEST_CASE("a recovery counts search nodes neither as survivors nor as lost") {
  ClusterSnapshot cluster = WithTwoSearchNodes(3);
  CHECK(Says(CheckRecover(cluster), "nothing to recover"));
  TakeDown(&cluster, 1);
  TakeDown(&cluster, 2);
  CHECK(CheckRecover(cluster).ok());
  CHECK(PlanRecover(cluster).survivors.size() == 1);
  CHECK(PlanRecover(cluster).lost.size() == 2);
  std::swap(cluster.nodes[0].self, cluster.nodes[3].self);
  CHECK(Says(CheckRecover(cluster), "a surviving replica"));
}

TEST_CASE("a search node that misses replicas refers to a replica, and advises no change") {
  ClusterSnapshot cluster = WithTwoSearchNodes(3);
  std::swap(cluster.nodes[0].self, cluster.nodes[3].self);
  for (size_t node = 0; node < 3; ++node) {
    TakeDown(&cluster, node);
    const std::string step = VerdictOn(cluster, HealthOf(cluster)).next_step;
    CHECK(step.find(AddressOf(node)) != std::string::npos);
    CHECK(step.find("on a replica") != std::string::npos);
    for (const char* change : {"recover", "remove", "replace"})
      CHECK(step.find(change) == std::string::npos);
  }
}

}  // namespace
}  // namespace trifecta::daemon
