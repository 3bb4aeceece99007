#include "daemon/repair/partition_stream.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "daemon/repair/partition_streams.h"
#include "net/ring/ring_change.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/daemon/replication/scattered_words.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

using test::AllEqual;
using test::EntryMap;
using test::Fate;
using test::MiniCluster;
using test::Scatter;

constexpr NodeNumber kJoining = 4;
const std::vector<NodeNumber> kOld = {1, 2, 3};

// Nodes 1 to 3 own everything, node 4 joins and is to stream what it gets.
class JoiningCluster {
 public:
  JoiningCluster() : cluster({4, 8, 3, nullptr}) {
    net::Ring joining = *net::BeginJoin(net::SampleRing(3), net::SampleMember(4));
    for (const net::MoveStep step : {net::MoveStep::kWriteBothReadOld, net::MoveStep::kStreaming}) {
      joining = *net::AdvanceMoves(
          joining, net::MovesAt(joining, static_cast<net::MoveStep>(static_cast<int>(step) - 1)),
          step);
    }
    ring = joining;
    cluster.InstallEverywhere(ring);
    for (const uint32_t i : net::MovesAt(ring, net::MoveStep::kStreaming)) {
      const auto& targets = ring.partitions[i].targets;
      if (std::find(targets.begin(), targets.end(), kJoining) != targets.end()) {
        partitions.push_back(i);
      }
    }
    // Scattered words begin with letters.
    std::sort(partitions.begin(), partitions.end());
    with_words = *std::find_if(partitions.begin(), partitions.end(),
                               [this](uint32_t i) { return ring.partitions[i].begin >= "a"; });
  }

  StreamParts Parts() {
    StreamParts parts;
    parts.store = cluster.node(kJoining).store.get();
    parts.digests = cluster.node(kJoining).digests.get();
    return parts;
  }
  std::unique_ptr<PartitionStream> Stream(uint32_t partition) {
    return std::make_unique<PartitionStream>(partition, ring.change->session, Parts());
  }
  net::Epoch session() const { return ring.change->session; }

  // The newest entries that the nodes hold of the words in partitions that move to node 4.
  EntryMap Expected(const std::vector<NodeNumber>& nodes, const std::vector<uint32_t>& of) {
    EntryMap expected;
    const ViewPtr view = cluster.ViewOf(1);
    for (const auto& [word, entry] : Merged(&cluster, nodes)) {
      const uint32_t partition = view->PartitionOfWord(word);
      if (std::find(of.begin(), of.end(), partition) != of.end()) expected.emplace(word, entry);
    }
    return expected;
  }
  EntryMap Fetched() { return Holding(&cluster, kJoining); }

  // Runs all streams one after another until there is none left.
  void RunStreams(PartitionStreams* streams) {
    for (int i = 0; streams->left() > 0; ++i) {
      REQUIRE(i < 1'000);
      streams->OnView(cluster.ViewOf(kJoining));
      if (const auto stream = streams->Next(cluster.now()); stream != nullptr) {
        cluster.Run(stream.get(), kJoining);
        streams->OnEnded(*stream, cluster.now());
      } else {
        cluster.AdvanceTo(streams->next_due());
      }
    }
  }

  MiniCluster cluster;
  net::Ring ring;
  std::vector<uint32_t> partitions;  // that move to node 4
  uint32_t with_words = 0;           // the first of them that has scattered words
};

RequestKind KindOf(const MiniCluster::Flight& flight) {
  return *replication::KindOf(flight.call.request);
}

}  // namespace

TEST_CASE("A stream takes the merge of as many old owners as make a read") {
  const auto seed = GENERATE(range(1, 6));
  INFO("seed " << seed);
  Random random(static_cast<uint64_t>(seed));
  JoiningCluster joining;
  Scatter(&joining.cluster, kOld, 600, &random);
  REQUIRE_FALSE(joining.partitions.empty());
  for (const uint32_t partition : joining.partitions) {
    const auto stream = joining.Stream(partition);
    joining.cluster.Run(stream.get(), kJoining);
    CHECK(stream->status().ok());
  }
  EntryMap expected;
  const ViewPtr view = joining.cluster.ViewOf(kJoining);
  for (const uint32_t partition : joining.partitions) {
    const auto owners = view->NearestFirst(joining.ring.partitions[partition].owners);
    expected.merge(joining.Expected({owners[0], owners[1]}, {partition}));
  }
  CHECK(test::Difference(joining.Fetched(), expected) == "");
}

TEST_CASE("A stream misses nothing that a write quorum had, whichever owners answer it") {
  const auto seed = GENERATE(range(1, 6));
  INFO("seed " << seed);
  Random random(static_cast<uint64_t>(seed));
  JoiningCluster joining;
  EntryMap acknowledged;
  for (uint64_t i = 0; i < 600; ++i) {
    std::vector<NodeNumber> nodes = kOld;
    random.Shuffle(&nodes);
    for (const size_t n : {size_t{0}, size_t{1}}) {
      joining.cluster.Put(nodes[n], test::ScatteredWord(i), {i + 1, 1}, i % 5 == 0);
    }
  }
  const auto down = static_cast<NodeNumber>(1 + random.Below(3));
  joining.cluster.node(down).fate = Fate::kFail;
  PartitionStreams streams(joining.Parts());
  streams.OnView(joining.cluster.ViewOf(kJoining));
  CHECK(streams.left() == joining.partitions.size());
  joining.RunStreams(&streams);
  CHECK(streams.fetched() == joining.partitions);
  CHECK(test::Difference(joining.Fetched(), joining.Expected(kOld, joining.partitions)) == "");
}

TEST_CASE("A partition counts as fetched only from the end of its stream on") {
  JoiningCluster joining;
  PartitionStreams streams(joining.Parts());
  streams.OnView(joining.cluster.ViewOf(kJoining));
  const auto stream = streams.Next(0);
  joining.cluster.Run(stream.get(), kJoining);
  streams.OnEnded(*stream, 700);
  CHECK(streams.fetched(699).empty());
  CHECK(streams.fetched(700) == std::vector<uint32_t>{stream->partition()});
}

TEST_CASE("An owner that stays does not count its own copy where it has lost words") {
  MiniCluster cluster({3, 8, 3, nullptr});
  net::Ring ring =
      *net::ChangeSetting(net::SampleRing(3), {net::RingSetting::kReplicationFactor, 1});
  ring = *net::AdvanceMoves(ring, net::MovesAt(ring, net::MoveStep::kPlanned),
                            net::MoveStep::kWriteBothReadOld);
  ring = *net::AdvanceMoves(ring, net::MovesAt(ring, net::MoveStep::kWriteBothReadOld),
                            net::MoveStep::kStreaming);
  cluster.InstallEverywhere(ring);
  const uint32_t partition = ring.PartitionOf("trial");
  const NodeNumber stays = ring.partitions[partition].targets.at(0);
  // The word was acknowledged by this node and either one of the others.
  const NodeNumber other = static_cast<NodeNumber>((stays + GENERATE(0, 1)) % 3 + 1);
  cluster.Put(other, "trial", {5, 1});
  REQUIRE(cluster.node(stays).store->Lose({}).ok());
  PartitionStream stream(partition, ring.change->session,
                         {cluster.node(stays).store.get(), cluster.node(stays).digests.get()});
  cluster.Run(&stream, stays);
  CHECK(stream.status().ok());
  CHECK(cluster.Held(stays, "trial").live());
}

TEST_CASE("A stream retries with the current view, so it finds owners that changed address") {
  // Remembers the view from which a runner would take addresses.
  struct Addressed : PartitionStream {
    using PartitionStream::PartitionStream;
    void OnView(ViewPtr view, Millis now, Actions* actions) override {
      latest = view;
      PartitionStream::OnView(std::move(view), now, actions);
    }
    ViewPtr latest;
  };
  JoiningCluster joining;
  MiniCluster& cluster = joining.cluster;
  Addressed stream(joining.with_words, joining.session(), joining.Parts());
  stream.latest = cluster.ViewOf(kJoining);
  const Fate at_old_address = GENERATE(Fate::kRefuse, Fate::kLoseRequest);
  const Millis moved_at = cluster.now() + 1'000;
  // The round-trip time stands for the address, which a MiniCluster does not use.
  cluster.fate_of = [&](const MiniCluster::Flight& flight) {
    for (const NodeNumber node : kOld) cluster.node(node).round_trip = cluster.now() >= moved_at;
    return stream.latest->Find(flight.call.to)->round_trip == 1 ? Fate::kDeliver : at_old_address;
  };
  cluster.Run(&stream, kJoining);
  CHECK(stream.status().ok());
  CHECK(cluster.now() < moved_at + 15'000);
}

TEST_CASE("A stream survives owners that fail and lost calls, and ends with everything") {
  const auto seed = GENERATE(range(1, 11));
  INFO("seed " << seed);
  Random random(static_cast<uint64_t>(seed));
  JoiningCluster joining;
  for (uint64_t i = 0; i < 800; ++i) {
    for (const NodeNumber node : kOld) {
      if (i % 3 + 1 != node) joining.cluster.Put(node, test::ScatteredWord(i), {i + 1, 1}, false);
    }
  }
  joining.cluster.fate_of = [&](const MiniCluster::Flight&) {
    const uint64_t luck = random.Below(20);
    if (luck == 0) return Fate::kFail;
    if (luck == 1) return Fate::kLoseReply;
    return luck == 2 ? Fate::kLoseRequest : Fate::kDeliver;
  };
  PartitionStreams streams(joining.Parts());
  streams.OnView(joining.cluster.ViewOf(kJoining));
  std::vector<std::shared_ptr<PartitionStream>> running;
  for (int steps = 0; streams.left() > 0; ++steps) {
    REQUIRE(steps < 100'000);
    while (const auto stream = streams.Next(joining.cluster.now())) {
      running.push_back(stream);
      joining.cluster.Start(stream.get(), kJoining);
    }
    if (!joining.cluster.Step(&random)) joining.cluster.AdvanceTo(streams.next_due());
    std::erase_if(running, [&](const auto& stream) {
      if (stream->done()) streams.OnEnded(*stream, joining.cluster.now());
      return stream->done();
    });
  }
  CHECK(test::Difference(joining.Fetched(), joining.Expected(kOld, joining.partitions)) == "");
}

TEST_CASE(
    "A partition that is the same at all owners asked is fetched from one of them, page by page") {
  JoiningCluster joining;
  const uint32_t partition = joining.partitions.front();
  std::vector<std::string> words;
  const std::string root = net::WordOf(joining.ring, partition);
  for (int i = 0; i < 10'000; ++i) words.push_back(StrCat(root, i));
  for (const NodeNumber node : kOld) Fill(&joining.cluster, node, words, {5, 1});
  constexpr size_t kPages = 20;  // of 512 words
  size_t scans = 0;
  joining.cluster.fate_of = [&](const MiniCluster::Flight& flight) {
    if (KindOf(flight) == RequestKind::kScan) {
      ++scans;
      ScanRequest request;
      REQUIRE(Decode(flight.call.request, &request).ok());
      CHECK(request.plan.limit <= 512);
    }
    return Fate::kDeliver;
  };
  const auto stream = joining.Stream(partition);
  joining.cluster.Run(stream.get(), kJoining);
  REQUIRE(stream->status().ok());
  CHECK(scans == kPages);
  CHECK(joining.Fetched().size() == 10'000);

  SECTION("and not again where this node has it") {
    const auto second = joining.Stream(partition);
    joining.cluster.Run(second.get(), kJoining);
    CHECK(second->status().ok());
    CHECK(scans == kPages);
  }
  SECTION("where they differ, from all, and only what is new is written") {
    joining.cluster.Put(1, words[7], {9, 2}, true);
    size_t writes = 0;
    dynamic_cast<test::FakeStore&>(*joining.cluster.node(kJoining).store).BeforeWrite([&] {
      ++writes;
    });
    const auto second = joining.Stream(partition);
    joining.cluster.Run(second.get(), kJoining);
    CHECK(second->status().ok());
    CHECK(scans == kPages + 2 * kPages);
    CHECK(writes == 1);
    CHECK_FALSE(joining.cluster.Held(kJoining, words[7]).live());
  }
}

TEST_CASE("A stream ends when its operation does, or its partition goes on") {
  JoiningCluster joining;
  Random random(1);
  Scatter(&joining.cluster, kOld, 100, &random);
  const auto stream = joining.Stream(joining.partitions.front());
  joining.cluster.Start(stream.get(), kJoining);
  REQUIRE_FALSE(stream->done());
  Actions actions;
  SECTION("given up") { joining.cluster.InstallEverywhere(*net::AbortChange(joining.ring)); }
  SECTION("the next step") {
    joining.cluster.InstallEverywhere(
        *net::AdvanceMoves(joining.ring, net::MovesAt(joining.ring, net::MoveStep::kStreaming),
                           net::MoveStep::kWriteBothReadNew));
  }
  SECTION("told by an owner that knows") {
    const net::Ring next = *net::AbortChange(joining.ring);
    for (const NodeNumber node : kOld) joining.cluster.Install(node, next);
    joining.cluster.DeliverAll();
    CHECK(stream->done());
  }
  if (!stream->done()) {
    stream->OnView(joining.cluster.ViewOf(kJoining), joining.cluster.now(), &actions);
  }
  CHECK(stream->done());
  CHECK(stream->status().code() == StatusCode::kCancelled);
  CHECK(joining.Fetched().empty());
}

TEST_CASE("A stream begun for a session that is over, or too early, does nothing") {
  JoiningCluster joining;
  PartitionStream late(joining.partitions.front(), joining.session() - 1, joining.Parts());
  joining.cluster.Run(&late, kJoining);
  CHECK(late.status().code() == StatusCode::kCancelled);
  const auto planned = *net::BeginJoin(net::SampleRing(3), net::SampleMember(4));
  joining.cluster.InstallEverywhere(planned);
  const auto early = joining.Stream(joining.partitions.front());
  joining.cluster.Run(early.get(), kJoining);
  CHECK(early->status().code() == StatusCode::kCancelled);
}

TEST_CASE("A stream goes on when this node or an owner is behind with the ring") {
  JoiningCluster joining;
  Random random(3);
  Scatter(&joining.cluster, kOld, 200, &random);
  // Another document that changes the partition's fence, but neither its step nor its operation.
  net::Ring next = joining.ring;
  ++next.epoch;
  const uint32_t partition = joining.partitions.front();
  next.partitions[partition].changed = next.epoch;
  SECTION("this node is") {
    for (const NodeNumber node : kOld) joining.cluster.Install(node, next);
  }
  SECTION("two owners are, and one of them for good") {
    joining.cluster.Install(1, next);
    joining.cluster.Install(kJoining, next);
  }
  const auto stream = joining.Stream(partition);
  joining.cluster.Start(stream.get(), kJoining);
  joining.cluster.DeliverAll();
  joining.cluster.AdvanceTo(joining.cluster.now() + 200);
  if (joining.cluster.node(2).ring->epoch != next.epoch) joining.cluster.Install(2, next);
  for (int i = 0; i < 1'000 && !stream->done(); ++i) {
    joining.cluster.DeliverAll();
    if (!stream->done()) joining.cluster.AdvanceTo(joining.cluster.NextDue());
  }
  CHECK(stream->done());
  CHECK(stream->status().ok());
}

TEST_CASE("A stream whose owners stay away gives up with a reason, and another is begun later") {
  JoiningCluster joining;
  Random random(4);
  Scatter(&joining.cluster, kOld, 200, &random);
  for (const NodeNumber node : {1, 2}) {
    joining.cluster.node(static_cast<NodeNumber>(node)).fate = Fate::kFail;
  }
  PartitionStreams streams(joining.Parts());
  streams.OnView(joining.cluster.ViewOf(kJoining));
  const auto stream = streams.Next(joining.cluster.now());
  const Millis begun = joining.cluster.now();
  joining.cluster.Run(stream.get(), kJoining);
  CHECK(stream->status().code() == StatusCode::kUnavailable);
  CHECK(stream->status().message().find("node") != std::string::npos);
  CHECK(joining.cluster.now() == begun + joining.Parts().patience);
  streams.OnEnded(*stream, joining.cluster.now());
  CHECK(streams.left() == joining.partitions.size());

  joining.cluster.node(2).fate = Fate::kDeliver;
  joining.RunStreams(&streams);
  CHECK(streams.fetched() == joining.partitions);
}

TEST_CASE("A stream rests between pages while clients of its sources wait for processors") {
  const auto took = [](bool busy) {
    JoiningCluster joining;
    joining.cluster.busy = busy;
    const std::string root = net::WordOf(joining.ring, joining.partitions.front());
    std::vector<std::string> words;
    for (int i = 0; i < 10'000; ++i) words.push_back(StrCat(root, i));
    for (const NodeNumber node : kOld) Fill(&joining.cluster, node, words, {5, 1});
    const Millis begun = joining.cluster.now();
    const auto stream = joining.Stream(joining.partitions.front());
    joining.cluster.Start(stream.get(), kJoining);
    while (!stream->done()) {
      const bool asks = !joining.cluster.flights().empty();
      joining.cluster.AdvanceTo(asks ? joining.cluster.now() + 1 : joining.cluster.NextDue());
      if (asks) joining.cluster.Deliver(0);
    }
    CHECK(stream->status().ok());
    CHECK(joining.Fetched().size() == 10'000);
    return joining.cluster.now() - begun;
  };
  CHECK(took(false) < 25);  // the digests and 20 pages, each a millisecond
  CHECK(took(true) > 400);  // and 24 milliseconds after each page
}

TEST_CASE("A stream that cannot write ends with the store's error") {
  JoiningCluster joining;
  Random random(6);
  Scatter(&joining.cluster, kOld, 200, &random);
  dynamic_cast<test::FakeStore&>(*joining.cluster.node(kJoining).store)
      .FailWrites({StatusCode::kDiskFull, "no space"});
  const auto stream = joining.Stream(joining.with_words);
  joining.cluster.Run(stream.get(), kJoining);
  CHECK(stream->status().code() == StatusCode::kDiskFull);
}

TEST_CASE("Streams run a few at a time, and follow the ring") {
  JoiningCluster joining;
  PartitionStreams streams(joining.Parts(), 2);
  CHECK(streams.Next(0) == nullptr);
  CHECK(streams.next_due() == kNever);
  streams.OnView(joining.cluster.ViewOf(kJoining));
  CHECK(streams.session() == joining.session());
  REQUIRE(joining.partitions.size() >= 3);
  const auto first = streams.Next(0), second = streams.Next(0);
  REQUIRE(first != nullptr);
  REQUIRE(second != nullptr);
  CHECK(first->partition() != second->partition());
  CHECK(streams.Next(0) == nullptr);
  CHECK(streams.next_due() == kNever);

  joining.cluster.Run(first.get(), kJoining);
  streams.OnEnded(*first, 0);
  CHECK(streams.fetched() == std::vector<uint32_t>{first->partition()});
  const auto third = streams.Next(0);
  REQUIRE(third != nullptr);
  CHECK(third->partition() != first->partition());

  joining.cluster.InstallEverywhere(*net::AbortChange(joining.ring));
  streams.OnView(joining.cluster.ViewOf(kJoining));
  CHECK(streams.left() == 0);
  CHECK(streams.session() == 0);
  streams.OnEnded(*second, 0);
  CHECK(streams.fetched().empty());
  CHECK(streams.Next(0) == nullptr);
}

TEST_CASE("A stream carries blocks, and more maximum-size values than fit one message") {
  JoiningCluster joining;
  const std::string prefix = net::WordOf(joining.ring, joining.with_words);
  const LargeEntries large(prefix, kMoreThanAMessage);
  large.StoreOn(&joining.cluster, {2, 3});
  Hold(&joining.cluster, {1, 2}, prefix, WordState::Blocked({7, 1}));
  const auto stream = joining.Stream(joining.with_words);
  joining.cluster.Run(stream.get(), kJoining);
  CHECK(stream->status().ok());
  CHECK(joining.cluster.Held(kJoining, prefix).blocked);
  CHECK(large.CountOn(joining.cluster, kJoining) == kMoreThanAMessage);
}

}  // namespace trifecta::replication
