// Rounds, the staleness bound and mirrors. Each rule that keeps a local search right has a case.
#include "daemon/search/catch_up.h"

#include "daemon/catalog/catalog_leases.h"
#include "daemon/collections/local_read.h"
#include "daemon/replication/round_server.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/daemon/replication/uneven_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

// Nodes 1 to 3 are the replicas of everything. Node 1 prefers node 2, and the mirror nodes 1 and 2.
struct Rounds {
  static constexpr NodeNumber kMirror = 6;
  static constexpr size_t kJournalBytes = size_t{64} << 10;
  static constexpr daemon::CallOptions kExact{.may_use_mirror = true},
      kBounded{.may_use_mirror = true, .is_bounded = true},
      kWeak{.consistency = Consistency::kOne, .may_use_mirror = true};
  static constexpr RequestKind kRound = RequestKind::kRound;
  using Calls = RoutedCluster::Calls;

  Rounds() {
    for (NodeNumber node = 1; node <= cluster.size(); ++node) cluster.node(node).zone = "";
    for (net::Partition& partition : ring.partitions) partition.owners = {1, 2, 3};
    cluster.InstallEverywhere(ring);
  }

  // It runs one round, which probes all replicas.
  void Boot(NodeNumber node, Millis max_staleness = 0) {
    routed.Boot(node, std::vector<WordRange>(node == kMirror ? 1 : 0), max_staleness);
    Words(node);
  }
  void Add(const NodeSet& nodes, std::string_view word, uint64_t weight = kNoWeight) {
    Hold(&cluster, nodes, word, WordState::Added({++time, 1}, weight));
  }
  void Delete(const NodeSet& nodes, std::string_view word) {
    Hold(&cluster, nodes, word, {{++time, 1}, true});
  }
  void Load(const NodeSet& nodes, std::string_view prefix, size_t count) {
    for (size_t i = 0; i < count; ++i) Add(nodes, StrCat(prefix, 10'000 + i));
  }
  void SetFate(const NodeSet& nodes, Fate fate) {
    for (const NodeNumber node : nodes) cluster.node(node).fate = fate;
  }
  // The node loses its journals, and the words of `gone`.
  void Recount(const NodeSet& nodes, const std::vector<WordRange>& gone = {}) {
    for (const NodeNumber node : nodes) {
      REQUIRE(cluster.node(node).store->PurgeRanges(gone).ok());
      cluster.node(node).digests->Forget({});
      cluster.Install(node, ring);
    }
  }
  void CollectTombstoneOf(const std::string& word) {
    ring.horizon = time;
    ++ring.epoch;
    Recount({1, 2, 3}, {{word, Behind(word)}});
  }
  test::FakeStore& StoreOf(NodeNumber node) {
    return static_cast<test::FakeStore&>(*cluster.node(node).store);
  }

  // The route, and the best two words.
  std::string Words(NodeNumber node, const daemon::CallOptions& options = kExact,
                    const std::string& prefix = "") {
    const auto found = routed.Search(node, {prefix, storage::PrefixQuery(), {}, 2}, options);
    std::string text = routed.route;
    for (size_t i = 0; i < found.page.size(); ++i)
      StrAppend(&text, " ", TextOf(found.page.word(i)));
    return text;
  }
  MirrorStats Stats() { return routed.catch_up(kMirror).mirror_stats(); }

  MiniCluster cluster{{6, 8, 3, {}, kJournalBytes}};
  net::Ring ring = *cluster.node(1).ring;
  RoutedCluster routed{&cluster};
  uint64_t time = 0;
};

TEST_CASE_METHOD(Rounds, "A listing that repairs names what only one replica of its quorum has") {
  for (const char* word : {"kept", "gone", "long gone"}) Add({1, 2, 3}, word);
  Delete({1, 2, 3}, "long gone");
  Delete({1}, "gone");
  Add({1}, "new");
  const auto query = GENERATE(as<decltype(storage::SearchPlan::query)>(), storage::ByteRange(),
                              storage::PrefixQuery());
  const auto divergent = [&](daemon::Repairs repairs) {
    const auto found = routed.Search(1, {.query = query, .limit = 9}, {.repairs = repairs});
    CHECK(found.page.size() == 2);
    std::set<std::string> words;
    for (size_t i = 0; i < found.divergent.size(); ++i) words.emplace(found.divergent.word(i));
    return StrJoin(words, ",");
  };
  CHECK(divergent(daemon::Repairs::kDeletions) == "gone");
  CHECK(divergent(daemon::Repairs::kAll) == "gone,new");
  CHECK(divergent(daemon::Repairs::kNone).empty());
}

TEST_CASE("A search after a round equals a quorum's, in every order and however replicas differ") {
  std::map<std::string, size_t> routes;
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    Random random(seed);
    MiniCluster cluster({static_cast<NodeNumber>(3 + random.Below(3)), 8, 3, {}});
    const test::UnevenCluster uneven(&cluster, 1 + random.Below(40), &random);
    RoutedCluster routed(&cluster);
    for (int i = 0; i < 20; ++i) {
      CAPTURE(seed, i);
      const std::string prefix = uneven.Prefix(2, &random),
                        after = prefix + uneven.Prefix(2, &random);
      storage::SearchOptions search{
          prefix, {}, 1 + random.Below(12), static_cast<storage::Order>(random.Below(3))};
      const bool is_ranked = search.order == storage::Order::kRanked;
      if (!is_ranked && random.Below(3) == 0) search.after = after;
      const auto found =
          routed.Search(static_cast<NodeNumber>(1 + random.Below(cluster.size())), search);
      ++routes[routed.route];
      if (is_ranked) search.order = storage::Order::kAscending;  // the same without weights
      CHECK(test::WordsOf(found.page) == uneven.Search(search));
    }
  }
  for (const char* route : {"digest", "sets", "merge"}) CHECK(routes[route] > 50);
}

TEST_CASE_METHOD(Rounds, "A round reads a quorum, in which a mirror has no vote") {
  const NodeNumber node = GENERATE(NodeNumber{1}, kMirror);
  Boot(node);
  Add({2, 3}, "a");
  CHECK(Words(node) == "digest a");
  Add({1, 3}, "b");
  Delete({2, 3}, "a");
  CHECK(Words(node) == "digest b");
  SetFate({2, 3}, GENERATE(Fate::kRefuse, Fate::kLoseRequest));
  CHECK(Words(node) == "failed");
  CHECK(routed.took <= kOwnerPatience);
}

TEST_CASE_METHOD(Rounds, "A round is fenced, so former replicas cannot vouch for a partition") {
  Boot(1);
  net::Partition& moved = ring.partitions[ring.PartitionOf("a")];
  moved.owners = {2, 4, 5};
  moved.changed = ++ring.epoch;
  for (const NodeNumber node : NodeSet{2, 3, 4, 5}) cluster.Install(node, ring);
  Add({4, 5}, "a");
  CHECK(Words(1).ends_with(" a"));
}

TEST_CASE_METHOD(Rounds, "A round serves only the searches that arrived before it was sent") {
  Boot(1);
  routed.delays[2] = 10;
  routed.Begin(1, {"a"}, kExact);
  routed.RunFor(GENERATE(0, 5));
  Add({2, 3}, "a");
  CHECK(Words(1, kExact, "a") == "digest a");
}

TEST_CASE_METHOD(Rounds, "Searches that wait together share one round, as do attempts with typos") {
  cluster.InstallEverywhere(ring = net::SplitAt(ring, {"tri"}));
  Add({1, 2, 3}, "triathlon");
  Boot(1);
  CHECK(routed.Search(1, {"traithlon", storage::PrefixQuery{false, {0, true}}}).page.size() == 1);
  CHECK(routed.calls == Calls{{kRound, 2}});
  for (int i = 0; i < 10; ++i) routed.Begin(1, {"t"}, kExact);
  CHECK(Words(1) == "digest triathlon");
  CHECK(routed.calls == Calls{{kRound, 2}, {kRound, 2}});
}

TEST_CASE_METHOD(Rounds, "A node that cannot store a round's entries leaves the search to others") {
  const NodeNumber node = GENERATE(NodeNumber{1}, kMirror);
  Boot(node);
  Add(node == 1 ? NodeSet{2, 3} : NodeSet{1, 2, 3}, "a");
  SECTION("its store is stalled") { routed.stalls_stores = true; }
  SECTION("its disk is full") { StoreOf(node).FailWrites({StatusCode::kDiskFull, "full"}); }
  CHECK(Words(node) == (node == 1 ? "merge a" : "sets a"));
  CHECK(routed.took <= kStorePatience);
  routed.stalls_stores = false;
  StoreOf(node).FailWrites({});
  routed.RunFor(1'000);
  CHECK(Words(node) == "digest a");
}

TEST_CASE_METHOD(Rounds, "A replica merges where the journals have a gap, and only there") {
  Boot(1);
  Add({2, 3}, "z");
  Add({2, 3}, "a");
  SECTION("they have overflowed") { Load({2, 3}, "a", 4'000); }
  SECTION("the changes are too many") { Load({2, 3}, "a", kReplicaChangesMax); }
  SECTION("they are too large") { LargeEntries("a", 100).StoreOn(&cluster, {2, 3}); }
  CHECK(Words(1, kExact, "a").starts_with("merge a"));
  CHECK(Words(1, kExact, "z") == "digest z");
}

TEST_CASE_METHOD(Rounds, "Cursors outlast a restart of the peer, and hide none of its writes") {
  Add({1, 2, 3}, "b");
  Boot(1);
  Add({1}, "c");
  Recount({2, 3});
  CHECK(Words(1) == "digest b c");
  Add({2, 3}, "z", 1);
  Recount({2, 3});
  CHECK(Words(1).starts_with("merge z"));
}

TEST_CASE_METHOD(Rounds,
                 "One small request covers a hundred partitions, and brings their changes") {
  std::vector<std::string> borders;
  for (int i = 100; i < 200; ++i) borders.push_back(StrCat("a", i));
  cluster.InstallEverywhere(ring = net::SplitAt(ring, borders));
  Boot(1);
  Add({2, 3}, "a150");
  CHECK(Words(1) == "digest a150");
  CHECK(routed.calls == Calls{{kRound, 2}, {RequestKind::kWrite, 1}});
  CHECK(Words(1) == "digest a150");
  CHECK(routed.calls == Calls{{kRound, 2}});
  CHECK(routed.last_request.size() < 32);
}

TEST_CASE_METHOD(Rounds, "A round does not copy the accepted bit") {
  const NodeNumber node = GENERATE(NodeNumber{1}, kMirror);
  Boot(node);
  WordState result = WordState::Added({1, 1}, 1);
  result.stamp = UpdateStamp::Of(7, 1);
  result.stamp.set_accepted(true);
  Hold(&cluster, {2, 3}, "a", result);
  CHECK(Words(node) == "digest a");
  CHECK_FALSE(cluster.Held(node, "a").stamp.accepted());
}

TEST_CASE_METHOD(Rounds, "Another replica stands in for one that is silent or cannot vouch") {
  Boot(1);
  Add({3}, "a");
  SECTION("it is silent") { SetFate({2}, Fate::kLoseRequest); }
  SECTION("it is unreachable") { SetFate({2}, Fate::kRefuse); }
  SECTION("it has lost entries") { cluster.node(2).lost->Set({{"a", "b"}}); }
  SECTION("it is counting") { cluster.node(2).digests->Forget({}); }
  CHECK(Words(1) == "digest a");
  CHECK(routed.took <= kHedgeDefault);
  CHECK(Words(1) == "digest a");
  CHECK(routed.calls == Calls{{kRound, 3}});
}

TEST_CASE_METHOD(Rounds,
                 "A far search takes one round trip to the nearest replica, without a hedge") {
  routed.delays = {{2, 300}, {3, 80}};
  Boot(1);
  routed.RunFor(300);
  routed.Begin(1, {"a"}, kExact);
  routed.RunFor(30);
  CHECK(Words(1) == "digest");
  CHECK(routed.calls == Calls{{kRound, 3}});
  CHECK(routed.took == 80);
}

TEST_CASE_METHOD(Rounds, "A background round delays no search") {
  Boot(1, 1'000);
  routed.delays[2] = 10;
  routed.RunFor(kRoundPeriod + 1);
  CHECK(Words(1) == "digest");
  CHECK(routed.took == 10);
}

TEST_CASE("A lease is due for renewal while it is in use, and dates its generation") {
  CatalogLeases leases;
  const auto learned_at = [&] { return leases.Find("shop").value_or(LeasedRecord()).learned_at; };
  leases.Note("shop", {1, true}, 0, 80);
  CHECK(leases.Expiring(500, 9).empty());
  CHECK(leases.Expiring(1'000, 9) == std::vector<std::string>{"shop"});
  leases.Note("shop", {1, true}, 1'000, 1'080);
  CHECK(learned_at() == 80);
  leases.Note("shop", {2, true}, 700'000, 700'080);
  CHECK(learned_at() == 700'080);
  CHECK(leases.Expiring(701'000, 9).empty());
  leases.BeginRenewal("shop", 701'000);
  CHECK(leases.Expiring(701'000, 9).size() == 1);
}

TEST_CASE_METHOD(Rounds, "The staleness bound is kept or refused") {
  const NodeNumber node = GENERATE(NodeNumber{1}, kMirror);
  Boot(node, 1'000);
  Add({2, 3}, "a");
  routed.RunFor(5'000);
  CHECK(Words(node, kBounded) == "local a");
  CHECK(routed.calls.empty());
  Add({2, 3}, "b");
  SetFate({2, 3}, Fate::kRefuse);
  CHECK(Words(node) == "failed");
  routed.RunFor(999);
  CHECK(Words(node, kBounded) == "local a");
  routed.RunFor(1);
  CHECK(Words(node, kBounded) == "failed");
}

TEST_CASE_METHOD(Rounds, "A bounded search shows all of a generation that it has just learned of") {
  Boot(kMirror, 1'000);
  Add({1, 2, 3}, "a");
  daemon::CallOptions options = kBounded;
  options.learned_at = GENERATE(true, false) ? cluster.now() : kNever;
  routed.RunFor(GENERATE(0, 5));
  CHECK(Words(kMirror, options) == "digest a");
}

TEST_CASE_METHOD(Rounds, "A loss of entries ends their freshness, even if it was not seen") {
  Add({1, 2, 3}, "a");
  Boot(kMirror, 1'000);
  const CatchUp::Standing standing = routed.catch_up(kMirror).StandingOf("a");
  cluster.node(kMirror).lost->Set({{"a", "b"}});
  Recount({kMirror}, {{"a", "b"}});
  cluster.node(kMirror).lost->Set({});
  CHECK_FALSE(routed.catch_up(kMirror).StillHolds(standing));
  CHECK(Words(kMirror, kBounded) == "digest a");
}

TEST_CASE_METHOD(Rounds, "A bounded lookup is local only if its entry is live, fresh and not due") {
  Add({1, 2, 3}, "a");
  Delete({1, 2, 3}, "deleted");
  Hold(&cluster, {1, 2, 3}, "due", WordState::Added({1, 1}, 1, WithExpiry("", 2)));
  Boot(kMirror, 1'000);
  const auto hits = [this](std::string_view key, const daemon::CallOptions& options = kBounded) {
    return FindHit(&routed.catch_up(kMirror), key, options, &routed).has_value();
  };
  CHECK(hits("due"));
  routed.RunFor(1'000);
  CHECK(hits("a"));
  CHECK_FALSE(hits("a", kExact));
  for (const char* key : {"absent", "deleted", "due"}) CHECK_FALSE(hits(key));
  SetFate({1, 2, 3}, Fate::kRefuse);
  routed.RunFor(1'000);
  CHECK_FALSE(hits("a"));
  CHECK(hits("a", kWeak));
}

TEST_CASE_METHOD(Rounds,
                 "A new mirror is repaired, and misses no write that its repair has passed") {
  Load({1, 2, 3}, "a", kRepairBatchEntries + 1);
  Boot(kMirror);
  CHECK(Words(kMirror, kWeak) == "sets a10000 a10001");
  CHECK(Stats().behind == 1);
  CHECK_FALSE(Stats().was_complete);
  routed.keeper(kMirror).Step();
  REQUIRE(cluster.Held(kMirror, "a10000").live());
  Delete({1, 3}, "a10000");
  SetFate({3}, Fate::kRefuse);
  routed.Keep(kMirror, 1'000);
  CHECK(Words(kMirror) == "digest a10001 a10002");
  CHECK(Stats().behind == 0);
  CHECK(Stats().was_complete);
  // After a restart, one round is enough if the digests are equal.
  Hold(&cluster, {2}, "a10000", cluster.Held(1, "a10000"));
  Boot(kMirror);
  CHECK(routed.route == "digest");
}

TEST_CASE_METHOD(Rounds, "A mirror pages through the journal after a bulk write") {
  Boot(kMirror);
  const LargeEntries large("a", 1'000);
  large.StoreOn(&cluster, {1, 2, 3});
  Add({1, 2, 3}, "a", 2);
  CHECK(Words(kMirror).ends_with(" a a100000"));
  CHECK(large.CountOn(cluster, kMirror) == 1'000);
  CHECK(Words(kMirror) == "digest a a100000");
}

TEST_CASE_METHOD(Rounds, "A mirror stays fresh through a split") {
  Add({1, 2, 3}, "a2");
  Boot(kMirror, 1'000);
  Add({1, 2, 3}, "a1");
  cluster.InstallEverywhere(ring = net::SplitAt(ring, {"a2"}));
  CHECK(Words(kMirror, kBounded) == "local a2");
  routed.Keep(kMirror, 500);
  CHECK(Words(kMirror) == "digest a1 a2");
}

TEST_CASE_METHOD(Rounds,
                 "A mirror that slept through a deletion and its collection drops the word") {
  Add({1, 2, 3}, "z", 1);
  Boot(kMirror);
  // The digests will return to the cursor for node 3, which is not asked meanwhile.
  Add({1, 2, 3}, "a", 5);
  REQUIRE(Words(kMirror) == "digest a z");
  Delete({1, 2, 3}, "a");
  CollectTombstoneOf("a");
  const bool is_added_again = GENERATE(false, true);
  if (is_added_again) Add({1, 2, 3}, "a");
  const std::string words = is_added_again ? " z a" : " z";
  CHECK(Words(kMirror) == "sets" + words);
  routed.Keep(kMirror, 500);
  CHECK(Words(kMirror) == "digest" + words);
}

TEST_CASE_METHOD(Rounds, "A mirror drops what all replicas have lost, and gives it to none") {
  Add({1, 2, 3}, "a2");
  Boot(kMirror);
  Load({2}, "a", GENERATE(1, 1'100));
  Add({2, 3}, "a3");
  REQUIRE(Words(kMirror).starts_with("digest a10000"));
  Recount({2}, {{"a1", "a2"}});
  CHECK(Words(kMirror, {}).find("a10000") == std::string::npos);
  routed.Keep(kMirror, kAuditDelay + 2'000);
  CHECK(Words(kMirror) == "digest a2 a3");
  for (const NodeNumber node : NodeSet{1, 2, 3}) CHECK_FALSE(cluster.Held(node, "a10000").known);
}

TEST_CASE_METHOD(Rounds,
                 "A mirror that is cut off serves consistency one if it was once complete") {
  Add({1, 2, 3}, "a");
  Boot(kMirror, 1'000);
  SECTION("it was up to date") {}
  SECTION("it was behind") {
    Add({1, 2, 3}, "a1");
    Recount({1, 2, 3});
    routed.RunFor(kRoundPeriod);
    CHECK(Words(kMirror, kWeak) == "sets a a1");
  }
  SetFate({1, 2, 3}, Fate::kRefuse);
  routed.RunFor(6'000);
  CHECK(Words(kMirror, kWeak) == "local a");
  CHECK(Stats().was_complete);
  CHECK(Stats().age_ms >= 6'000);
  CHECK(Stats().behind == Stats().partitions);
  Boot(kMirror);
  CHECK(Words(kMirror, kWeak) == "failed");
}

TEST_CASE_METHOD(Rounds, "A mirror whose rounds have failed for 2 s answers at once, if it may") {
  const bool is_stale = GENERATE(false, true);
  Add({1, 2, 3}, "a");
  routed.Boot(kMirror, {WordRange()}, 0, is_stale);
  Words(kMirror);
  if (GENERATE(false, true)) {  // it is behind when it is cut off
    Add({1, 2, 3}, "a1");
    Recount({1, 2, 3});
    routed.RunFor(kRoundPeriod);
  }
  SetFate({1, 2, 3}, Fate::kLoseRequest);
  routed.RunFor(kCutOffTime + 1);
  net::RequestTrace trace;
  daemon::CallOptions unnamed = kBounded, exact = kExact;
  unnamed.is_search = exact.is_search = true;
  unnamed.trace = &trace;
  CHECK(Words(kMirror, kWeak) == "local a");
  CHECK(routed.took == 0);
  CHECK(Words(kMirror, unnamed) == (is_stale ? "local a" : "failed"));
  CHECK((routed.took == 0) == is_stale);
  CHECK((trace.staleness > std::chrono::milliseconds(kCutOffTime - 10)) == is_stale);
  CHECK(Words(kMirror, exact) == "failed");
}

TEST_CASE_METHOD(Rounds,
                 "A search node holds the partitions that its patterns name, and drops others") {
  const std::string shop = LeadOfWords("shop", 0), shop2 = LeadOfWords("shop2", 0);
  cluster.InstallEverywhere(ring = net::SplitAt(ring, {shop2, LeadOfWords("t", 0)}));
  for (const std::string& lead : {shop, shop2, std::string()}) Add({1, 2, 3}, lead + "z");
  Boot(kMirror);
  const std::string pattern = GENERATE("shop", "shop*", "*");
  routed.Boot(kMirror, MirroredRanges({&pattern, 1}));
  routed.Keep(kMirror, 500);
  CHECK(Words(kMirror, kExact, shop) == "digest z");
  CHECK(Words(kMirror, kExact, shop2) == (pattern == "shop" ? "sets z" : "digest z"));
  CHECK(cluster.Held(kMirror, "z").known == (pattern == "*"));
  CHECK(routed.catch_up(kMirror).StandingOf(CatalogKey("other")).is_held);
}

}  // namespace
}  // namespace trifecta::replication
