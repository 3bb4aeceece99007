// When a node that has started or returned is ready, and when it is reported as catching up.
#include "daemon/search/warm_up.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "daemon/replication/round_server.h"
#include "net/ring/ring_change.h"
#include "storage/base/text.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

// Nodes 1 to 3 are the replicas of everything, and node 4 can be a search node.
struct WarmingNode {
  static constexpr NodeNumber kSearchNode = 4;
  static constexpr size_t kBacklog = kReplicaChangesMax + 1;  // more than a round brings

  WarmingNode() {
    for (net::Partition& partition : ring.partitions) partition.owners = {1, 2, 3};
    cluster.InstallEverywhere(ring);
  }

  void Start(NodeNumber node = 1) {
    routed.Boot(node, std::vector<WordRange>(node == kSearchNode ? 1 : 0));
    const auto view = [this, node] { return cluster.ViewOf(node); };
    const auto index_lag = [this] {
      return cluster.now() - std::min(cluster.now(), unindexed_since);
    };
    warm_up.emplace(WarmUp::Parts{&routed.catch_up(node), view, index_lag,
                                  [this] { return repair_lag; }, [this] { return is_swept; }},
                    *view());
  }
  // As Maintenance does.
  void RunFor(Millis time) {
    for (const Millis end = cluster.now() + time; cluster.now() < end;)
      routed.RunFor(std::min({warm_up->Step(), cluster.now() + 1'000, end}) - cluster.now());
  }
  // The same entries each time.
  void Store(const NodeSet& nodes, size_t count) {
    for (size_t i = 0; i < count; ++i)
      Hold(&cluster, nodes, StrCat("a", 10'000 + i), WordState::Added({i + 1, 1}, kNoWeight));
  }
  void SetPeersLive(bool is_live) { cluster.node(2).live = cluster.node(3).live = is_live; }
  bool IsWarm() const { return warm_up->is_ready() && !warm_up->IsCatchingUp(); }
  bool IsCold() const { return !warm_up->is_ready() && warm_up->IsCatchingUp(); }
  bool IsReadyButReported() const { return warm_up->is_ready() && warm_up->IsCatchingUp(); }

  MiniCluster cluster{{4, 8, 3, {}}};
  net::Ring ring = *cluster.node(1).ring;
  RoutedCluster routed{&cluster};
  Millis unindexed_since = kNever, repair_lag = kNever;
  bool is_swept = true;
  std::optional<WarmUp> warm_up;
};

TEST_CASE_METHOD(WarmingNode, "A replica that has missed little is ready after one round") {
  Store({2, 3}, 3);
  cluster.node(3).live = GENERATE(true, false);
  Start();
  CHECK(IsCold());
  RunFor(50);
  CHECK(IsWarm());
  CHECK(cluster.Held(1, "a10002").live());
}

TEST_CASE_METHOD(WarmingNode, "A replica that has missed a load waits for it and for its index") {
  Store({2, 3}, kBacklog);
  Start();
  RunFor(30'000);
  CHECK(IsCold());
  Store({1}, kBacklog);
  unindexed_since = cluster.now();
  RunFor(5'000);
  CHECK(IsCold());
  unindexed_since = cluster.now();  // only later writes are left
  RunFor(500);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode,
                 "Steady writes that are never all stored or indexed do not delay it") {
  Start();
  for (size_t written = 1; written <= 20; ++written) {
    Store({2, 3}, written);
    unindexed_since = cluster.now() - std::min<Millis>(cluster.now(), 100);
    RunFor(20);
  }
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "Only rounds after the purge of dead generations end a warm-up") {
  is_swept = false;
  Start();
  RunFor(5'000);
  CHECK(IsCold());
  is_swept = true;
  RunFor(500);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "The only replica does not wait for that purge") {
  for (net::Partition& partition : ring.partitions) partition.owners = {1};
  ++ring.epoch;
  cluster.InstallEverywhere(ring);
  is_swept = false;
  Start();
  warm_up->Step();
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "Anti-entropy vouches for a replica whose rounds keep failing") {
  Store({2, 3}, kBacklog);
  Start();
  repair_lag = 0;
  RunFor(kRoundsOnlyTime - 1'000);
  CHECK(IsCold());
  repair_lag = 60'000;  // from before the warm-up
  RunFor(5'000);
  CHECK(IsCold());
  repair_lag = 10'000;
  RunFor(500);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "A warm-up delays readiness and health for a bounded time") {
  if (GENERATE(true, false)) {
    Store({2, 3}, kBacklog);
  } else {
    routed.RunFor(1'000);
    unindexed_since = 0;
  }
  Start();
  RunFor(kUnreadyTimeMax - 1'000);
  CHECK(IsCold());
  RunFor(2'000);
  CHECK(IsReadyButReported());
  RunFor(kWarmUpTimeMax - kUnreadyTimeMax);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode,
                 "A replica without a quorum is ready, and catches up when it has one") {
  Start();
  if (GENERATE(true, false)) RunFor(50);  // it was cut off, or else is the first to start
  SetPeersLive(false);
  Store({2, 3}, kBacklog);
  RunFor(kWarmUpTimeMax + 1'000);
  CHECK(IsWarm());
  SetPeersLive(true);
  CHECK(IsReadyButReported());
  RunFor(5'000);
  CHECK(IsReadyButReported());
  Store({1}, kBacklog);
  RunFor(1'000);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "A replica that was paused stays ready, and is reported at once") {
  Start();
  RunFor(50);
  Store({2, 3}, kBacklog);
  routed.RunFor(kPausedTime + 1);
  CHECK(IsReadyButReported());
  RunFor(5'000);
  CHECK(IsReadyButReported());
  Store({1}, kBacklog);
  RunFor(1'000);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "A replica with a full disk is ready without catching up") {
  Store({2, 3}, 3);
  dynamic_cast<test::FakeStore&>(*cluster.node(1).store)
      .FailWrites({StatusCode::kDiskFull, "full"});
  Start();
  RunFor(50);
  CHECK(warm_up->is_ready());
}

TEST_CASE_METHOD(WarmingNode, "A search node is ready once its mirrors are complete and indexed") {
  Store({1, 2, 3}, 3);
  SetPeersLive(false);
  Start(kSearchNode);
  RunFor(kUnreadyTimeMax + 1'000);
  CHECK_FALSE(warm_up->is_ready());
  SetPeersLive(true);
  unindexed_since = cluster.now();
  RunFor(5'000);
  REQUIRE(routed.catch_up(kSearchNode).mirror_stats().was_complete);
  CHECK_FALSE(warm_up->is_ready());
  CHECK_FALSE(warm_up->IsCatchingUp());
  unindexed_since = kNever;
  RunFor(500);
  CHECK(IsWarm());
}

TEST_CASE_METHOD(WarmingNode, "A joining node leaves the cluster healthy") {
  cluster.InstallEverywhere(*net::BeginJoin(net::SampleRing(3), net::SampleMember(4)));
  const ViewPtr view = cluster.ViewOf(4);
  warm_up.emplace(WarmUp::Parts{&routed.catch_up(4), [view] { return view; }, {}, {}, {}}, *view);
  RunFor(2'000);
  CHECK(IsWarm());
}

}  // namespace
}  // namespace trifecta::replication
