// Cluster time, late messages and broken links, on whole simulated nodes.
#include <algorithm>
#include <cstdlib>

#include "storage/base/item.h"
#include "tests/sim/collections/collection_checker.h"
#include "tests/sim/collections/sim_collections.h"
#include "tests/sim/late_messages.h"
#include "tests/sim/must_break.h"

namespace trifecta::sim {
namespace {

TEST_CASE("without cluster time, one wrong clock lets a failed write come back") {
  MustBreak(Rule::kFailedWriteReturns, WithLateMessages(),
            [](Flaws* flaws) { flaws->own_clocks = true; });
}

TEST_CASE("nodes that ignore their clients' departures let an abandoned write undo a later one") {
  MustBreak(Rule::kAbandonedWriteReturns, WithImpatientClients(),
            [](Flaws* flaws) { flaws->ignores_departures = true; });
}

struct TimedCluster {
  explicit TimedCluster(const Flaws& flaws = {}) : cluster(1, Options(flaws)) {}

  static ClusterOptions Options(const Flaws& flaws) {
    ClusterOptions options;
    options.topology = true;
    options.flaws = flaws;
    return options;
  }
  void AwaitReady(NodeIndex node) {
    REQUIRE(cluster.network().RunUntilHolds(60'000, 1, [&] { return cluster.node(node).ready(); }));
  }
  void Start() {
    cluster.StartAll();
    for (NodeIndex node = 0; node < 3; ++node) AwaitReady(node);
  }
  // Whether every node that serves has the right time, throughout `duration`.
  bool KeepsTime(Millis duration) {
    return !cluster.network().RunUntilHolds(duration, 10, [&] {
      const auto is_off = [&](NodeIndex node) {
        const uint64_t right = SimClock::kEpochMillis + cluster.now();
        return cluster.node(node).ready() &&
               std::abs(static_cast<int64_t>(cluster.node(node).time()->WallMilliseconds() -
                                             right)) > 10;
      };
      return is_off(0) || is_off(1) || is_off(2);
    });
  }

  // Runs a request until it has ended.
  Outcome Send(NodeIndex node, const CollectionRequest& request, Millis patience = 3'000) {
    Outcome outcome = Outcome::kOpen;
    client.SendTo(node, patience, request,
                  [&](const CollectionRequest& ended) { outcome = ended.outcome; });
    REQUIRE(cluster.network().RunUntilHolds(30'000, 1, [&] { return outcome != Outcome::kOpen; }));
    return outcome;
  }
  bool FailedWriteShowsIn(const CollectionRequest& lookup, Rule rule = Rule::kFailedWriteReturns) {
    cluster.network().RunFor(8'000);
    REQUIRE(Send(0, lookup) == Outcome::kOk);
    return Has(CheckCollections(history, true), rule);
  }

  SimCluster cluster;
  CollectionHistory history;
  CollectionClient client{&cluster, &history, {}, 0};
};

TEST_CASE_METHOD(TimedCluster,
                 "a clock that is wrong from the start is outvoted before its node serves") {
  const NodeIndex wrong = GENERATE(0U, 1U, 2U);
  cluster.node(wrong).clock().Jump(GENERATE(3'600'000LL, -31'536'000'000LL));
  Start();
  CHECK(KeepsTime(5'000));
  cluster.node((wrong + 1) % 3).Kill();
  for (const NodeIndex restarted : {wrong, (wrong + 2) % 3}) {
    cluster.node(restarted).Kill();
    cluster.Start(restarted);
    CHECK(KeepsTime(15'000));
    CHECK(cluster.node(restarted).ready());
  }
}

TEST_CASE_METHOD(TimedCluster, "clocks that are wrong one after the other make no majority") {
  Start();
  for (NodeIndex turn = 0; turn < 12; ++turn) {
    cluster.node(turn % 3).clock().Jump(3'600'000);
    CHECK(KeepsTime(2'300));
    cluster.node(turn % 3).clock().SetRight();
  }
}

TEST_CASE_METHOD(TimedCluster, "one broken link pauses updates once") {
  Start();
  SimNetwork& network = cluster.network();
  network.RunFor(20'000);
  const NodeIndex one = GENERATE(0U, 1U, 2U), other = (one + 1) % 3;
  Millis last_trouble = 0;
  const std::function<void(NodeIndex)> increment = [&](NodeIndex node) {
    history.requests.push_back({.verb = Verb::kCounter,
                                .name = "counters",
                                .words = {"a"},
                                .deadline = cluster.now() + 10'000,
                                .update = replication::MutationKind::kIncrement});
    cluster.node(node).collections().Execute(
        &history, &history.requests.back(), [&, node, began = cluster.now()](Outcome outcome) {
          if (outcome != Outcome::kOk || cluster.now() > began + 400) last_trouble = cluster.now();
          cluster.After(20, [&, node] { increment(node); });
        });
  };
  for (NodeIndex node = 0; node < 3; ++node) increment(node);
  network.RunFor(
      GENERATE(1'000U, 1'007U, 1'014U));  // the takeover meets different steps of a round
  const Millis cut_at = cluster.now();
  network.SetFaults(one, other, {.delay_min = 60'000, .delay_max = 60'000});
  network.SetFaults(other, one, {.delay_min = 60'000, .delay_max = 60'000});
  network.RunFor(30'000);
  CHECK(last_trouble < cut_at + 2'500);
  CHECK(history.requests.size() > 1'000);
}

TEST_CASE("a write that fails just after a crash comes back only if its error does not wait") {
  const bool is_flawed = GENERATE(false, true);
  TimedCluster timed({.hasty_errors = is_flawed});
  SimCluster& cluster = timed.cluster;
  timed.Start();
  cluster.network().RunFor(20'000);
  const CollectionRequest lookup{.name = "shop", .words = {"lamp"}};
  const CollectionRequest put{.verb = Verb::kPut, .name = "shop", .words = {"lamp"}};
  REQUIRE(timed.Send(0, put) == Outcome::kOk);
  cluster.node(0).Kill();  // its versions resume 2 s ahead
  cluster.Start(0);
  cluster.network().RunFor(100);
  REQUIRE(timed.Send(0, lookup) == Outcome::kOk);
  cluster.network().Cut(0, 1);
  cluster.network().Cut(0, 2);
  REQUIRE(timed.Send(0, put) == Outcome::kUnknown);
  REQUIRE(timed.history.requests.back().responded);
  REQUIRE(timed.Send(1, put) == Outcome::kOk);
  cluster.network().MendAll();
  CHECK(timed.FailedWriteShowsIn(lookup) == is_flawed);
}

TEST_CASE("a failed patch comes back only if its leader applies late updates") {
  using enum replication::MutationKind;
  const bool is_flawed = GENERATE(false, true);
  TimedCluster timed({.late_forwards = is_flawed});
  SimNetwork& network = timed.cluster.network();
  timed.Start();
  network.RunFor(20'000);
  const auto update = [](replication::MutationKind kind) {
    return CollectionRequest{.verb = Verb::kCounter,
                             .name = "counters",
                             .words = {"a"},
                             .value = EncodeItem({"a", "a"}),
                             .update = kind};
  };
  NodeIndex leader = 0;
  while (timed.cluster.node(leader).view()->self != 1) ++leader;
  const NodeIndex far = (leader + 1) % 3;
  REQUIRE(timed.Send(far, update(kIncrement)) == Outcome::kOk);
  const Millis delay = GENERATE(300U, 5'000U);  // the first arrives while the error is held back
  network.SetFaults(far, leader, {.delay_min = delay, .delay_max = delay});
  REQUIRE(timed.Send(far, update(kPatch), 100) == Outcome::kUnknown);
  network.SetFaults(far, leader, {});
  timed.history.events += 14;  // so that the repeat sets the same member
  REQUIRE(timed.Send(leader, update(kPatch)) == Outcome::kOk);
  CHECK(timed.FailedWriteShowsIn(update(kSettle)) == (is_flawed && delay == 5'000));
}

TEST_CASE(
    "an abandoned patch on a slow way comes back only if its leader lets it follow its repeat") {
  using enum replication::MutationKind;
  const bool is_flawed = GENERATE(false, true);
  TimedCluster timed({.ignores_overtaking = is_flawed});
  SimNetwork& network = timed.cluster.network();
  timed.Start();
  network.RunFor(20'000);
  const auto update = [](replication::MutationKind kind, Millis leaves_after = 0) {
    return CollectionRequest{.verb = Verb::kCounter,
                             .name = "counters",
                             .words = {"a"},
                             .value = EncodeItem({"a", "a"}),
                             .update = kind,
                             .leaves_after = leaves_after};
  };
  NodeIndex leader = 0;
  while (timed.cluster.node(leader).view()->self != 1) ++leader;
  const NodeIndex far = (leader + 1) % 3;
  REQUIRE(timed.Send(far, update(kIncrement)) == Outcome::kOk);
  network.SetFaults(far, leader, {.delay_min = 700, .delay_max = 700});
  // The leader refuses the first forwarding as late. The client leaves during the second.
  REQUIRE(timed.Send(far, update(kPatch, 900), 10'000) == Outcome::kUnknown);
  timed.history.events += 14;  // so that the repeat sets the same member
  REQUIRE(timed.Send(leader, update(kPatch)) == Outcome::kOk);
  network.RunFor(1'000);
  network.SetFaults(far, leader, {});
  CHECK(timed.FailedWriteShowsIn(update(kSettle), Rule::kAbandonedWriteReturns) == is_flawed);
}

}  // namespace
}  // namespace trifecta::sim
