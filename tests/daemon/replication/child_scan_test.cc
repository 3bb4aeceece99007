// Children over replicas that differ as much as acknowledged writes allow.
#include "daemon/search/child_scan.h"

#include <array>
#include <string>
#include <vector>

#include "daemon/search/search_operation.h"
#include "net/ring/preference.h"
#include "net/ring/ring_change.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/support/path_tree.h"
#include "tests/support/sanitizers.h"
#include "tests/support/small_store.h"

namespace trifecta::test {
namespace {

struct PathCluster {
  explicit PathCluster(uint64_t seed)
      : random(seed), cluster({static_cast<NodeNumber>(3 + random.Below(3)), 8, 3, {}}) {}

  // Writes to a majority of the word's replicas, and perhaps to any other node.
  void Write(const std::string& word, bool deletes) {
    const Version version{++time, 1};
    const WordState state =
        deletes ? WordState(version, true) : WordState::Added(version, random.Below(6));
    const ViewPtr view = cluster.ViewOf(1);
    const net::OwnerSets sets = net::OwnersFor(view->partition(view->PartitionOfWord(word)));
    std::vector<NodeNumber> nodes(sets.read.begin(), sets.read.end());
    random.Shuffle(&nodes);
    nodes.resize(net::Majority(nodes.size()));
    nodes.push_back(static_cast<NodeNumber>(1 + random.Below(cluster.size())));
    for (const NodeNumber node : nodes)
      REQUIRE(WriteAll(cluster.node(node).store.get(), {{word, state}}).ok());
    Merge(&words, word, state);
  }

  void SplitAt(const std::string& word) {
    const net::Ring& ring = *cluster.node(1).ring;
    const std::vector<net::Split> splits = {{ring.PartitionOf(word), word}};
    const auto next = net::Reshape(ring, std::vector<uint64_t>(ring.partitions.size()), splits);
    if (next.ok()) cluster.InstallEverywhere(*next);  // unless a partition begins there
  }

  storage::Page Search(const storage::SearchPlan& plan) {
    replication::SearchOperation search(plan, false, replication::Consistency::kQuorum,
                                        cluster.now() + 60'000);
    cluster.Run(&search, static_cast<NodeNumber>(1 + random.Below(cluster.size() - 1)));
    REQUIRE(search.status().ok());
    return search.page();
  }

  Random random;
  MiniCluster cluster;
  EntryMap words;
  uint64_t time = 0;
};

TEST_CASE("Children are those of a sorted map, across splits and with replicas that are behind") {
  const uint64_t seed = GENERATE(range(uint64_t{0}, Seeds(40)));
  PathCluster paths(seed);
  Random& random = paths.random;
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 80; ++i) paths.Write(RandomPath(&random, 5), random.Below(4) == 0);
    const std::string removed = RandomPath(&random, 2);
    for (const auto& [word, state] : EntryMap(paths.words)) {
      if (word.starts_with(removed) || random.Below(6) == 0) paths.Write(word, true);
    }
    for (int i = 0; i < 3; ++i) paths.SplitAt(RandomPath(&random, 4));
    paths.cluster.node(paths.cluster.size()).fate =
        std::array{Fate::kDeliver, Fate::kFail, Fate::kLoseReply}[random.Below(3)];
    INFO("seed " << seed << ", round " << round);
    for (int i = 0; i < 6; ++i) {
      CheckRandomListing(paths.words, &random,
                         [&paths](const storage::SearchPlan& plan) { return paths.Search(plan); });
    }
  }
  CHECK(paths.cluster.node(1).ring->partitions.size() > 8);
}

TEST_CASE("A child is gone if each replica has missed the deletion of another of its words") {
  PathCluster paths(1);
  for (NodeNumber node = 1; node <= paths.cluster.size(); ++node) {
    for (NodeNumber word = 1; word <= paths.cluster.size(); ++word)
      paths.cluster.Put(node, StrCat("a/", word), {word == node ? 1U : 2U, 1}, word != node);
  }
  CHECK(paths.Search({.prefix = "a", .query = storage::PrefixQuery(), .delimiter = "/"}).empty());
  CHECK(paths.Search({.prefix = "a", .delimiter = "/"}).empty());
}

TEST_CASE("Equal replicas list children in one round of requests") {
  MiniCluster cluster;
  for (NodeNumber node = 1; node <= cluster.size(); ++node) {
    for (int i = 0; i < 500; ++i) cluster.Put(node, StrCat("a/", i % 5, '/', i), {1, 1});
  }
  replication::SearchOperation search(
      {.prefix = "a/", .query = storage::PrefixQuery(), .delimiter = "/"}, false,
      replication::Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&search);
  CHECK(search.page().size() == 5);
  CHECK(cluster.delivered == 2);
}

}  // namespace
}  // namespace trifecta::test
