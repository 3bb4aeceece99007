#include "daemon/protocol2/inserts.h"

#include <algorithm>

#include "daemon/protocol2/insert_fence.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/increment_fixture.h"
#include "tests/net/ring/ring_samples.h"

namespace trifecta::replication {
namespace {

// The operations of an insert or increment, as RunOn numbers them.
constexpr int kDecideStep = 1, kReplicateStep = 2;

// Inserts of the word "trial" into a cluster of three.
struct Inserting {
  Result<bool> Insert(NodeNumber node, std::string_view value,
                      const std::function<void(int)>& before = {}) {
    const WordInsert insert{"trial", 3, Value(value)};
    std::vector<bool> inserted;
    TRIFECTA_RETURN_IF_ERROR(ApplyInserts({&insert, 1}, cluster.now() + 1'000,
                                          cluster.node(node).stamper.get(),
                                          RunOn(&cluster, node, before), &inserted));
    return static_cast<bool>(inserted.front());
  }
  bool Wins(NodeNumber node, std::string_view value, const std::function<void(int)>& before = {}) {
    const Result<bool> inserted = Insert(node, value, before);
    INFO(inserted.status().ToString());
    REQUIRE(inserted.ok());
    return *inserted;
  }
  std::string Stored() { return std::string(Read(&cluster, "trial").value.bytes()); }
  NodeNumber replica(size_t place) {
    const net::Ring& ring = *cluster.node(1).ring;
    return ring.partitions[ring.PartitionOf("trial")].owners[place];
  }

  MiniCluster cluster;
};

// The next ring, in which the second replica of each partition is the first.
net::Ring WithNextInserter(net::Ring ring) {
  ++ring.epoch;
  for (net::Partition& partition : ring.partitions) {
    std::rotate(partition.owners.begin(), partition.owners.begin() + 1, partition.owners.end());
    partition.changed = ring.epoch;
  }
  return ring;
}

Version AtMillisecond(uint64_t time) { return {time << 16, 1}; }

TEST_CASE_METHOD(Inserting, "An insert stores an absent word on every replica, and only once") {
  CHECK(Wins(1, "first"));
  CHECK_FALSE(Wins(2, "second"));
  for (const NodeNumber node : Nodes{1, 2, 3}) {
    CHECK(cluster.Held(node, "trial").value.bytes() == "first");
    CHECK(cluster.Held(node, "trial").weight == 3);
  }
}

TEST_CASE_METHOD(Inserting, "Of two inserts that overlap at any step, exactly one wins") {
  const int step = GENERATE(0, kDecideStep, kReplicateStep);
  bool inner = false;
  const bool outer = Wins(1, "outer", [&](int next) {
    if (next != step) return;
    inner = Wins(2, "inner");
    CHECK(Stored() == (inner ? "inner" : "outer"));
  });
  CHECK(outer != inner);
  CHECK(Stored() == (inner ? "inner" : "outer"));
}

TEST_CASE_METHOD(Inserting, "An insert loses to a word or block that its first replica missed") {
  const WordState state = GENERATE(WordState({5, 1}, false), WordState::Blocked({5, 1}));
  Hold(&cluster, {replica(1), replica(2)}, "trial", state);
  CHECK_FALSE(Wins(replica(0), "late"));
  CHECK(Read(&cluster, "trial") == Lookup(state));
}

TEST_CASE_METHOD(Inserting, "An insert replaces a tombstone from a clock that is far ahead") {
  Hold(&cluster, {1, 2, 3}, "trial", WordState(AtMillisecond(1'000'000), true));
  CHECK(Wins(1, "again"));
  CHECK(Stored() == "again");
}

TEST_CASE_METHOD(Inserting, "No replica decides inserts in place of a first one that is away") {
  cluster.node(replica(0)).fate = Fate::kRefuse;
  cluster.node(replica(0)).live = GENERATE(false, true);
  const Status status = Insert(replica(1), "value").status();
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK(status.nothing_done());
  for (const NodeNumber node : Nodes{1, 2, 3}) CHECK_FALSE(cluster.Held(node, "trial").known);
}

TEST_CASE_METHOD(Inserting, "An insert whose reply is lost has an unknown outcome, and may stand") {
  const Status status = Insert(replica(1), "first", [&](int next) {
                          if (next == kDecideStep) cluster.node(replica(0)).fate = Fate::kLoseReply;
                        }).status();
  CHECK_FALSE(status.ok());
  CHECK_FALSE(status.nothing_done());
  cluster.node(replica(0)).fate = Fate::kDeliver;
  CHECK_FALSE(Wins(replica(2), "second"));
  CHECK(Stored() == "first");
}

TEST_CASE_METHOD(Inserting, "A first replica that loses its data does not make a second winner") {
  const Result<bool> outer = Insert(1, "outer", [&](int next) {
    if (next != kDecideStep) return;
    REQUIRE(Wins(2, "inner"));
    REQUIRE(cluster.node(replica(0)).store->Purge([](const Entry&) { return false; }).ok());
  });
  CHECK(outer.status().code() == StatusCode::kUnavailable);
}

TEST_CASE_METHOD(Inserting, "An insert that the former first replica stored alone loses") {
  const NodeNumber former = replica(0), successor = replica(1), other = replica(2);
  const uint64_t now = cluster.node(successor).stamper->time >> 16;
  // Stamped before the move, by a clock that is almost a second ahead.
  Hold(&cluster, {former}, "trial", WordState::Added(AtMillisecond(now + 999), 3, Value("late")));
  cluster.node(former).live = false;
  cluster.node(former).fate = Fate::kRefuse;
  cluster.InstallEverywhere(WithNextInserter(*cluster.node(1).ring));
  MiniNode& node = cluster.node(successor);
  node.insert_fence = std::make_unique<InsertFence>();
  node.insert_fence->OnRing(node.ring, successor, now, cluster.now());
  cluster.Restart(successor);
  CHECK(Insert(other, "early").status().nothing_done());
  cluster.node(other).stamper->time = AtMillisecond(now + 1'000).time;
  CHECK(Wins(other, "winner"));
  CHECK(Merged(cluster.Held(former, "trial"), cluster.Held(other, "trial")).value.bytes() ==
        "winner");
}

TEST_CASE("The insert fence holds old versions back after a start or takeover, for a while") {
  const auto ring = std::make_shared<const net::Ring>(net::SampleRing(3));
  InsertFence fence;
  CHECK_FALSE(fence.Admits(ring->epoch, AtMillisecond(90'000), 0));
  fence.OnRing(ring, 1, 50'000, 0);
  CHECK_FALSE(fence.Admits(ring->epoch, AtMillisecond(50'999), 0));
  CHECK(fence.Admits(ring->epoch, AtMillisecond(51'000), 0));
  CHECK(fence.Admits(ring->epoch, AtMillisecond(1), 5'000));
  CHECK_FALSE(fence.Admits(ring->epoch + 1, AtMillisecond(90'000), 5'000));

  const bool takes_over = GENERATE(false, true);
  net::Ring next = WithNextInserter(*ring);
  for (size_t i = 0; !takes_over && i < next.partitions.size(); ++i) {
    next.partitions[i].owners = ring->partitions[i].owners;
  }
  fence.OnRing(std::make_shared<const net::Ring>(next), 1, 60'000, 10'000);
  CHECK(fence.Admits(next.epoch, AtMillisecond(60'000), 10'000) == !takes_over);
}

TEST_CASE("Nobody decides inserts in the last steps of a move that changes the first replica") {
  net::Partition partition;
  partition.owners = {1, 2, 3};
  partition.targets = {4, 2, 3};
  partition.step = net::MoveStep::kStreaming;
  CHECK(InserterOf(partition) == 1);
  partition.step = GENERATE(net::MoveStep::kWriteBothReadNew, net::MoveStep::kUseNew);
  CHECK(InserterOf(partition) == net::kNoNodeNumber);
  partition.targets = {1, 2, 4};
  CHECK(InserterOf(partition) == 1);
}

TEST_CASE("Inserts with more values than fit one message are all decided") {
  MiniCluster cluster;
  CheckRequestSizes(&cluster);
  const LargeEntries large("w", kMoreThanAMessage);
  std::vector<WordInsert> inserts;
  for (const Entry& entry : large.entries) inserts.push_back({entry.word, 1, entry.value});
  for (const bool is_first : {true, false}) {
    std::vector<bool> inserted;
    const Status status =
        ApplyInserts(inserts, kDeadline, cluster.node(1).stamper.get(), RunOn(&cluster), &inserted);
    INFO(status.ToString());
    REQUIRE(status.ok());
    CHECK(inserted == std::vector<bool>(inserts.size(), is_first));
  }
  CHECK(large.CountOn(cluster, 3) == inserts.size());
}

TEST_CASE_METHOD(Inserting, "An increment that creates a word loses to a write that it missed") {
  const bool blocks = GENERATE(false, true);
  const Version written = AtMillisecond(500'000);
  const WordState state =
      blocks ? WordState::Blocked(written) : WordState::Added(written, 9, Value("kept"));
  if (GENERATE(false, true))
    Hold(&cluster, {1, 2, 3}, "trial", WordState(AtMillisecond(499'000), true));
  MiniNode& adder = cluster.node(replica(0));
  adder.incrementer->OnRing(*adder.ring);
  adder.stamper->time = AtMillisecond(560'000).time;
  const auto run = RunOn(&cluster, 1, [&](int next) {
    if (next == kDecideStep) Hold(&cluster, {replica(1), replica(2)}, "trial", state);
  });
  const WordIncrement increment{"trial", 1, {}};
  std::vector<Lookup> before, after;
  REQUIRE(Counters(&cluster).Apply({&increment, 1}, 1, run, &before, &after).ok());
  const Lookup found = Read(&cluster, "trial");
  CHECK(found.version == written);
  CHECK(found.blocked == blocks);
  CHECK(found.value == state.value);
}

TEST_CASE_METHOD(Inserting, "A word that is dated back stays above the tombstone horizon") {
  MiniNode& adder = cluster.node(replica(0));
  net::Ring ring = *adder.ring;
  ring.horizon = adder.stamper->time;
  adder.incrementer->OnRing(ring);
  CHECK(Increment(&cluster, "trial", 2) == 2);
  CHECK(Read(&cluster, "trial").version.time > ring.horizon);
}

}  // namespace
}  // namespace trifecta::replication
