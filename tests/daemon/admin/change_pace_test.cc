#include "daemon/admin/change_pace.h"

#include "tests/daemon/admin/snapshots.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

constexpr uint64_t kGiB = uint64_t{1} << 30;

// A node joins, and is given copies of so many ranges of a GiB each that have not moved yet.
net::Ring Joining(size_t left) {
  net::Ring ring = *net::BeginJoin(RingOf(3, 3), {IdOf(3), AddressOf(3), "z3"});
  for (net::Partition& partition : ring.partitions) {
    partition.bytes = kGiB;
    if (!IsToMove(partition)) continue;
    if (left == 0) partition.step = net::MoveStep::kWriteBothReadNew;
    if (left > 0) --left;
  }
  return ring;
}

TEST_CASE("the time left of a change is told by what has moved since it began") {
  const size_t all = PartitionsToMove(Joining(kPartitions));
  REQUIRE(all >= 4);
  ChangePace pace;
  pace.OnRing(Joining(kPartitions), 1'000);
  REQUIRE(pace.At(61'000).has_value());
  CHECK(pace.At(61'000)->done_ratio == 0);
  CHECK_FALSE(pace.At(61'000)->left.has_value());
  pace.OnRing(Joining(all - 1), 61'000);
  CHECK(pace.At(61'000)->done_ratio * static_cast<double>(all) > 0.99);
  CHECK(pace.At(61'000)->left == (all - 1) * 60'000);
  CHECK(pace.At(71'000)->left == (all - 1) * 60'000 - 10'000);
  CHECK(pace.At(61'000 + all * 60'000)->left == all * 30'000);
}

TEST_CASE("no time is left where nothing changes") {
  ChangePace pace;
  pace.OnRing(RingOf(3, 3), 1'000);
  CHECK_FALSE(pace.At(2'000).has_value());
  pace.OnRing(Joining(kPartitions), 3'000);
  CHECK(pace.At(4'000).has_value());
  pace.OnRing(RingOf(4, 3), 5'000);
  CHECK_FALSE(pace.At(6'000).has_value());
}

TEST_CASE("the note on a change says about how long it still takes") {
  ClusterSnapshot cluster = SnapshotOf(Joining(2));
  CHECK(OperationNote(cluster) ==
        "node 10.0.0.4:8000 joins: 2 of 16 partitions remain to be moved");
  for (const auto& [left, words] : {std::pair{9'500, ", about 10 s left"},
                                    {125'000, ", about 2 min left"},
                                    {3 * 3'600'000, ", about 3 h left"}}) {
    cluster.progress = ChangeProgress{0.5, left};
    CHECK(OperationNote(cluster).ends_with(words));
  }
}

TEST_CASE("nobody can tell when a node joins that has no room for its words") {
  ClusterSnapshot cluster = SnapshotOf(Joining(2));
  cluster.progress = ChangeProgress{0.5, 9'500};
  cluster.nodes[3].status->writes = false;
  CHECK_FALSE(TimeLeft(cluster).has_value());
  CHECK(OperationNote(cluster) ==
        "node 10.0.0.4:8000 joins: 2 of 16 partitions remain to be moved; waiting for free disk "
        "space on 10.0.0.4:8000");
}

}  // namespace
}  // namespace trifecta::daemon
