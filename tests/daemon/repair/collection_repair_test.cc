// Anti-entropy with values, blocks, catalog records and dead generations.
#include "daemon/catalog/dead_generations.h"
#include "daemon/repair/exchange.h"
#include "tests/daemon/replication/collection_fixture.h"

namespace trifecta::replication {
namespace {

// Node 1 repairs all differences from node 2.
void RepairWithSecond(MiniCluster* cluster, const DeadRanges* dead = nullptr,
                      bool older_copy = false) {
  ExchangeOptions options;
  options.budget = ExchangeBudget::Unlimited();
  options.at_once = true;
  options.older_copy = older_copy;
  const MiniNode& node = cluster->node(1);
  Exchange exchange(2, {node.store.get(), node.digests.get(), dead}, std::make_shared<Divergence>(),
                    options);
  cluster->Run(&exchange);
  INFO(exchange.status().ToString());
  REQUIRE(exchange.status().ok());
}

TEST_CASE("Anti-entropy carries maximum-size values both ways, in messages of legal size") {
  MiniCluster cluster({2, 8, 2, nullptr});
  CheckRequestSizes(&cluster);
  const LargeEntries pushed(LeadOfWords("shop", 0), kMoreThanAMessage),
      pulled("w", kMoreThanAMessage);
  pushed.StoreOn(&cluster, {1});
  pulled.StoreOn(&cluster, {2});
  RepairWithSecond(&cluster);
  CHECK(pushed.CountOn(cluster, 2) == kMoreThanAMessage);
  CHECK(pulled.CountOn(cluster, 1) == kMoreThanAMessage);
}

TEST_CASE("Blocks and catalog records are repaired behind the horizon, and tombstones are not") {
  MiniCluster cluster({2, 8, 2, nullptr});
  net::Ring ring = *cluster.node(1).ring;
  ring.horizon = 100;
  cluster.InstallEverywhere(ring);
  Hold(&cluster, {2}, "blocked", WordState::Blocked({5, 1}));
  Hold(&cluster, {2}, "deleted", WordState({5, 1}, true));
  Hold(&cluster, {1}, CatalogKey("shop"), EncodeRecord({0, true, {}}));
  Hold(&cluster, {2}, CatalogKey("shop"), EncodeRecord({7, false, {}}));
  Hold(&cluster, {1}, CatalogKey("new"), EncodeRecord({0, true, {}}));
  RepairWithSecond(&cluster, nullptr, GENERATE(false, true));
  CHECK(cluster.Held(1, "blocked").blocked);
  CHECK_FALSE(cluster.Held(1, "deleted").known);
  for (const NodeNumber node : NodeSet{1, 2}) {
    CHECK(cluster.Held(node, CatalogKey("shop")) == Lookup(EncodeRecord({7, false, {}})));
    CHECK(cluster.Held(node, CatalogKey("new")) == Lookup(EncodeRecord({0, true, {}})));
  }
}

TEST_CASE("Anti-entropy does not copy a dead generation in either direction") {
  MiniCluster cluster({2, 8, 2, nullptr});
  const std::string old_lead = LeadOfWords("shop", 0), lead = LeadOfWords("shop", 7);
  cluster.Put(1, old_lead + "a", {5, 1});
  cluster.Put(2, old_lead + "b", {5, 1});
  cluster.Put(2, lead + "b", {5, 1});
  DeadRanges dead;
  dead.Add(std::vector{GenerationsBelow("shop", 7)}, 0);
  RepairWithSecond(&cluster, &dead);
  CHECK_FALSE(cluster.Held(2, old_lead + "a").known);
  CHECK_FALSE(cluster.Held(1, old_lead + "b").known);
  CHECK(cluster.Held(1, lead + "b").live());
}

}  // namespace
}  // namespace trifecta::replication
