// Reads and increments of values, and of one key space among others.
#include <algorithm>

#include "daemon/replication/states_operation.h"
#include "daemon/search/count_operation.h"
#include "daemon/search/search_operation.h"
#include "net/ring/ring_change.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/daemon/replication/write_fixture.h"
#include "tests/support/mutations.h"
#include "tests/support/search_options.h"

namespace trifecta::replication {
namespace {

storage::Page MergedPage(MiniCluster* cluster, const storage::SearchOptions& options) {
  SearchOperation search(options, false, Consistency::kQuorum, kDeadline);
  cluster->Run(&search);
  INFO(search.status().ToString());
  REQUIRE(search.status().ok());
  return search.page();
}

std::vector<std::string> SortedKeys(const storage::Page& page) {
  std::vector<std::string> keys;
  for (size_t i = 0; i < page.size(); ++i) keys.emplace_back(page.word(i));
  std::ranges::sort(keys);
  return keys;
}

TEST_CASE("Searches and counts stay in their key space, the default collection included") {
  MiniCluster cluster;
  // If the replicas differ, the count has to scan.
  const Nodes nodes = GENERATE(Nodes{1, 2, 3}, Nodes{2, 3});
  const std::vector<std::string> leads = {"",
                                          LeadOfWords("shop", 0),
                                          LeadOfWords("shop", 7),
                                          LeadOfWords("shop2", 0),
                                          LeadOfBlocks(""),
                                          LeadOfBlocks(LeadOfWords("shop", 0))};
  for (const std::string& lead : leads) {
    for (const char* word : {"!", "a", "z"}) Hold(&cluster, nodes, lead + word, {{5, 1}, false});
  }
  Hold(&cluster, nodes, CatalogKey("shop"), EncodeRecord({7, true, {}}));
  for (const std::string& lead : leads) {
    CAPTURE(DescribeKey(lead));
    CountOperation count(lead, Consistency::kQuorum, kDeadline);
    cluster.Run(&count);
    REQUIRE(count.status().ok());
    CHECK(count.count() == 3);
  }
  for (const std::string& lead : leads) {
    const std::vector<std::string> expected = {lead + "!", lead + "a", lead + "z"};
    for (const auto order :
         {storage::Order::kAscending, storage::Order::kDescending, storage::Order::kRanked}) {
      CAPTURE(DescribeKey(lead), order);
      const bool is_ranked = order == storage::Order::kRanked;
      const storage::SearchOptions search{.prefix = lead,
                                          .after = {},
                                          .order = order,
                                          .fold = is_ranked,
                                          .typos = is_ranked ? 2U : 0U};
      CHECK(SortedKeys(MergedPage(&cluster, search)) == expected);
      CHECK(SortedKeys(RoutedCluster(&cluster).Search(2, search).page) == expected);
    }
  }
}

TEST_CASE("A search returns the latest value, though a replica has the same weight with another") {
  MiniCluster cluster;
  Hold(&cluster, {1}, "town", WordState::Added({5, 1}, 3, Value("York")));
  Hold(&cluster, {2, 3}, "town", WordState::Added({6, 1}, 3, Value("Leeds")));
  const storage::SearchOptions search{
      .prefix = "t",
      .after = {},
      .order = GENERATE(storage::Order::kAscending, storage::Order::kRanked)};
  const storage::Page page = GENERATE(true, false) ? MergedPage(&cluster, search)
                                                   : RoutedCluster(&cluster).Search(1, search).page;
  REQUIRE(page.size() == 1);
  CHECK(page.state(0).value.bytes() == "Leeds");
}

TEST_CASE("Maximum-size values that exceed a message are written and searched") {
  MiniCluster cluster;
  CheckRequestSizes(&cluster);
  const LargeEntries large("w", kMoreThanAMessage);
  const Words words(large.keys.begin(), large.keys.end());
  std::vector<Mutation> puts;
  for (const Entry& entry : large.entries)
    puts.push_back({.key = entry.word, .value = entry.value});
  WriteOperation write(puts, Consistency::kAll, kDeadline, cluster.node(1).stamper.get());
  cluster.Run(&write);
  REQUIRE(write.status().ok());

  for (const auto order : {storage::Order::kAscending, storage::Order::kRanked}) {
    const storage::Page page = MergedPage(
        &cluster, {.prefix = "w", .after = {}, .limit = kPageEntriesMax, .order = order});
    REQUIRE(page.size() == words.size());
    CHECK(page.state(page.size() - 1).value == puts.back().value);
  }
  CHECK(large.CountOn(cluster, 3) == words.size());
}

TEST_CASE("A states reply that ends early for its values yields a prefix, and is continued") {
  MiniCluster cluster;
  const LargeEntries large("w", 3 * kStatesValueBytesMax / kValueBytesMax);
  // Node 1 has none, so its reply is longer than the other replica's.
  large.StoreOn(&cluster, {2, 3});
  const Words words(large.keys.begin(), large.keys.end());
  StatesOperation first(words, kDeadline);
  cluster.Run(&first);
  REQUIRE(first.status().ok());
  CHECK(first.states().size() == kStatesValueBytesMax / kValueBytesMax + 1);

  std::vector<Lookup> states;
  std::vector<uint32_t> divergent;
  REQUIRE(
      ReadStates(words, Consistency::kAll, kDeadline, RunOn(&cluster), &states, &divergent).ok());
  CHECK(std::ranges::equal(states, large.entries, {}, &Lookup::value, &Entry::value));
  REQUIRE(divergent.size() == words.size());
  CHECK(divergent.back() == words.size() - 1);
}

TEST_CASE("After the protocol rises, a node with the older ring must fetch the new one") {
  MiniCluster cluster;
  net::Ring old_ring = *cluster.node(1).ring;
  old_ring.protocol = net::kProtocolFloor - 1;
  cluster.InstallEverywhere(old_ring);
  CHECK(cluster.ViewOf(1)->CheckCarries().code() == StatusCode::kUnavailable);
  const Result<net::Ring> raised = net::RaiseProtocol(old_ring);
  REQUIRE(raised.ok());
  for (const NodeNumber node : Nodes{2, 3}) cluster.Install(node, *raised);
  const std::string key = LeadOfWords("shop", 0) + "a";
  WriteOperation write(test::PlainWrites(Words{key, "a"}), Consistency::kQuorum, kDeadline,
                       cluster.node(2).stamper.get());
  cluster.Run(&write, 2);
  REQUIRE(write.status().ok());
  CHECK_FALSE(cluster.Held(1, key).known);

  CountOperation count("", Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&count, 1);
  REQUIRE(count.status().ok());
  CHECK(count.count() == 1);
  CHECK(cluster.ViewOf(1)->ring->protocol == net::kProtocolFloor);
}

}  // namespace
}  // namespace trifecta::replication
