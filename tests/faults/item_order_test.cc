// Plain writes, rewrites, patches, increments and lookups race on a few items while nodes fail.
#include <algorithm>
#include <array>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <thread>

#include "storage/base/mutex.h"
#include "storage/base/text.h"
#include "tests/faults/fault_tour.h"
#include "tests/faults/item_history.h"
#include "tests/faults/verdict.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

// Each client stays with one node, even while that node is paused or cut off.
class ItemRace {
 public:
  explicit ItemRace(bool has_faults = true) : has_faults_(has_faults) {
    cluster_.StartAll();
    CollectionClient client(&cluster_, 0);
    for (size_t id = 0; id < kItems; ++id) REQUIRE(Send(&client, 0, id, ItemOperation::kWrite));
    for (size_t i = 0; i < kClients; ++i) {
      threads_.emplace_back([this, i](const std::stop_token& stop) { Run(i, stop); });
    }
  }

  FaultCluster* cluster() { return &cluster_; }
  // Faults come between two calls. Once the clients have been served again, a calm period follows.
  AwaitProgress progress() {
    return [this] {
      const bool recovered = EndPeriod();
      return recovered && EndPeriod();
    };
  }

  void End() {
    threads_.clear();
    CollectionClient client(&cluster_, 0);
    for (size_t id = 0; id < kItems; ++id) {
      REQUIRE(Await([&] { return Send(&client, 1, id, ItemOperation::kLookup); }));
      const MutexLock lock(&mutex_);
      const std::string violations = CheckItemHistory(histories_[id]);
      if (!violations.empty())
        FAIL_CHECK(violations << "the history is in " << Save(histories_[id]));
    }
    std::cout << "acknowledged writes, rewrites, patches, increments and lookups:";
    for (const auto& count : acknowledged_) std::cout << " " << count;
    std::cout << "\n";
  }

 private:
  static constexpr size_t kItems = 3, kClients = 12, kNodes = 4;

  bool EndPeriod() {
    const bool served = std::ranges::all_of(acknowledged_, [](const std::atomic<uint64_t>& count) {
      return Await([&, goal = count + 20] { return count >= goal; });
    });
    ++period_;
    return served;
  }

  void Run(size_t number, const std::stop_token& stop) {
    using enum ItemOperation::Kind;
    // Writes are rare, because each one hides what was lost before it.
    constexpr std::array kMix = {kWrite,     kRewrite,   kRewrite,   kPatch,  kPatch,  kPatch,
                                 kIncrement, kIncrement, kIncrement, kLookup, kLookup, kLookup};
    CollectionClient client(&cluster_, number);
    Random& random = client.random();
    while (!stop.stop_requested()) {
      Await([&] {  // pauses after a failure
        const size_t id = random.Below(kItems);
        return stop.stop_requested() ||
               Send(&client, number % kNodes, id, kMix[random.Below(kMix.size())]);
      });
    }
  }

  bool Send(CollectionClient* client, size_t node, size_t id, ItemOperation::Kind kind) {
    ItemOperation operation{kind, ++ticks_};
    const uint64_t period = period_;
    operation.response = client->Send(node, operation.Request("race", id));
    operation.end = ++ticks_;
    if (operation.response.status == 0 && !operation.response.in_flight) return false;
    const bool ok = operation.response.ok();
    operation.is_disturbed =
        has_faults_ && (period % 2 == 0 || period != period_ || operation.response.unknown());
    if (ok) ++acknowledged_[kind];
    const MutexLock lock(&mutex_);
    histories_[id].push_back(std::move(operation));
    return ok;
  }

  static std::string Save(std::span<const ItemOperation> history) {
    std::string path =
        std::filesystem::temp_directory_path() / StrCat("trifecta-history-", RandomSeed());
    std::ofstream file(path);
    for (const ItemOperation& operation : history) {
      file << "#" << operation.begin << ".." << operation.end << " "
           << operation.response.description << "\n";
    }
    return path;
  }

  const bool has_faults_;
  std::atomic<uint64_t> period_ = 0;  // odd ones are calm
  FaultCluster cluster_{FaultClusterOptions()};
  std::atomic<uint64_t> ticks_ = 0;
  std::array<std::atomic<uint64_t>, ItemOperation::kKinds> acknowledged_{};
  Mutex mutex_;
  std::array<std::vector<ItemOperation>, kItems> histories_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<std::jthread> threads_;
};

void RaceWhileEachNodeFails(NodeFault fault) {
  ItemRace race;
  FailEachNode(race.cluster(), fault, race.progress());
  race.End();
}

TEST_CASE("an item's requests have one order on a healthy cluster", "[order]") {
  ItemRace race(false);
  for (int round = 0; round < 5; ++round) REQUIRE(race.progress()());
  race.End();
}

TEST_CASE("an item's requests have one order while each node is killed", "[quick][order][kill]") {
  RaceWhileEachNodeFails(NodeFault::kKill);
}

TEST_CASE("an item's requests have one order while each node is paused", "[order][pause]") {
  RaceWhileEachNodeFails(NodeFault::kPause);
}

TEST_CASE("an item's requests have one order while each node is cut off", "[order][partition]") {
  if (CanCut()) RaceWhileEachNodeFails(NodeFault::kCut);
}

TEST_CASE("an item's requests have one order while two nodes reach only the third",
          "[order][partition]") {
  if (!CanCut()) return;
  ItemRace race;
  for (size_t node = 0; node < 3; ++node) {
    FaultNetwork::Get().Cut(node, (node + 1) % 3);
    // Long enough for a takeover.
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(5);
    while (std::chrono::steady_clock::now() < end) REQUIRE(race.progress()());
    FaultNetwork::Get().Heal();
    REQUIRE(race.progress()());
  }
  race.End();
}

TEST_CASE("an item's requests have one order while its partition moves", "[order][join]") {
  ItemRace race;
  JoinFourthNode(race.cluster(), race.progress());
  race.End();
}

}  // namespace
}  // namespace trifecta::faults
