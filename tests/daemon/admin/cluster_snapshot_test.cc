#include "daemon/admin/cluster_snapshot.h"

#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

// Scripts restart one node after the other as soon as the cluster is healthy.
TEST_CASE("a cluster is not healthy before copies that are being made are there") {
  const net::Ring ring = RingOf(3, 1);
  CHECK(HealthOf(SnapshotOf(ring)).healthy);
  const auto more = net::ChangeSetting(ring, {net::RingSetting::kReplicationFactor, 3});
  REQUIRE(more.ok());
  const ClusterHealth meanwhile = HealthOf(SnapshotOf(*more));
  CHECK_FALSE(meanwhile.healthy);
  CHECK(meanwhile.reads);
  CHECK(meanwhile.notes.front() ==
        "some words are under-replicated: each word is stored once at least, instead of 3 times; "
        "replicas are being created");
  CHECK(HealthOf(SnapshotOf(Finished(*more))).healthy);
}

TEST_CASE("a node that lags behind a change does not call the cluster healthy") {
  const net::Ring ring = RingOf(3, 1);
  ClusterSnapshot cluster = SnapshotOf(ring);
  for (NodeSnapshot& node : cluster.nodes) node.status->ring_epoch = ring.epoch;
  CHECK(HealthOf(cluster).healthy);
  // By that document there may be three copies to make.
  cluster.nodes[1].status->ring_epoch = ring.epoch + 1;
  const ClusterHealth behind = HealthOf(cluster);
  CHECK_FALSE(behind.healthy);
  REQUIRE(behind.notes.size() == 1);
  CHECK(behind.notes[0].starts_with("this node has not received the latest topology change"));
}

// Nothing is to be waited for where there are no more nodes.
TEST_CASE("a cluster of fewer nodes than copies is healthy, and says so") {
  const ClusterHealth health = HealthOf(SnapshotOf(RingOf(2, 3)));
  CHECK(health.healthy);
  CHECK(health.notes.front() ==
        "2 nodes for replication_factor 3: each word is stored 2 times; more replicas are created "
        "as nodes join");
}

TEST_CASE("a node that is refused for its token is named by its address") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.refused_peer = "10.0.0.9";
  CHECK(
      HealthOf(cluster).notes.front().starts_with("this node has rejected the node at 10.0.0.9, "));
}

TEST_CASE(
    "the status names a clock or versions that leave the cluster time, and suspended expiry") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.clocks = {-90'000, 100'000, 86'000'000};
  const std::vector<std::string> notes = HealthOf(cluster).notes;
  REQUIRE(notes.size() == 3);
  CHECK(notes[0].starts_with("the clock of node 10.0.0.1:8000 is 90 s behind the cluster time"));
  CHECK(notes[1].starts_with("versions are 100 s ahead of the cluster time"));
  CHECK(notes[2].starts_with("expiry is suspended for 23 h"));
}

TEST_CASE("the status of one node tells of another's versions and suspended expiry") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.nodes[1].status->clocks = {0, 100'000, 0};
  cluster.nodes[2].status->clocks = {0, 0, 86'000'000};
  const std::vector<std::string> notes = HealthOf(cluster).notes;
  REQUIRE(notes.size() == 2);
  CHECK(notes[0].starts_with("versions are 100 s ahead of the cluster time"));
  CHECK(notes[1].find("resume-expiry") != std::string::npos);
}

TEST_CASE("a clock that is wrong is named, be it that of the node that answers") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  const auto notes = [&cluster](int64_t second, int64_t third) {
    cluster.nodes[1].clock_offset_ms = second;
    cluster.nodes[2].clock_offset_ms = third;
    return HealthOf(cluster).notes;
  };
  CHECK(notes(900, -900).empty());
  CHECK(notes(10, 3'600'010 * 3).front() ==
        "the clock of node 10.0.0.3:8000 is 3 h ahead of the others; set it and keep it "
        "synchronized with NTP");
  CHECK(notes(90'000, 90'010)
            .front()
            .starts_with("the clock of node 10.0.0.1:8000 is 90 s behind the others"));
  CHECK(HealthOf(cluster).healthy);
  // With two clocks nobody can say which one is right.
  cluster.nodes[2].clock_offset_ms.reset();
  CHECK(HealthOf(cluster).notes.empty());
}

}  // namespace
}  // namespace trifecta::daemon
