#include "daemon/admin/cluster_verdict.h"

#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

ClusterVerdict VerdictOn(const ClusterSnapshot& cluster) {
  return VerdictOn(cluster, HealthOf(cluster));
}

TEST_CASE("a healthy cluster asks nobody to do anything, and says what may fail") {
  const ClusterVerdict verdict = VerdictOn(SnapshotOf(RingOf(3, 3)));
  CHECK(verdict.state == "healthy: all data can be read and written");
  CHECK(verdict.next_step.empty());
  CHECK(verdict.spare == "tolerates the failure of 1 node, or of one zone (z0, z1, z2)");
  CHECK(VerdictOn(SnapshotOf(RingOf(1, 3))).spare == "tolerates no node failure");
}

TEST_CASE("a cluster is degraded while a replica is catching up") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.nodes[2].status->catching_up = true;
  cluster.nodes[2].status->message = kCatchingUp;
  CHECK(StateOf(cluster.nodes[2]) == "up");
  CHECK(VerdictOn(cluster).state ==
        "degraded: 1 of 3 nodes catching up; all data can be read and written");
  CHECK(VerdictOn(cluster).next_step ==
        "stop no other node until 10.0.0.3:8000 has caught up; 'trifecta health --wait 10m' waits "
        "for that");
}

TEST_CASE("a node that is down is to be started, or given up") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 1);
  CHECK(VerdictOn(cluster).state ==
        "degraded: 1 of 3 nodes down; all data can be read and written");
  CHECK(VerdictOn(cluster).next_step ==
        "start trifectad on 10.0.0.2:8000; if that machine is permanently lost, run 'trifecta "
        "cluster replace 10.0.0.2:8000' and start a new one, or 'trifecta cluster remove "
        "10.0.0.2:8000' to continue with fewer replicas");
  TakeDown(&cluster, 2);
  CHECK(VerdictOn(cluster).state ==
        "degraded: 2 of 3 nodes down; no data can be read or written at quorum");
  CHECK(VerdictOn(cluster).next_step ==
        "start trifectad on 10.0.0.2:8000, 10.0.0.3:8000; if all of them are permanently lost, run "
        "'trifecta cluster recover'; if the nodes have moved to other addresses, add those to "
        "`seeds`");
  CHECK(VerdictOn(cluster).spare.empty());
}

TEST_CASE("a cluster is degraded until its recovery ends, since reads need every node") {
  net::Ring ring = *SnapshotOf(RingOf(3, 3)).ring;
  ring.change = {net::RingChangeKind::kRecover, {}, {}, ring.epoch};
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  cluster.ring = std::make_shared<const net::Ring>(ring);
  CHECK(VerdictOn(cluster).state == "degraded; all data can be read and written");
  CHECK(VerdictOn(cluster).spare == "tolerates no node failure");
}

TEST_CASE("a cluster is degraded while its protocol is too old for writes") {
  net::Ring ring = RingOf(3, 3);
  ring.protocol = net::kProtocolFloor;
  CHECK(HealthOf(SnapshotOf(ring)).healthy);
  --ring.protocol;
  CHECK_FALSE(HealthOf(SnapshotOf(ring)).healthy);
}

TEST_CASE("nobody is told to start a node that runs, but has lost its data folder") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 1);
  cluster.newcomers = {{IdOf(11), AddressOf(1), "z1", "0.1.0"}};
  CHECK(VerdictOn(cluster).state ==
        "degraded: 1 of 3 nodes without data; all data can be read and written");
  CHECK(VerdictOn(cluster).next_step ==
        "wait until 10.0.0.2:8000, whose data directory is now empty, has been rebuilt from the "
        "other nodes");

  // It stopped in order before.
  TakeDown(&cluster, 2, net::Liveness::kLeft);
  cluster.newcomers.push_back({IdOf(12), AddressOf(2), "z2", "0.1.0"});
  CHECK(VerdictOn(cluster).state ==
        "degraded: 2 of 3 nodes without data; no data can be read or written at quorum");
  CHECK(VerdictOn(cluster).next_step ==
        "trifectad is running on 10.0.0.2:8000, 10.0.0.3:8000, but with an empty data directory: "
        "restart it with its original directory; if that directory is permanently lost, stop "
        "trifectad there and run 'trifecta cluster recover'");

  TakeDown(&cluster, 2);
  cluster.newcomers.pop_back();
  CHECK(VerdictOn(cluster).next_step ==
        "trifectad is running on 10.0.0.2:8000, but with an empty data directory: restart it with "
        "its original directory; start trifectad on 10.0.0.3:8000; if that directory is "
        "permanently lost, stop trifectad there and run 'trifecta cluster recover'");
}

TEST_CASE("a node that was joining has no vote: to lose it costs no majority") {
  ClusterSnapshot cluster =
      SnapshotOf(*net::BeginJoin(RingOf(3, 3), {IdOf(3), AddressOf(3), "z3"}));
  TakeDown(&cluster, 2);
  TakeDown(&cluster, 3);
  CHECK(VerdictOn(cluster).next_step.find("recover") == std::string::npos);
}

TEST_CASE("a node that is gone is to be removed where enough others are left for all copies") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(5, 3));
  TakeDown(&cluster, 1);
  CHECK(VerdictOn(cluster).next_step ==
        "start trifectad on 10.0.0.2:8000; if that machine is permanently lost, run 'trifecta "
        "cluster remove 10.0.0.2:8000'");
  cluster = SnapshotOf(RingOf(5, 5));
  TakeDown(&cluster, 1);
  TakeDown(&cluster, 2);
  CHECK(VerdictOn(cluster).next_step ==
        "start trifectad on 10.0.0.2:8000, 10.0.0.3:8000; if a machine is permanently lost, run "
        "'trifecta cluster replace NODE' and start a new one, or 'trifecta cluster remove NODE' to "
        "continue with fewer replicas");
}

TEST_CASE("a node that is down is named by its id where another member has moved to its address") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 3));
  TakeDown(&cluster, 3);
  cluster.nodes[2].member.address = AddressOf(3);
  CHECK(VerdictOn(cluster).next_step ==
        "start node a3000000 again, at an address other than 10.0.0.4:8000; if that machine is "
        "permanently lost, run 'trifecta cluster remove a3000000'");
}

TEST_CASE("nobody is told to start or remove a node whose place the next one takes") {
  const auto ring = net::AwaitReplacement(RingOf(5, 5), IdOf(1));
  REQUIRE(ring.ok());
  ClusterSnapshot cluster = SnapshotOf(*ring);
  TakeDown(&cluster, 1);
  const std::string replace =
      "start a new node with an empty data directory: it will replace 10.0.0.2:8000";
  CHECK(VerdictOn(cluster).next_step == replace);
  TakeDown(&cluster, 2);
  CHECK(VerdictOn(cluster).next_step == replace + "; start trifectad on 10.0.0.3:8000");
}

TEST_CASE("where only a zone may fail, which had lost copies before, it is named") {
  ClusterHealth health;
  health.zones_may_fail = {"b"};
  CHECK(VerdictOn(SnapshotOf(RingOf(1, 1)), health).spare ==
        "tolerates failures only within zone b");
  health.zones_may_fail = {"a", "b"};
  CHECK(VerdictOn(SnapshotOf(RingOf(1, 1)), health).spare ==
        "tolerates failures only within one zone (a, b)");
}

TEST_CASE("nodes that are drained, or refuse a token, need something else than a start") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 3));
  TakeDown(&cluster, 1, net::Liveness::kLeft);
  CHECK(VerdictOn(cluster).state.starts_with("degraded: 1 of 4 nodes drained;"));
  CHECK(VerdictOn(cluster).next_step ==
        "when maintenance on 10.0.0.2:8000 is finished, restart trifectad there; if it is not "
        "under maintenance, its log shows why it stopped");
  TakeDown(&cluster, 2, net::Liveness::kAlive);
  cluster.nodes[2].fault = PeerFault::kToken;
  CHECK(VerdictOn(cluster).next_step == "give 10.0.0.3:8000 and the queried node the same tokens");
  cluster.nodes[2].fault = PeerFault::kTooOld;
  CHECK(VerdictOn(cluster).next_step == "upgrade trifectad on 10.0.0.3:8000");
  cluster.nodes[2].fault = PeerFault::kTls;
  CHECK(VerdictOn(cluster).next_step ==
        "give 10.0.0.3:8000 and the queried node TLS certificates from the same CA");
  cluster.nodes[2].fault = PeerFault::kOtherNode;
  CHECK(VerdictOn(cluster).next_step ==
        "a different node is running at 10.0.0.3:8000: start trifectad there with its original "
        "data directory and its own address as `advertise`; if that directory is permanently lost, "
        "stop trifectad there and run 'trifecta cluster-status' again");
  for (const size_t other : {1, 3}) {
    TakeDown(&cluster, other, net::Liveness::kAlive);
    cluster.nodes[other].fault = PeerFault::kOtherNode;
  }
  CHECK(VerdictOn(cluster).next_step.starts_with("if the data directory of the queried node"));
}

TEST_CASE("before a majority is given up, nodes that were only stopped are to be started") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 1);
  TakeDown(&cluster, 2, net::Liveness::kLeft);
  CHECK(VerdictOn(cluster).next_step ==
        "start trifectad on 10.0.0.2:8000, 10.0.0.3:8000; if all of them are permanently lost, run "
        "'trifecta cluster recover'; if the nodes have moved to other addresses, add those to "
        "`seeds`");
}

TEST_CASE("nodes that were given up are told to be emptied, not to start those that go on") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(3, 3));
  TakeDown(&cluster, 1);
  cluster.given_up = "given up: the others go on";
  CHECK(VerdictOn(cluster).next_step ==
        "use the nodes of the recovered cluster; save any words that only the evicted nodes have, "
        "then start them with empty data directories");
  CHECK(HealthOf(cluster).notes.back() == cluster.given_up);
}

TEST_CASE("the verdict names the node whose disk is full where the others take all writes") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(4, 3));
  cluster.nodes[2].status->writes = false;
  CHECK(VerdictOn(cluster).state == "degraded; all data can be read and written");
  CHECK(VerdictOn(cluster).next_step.starts_with("free space on the disk of 10.0.0.3:8000;"));
}

TEST_CASE("below the floor the verdict says that writes are refused") {
  net::Ring ring = RingOf(3, 3);
  ring.protocol = net::kProtocolFloor - 1;
  ClusterSnapshot cluster = SnapshotOf(ring);
  for (NodeSnapshot& node : cluster.nodes) node.self = false;
  const size_t first = ring.partitions[0].owners.front() - 1U;
  SECTION("it is down") { TakeDown(&cluster, first); }
  SECTION("its disk is full") { cluster.nodes[first].status->writes = false; }
  CHECK(VerdictOn(cluster).state.ends_with("reads work, writes are refused"));
}

TEST_CASE("the verdict says that full disks stop only the writes of their partitions") {
  const net::Ring ring = RingOf(6, 3);
  ClusterSnapshot cluster = SnapshotOf(ring);
  for (const size_t i : {0U, 1U})
    cluster.nodes[ring.partitions[0].owners[i] - 1U].status->writes = false;
  CHECK(VerdictOn(cluster).state == "degraded; reads work, some writes are refused");
}

TEST_CASE("the verdict says what still works") {
  ClusterSnapshot cluster = SnapshotOf(RingOf(1, 1));
  cluster.nodes[0].status->writes = false;
  CHECK(VerdictOn(cluster).state == "degraded; reads work, writes are refused");
  CHECK(VerdictOn(cluster).next_step ==
        "free space on the disk of 10.0.0.1:8000; writes then resume automatically");
  cluster.nodes[0].status->reads = false;
  CHECK(VerdictOn(cluster).state == "degraded; no data can be read or written at quorum");
  cluster.nodes[0].status->writes = true;
  CHECK(VerdictOn(cluster).state == "degraded; some data cannot be read, incremented or updated");
  CHECK(VerdictOn(cluster).next_step ==
        "check the node's log; stop the node and run 'trifecta check DIR' there");
}

}  // namespace
}  // namespace trifecta::daemon
