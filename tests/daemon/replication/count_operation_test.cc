#include "daemon/search/count_operation.h"

#include <set>

#include "storage/base/text.h"
#include "tests/daemon/replication/uneven_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"

namespace trifecta::test {
namespace {

using replication::Consistency;
using replication::CountOperation;
using replication::RequestKind;

constexpr Version kOld{10, 1}, kNew{20, 2};

void PutAtOwners(MiniCluster* cluster, std::string_view word, bool tombstone = false) {
  const ViewPtr view = cluster->ViewOf(1);
  for (const NodeNumber node : view->partition(view->PartitionOfWord(word)).owners) {
    cluster->Put(node, word, kOld, tombstone);
  }
}

CountOperation CountOf(const MiniCluster& cluster, std::string_view prefix) {
  return {prefix, Consistency::kQuorum, cluster.now() + 1'000};
}

std::set<RequestKind> KindsAsked(MiniCluster* cluster, CountOperation* count) {
  std::set<RequestKind> kinds;
  cluster->fate_of = [&](const MiniCluster::Flight& flight) {
    kinds.insert(*replication::KindOf(flight.call.request));
    return Fate::kDeliver;
  };
  cluster->Run(count);
  return kinds;
}

// 81 beginnings with two live words and a deleted one, and nine single letters.
void FillEqually(MiniCluster* cluster) {
  for (char a = 'a'; a <= 'i'; ++a) {
    PutAtOwners(cluster, StrCat(a));
    for (char b = 'a'; b <= 'i'; ++b) {
      PutAtOwners(cluster, StrCat(a, b));
      PutAtOwners(cluster, StrCat(a, b, "x"));
      PutAtOwners(cluster, StrCat(a, b, "y"), true);
    }
  }
}

}  // namespace

TEST_CASE("Equal replicas are counted by their digests") {
  MiniCluster cluster({5, 16, 3, {}});
  FillEqually(&cluster);
  for (const auto& [prefix, words] :
       {std::pair("", 9 + 81 * 2), {"c", 1 + 9 * 2}, {"cc", 2}, {"ccx", 1}, {"zzz", 0}}) {
    INFO("prefix '" << prefix << "'");
    CountOperation count = CountOf(cluster, prefix);
    CHECK(KindsAsked(&cluster, &count) == std::set<RequestKind>{RequestKind::kDigest});
    CHECK(count.count() == static_cast<uint64_t>(words));
  }
  CHECK(cluster.scanned == 0);
}

TEST_CASE("Only the entries of partitions that differ are read, and only below the prefix") {
  MiniCluster cluster;
  FillEqually(&cluster);
  cluster.Put(1, "abx", kNew, true);  // deleted on a quorum
  cluster.Put(2, "abx", kNew, true);
  cluster.Put(2, "b", kNew, true);
  cluster.Put(3, "b", kNew, true);
  cluster.node(3).round_trip = 9;
  CountOperation all = CountOf(cluster, "");
  cluster.Run(&all);
  CHECK(all.count() == 9 - 1 + 81 * 2 - 1);
  // Those of nodes 1 and 2 in the partition of "b".
  const net::Ring& ring = *cluster.node(1).ring;
  const WordRange differs = ring.RangeOf(ring.PartitionOf("b"));
  CHECK(ring.PartitionOf("abx") != ring.PartitionOf("ii"));
  CHECK(cluster.scanned >= 2);
  CHECK(cluster.scanned < 2 * (9 + 81 * 3));
  cluster.scanned = 0;
  CountOperation below = CountOf(cluster, "b");
  cluster.Run(&below);
  CHECK(below.count() == 9 * 2);
  CHECK(cluster.scanned <= 2 * (1 + 9 * 3));
  CountOperation within = CountOf(cluster, "abx");
  cluster.Run(&within);
  CHECK(within.count() == 0);
  CHECK(differs.low <= "b");
}

TEST_CASE("Where one owner of three lacks words the count goes by the two others") {
  MiniCluster cluster;
  FillEqually(&cluster);
  for (int i = 0; i < 1'000; ++i) {
    for (const NodeNumber node : {NodeNumber{2}, NodeNumber{3}})
      cluster.Put(node, StrCat("new", i), kNew);
  }
  CountOperation count = CountOf(cluster, "");
  CHECK(KindsAsked(&cluster, &count) == std::set<RequestKind>{RequestKind::kDigest});
  CHECK(count.count() == 9 + 81 * 2 + 1'000);
}

TEST_CASE("A count goes on with a node that has no digests, by reading entries") {
  MiniCluster cluster;
  FillEqually(&cluster);
  replication::DigestTable empty;
  for (const NodeNumber number : {2, 3}) {
    replication::Replica::Parts parts;
    parts.store = cluster.node(number).store.get();
    parts.digests = &empty;
    cluster.node(number).replica = std::make_unique<replication::Replica>(std::move(parts));
  }
  for (const std::string_view prefix : {"", "c", "cc", "ccx"}) {
    INFO("prefix '" << prefix << "'");
    const size_t scanned = cluster.scanned;
    CountOperation count = CountOf(cluster, prefix);
    cluster.Run(&count);
    CHECK(count.status().ok());
    CHECK(cluster.scanned > scanned);
    CHECK(count.count() == (prefix.empty()       ? 9 + 81 * 2
                            : prefix.size() == 1 ? 1 + 9 * 2
                                                 : 4 - prefix.size()));
  }
}

TEST_CASE("A count with too few live owners is refused at once, one with too few that answer too") {
  MiniCluster cluster;
  FillEqually(&cluster);
  const bool known = GENERATE(true, false);
  for (const NodeNumber node : {2, 3}) {
    cluster.node(node).live = !known;
    cluster.node(node).fate = Fate::kFail;
  }
  CountOperation count = CountOf(cluster, GENERATE("", "c", "cc"));
  cluster.Start(&count);
  if (known) CHECK(count.done());
  cluster.DeliverAll();
  REQUIRE(count.done());
  CHECK(count.status().code() == StatusCode::kUnavailable);
}

TEST_CASE("A count begins anew by a later ring") {
  MiniCluster cluster({4, 8, 3, {}});
  FillEqually(&cluster);
  cluster.Install(1, net::SampleRing(3));
  CountOperation count = CountOf(cluster, GENERATE("", "c"));
  cluster.Run(&count);
  REQUIRE(count.status().ok());
  CHECK((count.count() == 9 + 81 * 2 || count.count() == 1 + 9 * 2));
}

}  // namespace trifecta::test
