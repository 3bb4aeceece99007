// Writes while the ring changes, and while clocks are off.
#include "daemon/topology/cluster_time.h"
#include "net/ring/ring.h"
#include "tests/daemon/replication/write_fixture.h"
#include "tests/support/fake_client.h"

namespace trifecta::replication {

TEST_CASE("An entry of its own is not taken for one that was there before") {
  MiniCluster cluster;
  // The reply of node 1 is overtaken by a later document, so that it is asked again.
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.fetches_rings = false;
  cluster.Start(&write);
  cluster.Deliver(CallTo(cluster, 1));
  net::Ring ring = *cluster.node(1).ring;
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
  cluster.InstallEverywhere(ring);
  cluster.Deliver(CallTo(cluster, 2));
  cluster.FetchRing(&write);
  cluster.DeliverAll();
  CHECK(write.done());
  CHECK(write.status().ok());
  CHECK(write.existed() == Flags{false});
}

TEST_CASE("What was there before is told by the reply to the first sending, though it comes late") {
  MiniCluster cluster;
  for (const NodeNumber number : {2, 3}) cluster.Put(number, "trial", {1, 1});
  cluster.fetches_rings = false;
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Start(&write);
  // Node 2 has stored it by the old document; its reply comes after all that is sent anew.
  const test::MiniCluster::Flight first = cluster.flights().at(CallTo(cluster, 2));
  const std::string_view request = first.call.request;
  std::vector<std::string> replies;
  cluster.node(2).replica->Answer(cluster.node(2).ring, 2, {&request, 1}, &replies);
  net::Ring ring = *cluster.node(1).ring;
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
  cluster.InstallEverywhere(ring);
  cluster.Deliver(CallTo(cluster, 1));
  cluster.FetchRing(&write);
  cluster.node(3).fate = Fate::kFail;
  for (size_t i = 0; i < cluster.flights().size();) {
    cluster.flights()[i].call.id == first.call.id ? ++i : (cluster.Deliver(i), i = 0);
  }
  CHECK_FALSE(write.answered());
  SECTION("when it comes") {
    replication::Actions actions;
    write.OnReply(first.call.id, std::string_view(replies.front()), cluster.now(), &actions);
    CHECK(write.existed() == Flags{true});
  }
  SECTION("unless it is lost") { cluster.AdvanceTo(cluster.now() + kRepliesPatience); }
  CHECK(write.answered());
  CHECK(write.status().ok());
  cluster.Forget(&write);
}

TEST_CASE("After a change of the ring what is not complete is sent anew, in the same version") {
  MiniCluster cluster({4, 8, 3, {}});
  const std::string_view word = "trial";
  const uint32_t partition = static_cast<uint32_t>(cluster.ViewOf(1)->PartitionOfWord(word));
  net::Ring ring = *cluster.node(1).ring;
  ring.partitions[partition].owners = {1, 2, 3};
  cluster.InstallEverywhere(ring);
  WriteOperation write = WriteOf(&cluster, {word});
  cluster.Start(&write);
  cluster.Deliver(CallTo(cluster, 1));
  const Version version = cluster.Held(1, word).version;

  ring.partitions[partition].owners = {2, 3, 4};
  ring.partitions[partition].changed = ++ring.epoch;
  cluster.InstallEverywhere(ring);
  cluster.Deliver(CallTo(cluster, 2));
  CHECK_FALSE(cluster.Held(2, word).known);
  cluster.Deliver(CallTo(cluster, 4));
  // Node 1 has it, but is no owner any more.
  CHECK_FALSE(write.answered());
  cluster.DeliverAll();
  CHECK(write.done());
  CHECK(write.status().ok());
  for (const NodeNumber number : {2, 3, 4}) CHECK(cluster.Held(number, word).version == version);
  CHECK(cluster.hints.empty());
}

TEST_CASE("A write that is told of an older ring goes on by the one that it has") {
  MiniCluster cluster;
  const ViewPtr older = cluster.ViewOf(1);
  net::Ring ring = *cluster.node(1).ring;
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
  cluster.InstallEverywhere(ring);
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Start(&write);
  Actions actions;
  write.OnView(older, cluster.now(), &actions);
  CHECK(actions.calls.empty());
  cluster.DeliverAll();
  CHECK(write.status().ok());
}

TEST_CASE("A partition that moves needs W of both of its owner lists") {
  MiniCluster cluster({6, 8, 3, {}});
  const std::string_view word = "trial";
  const size_t partition = cluster.ViewOf(1)->PartitionOfWord(word);
  net::Ring ring = *cluster.node(1).ring;
  ring.partitions[partition].owners = {1, 2, 3};
  ring.partitions[partition].targets = {3, 4, 5};
  ring.partitions[partition].step = net::MoveStep::kStreaming;
  cluster.InstallEverywhere(ring);
  WriteOperation write = WriteOf(&cluster, {word});
  cluster.Start(&write);
  CHECK(cluster.flights().size() == 5);
  cluster.Deliver(CallTo(cluster, 1));
  cluster.Deliver(CallTo(cluster, 3));
  CHECK_FALSE(write.answered());
  cluster.Deliver(CallTo(cluster, 5));
  CHECK(write.answered());
  cluster.DeliverAll();
  CHECK(write.status().ok());
}

TEST_CASE("A replica that is behind with the ring is asked again") {
  MiniCluster cluster;
  net::Ring old = *cluster.node(1).ring;
  net::Ring ring = old;
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
  cluster.InstallEverywhere(ring);
  cluster.Install(2, old);
  cluster.Install(3, old);
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Start(&write);
  cluster.DeliverAll();
  CHECK_FALSE(write.answered());
  CHECK(write.next_due() == 1'000 + kBehindDelay);
  SECTION("and does it when it has fetched it") {
    cluster.InstallEverywhere(ring);
    cluster.AdvanceTo(1'000 + kBehindDelay);
    cluster.DeliverAll();
    CHECK(write.done());
    CHECK(write.status().ok());
    CHECK(Holders(&cluster, "trial") == Nodes{1, 2, 3});
  }
  SECTION("a few times") {
    while (!write.done()) {
      cluster.AdvanceTo(cluster.NextDue());
      cluster.DeliverAll();
    }
    CHECK(write.status().code() == StatusCode::kUnavailable);
    CHECK(cluster.now() < kDeadline);
    CHECK(HintedFor(cluster, "trial") == Nodes{2, 3});
  }
}

TEST_CASE("A ring document that does not come in time ends a write at its deadline") {
  MiniCluster cluster;
  net::Ring ring = *cluster.node(1).ring;
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
  cluster.Install(2, ring);
  cluster.Install(3, ring);
  cluster.fetches_rings = false;
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Run(&write);
  CHECK(write.status().code() == StatusCode::kTimeout);
  CHECK(HintedFor(cluster, "trial") == Nodes{2, 3});
}

TEST_CASE("A failure is reported only once every node's time has passed the version") {
  MiniCluster cluster;
  const int64_t ahead = cluster.node(1).stamper->ahead = GENERATE(0, 2'000);
  cluster.node(2).fate = cluster.node(3).fate = Fate::kFail;
  WriteOperation write = WriteOf(&cluster, {"trial"});
  Millis expected = cluster.now();
  SECTION("if it may be stored") { expected += ahead + kClusterTimeError + 1; }
  SECTION("but at once if nothing was sent") {
    cluster.node(2).live = cluster.node(3).live = false;
  }
  SECTION("or if that would take an hour") { cluster.node(1).stamper->ahead = 3'600'000; }
  cluster.RunUntilAnswered(&write);
  CHECK(write.status().code() == StatusCode::kUnavailable);
  CHECK(cluster.now() == expected);
}

TEST_CASE("A write whose own clock fails says why") {
  MiniCluster cluster;
  cluster.node(1).stamper->failure = {StatusCode::kIoError, "the clock's file"};
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Run(&write);
  CHECK(write.status().code() == StatusCode::kIoError);
  CHECK(cluster.flights().empty());
}

TEST_CASE("A write takes no new version for a word whose client has left") {
  MiniCluster cluster;
  test::FakeClient leaving, waiting;
  const std::vector<Mutation> adds = {{.key = "lamp", .client = &leaving},
                                      {.key = "desk", .client = &waiting}};
  const bool leaves_at_once = GENERATE(false, true);
  leaving.has_gone = leaves_at_once;
  WriteOperation write(adds, Consistency::kQuorum, kDeadline, cluster.node(1).stamper.get());
  cluster.Start(&write, 1);
  leaving.has_gone = true;
  const Version later{cluster.node(1).stamper->time + 1'000, 2};
  for (const NodeNumber node : {2, 3}) {
    const Entry deletes[] = {{"lamp", WordState(later, true)}, {"desk", WordState(later, true)}};
    REQUIRE(cluster.node(node).store->Write(deletes, {}).ok());
  }
  while (!cluster.flights().empty()) cluster.Deliver(0);
  REQUIRE((write.answered() && write.status().ok()));
  CHECK(write.abandoned() == Flags{true, false});
  CHECK(cluster.Held(1, "lamp").known == !leaves_at_once);
  for (const NodeNumber node : {2, 3}) {
    CHECK_FALSE(cluster.Held(node, "lamp").live());
    CHECK(cluster.Held(node, "desk").live());
  }
}

}  // namespace trifecta::replication
