#include "daemon/protocol2/incrementer.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

class CountingStamper : public Stamper {
 public:
  Result<Version> Stamp() override { return Version{++time_, 1}; }
  void Observe(const Version& version) override { time_ = std::max(time_.load(), version.time); }

 private:
  std::atomic<uint64_t> time_ = 100;
};

// Calls that come while the first one is being stored.
struct Rush {
  struct Call {
    WordIncrement one;
    bool existing = false;
    Status status = Status::Ok();
    std::vector<Lookup> before{}, after{};
  };

  // Carries out a call for "first", and all the others while that waits for the disk.
  void Run(std::vector<Call>* calls) {
    std::vector<std::thread> threads;
    store.BeforeWrite([&] {
      ++writes;
      if (writes > 1) return;
      for (Call& call : *calls) {
        threads.emplace_back([this, &call] {
          call.status = incrementer.Apply({&call.one, 1}, call.existing, &call.before, &call.after);
        });
      }
      while (incrementer.waiting() < calls->size()) std::this_thread::yield();
      if (while_all_wait) while_all_wait();
    });
    Call first{{"first", 1, {}}};
    first.status = incrementer.Apply({&first.one, 1}, false, &first.before, &first.after);
    for (std::thread& thread : threads) thread.join();
    CHECK(first.status.ok());
    CHECK(store.Get("first")->weight == 1);
  }

  test::FakeStore store;
  CountingStamper stamper;
  Incrementer incrementer{&store, &stamper};
  std::atomic<int> writes = 0;
  std::function<void()> while_all_wait;
};

}  // namespace

TEST_CASE("Increments that wait for the disk share the next write, and each gets its own sum") {
  Rush rush;
  std::vector<Rush::Call> calls(10, {{"trial", 3, {}}});
  calls.push_back({{"other", 5, {}}});
  rush.Run(&calls);
  CHECK(rush.writes == 2);
  std::vector<uint64_t> sums;
  for (const Rush::Call& call : calls) {
    REQUIRE(call.status.ok());
    CHECK(call.before[0].weight + call.one.by == call.after[0].weight);
    if (call.one.word == "trial") sums.push_back(call.after[0].weight);
  }
  std::sort(sums.begin(), sums.end());
  CHECK(sums == std::vector<uint64_t>{3, 6, 9, 12, 15, 18, 21, 24, 27, 30});
  CHECK(rush.store.Get("trial")->weight == 30);
  CHECK(rush.store.Get("other")->weight == 5);
}

TEST_CASE("Where a write of many increments fails, all hear of it, and none is counted") {
  Rush rush;
  std::vector<Rush::Call> calls(5, {{"trial", 1, {}}});
  // The first one is past the disk by then.
  rush.while_all_wait = [&] {
    rush.store.BeforeWrite([&rush] {
      rush.store.FailWrites({StatusCode::kDiskFull, "the disk is full"});
    });
  };
  rush.Run(&calls);
  for (const Rush::Call& call : calls) CHECK(call.status.code() == StatusCode::kDiskFull);
  CHECK_FALSE(rush.store.Get("trial")->known);

  rush.store.BeforeWrite(nullptr);
  rush.store.FailWrites(Status::Ok());
  std::vector<Lookup> before, after;
  REQUIRE(rush.incrementer.Apply({&calls[0].one, 1}, false, &before, &after).ok());
  CHECK(after[0].weight == 1);
}

TEST_CASE("An increment of an existing word counts what was added just before it") {
  Rush rush;
  std::vector<Rush::Call> calls(4, {{"trial", 1, {}}, true});
  calls.push_back({{"trial", 10, {}}});
  rush.Run(&calls);
  uint64_t counted = 0;
  for (const Rush::Call& call : calls) {
    REQUIRE(call.status.ok());
    if (call.after[0].live()) counted += call.one.by;
  }
  CHECK(counted >= 10);
  CHECK(rush.store.Get("trial")->weight == counted);
}

TEST_CASE("What one caller knows of a word counts for all that come with it") {
  Rush rush;
  std::vector<Rush::Call> calls(3, {{"trial", 1, {}}});
  calls.push_back({{"trial", 1, Lookup(WordState::Added({50, 2}, 1'000))}});
  rush.Run(&calls);
  for (const Rush::Call& call : calls) {
    REQUIRE(call.status.ok());
    CHECK(call.after[0].weight > 1'000);
  }
  CHECK(rush.store.Get("trial")->weight == 1'004);
  CHECK(rush.store.Get("trial")->version == Version{50, 2});
}

namespace {

// A node that keeps its words on disk, and what is added ahead in memory.
struct Adder {
  // Gives the new weight; 0: not ahead.
  uint64_t Add(uint64_t by, Lookup known = {}) {
    const WordIncrement one{"trial", by, known};
    const Result<uint64_t> result = incrementer.AddAhead({&one, 1}, horizon, &before, &after);
    REQUIRE(result.ok());
    if (*result == 0) return 0;
    lifetime = *result;
    return after[0].weight;
  }
  // As the coordinator's write does.
  bool Store(const WordState& sum, uint64_t under) {
    const Entry entry("trial", sum);
    REQUIRE(store.Write({&entry, 1}, {}).ok());
    return incrementer.OnStored(under, {&entry, 1});
  }
  void Put(const WordState& state) {
    const Entry entry("trial", state);
    REQUIRE(store.Write({&entry, 1}, {}).ok());
  }

  test::FakeStore store;
  CountingStamper stamper;
  Incrementer incrementer{&store, &stamper};
  uint64_t horizon = 0, lifetime = 0;
  std::vector<Lookup> before, after;
};

}  // namespace

TEST_CASE("What was added ahead is found by the next increment, and stored by its write") {
  Adder adder;
  adder.Put({{1, 1}, false, 5, {1, 1}});
  CHECK(adder.Add(1) == 6);
  const WordState six = adder.after[0];
  CHECK(adder.Add(1) == 7);
  CHECK(adder.before[0].weight == 6);
  CHECK(adder.store.Get("trial")->weight == 5);
  CHECK(adder.Store(six, adder.lifetime));
  CHECK(adder.Add(1) == 8);  // the greater sum is still to be stored
  CHECK(adder.Store(adder.after[0], adder.lifetime));
  CHECK(adder.store.Get("trial")->weight == 8);

  const WordIncrement one{"trial", 1, {}};
  REQUIRE(adder.incrementer.Apply({&one, 1}, false, &adder.before, &adder.after).ok());
  CHECK(adder.after[0].weight == 9);
}

TEST_CASE("A node that has started again does not confirm what it had added ahead") {
  Adder adder;
  adder.Put({{1, 1}, false, 5, {1, 1}});
  adder.Add(1);
  Incrementer restarted(&adder.store, &adder.stamper);
  const Entry six("trial", adder.after[0]);
  CHECK_FALSE(restarted.OnStored(adder.lifetime, {&six, 1}));
  std::vector<Lookup> before, after;
  const WordIncrement one{"trial", 1, {}};
  REQUIRE(restarted.AddAhead({&one, 1}, 0, &before, &after).ok());
  CHECK(after[0].weight == 6);
  CHECK_FALSE(restarted.OnStored(adder.lifetime, {&six, 1}));
}

TEST_CASE("Words that the store does not have as they are known are not added to ahead") {
  Adder adder;
  CHECK(adder.Add(1) == 0);
  adder.Put({{1, 1}, true});
  CHECK(adder.Add(1) == 0);
  adder.Put({{2, 1}, false, 5, {2, 1}});
  CHECK(adder.Add(1, Lookup(WordState({3, 1}, false, 7, {3, 1}))) == 0);
  CHECK(adder.Add(1, Lookup(WordState({2, 1}, false, 7, {2, 1}))) == 8);
}

TEST_CASE("A deletion ends what was added ahead, also where it was forgotten since") {
  Adder adder;
  adder.Put({{1, 1}, false, 5, {1, 1}});
  CHECK(adder.Add(100) == 105);
  const bool forgotten = GENERATE(false, true);
  if (forgotten) {
    // The tombstone of a later time has come and gone.
    adder.horizon = adder.stamper.Stamp()->time;
    adder.Put({{adder.horizon + 1, 1}, false});
    CHECK(adder.Add(1) == 6);  // as the store of this test keeps the old weight
  } else {
    adder.Put({{adder.stamper.Stamp()->time, 1}, true});
    CHECK(adder.Add(1) == 0);
    adder.Put(WordState::Added({adder.stamper.Stamp()->time, 1}, kNoWeight));
    CHECK(adder.Add(1) == 1);
  }
}

}  // namespace trifecta::replication
