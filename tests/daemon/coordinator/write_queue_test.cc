#include "daemon/coordinator/write_queue.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <semaphore>
#include <string>
#include <thread>
#include <vector>

#include "daemon/coordinator/task_pool.h"
#include "tests/support/catch.h"
#include "tests/support/fake_client.h"

namespace trifecta::daemon {
namespace {

using Key = WriteQueue::Key;

// Stands in for the thread pool, so that a test controls the order of events.
void RunAtOnce(const std::function<void()>& task) { task(); }

// Carries out increments of one word, and lets others arrive while it does.
class Counter {
 public:
  WriteQueue queue{RunAtOnce,
                   [this](Mutations list, const CallOptions& options, const OnWritten& done) {
                     deadline = options.deadline;
                     std::vector<MutationResult> written;
                     const Status ended = Run(list, &written);
                     done(ended, written);
                   }};

  void Click(uint64_t by = 1, const Key& key = kIncrement, const CallOptions& options = {}) {
    queue.Add(key, One(key.kind, by, options));
  }
  WriteQueue::One One(MutationKind kind, uint64_t by, const CallOptions& options) {
    return {
        {.kind = kind, .key = "trial", .amount = by},
        options,
        [this](const Status& ended, std::span<const MutationResult> done) {
          answers.push_back(ended.ok() ? std::to_string(done[0].state.weight) : ended.message());
        }};
  }

  static inline const Key kIncrement{MutationKind::kIncrement, {}, {1, 2, 3}};

  std::vector<std::string> groups;   // "3", "2 existing": how many increments each had
  std::vector<std::string> answers;  // the weights, in the order in which they came
  std::function<void()> meanwhile;
  Status status;
  std::chrono::steady_clock::time_point deadline;  // of the last group
  // Groups of which one increment adds this much fail: its word is damaged.
  uint64_t damaged = 0;

 private:
  Status Run(Mutations list, std::vector<MutationResult>* done) {
    groups.push_back(std::to_string(list.size()) +
                     (list[0].kind == MutationKind::kIncrementExisting ? " existing" : ""));
    if (const auto now = std::exchange(meanwhile, nullptr)) now();
    for (const Mutation& one : list) {
      if (one.amount == damaged) return {StatusCode::kDataDamaged, "damaged"};
    }
    for (const Mutation& one : list)
      done->push_back({true, 0, Lookup(WordState::Weighing(weight_ += one.amount))});
    return status;
  }

  uint64_t weight_ = 0;
};

using Texts = std::vector<std::string>;

TEST_CASE("An increment that comes alone is carried out at once") {
  Counter counter;
  counter.Click(5);
  counter.Click(2);
  CHECK(counter.groups == Texts{"1", "1"});
  CHECK(counter.answers == Texts{"5", "7"});
}

TEST_CASE("Increments that arrive while others are under way go together, and do not wait") {
  Counter counter;
  // The first group has a second one beside it; what comes during both gathers.
  counter.meanwhile = [&] {
    counter.meanwhile = [&] {
      for (int i = 0; i < 10; ++i) counter.Click();
      CHECK(counter.answers.empty());
    };
    counter.Click();
  };
  counter.Click();
  CHECK(counter.groups == Texts{"1", "1", "10"});
  CHECK(counter.answers.size() == 12);
}

TEST_CASE("Adding a write stores nothing on the calling thread, and one task takes all that wait") {
  std::vector<std::function<void()>> tasks;
  std::vector<size_t> groups;
  WriteQueue queue([&](std::function<void()> task) { tasks.push_back(std::move(task)); },
                   [&](Mutations list, const CallOptions&, const OnWritten& done) {
                     groups.push_back(list.size());
                     done(Status::Ok(), std::vector<MutationResult>(list.size()));
                   });
  int responses = 0;
  const auto count = [&](const Status&, std::span<const MutationResult>) { ++responses; };
  for (int i = 0; i < 3; ++i)
    queue.Add(Counter::kIncrement, {{MutationKind::kIncrement, "trial"}, {}, count});
  CHECK(groups.empty());
  REQUIRE(tasks.size() == 1);
  tasks[0]();
  CHECK(groups == std::vector<size_t>{3});
  CHECK(responses == 3);
}

TEST_CASE("What another kind of write does, or other nodes store, waits for nothing of these") {
  Counter counter;
  const Key others[] = {{MutationKind::kIncrementExisting, {}, {1, 2, 3}},
                        {MutationKind::kIncrement, Consistency::kAll, {1, 2, 3}},
                        {MutationKind::kIncrement, {}, {1, 2, 4}}};
  counter.meanwhile = [&] {
    counter.meanwhile = [&] {
      for (int i = 0; i < 3; ++i) counter.Click();
      CHECK(counter.answers.empty());
      for (const Key& other : others) counter.Click(1, other);
      CHECK(counter.answers.size() == 3);
    };
    counter.Click();
  };
  counter.Click();
  CHECK(counter.groups == Texts{"1", "1", "1 existing", "1", "1", "3"});
}

TEST_CASE("A damaged word fails alone, and not those that came with it") {
  Counter counter;
  counter.damaged = 100;
  counter.meanwhile = [&] {
    counter.meanwhile = [&] {
      for (const uint64_t by : {1, 100, 1}) counter.Click(by);
    };
    counter.Click();
  };
  counter.Click();
  CHECK(counter.groups == Texts{"1", "1", "3", "1", "2", "1", "1"});  // by halves
  std::sort(counter.answers.begin(), counter.answers.end());
  CHECK(counter.answers == Texts{"1", "2", "3", "4", "damaged"});
}

TEST_CASE(
    "An increment whose time is over when its turn comes is not counted, and the others are") {
  Counter counter;
  counter.meanwhile = [&] {
    counter.meanwhile = [&] {
      CallOptions late;
      late.deadline = std::chrono::steady_clock::now();
      counter.Click();
      counter.Click(100, Counter::kIncrement, late);
      counter.Click();
    };
    counter.Click();
  };
  counter.Click();
  CHECK(counter.groups == Texts{"1", "1", "2"});
  std::sort(counter.answers.begin(), counter.answers.end());
  CHECK(counter.answers ==
        Texts{"1", "2", "3", "4", "the request timed out in the queue; nothing was done"});
}

TEST_CASE("An increment whose client has gone when its turn comes is not counted") {
  test::FakeClient gone(true);
  Counter counter;
  CallOptions given_up;
  given_up.client = &gone;
  counter.Click(100, Counter::kIncrement, given_up);
  counter.Click();
  CHECK(counter.answers ==
        Texts{"the client closed the connection while the request was queued; nothing was done",
              "1"});
}

TEST_CASE("Of a batch, only the write that was abandoned fails, with an unknown outcome") {
  std::vector<std::function<void()>> tasks;
  test::FakeClient leaving, waiting;
  WriteQueue queue([&](std::function<void()> task) { tasks.push_back(std::move(task)); },
                   [&](Mutations list, const CallOptions&, const OnWritten& done) {
                     leaving.has_gone = true;
                     std::vector<MutationResult> written;
                     for (const Mutation& one : list)
                       written.emplace_back().is_abandoned = one.client->HasGone();
                     done(Status::Ok(), written);
                   });
  std::vector<Status> outcomes;
  for (test::FakeClient* client : {&leaving, &waiting}) {
    queue.Add({}, {{.key = "a"}, {.client = client}, [&](const Status& status, auto) {
                     outcomes.push_back(status);
                   }});
  }
  REQUIRE(tasks.size() == 1);
  tasks.front()();
  REQUIRE(outcomes.size() == 2);
  CHECK((outcomes[0].code() == StatusCode::kTimeout && !outcomes[0].nothing_done()));
  CHECK(outcomes[1].ok());
}

TEST_CASE("Each of many clients that come again and again has its answer, and is counted once") {
  constexpr uint64_t kClients = 40, kClicks = 200;
  std::atomic<uint64_t> weight = 0;
  std::optional<TaskPool> pool(std::in_place, "test", 8);
  WriteQueue queue(std::bind_front(&TaskPool::Post, &*pool), [&](Mutations list, const CallOptions&,
                                                                 const OnWritten& done) {
    std::vector<MutationResult> written;
    for (const Mutation& one : list)
      written.push_back({true, 0, Lookup(WordState::Weighing(weight += one.amount))});
    done(Status::Ok(), written);
  });
  std::vector<std::thread> clients;
  std::atomic<uint64_t> answers = 0;
  for (uint64_t client = 0; client < kClients; ++client) {
    clients.emplace_back([&, client] {
      for (uint64_t i = 0; i < kClicks; ++i) {
        // Shared: who releases it may still touch it when the client goes on.
        const auto answered = std::make_shared<std::binary_semaphore>(0);
        // More keys than are kept for those that come again.
        const auto owner = static_cast<net::NodeNumber>(client % 8 == 0 ? client * kClicks + i : 0);
        queue.Add({MutationKind::kIncrement, {}, {owner}},
                  {{MutationKind::kIncrement, "trial"},
                   {},
                   [&answers, answered](const Status& status, std::span<const MutationResult>) {
                     answers += status.ok();
                     answered->release();
                   }});
        answered->acquire();
      }
    });
  }
  for (std::thread& client : clients) client.join();
  pool.reset();
  CHECK(answers == kClients * kClicks);
  CHECK(weight == kClients * kClicks);
}

TEST_CASE("Writes go together only with those that have about as much time left") {
  const auto together = [](int64_t a, int64_t b) {
    return WriteQueue::TimeClass(std::chrono::milliseconds(a)) ==
           WriteQueue::TimeClass(std::chrono::milliseconds(b));
  };
  CHECK(together(10'000, 9'900));
  CHECK_FALSE(together(10'000, 8'000));
  CHECK_FALSE(together(10'000, 200));
  CHECK_FALSE(together(200, 100));
  CHECK(together(-5, 0));
  int64_t first = 1;  // of a class
  for (int64_t time = 1; time < 100'000; ++time) {
    if (!together(first, time)) first = time;
    CHECK(time - first <= first / 8);
  }
}

TEST_CASE("All writes of a group have the time of the one that has least") {
  const auto start = std::chrono::steady_clock::now();
  const auto in = [start](int time) {
    CallOptions options;
    options.deadline = start + std::chrono::seconds(time);
    return options;
  };
  Counter counter;
  counter.meanwhile = [&] {
    counter.meanwhile = [&] {
      for (const int time : {1'000, 990, 1'005}) {
        counter.Click(1, Counter::kIncrement, in(time));
      }
    };
    counter.Click(1, Counter::kIncrement, in(1'000));
  };
  counter.Click(1, Counter::kIncrement, in(1'000));
  CHECK(counter.groups == Texts{"1", "1", "3"});
  CHECK(counter.deadline == start + std::chrono::seconds(990));
}

TEST_CASE("Writes that wait for silent nodes hold up no later ones") {
  std::vector<OnWritten> silent;
  WriteQueue queue(RunAtOnce, [&](Mutations list, const CallOptions&, const OnWritten& done) {
    if (list[0].key == "refused") return done({StatusCode::kUnavailable, "no quorum"}, {});
    silent.push_back(done);
  });
  std::vector<std::string> answers;
  const auto add = [&](const char* word) {
    queue.Add({}, {{.key = word}, {}, [&answers, word](const Status& status, auto) {
                     answers.push_back(word + (status.ok() ? "" : ": " + status.message()));
                   }});
  };
  for (const char* word : {"a", "b", "c", "d", "e", "refused"}) add(word);
  CHECK(answers == Texts{"refused: no quorum"});
  CHECK(silent.size() == 5);
  for (const OnWritten& done : silent) done(Status::Ok(), std::vector<MutationResult>(1));
  CHECK(answers.size() == 6);
}

TEST_CASE("All increments of a group hear that it failed") {
  Counter counter;
  counter.status = {StatusCode::kUnavailable, "no quorum"};
  counter.Click();
  CHECK(counter.answers == Texts{"no quorum"});
}

}  // namespace
}  // namespace trifecta::daemon
