#include "daemon/topology/ring_shaper.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/ring/ring_change.h"
#include "storage/base/text.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

constexpr uint64_t kMegabyte = 1024 * 1024;

// Takes each document that a shaper proposes, as a cluster would whose owners tell what they have:
// words that begin with "http" alone, as many in each range as its place among all says.
class ShapedCluster {
 public:
  explicit ShapedCluster(net::Ring ring) : ring_(std::move(ring)) { Take(); }

  // From "http" on there are `megabytes`, spread evenly over five digits.
  void Hold(uint64_t megabytes) { megabytes_ = megabytes; }

  // What the shaper proposes at `now`, once all owners have told their loads.
  std::optional<net::Ring> Next(net::Millis now, bool all_live = true) {
    std::vector<PartitionLoad> loads;
    for (uint32_t i = 0; i < ring_.partitions.size(); ++i) loads.push_back(LoadOf(i));
    shaper_.Note(loads, ring_.epoch);
    return shaper_.Next(all_live, now);
  }

  void Take(std::optional<net::Ring> next = std::nullopt) {
    if (next) ring_ = std::move(*next);
    shaper_.OnRing(std::make_shared<const net::Ring>(ring_));
  }

  const net::Ring& ring() const { return ring_; }
  RingShaper& shaper() { return shaper_; }

 private:
  static constexpr unsigned kPlaces = 100'000;

  // How many of all places lie before `word`.
  static unsigned PlacesBefore(std::string_view word) {
    if (word.empty() || word < "http") return 0;
    if (!word.starts_with("http")) return kPlaces;
    std::string digits(word.substr(4));
    digits.resize(5, '0');
    return static_cast<unsigned>(std::stoul(digits));
  }

  PartitionLoad LoadOf(uint32_t partition) const {
    const WordRange range = ring_.RangeOf(partition);
    const unsigned from = PlacesBefore(range.low);
    const unsigned to = range.end.empty() ? kPlaces : PlacesBefore(range.end);
    PartitionLoad load{partition, megabytes_ * kMegabyte * (to - from) / kPlaces, "", false};
    const std::string middle = std::to_string(kPlaces + (from + to) / 2).substr(1);
    if (to - from > 1) load.middle = StrCat("http", middle);
    return load;
  }

  net::Ring ring_;
  uint64_t megabytes_ = 0;
  RingShaper shaper_{ShapeOptions{}};
};

TEST_CASE("a cluster without words keeps the ranges that it was founded with") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  for (net::Millis now = 0; now < 60'000; now += 1'000) CHECK_FALSE(cluster.Next(now));
}

TEST_CASE("a range with more than its part is divided until all have about as much") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  cluster.Hold(100);
  int documents = 0;
  while (std::optional<net::Ring> next = cluster.Next(0)) {
    REQUIRE(net::CheckSuccessor(cluster.ring(), *next).ok());
    cluster.Take(std::move(next));
    REQUIRE(++documents < 20);
  }
  // Each document divides all that are too large, so there are as many as doublings.
  CHECK(documents <= 8);
  CHECK(cluster.ring().partitions.size() >= 64 + 60);
  CHECK(cluster.ring().partitions.size() <= 64 + 2 * 80);
}

TEST_CASE(
    "ranges are merged again once they are nearly empty, and not because they grew a little") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  cluster.Hold(100);
  net::Millis now = 0;
  const auto settle = [&] {
    for (const net::Millis end = now + 60'000; now < end; now += 1'000) {
      std::optional<net::Ring> next = cluster.Next(now);
      if (!next) continue;
      REQUIRE(net::CheckSuccessor(cluster.ring(), *next).ok());
      cluster.Take(next->change ? net::RunOperation(std::move(*next)) : std::move(*next));
    }
    return cluster.ring().partitions.size();
  };
  const size_t full = settle();
  CHECK(full > 120);
  cluster.Hold(50);
  CHECK(settle() == full);
  cluster.Hold(0);
  const size_t empty = settle();
  CHECK(empty < full * 3 / 4);
  CHECK(empty >= 64);
  const net::Epoch epoch = cluster.ring().epoch;
  settle();
  CHECK(cluster.ring().epoch == epoch);
  cluster.Hold(100);
  CHECK(settle() > 120);
}

TEST_CASE("copies move once sizes are known to all, nothing grows, and every node answers") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  cluster.Hold(100);
  while (std::optional<net::Ring> next = cluster.Next(0)) cluster.Take(std::move(next));
  CHECK_FALSE(cluster.Next(ShapeOptions{}.quiet - 1));
  CHECK_FALSE(cluster.Next(ShapeOptions{}.quiet, false));
  std::optional<net::Ring> next = cluster.Next(ShapeOptions{}.quiet);
  REQUIRE(next);
  if (!next->change) {  // the sizes come first
    cluster.Take(std::move(next));
    next = cluster.Next(2 * ShapeOptions{}.quiet);
    REQUIRE(next);
  }
  REQUIRE(next->change);
  CHECK(net::EvensOut(*next));
  // As soon as that has ended, or has made way, others have their turn.
  const net::Ring before = cluster.ring();
  cluster.Take(std::move(next));
  CHECK_FALSE(cluster.Next(100'000));
  cluster.Take(*net::AbortChange(cluster.ring()));
  CHECK_FALSE(cluster.Next(100'001));
  CHECK(cluster.Next(100'001 + ShapeOptions{}.quiet));
}

TEST_CASE("no replica moves between the splits of a partition, however late its reports are") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  cluster.Hold(100);
  for (net::Millis now = 0; now < 240'000; now += 60'000) {
    cluster.Take(cluster.Next(now));
    REQUIRE_FALSE(cluster.ring().change);
    CHECK_FALSE(cluster.shaper().Next(true, now + 30'000));
  }
}

TEST_CASE("copies that were not made for a node that was away are made once it answers") {
  const std::vector<net::NodeNumber> away = {4};
  const net::SettingChange four{net::RingSetting::kReplicationFactor, 4};
  ShapedCluster cluster(net::RunOperation(*net::ChangeSetting(net::SampleRing(4, 64), four, away)));
  const auto fewest = [&cluster] {
    size_t copies = net::kCopiesMax;
    for (const auto& one : cluster.ring().partitions) copies = std::min(copies, one.owners.size());
    return copies;
  };
  REQUIRE(fewest() == 3);
  CHECK_FALSE(cluster.Next(0));
  CHECK_FALSE(cluster.Next(ShapeOptions{}.quiet, false));
  std::optional<net::Ring> next = cluster.Next(ShapeOptions{}.quiet);
  REQUIRE(next);
  CHECK_FALSE(net::EvensOut(*next));  // no join makes them wait
  cluster.Take(net::RunOperation(std::move(*next)));
  CHECK(fewest() == 4);
  for (net::Millis now = 10'000; now < 60'000; now += 1'000) CHECK_FALSE(cluster.Next(now));
}

TEST_CASE("what an owner told of a range before that was divided is not taken for its first half") {
  ShapedCluster cluster(net::SampleRing(5, 64));
  cluster.Hold(100);
  const net::Epoch old = cluster.ring().epoch;
  const uint32_t whole = cluster.ring().PartitionOf("http50000");
  cluster.Take(cluster.Next(0));
  cluster.shaper().Note(std::vector<PartitionLoad>{{whole, 100 * kMegabyte, "http25000", false}},
                        old);
  CHECK_FALSE(cluster.shaper().Next(true, 0));
}

}  // namespace
}  // namespace trifecta::replication
