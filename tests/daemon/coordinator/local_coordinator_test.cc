#include "daemon/coordinator/local_coordinator.h"

#include <algorithm>
#include <atomic>
#include <thread>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/manual_clock.h"
#include "tests/support/mutations.h"
#include "tests/support/search_options.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {
namespace {

using daemon::HybridClock;
using daemon::LocalCoordinator;
using daemon::MutationKind;
using daemon::SearchResult;

constexpr uint16_t kNode = 7;

struct LoneNode {
  TempDir folder;
  ManualClock wall;
  FakeStore store;
  std::unique_ptr<HybridClock> clock = Open();
  LocalCoordinator coordinator{&store, clock.get(), kNode, 2};

  std::unique_ptr<HybridClock> Open() {
    auto opened = HybridClock::Open(folder.path(), PosixFileSystem(), &wall);
    REQUIRE(opened.ok());
    return std::move(*opened);
  }
  // How many of the words were there before.
  uint64_t Write(MutationKind kind, std::vector<std::string_view> words) {
    std::vector<daemon::MutationResult> done;
    REQUIRE(coordinator.Write(PlainWrites(words, kind == MutationKind::kDelete), {}, &done).ok());
    REQUIRE(done.size() == words.size());
    return std::ranges::count(done, true, &daemon::MutationResult::existed);
  }
  StatusCode TryAdd(std::vector<std::string_view> words, const daemon::CallOptions& options = {}) {
    std::vector<daemon::MutationResult> done;
    return coordinator.Write(PlainWrites(words), options, &done).code();
  }
  bool Contains(std::string_view word) {
    const auto found = coordinator.Find(word, {});
    REQUIRE(found.ok());
    return found->live();
  }
  Version VersionOf(std::string_view word) {
    const auto found = store.Get(word);
    REQUIRE(found.ok());
    return found->version;
  }
  void WriteDirectly(std::string_view word, Version version, bool tombstone) {
    const Entry entry{word, version, tombstone};
    REQUIRE(store.Write({&entry, 1}, {}).ok());
  }
};

}  // namespace

TEST_CASE("The words of one write get one version, and each write a later one") {
  LoneNode setup;
  CHECK(setup.Write(MutationKind::kPut, {"a", "b"}) == 0);
  CHECK(setup.VersionOf("a") == setup.VersionOf("b"));
  CHECK(setup.VersionOf("a").node == kNode);
  CHECK(setup.Write(MutationKind::kPut, {"b", "c"}) == 1);
  CHECK(setup.VersionOf("b") > setup.VersionOf("a"));
}

TEST_CASE("A deleted word is not there, and its tombstone is newer than it") {
  LoneNode setup;
  setup.Write(MutationKind::kPut, {"a"});
  const Version added = setup.VersionOf("a");
  CHECK(setup.Write(MutationKind::kDelete, {"a"}) == 1);
  CHECK_FALSE(setup.Contains("a"));
  CHECK(setup.VersionOf("a") > added);
  CHECK(setup.Write(MutationKind::kPut, {"a"}) == 0);
  CHECK(setup.Contains("a"));
}

TEST_CASE("A write beats an entry from before it, however far ahead that one's clock was") {
  LoneNode setup;
  const uint64_t hour = uint64_t{3'600'000} << 16;
  const uint64_t ahead = (setup.wall.WallMilliseconds() << 16) + hour;
  SECTION("of another node") {
    setup.WriteDirectly("a", {ahead, 9}, true);
    setup.WriteDirectly("c", {ahead + 5, 9}, false);
  }
  SECTION("of this node, before its clock file was lost") {
    setup.WriteDirectly("a", {ahead, kNode}, true);
    setup.WriteDirectly("c", {ahead + 5, kNode}, false);
  }
  CHECK(setup.Write(MutationKind::kPut, {"a", "b", "c"}) == 1);
  CHECK(setup.Contains("a"));
  CHECK(setup.VersionOf("a").time > ahead);
  CHECK(setup.VersionOf("c").time > ahead + 5);
  CHECK(setup.VersionOf("b").time < ahead);
  CHECK(setup.Write(MutationKind::kDelete, {"a", "b", "c"}) == 3);
  CHECK_FALSE(setup.Contains("a"));
}

TEST_CASE("A word whose entry cannot be overtaken is refused, and others can still be written") {
  LoneNode setup;
  setup.WriteDirectly("a", {UINT64_MAX, 9}, true);
  CHECK(setup.TryAdd({"a"}) == StatusCode::kUnavailable);
  CHECK_FALSE(setup.Contains("a"));
  CHECK(setup.Write(MutationKind::kPut, {"b"}) == 0);
  CHECK(setup.Contains("b"));
}

TEST_CASE("A write that is overtaken by a later one of this node is not repeated") {
  LoneNode setup;
  std::atomic<bool> overtaken = false;
  setup.store.BeforeWrite([&] {
    if (overtaken.exchange(true)) return;
    std::thread([&] { setup.Write(MutationKind::kDelete, {"a"}); }).join();
  });
  CHECK(setup.Write(MutationKind::kPut, {"a"}) == 0);
  CHECK_FALSE(setup.Contains("a"));
}

TEST_CASE("A disk that is full when overtaken words are written again leaves the others stored") {
  LoneNode setup;
  setup.WriteDirectly("a", {uint64_t{1} << 62, 9}, true);
  int writes = 0;
  setup.store.BeforeWrite([&] {
    if (++writes == 2) setup.store.FailWrites({StatusCode::kDiskFull, "full"});
  });
  // Not kDiskFull, which says that nothing was stored.
  CHECK(setup.TryAdd({"a", "b"}) == StatusCode::kUnavailable);
  CHECK(setup.Contains("b"));
}

TEST_CASE("A request whose deadline has passed does nothing") {
  LoneNode setup;
  const daemon::CallOptions late{daemon::Consistency::kQuorum, {}};
  CHECK(setup.TryAdd({"a"}, late) == StatusCode::kTimeout);
  CHECK(setup.coordinator.Find("a", late).status().code() == StatusCode::kTimeout);
  CHECK(setup.coordinator.Count("a", late).status().code() == StatusCode::kTimeout);
  SearchResult answer;
  CHECK(setup.coordinator.Search({}, false, late, &answer).code() == StatusCode::kTimeout);
  CHECK_FALSE(setup.Contains("a"));
}

TEST_CASE("A failure of the store comes through, damage too") {
  LoneNode setup;
  setup.store.FailWrites({StatusCode::kDiskFull, "full"});
  CHECK(setup.TryAdd({"a"}) == StatusCode::kDiskFull);
  setup.store.FailReads({StatusCode::kDataDamaged, "base-1 at byte 4096"});
  const Status failed = setup.coordinator.Find("a", {}).status();
  CHECK(failed.code() == StatusCode::kDataDamaged);
  CHECK(failed.message() == "base-1 at byte 4096");
  CHECK(setup.coordinator.ShardRoots({}).status().code() == StatusCode::kDataDamaged);
}

TEST_CASE("A partial search reads what can be read, shard by shard, and names the rest") {
  // Every read that touches a word with "tr" fails.
  class DamagedStore : public FakeStore {
   public:
    Status Search(const storage::SearchPlan& options, storage::Page* page) const override {
      const std::string_view bad = "tr";
      if (bad.starts_with(options.prefix) || options.prefix.starts_with(bad)) {
        return {StatusCode::kDataDamaged, "base-1 at byte 4096"};
      }
      return FakeStore::Search(options, page);
    }
  };
  LoneNode setup;
  DamagedStore store;
  store.Put({"tap", "tea", "ten", "trial", "tub", "t", "u"});
  LocalCoordinator coordinator(&store, setup.clock.get(), kNode, 2);
  SearchResult answer;
  const auto search = [&](storage::SearchOptions options) {
    REQUIRE(coordinator.Search(options, true, {}, &answer).ok());
    std::string text;
    for (size_t i = 0; i < answer.page.size(); ++i) {
      text.append(answer.page.word(i)).append(" ");
    }
    for (const std::string& root : answer.missing) text.append("-").append(root).append(" ");
    return text;
  };
  storage::SearchOptions options;
  options.prefix = "t";
  CHECK(search(options) == "tap tea ten tub - -tr ");
  options.order = storage::Order::kDescending;
  CHECK(search(options) == "tub ten tea tap - -tr ");
  options.after = "tea";
  options.limit = 1;
  CHECK(search(options) == "tap - -tr ");
  options = {};
  options.prefix = "t";
  options.limit = 2;
  CHECK(search(options) == "tap tea - ");
  options.prefix = "tri";
  CHECK(search(options) == "-tr ");
  options.prefix = "te";
  CHECK(search(options) == "tea ten ");
}

TEST_CASE("Writers on many threads agree on who added a word") {
  LoneNode setup;
  std::atomic<uint64_t> added = 0, deleted = 0;
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&] {
      for (int i = 0; i < 200; ++i) {
        if (setup.Write(MutationKind::kPut, {"a"}) == 0) ++added;
        if (setup.Write(MutationKind::kDelete, {"a"}) == 1) ++deleted;
      }
    });
  }
  for (auto& thread : threads) thread.join();
  CHECK(added > 0);
  CHECK(deleted > 0);
}

}  // namespace trifecta::test
