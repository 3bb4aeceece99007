#include "daemon/search/partition_cache.h"

#include <algorithm>
#include <memory>
#include <set>

#include "daemon/search/quorum_scan.h"
#include "storage/base/random.h"
#include "storage/match/query.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

// Letters that fold to one another, to two letters or to nothing, and optional punctuation.
std::string TrickyText(Random* random, size_t characters) {
  static const std::vector<std::string_view> kCharacters = {
      "a", "A", "ä", "e", "æ", "s", "S", "ß", "t", "\u0301", "-", " ", "'", "’", "ﬆ"};
  std::string text;
  for (size_t i = 0; i < characters; ++i) text += kCharacters[random->Below(kCharacters.size())];
  return text;
}

net::RingPtr RingWithBorders(const std::set<std::string>& borders, bool same_replicas = true) {
  net::Ring ring;
  for (const std::string& border : borders) {
    const auto replica = static_cast<NodeNumber>(same_replicas ? 1 : ring.partitions.size() + 1);
    ring.partitions.push_back({{replica}, {}, net::MoveStep::kNone, 1, border});
  }
  ring.SetOrder();
  return std::make_shared<const net::Ring>(ring);
}

storage::SearchPlan FoldedPlan(const std::string& prefix) {
  return {prefix, storage::PrefixQuery{.fold = true}};
}

}  // namespace

TEST_CASE("The cached partitions of a folded prefix hold every word that matches, in any ring") {
  Random random(1);
  PartitionCache cache;
  size_t matches = 0;
  for (int round = 0; round < 10; ++round) {
    std::set<std::string> borders = {""};
    for (int i = 0; i < 30; ++i) borders.insert(TrickyText(&random, 1 + random.Below(3)));
    const net::RingPtr ring = RingWithBorders(borders);
    std::vector<std::string> words(300);
    for (std::string& word : words) word = TrickyText(&random, 1 + random.Below(5));
    for (int i = 0; i < 100; ++i) {
      const std::string prefix = TrickyText(&random, 1 + random.Below(4));
      const std::vector<uint32_t> partitions = cache.Of(ring, FoldedPlan(prefix));
      const storage::Query query(prefix, true, 0);
      for (const std::string& word : words) {
        if (query.ClosenessOf(word) == storage::Closeness::kNone) continue;
        ++matches;
        INFO("prefix '" << prefix << "', word '" << word << "'");
        REQUIRE(std::ranges::count(partitions, ring->PartitionOf(word)) == 1);
      }
    }
  }
  CHECK(matches > 1'000);
}

TEST_CASE("A folded prefix gets no extra partitions that have other replicas") {
  const std::set<std::string> borders = {"", "tra", "tri", "tro", "tru"};
  const net::RingPtr shared = RingWithBorders(borders), spread = RingWithBorders(borders, false);
  PartitionCache cache;
  CHECK(cache.Of(shared, FoldedPlan("trial")) == PartitionsToSearch(*shared, FoldedPlan("tr")));
  CHECK(cache.Of(spread, FoldedPlan("trial")) == PartitionsToSearch(*spread, FoldedPlan("trial")));
  CHECK(cache.Of(spread, FoldedPlan("trial")).size() <
        cache.Of(shared, FoldedPlan("trial")).size());
}

}  // namespace trifecta::replication
