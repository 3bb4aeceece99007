#include "daemon/update/expiry_sweeper.h"

#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/manual_clock.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::replication {
namespace {

// One of three replicas, of which node 1 is responsible. Its 25 entries are due at second 100.
struct SweptNode {
  SweptNode() {
    net::Ring ring;
    ring.partitions.resize(1, {{1, 2, 3}, {}, net::MoveStep::kNone, 1});
    ring.SetOrder();
    view.ring = std::make_shared<const net::Ring>(ring);
    view.self = 1;
    for (NodeNumber node = 1; node <= 3; ++node) view.nodes.emplace_back().number = node;
    for (int i = 0; i < 25; ++i) Put(StrCat("a", i), 100);
  }

  void Put(const std::string& key, uint64_t expiry) {
    REQUIRE(test::WriteAll(store.get(),
                           {{key, WordState::Added({++time, 1}, 1, WithExpiry({}, expiry))}})
                .ok());
  }

  Result<std::vector<MutationResult>> Lead(const UpdateRequest& request, Millis /*deadline*/) {
    if (!has_quorum) return Status(StatusCode::kUnavailable, "no quorum");
    std::vector<MutationResult> results;
    for (const Mutation& update : request.updates) {
      ++settled;
      Lookup& state = results.emplace_back().state = *store->Get(update.key);
      if (ExpireIfDue(update.key, clock.WallMilliseconds() - leader_lag, &state))
        REQUIRE(test::WriteOne(store.get(), update.key, state.version, true).ok());
    }
    return results;
  }

  Millis Now() { return static_cast<Millis>(clock.WallMilliseconds()); }

  // The live entries at that millisecond.
  uint64_t LiveAt(Millis end) {
    for (Millis next = Now(); next <= end; next = std::clamp(sweeper.Step(), Now(), Now() + 1'000))
      clock.SetWall(static_cast<uint64_t>(next));
    return *store->Count("");
  }

  test::TempDir directory;
  std::unique_ptr<storage::Store> store =
      test::MustOpen(test::SmallStore(PosixFileSystem(), directory.path()));
  test::ManualClock clock{90'000};
  ClusterView view;
  DeadRanges dead;
  ExpiryStats stats;
  bool has_quorum = true;
  uint64_t time = 0, settled = 0, leader_lag = 0;
  ExpirySweeper sweeper{{store.get(), &dead, &clock, &stats, [this] { return Now(); },
                         [this] { return std::make_shared<const ClusterView>(view); },
                         std::bind_front(&SweptNode::Lead, this), 10}};
};

TEST_CASE_METHOD(SweptNode, "a sweep is on time, and spares renewed entries and dead generations") {
  Put("a3", 200);
  dead.Add(std::vector{RangeOfPrefix("a4")}, Now());
  CHECK(LiveAt(99'999) == 25);
  CHECK(LiveAt(100'250) == 2);
  Put("late", 50);
  CHECK(LiveAt(110'000) == 2);
  CHECK(settled == 24);
  CHECK(stats.swept == 24);
}

TEST_CASE_METHOD(SweptNode, "another replica steps in after two seconds") {
  view.self = 2;
  CHECK(LiveAt(101'999) == 25);
  CHECK(LiveAt(102'500) == 0);
}

TEST_CASE_METHOD(SweptNode, "what a sweep could not delete is a backlog, and is tried again") {
  SECTION("without a quorum") { has_quorum = false; }
  SECTION("with a leader whose clock is behind") { leader_lag = 60'000; }
  CHECK(LiveAt(110'000) == 25);
  CHECK(stats.backlog == 25);
  CHECK(stats.lag_ms >= 7'000);
  has_quorum = true;
  leader_lag = 0;
  CHECK(LiveAt(111'000) == 0);
  CHECK(stats.backlog == 0);
  CHECK(stats.lag_ms == 0);
}

}  // namespace
}  // namespace trifecta::replication
