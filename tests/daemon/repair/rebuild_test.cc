// A node that has lost words with a damaged file, and gets them back from the other owners.
#include "daemon/repair/rebuild.h"

#include <atomic>
#include <string>
#include <vector>

#include "daemon/replication/lost_words.h"
#include "daemon/replication/replica.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/support/catch.h"
#include "tests/support/search_options.h"

namespace trifecta::replication {
namespace {

using test::MiniCluster;

constexpr int kWords = 500;

std::string WordAt(int i) { return StrCat(i % 2 == 0 ? "even" : "odd", i); }

// Three nodes that hold the same words, and the first loses those that begin with "even", of which
// its digests hear as they would in a daemon.
struct Damaged {
  Damaged() {
    for (int i = 0; i < kWords; ++i) {
      for (NodeNumber node = 1; node <= 3; ++node) cluster.Put(node, WordAt(i), {5, 1});
    }
    test::MiniNode& node = cluster.node(1);
    REQUIRE(node.store->Purge([](const Entry& entry) { return entry.word[0] != 'e'; }).ok());
    node.digests->Forget({});
    const std::atomic<bool> stop = false;
    REQUIRE(node.digests->Fill(*node.store, stop).ok());
    rebuild.Begin();
  }

  // Runs exchanges until there is none to run; gives how many.
  int Fetch() {
    int exchanges = 0;
    while (const auto exchange = rebuild.Next(*cluster.ViewOf(1), {}, cluster.now())) {
      cluster.Run(exchange.get());
      rebuild.OnEnded(*exchange, cluster.node(1).ring->epoch, cluster.now());
      ++exchanges;
    }
    return exchanges;
  }
  bool IsEnough() { return rebuild.IsEnough(*cluster.ViewOf(1)); }

  MiniCluster cluster;
  Rebuild rebuild{{cluster.node(1).store.get(), cluster.node(1).digests.get()}};
};

// The node's answer to a lookup or a scan, as coordinators see it.
template <typename Request, typename Reply>
Refusal Ask(MiniCluster* cluster, const LostWords& lost, const Request& request, Reply* reply) {
  test::MiniNode& node = cluster->node(1);
  Replica::Parts parts;
  parts.store = node.store.get();
  parts.digests = node.digests.get();
  parts.lost = &lost;
  const std::string bytes = Encode(request);
  const std::string_view view = bytes;
  std::vector<std::string> replies;
  Replica(parts).Answer(node.ring, 1, {&view, 1}, &replies);
  ReplyHead head;
  REQUIRE(Decode(replies[0], &head, reply).ok());
  return head.refusal;
}

PartitionFence FenceOf(const net::Ring& ring, std::string_view word) {
  const uint32_t partition = ring.PartitionOf(word);
  return {partition, ring.partitions[partition].changed};
}

std::vector<PartitionFence> AllFences(const net::Ring& ring) {
  std::vector<PartitionFence> fences;
  for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
    fences.push_back({i, ring.partitions[i].changed});
  }
  return fences;
}

}  // namespace

TEST_CASE("What was lost comes back once as many others as make a read have been compared") {
  Damaged damaged;
  CHECK_FALSE(damaged.cluster.Held(1, WordAt(0)).known);
  CHECK_FALSE(damaged.IsEnough());
  CHECK(damaged.Fetch() == 2);
  CHECK(damaged.IsEnough());
  CHECK_FALSE(damaged.rebuild.MayLackWords(*damaged.cluster.ViewOf(1)));
  CHECK(damaged.rebuild.pulled() == kWords / 2);
  for (int i = 0; i < kWords; ++i) CHECK(damaged.cluster.Held(1, WordAt(i)).live());
}

TEST_CASE("A rebuild waits for an owner that is down, or that fails, and then goes on") {
  Damaged damaged;
  const bool dead = GENERATE(true, false);
  damaged.cluster.node(3).live = !dead;
  damaged.cluster.node(3).fate = test::Fate::kFail;
  damaged.Fetch();
  CHECK_FALSE(damaged.IsEnough());
  CHECK(damaged.Fetch() == 0);
  damaged.cluster.node(3).live = true;
  damaged.cluster.node(3).fate = test::Fate::kDeliver;
  damaged.cluster.AdvanceTo(damaged.cluster.now() + kRebuildRetry);
  damaged.Fetch();
  CHECK(damaged.IsEnough());
}

TEST_CASE("Owners that could not be reached at first are not taken to have lost words, too") {
  Damaged damaged;
  const auto fetch = [&damaged](test::Fate fate) {
    for (const NodeNumber node : {2, 3}) damaged.cluster.node(node).fate = fate;
    for (int turn = 0; turn < 2 && !damaged.IsEnough(); ++turn) {
      damaged.Fetch();
      damaged.cluster.AdvanceTo(damaged.cluster.now() + kRebuildRetry);
    }
  };
  fetch(test::Fate::kFail);
  fetch(test::Fate::kDeliver);
  REQUIRE(damaged.IsEnough());
  CHECK_FALSE(damaged.rebuild.MayLackWords(*damaged.cluster.ViewOf(1)));
}

TEST_CASE("Owners that had a later ring at first are not taken to have lost words, too") {
  Damaged damaged;
  MiniCluster& cluster = damaged.cluster;
  const net::RingPtr own = cluster.node(1).ring;
  net::Ring later = *own;
  later.partitions[0].changed = ++later.epoch;
  for (const NodeNumber node : {2, 3}) cluster.node(node).ring = std::make_shared<net::Ring>(later);
  for (int turn = 0; turn < 2; ++turn) {
    const auto exchange = damaged.rebuild.Next(*cluster.ViewOf(1), {}, cluster.now());
    REQUIRE(exchange != nullptr);
    cluster.Run(exchange.get());
    cluster.node(1).ring = own;  // the later one is still on its way
    damaged.rebuild.OnEnded(*exchange, own->epoch, cluster.now());
    cluster.AdvanceTo(cluster.now() + kRebuildRetry);
  }
  cluster.InstallEverywhere(later);
  damaged.Fetch();
  REQUIRE(damaged.IsEnough());
  CHECK_FALSE(damaged.rebuild.MayLackWords(*cluster.ViewOf(1)));
}

TEST_CASE("A node speaks again about each range once enough was merged, before it has all back") {
  Damaged damaged;
  net::Ring ring = *damaged.cluster.node(1).ring;
  REQUIRE(ring.partitions.size() > 1);
  ++ring.epoch;
  ring.partitions[0].owners = {1, 2};
  ring.partitions[1].owners = {2, 3};
  ring.partitions[1].targets = {1, 2};  // read here only later, by a step that waits for others
  ring.partitions[1].step = net::MoveStep::kStreaming;
  ring.change.emplace();
  damaged.cluster.InstallEverywhere(ring);
  const std::vector<WordRange> all = {{}};
  CHECK(damaged.rebuild.StillLost(*damaged.cluster.ViewOf(1), all) == all);
  damaged.Fetch();
  CHECK_FALSE(damaged.IsEnough());
  const std::vector<WordRange> left = damaged.rebuild.StillLost(*damaged.cluster.ViewOf(1), all);
  CHECK(left == std::vector<WordRange>{ring.RangeOf(1)});
}

TEST_CASE("What was merged counts only under the ring under which it was, and until more is lost") {
  Damaged damaged;
  damaged.Fetch();
  REQUIRE(damaged.IsEnough());
  SECTION("the ring changes") {
    net::Ring ring = *damaged.cluster.node(1).ring;
    ++ring.epoch;
    damaged.cluster.InstallEverywhere(ring);
  }
  SECTION("more is lost") { damaged.rebuild.Begin(); }
  CHECK_FALSE(damaged.IsEnough());
  CHECK(damaged.Fetch() == 2);
  CHECK(damaged.IsEnough());
}

TEST_CASE("Where two owners have lost words at once, each takes what all others have") {
  Damaged damaged;
  MiniCluster& cluster = damaged.cluster;
  cluster.Put(2, "even-more", {6, 1});
  cluster.node(2).lost->Set({{}});
  const auto fetch = [&] {
    damaged.Fetch();
    cluster.AdvanceTo(cluster.now() + kRebuildRetry);
  };
  SECTION("when the third one is there") {
    for (int turn = 0; turn < 4 && !damaged.IsEnough(); ++turn) fetch();
    CHECK(damaged.IsEnough());
    CHECK(cluster.Held(1, "even-more").live());
    CHECK(cluster.Held(1, WordAt(0)).live());
    CHECK_FALSE(damaged.rebuild.MayLackWords(*cluster.ViewOf(1)));
  }
  SECTION("when that one has lost some, too: then words may be gone") {
    cluster.node(3).lost->Set({{"x", "y"}});
    for (int turn = 0; turn < 6 && !damaged.IsEnough(); ++turn) fetch();
    CHECK(damaged.IsEnough());
    CHECK(damaged.rebuild.MayLackWords(*cluster.ViewOf(1)));
  }
  SECTION("not without it: it may have more") {
    cluster.node(3).live = false;
    for (int turn = 0; turn < 4; ++turn) fetch();
    CHECK_FALSE(damaged.IsEnough());
    CHECK(cluster.Held(1, "even-more").live());
  }
}

TEST_CASE("With one copy of each word nobody can give back what is lost") {
  for (const unsigned copies : {1u, 2u}) {
    MiniCluster::Options options;
    options.copies = copies;
    MiniCluster cluster(options);
    CHECK(HasOtherOwners(*cluster.ViewOf(1)->ring, 1) == (copies > 1));
  }
}

TEST_CASE("Owners that are let go cannot give back what the last one loses") {
  net::Ring ring = net::SampleRing(2);
  net::Partition& partition = ring.partitions.front();
  partition.targets = {1};
  partition.step = net::MoveStep::kWriteBothReadNew;
  CHECK_FALSE(HasOtherOwners(ring, 1));
  CHECK(HasOtherOwners(ring, 2));
  partition.step = net::MoveStep::kWriteBothReadOld;
  CHECK(HasOtherOwners(ring, 1));
}

TEST_CASE("A replica says nothing of words that it has lost, and serves the others") {
  Damaged damaged;
  MiniCluster& cluster = damaged.cluster;
  const net::Ring& ring = *cluster.node(1).ring;
  LostWords lost;
  lost.Set({{"even1", "even3"}});
  StatesReply found;
  const auto look_up = [&](std::string_view word) {
    return Ask(&cluster, lost, StatesRequest{{FenceOf(ring, word)}, {word}}, &found);
  };
  CHECK(look_up("even2") == Refusal::kLost);
  CHECK(look_up("even3") == Refusal::kNone);
  CHECK(look_up("odd1") == Refusal::kNone);
  CHECK(found.states.at(0).live());

  ScanReply page;
  const auto scan = [&](std::string_view prefix, std::string_view after, uint32_t limit,
                        storage::Order order = storage::Order::kAscending) {
    return Ask(&cluster, lost,
               ScanRequest{AllFences(ring), storage::SearchOptions{prefix, after, limit, order}},
               &page);
  };
  CHECK(scan("", "", 10) == Refusal::kLost);
  CHECK(scan("even", "", 10) == Refusal::kLost);
  CHECK(scan("odd", "", 1'000) == Refusal::kNone);
  CHECK(scan("", "even3", 1'000) == Refusal::kNone);
  CHECK(scan("", "", 3, storage::Order::kDescending) == Refusal::kNone);
  CHECK(scan("", "", 1'000, storage::Order::kDescending) == Refusal::kLost);
  CHECK(scan("", "even1", 10, storage::Order::kDescending) == Refusal::kNone);

  // All of a partition beside the lost words.
  REQUIRE(ring.PartitionOf("odd") > ring.PartitionOf("even2"));
  CHECK(Ask(&cluster, lost,
            ScanRequest{{FenceOf(ring, "odd")}, storage::SearchOptions{"", "", 1'000}},
            &page) == Refusal::kNone);
  DigestReply digests;
  CHECK(Ask(&cluster, lost, DigestRequest{AllFences(ring), "odd"}, &digests) == Refusal::kLost);
  WriteReply written;
  // To acknowledge a write would say that nothing newer is here.
  const auto write = [&](std::string_view word) {
    const WriteRequest request{{FenceOf(ring, word)}, 0, {{word, {9, 1}, false}}};
    return Ask(&cluster, lost, request, &written);
  };
  CHECK(write("even2") == Refusal::kUnavailable);
  CHECK(write("even3") == Refusal::kNone);

  lost.Set({});
  CHECK(write("even2") == Refusal::kNone);
  CHECK(look_up("even2") == Refusal::kNone);
  CHECK(Ask(&cluster, lost, DigestRequest{AllFences(ring), "odd"}, &digests) == Refusal::kNone);
}

TEST_CASE("Each list of lost words is another one, so that a reading can tell that one came") {
  LostWords lost;
  const LostRanges before = lost.ranges();
  lost.Set({{"a", "b"}});
  CHECK(before == nullptr);
  CHECK(lost.ranges() != before);
  const LostRanges during = lost.ranges();
  lost.Set({{"a", "b"}});
  CHECK(lost.ranges() != during);
  CHECK(CheckNotLost(during, {"b", "c"}).ok());
  CHECK(CheckNotLost(during, {"", "a"}).ok());
  CHECK(CheckNotLost(during, {"b", "b"}).ok());
  CHECK_FALSE(CheckNotLost(during, RangeOfPrefix("")).ok());
  CHECK_FALSE(CheckNotLost(during, RangeOfPrefix("ab")).ok());
  CHECK(RangeOfPrefix("ab\xff") == WordRange{"ab\xff", "ac"});
}

}  // namespace trifecta::replication
