// The number of partitions while the keys of a cluster keep moving to new ranges.
#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "net/ring/first_borders.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "tests/daemon/topology/placed_collections.h"
#include "tests/support/catch.h"
#include "tests/support/sanitizers.h"

namespace trifecta::replication {
namespace {

struct Feed {
  std::string collection;  // empty: the default one
  unsigned keys = 0;

  // The default collection has no generations, so its keys begin with a date.
  std::string PrefixAt(Generation night) const {
    return collection.empty() ? StrCat("log/", 10'000 + night, "/")
                              : LeadOfWords(collection, night);
  }
};

// Replaces one feed after another, and returns the number of partitions after each night.
std::vector<size_t> ReplaceNightly(PlacedCollections* cluster, const std::vector<Feed>& feeds,
                                   size_t nights) {
  std::vector<size_t> partitions;
  for (size_t night = 0; night < nights; ++night) {
    const Feed& feed = feeds[night % feeds.size()];
    const Generation generation = 1 + night / feeds.size();
    cluster->LoadUnder(feed.PrefixAt(generation), feed.keys);
    cluster->Settle();
    cluster->Purge(feed.PrefixAt(generation - 1));
    cluster->Settle();
    partitions.push_back(cluster->ring().partitions.size());
  }
  return partitions;
}

TEST_CASE("A thousand nightly replacements leave a bounded number of partitions") {
  const auto [nodes, feeds] = GENERATE(table<unsigned, std::vector<Feed>>({
      {1, {{"shop", 40}, {"blog", 40}}},
      {3, {{"shop", 100}, {"tags", 5}, {"", 30}}},
      {6, {{"shop", 60}, {"blog", 20}}},
  }));
  CAPTURE(nodes, feeds.size(), feeds[0].collection, feeds[0].keys);
  PlacedCollections fresh(nodes, 3, 1), replaced(nodes, 3, 1);
  const size_t needed = ReplaceNightly(&fresh, feeds, feeds.size()).back();
  const std::vector<size_t> partitions = ReplaceNightly(&replaced, feeds, test::Seeds(1'000));
  CHECK(std::ranges::max(partitions) <= needed * 3 / 2);
}

TEST_CASE("The empty partitions that release 0.6.0 left behind are merged, whoever holds them") {
  const unsigned nodes = GENERATE(1, 3, 7);
  const Feed feed{GENERATE("shop", "")};
  CAPTURE(nodes, feed.collection);
  PlacedCollections cluster(1, 3, 1);
  std::vector<std::string> leaked;
  for (Generation night = 1; night <= 500; ++night) leaked.push_back(feed.PrefixAt(night) + "5");
  cluster.SplitAt(leaked);
  cluster.GrowTo(nodes);
  cluster.Settle();
  CHECK(cluster.ring().partitions.size() <= 64 * 4 / 3);
  for (const std::string& border : net::FirstBorders(64))
    CHECK(cluster.ring().partitions[cluster.ring().PartitionOf(border)].begin == border);
  CHECK(cluster.Settle() == 0);
}

TEST_CASE("The partitions of a new cluster are recognized, however many it has") {
  const unsigned count = GENERATE(1U, 64U, 1'000U, net::kPartitionsMax);
  CHECK(std::ranges::all_of(net::FirstBorders(count), net::MayBeFirstBorder));
}

}  // namespace
}  // namespace trifecta::replication
