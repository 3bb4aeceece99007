// Blocks and unblocks that overlap publishes, over bad links.
#include "daemon/collections/publish_intent.h"
#include "tests/sim/collections/sim_collections.h"
#include "tests/sim/sim_cluster.h"
#include "tests/support/catch.h"
#include "tests/support/mutations.h"

namespace trifecta::sim {
namespace {

// The collection "c" of words, on three nodes.
struct RepublishedWords {
  using Step = std::function<Status(daemon::Collections&, daemon::KeySpace&)>;
  static constexpr uint64_t kWords = 16, kWeight = 7;

  explicit RepublishedWords(uint64_t seed) : cluster(seed, ThreeNodes()) {
    cluster.StartAll();
    cluster.network().SetFaults(
        {.loss_per_million = 5'000, .twice_per_million = 20'000, .delay_max = 30});
    for (const Generation generation : {0U, 1U, 2U}) {
      Start(0, 0, [this, generation](auto&, daemon::KeySpace& space) {
        const std::vector<std::string> keys = KeysOf(generation);
        const std::vector<std::string_view> views(keys.begin(), keys.end());
        std::vector<daemon::MutationResult> written;
        return space.WriteAndWait(test::PlainWrites(views, false, kWeight + generation), options(),
                                  &written);
      });
    }
    Finish();
  }

  static ClusterOptions ThreeNodes() {
    ClusterOptions three;
    three.nodes = 3;
    return three;
  }
  static std::vector<std::string> KeysOf(Generation generation) {
    std::vector<std::string> keys(kWords, LeadOfWords("c", generation));
    for (uint64_t i = 0; i < kWords; ++i) StrAppend(&keys[i], i);
    return keys;
  }
  daemon::CallOptions options() const {
    return {.deadline = std::chrono::steady_clock::time_point(
                std::chrono::milliseconds(cluster.now() + 10'000))};
  }

  Step SetBlocked(uint64_t word, bool blocked) const {
    return [this, word, blocked](daemon::Collections& node, auto&) {
      const auto scope = node.ResolveAndWait({"c"}, daemon::Access::kAddWords, options());
      if (!scope.ok()) return scope.status();
      const std::string key = scope->KeyOf(StrCat(word));
      using enum daemon::MutationKind;
      const daemon::Mutation change{blocked ? kBlock : kUnblockWord, key};
      std::vector<daemon::MutationResult> written;
      return node.WriteWithBlocks({"c"}, *scope, {&change, 1}, options(), &written);
    };
  }
  Step Publish(Generation generation) const {
    return [this, generation](daemon::Collections& node, auto&) {
      const Status status = node.Publish("c", generation, {}, options());
      return status.code() == StatusCode::kStaleGeneration ? Status::Ok() : status;
    };
  }

  // Repeats the step until it is acknowledged.
  void Start(NodeIndex node, Millis delay, const Step& step) {
    ++pending;
    cluster.After(delay, [this, node, step] {
      SimCollections& own = cluster.node(node).collections();
      own.Call([step, &own](daemon::Collections& all) { return step(all, own.keys()); },
               [this, node, step](const Status& status) {
                 --pending;
                 if (!status.ok()) Start(node, 100, step);
               });
    });
  }
  void Finish() {
    REQUIRE(cluster.network().RunUntilHolds(300'000, 50, [this] { return pending == 0; }));
  }

  // In the current generation. The others must have its weights.
  void CheckOddWordsAreBlocked() {
    Generation generation = 0;
    std::vector<Lookup> found;
    Start(0, 0, [&](daemon::Collections& node, daemon::KeySpace& space) {
      const auto record = node.ReadRecord("c", options());
      if (!record.ok()) return record.status();
      generation = record->generation;
      const std::vector<std::string> keys = KeysOf(generation);
      const auto states =
          space.States(std::vector<std::string_view>(keys.begin(), keys.end()), options());
      if (states.ok()) found = *states;
      return states.status();
    });
    Finish();
    for (uint64_t i = 0; i < kWords; ++i) {
      CAPTURE(generation, i);
      CHECK(found[i].blocked == (i % 2 == 1));
      if (!found[i].blocked) CHECK(found[i].weight == kWeight + generation);
    }
  }

  size_t pending = 0;
  SimCluster cluster;
};

TEST_CASE(
    "a publish keeps overlapping blocks and unblocks, even if its node dies or another races") {
  const uint64_t seed = GENERATE(range(0, 200));
  CAPTURE(seed);
  RepublishedWords words(seed);
  SimCluster& cluster = words.cluster;
  for (uint64_t i = 0; i < RepublishedWords::kWords; i += 2)
    words.Start(0, 0, words.SetBlocked(i, true));
  words.Finish();
  cluster.After(300, [&] {
    cluster.node(2).collections().Call(
        [&](daemon::Collections& node) { return node.Publish("c", 1, {}, words.options()); },
        [](const Status&) {});
  });
  if (seed % 2 == 0)
    cluster.After(301 + cluster.random()->Below(700), [&] { cluster.node(2).LosePower(); });
  if (seed % 3 == 0) words.Start(1, cluster.random()->Below(1'000), words.Publish(2));
  for (uint64_t i = 0; i < RepublishedWords::kWords; ++i) {
    const NodeIndex node = cluster.random()->Below(2);
    words.Start(node, cluster.random()->Below(1'500), words.SetBlocked(i, i % 2 == 1));
  }
  words.Finish();
  words.CheckOddWordsAreBlocked();
  words.Start(1, 0, words.Publish(1));
  words.Finish();
  words.CheckOddWordsAreBlocked();
}

TEST_CASE("the bytes of a publish intent are fixed, and no part of them passes") {
  using daemon::PublishIntent;
  CHECK(PublishIntent::Key("c") == "\x02!c/p");
  Lookup state(PublishIntent{2, 65}.Encode());
  const std::string bytes(state.value.bytes());
  CHECK(bytes == "---------1--------00");
  CHECK(PublishIntent::Decode(state)->milliseconds == 65);
  for (size_t size = 0; size < bytes.size(); ++size) {
    state.value = Value(bytes.substr(0, size));
    CHECK_FALSE(PublishIntent::Decode(state).ok());
  }
}

}  // namespace
}  // namespace trifecta::sim
