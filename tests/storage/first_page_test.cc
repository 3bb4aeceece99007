// First pages of searches without versions, which storage/search/result_cache.h may serve: each
// answer is held against a sort of all words.
#include <atomic>
#include <string>
#include <thread>

#include "storage/base/text.h"
#include "storage/search/result_cache.h"
#include "storage/store.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"
#include "tests/support/fake_store.h"
#include "tests/support/sanitizers.h"
#include "tests/support/search_options.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::Below;
using test::EntryMap;
using test::Twister;

SearchOptions BestWith(std::string_view prefix, size_t limit) {
  SearchOptions search;
  search.order = Order::kRanked;
  search.prefix = prefix;
  search.limit = limit;
  search.weights_alone = true;
  return search;
}

// The words of a page with their weights; a fault in its place.
std::string Shown(const Store& store, const SearchOptions& search) {
  Page page;
  if (const Status status = store.Search(search, &page); !status.ok()) return status.ToString();
  std::string text;
  for (size_t i = 0; i < page.size(); ++i) {
    text += StrCat(page.word(i), "=", page.state(i).weight, " ");
  }
  return text;
}

std::string RandomWord(Twister* random, size_t letters_max, std::string word = "") {
  for (size_t letters = 1 + Below(random, letters_max); letters > 0; --letters) {
    word.push_back("aaaabbcd"[Below(random, 8)]);
  }
  return word;
}

EntryMap WeighedEntries(Twister* random, size_t count, uint64_t time, size_t letters_max,
                        const std::string& stem = "") {
  EntryMap entries;
  while (entries.size() < count) {
    const Version version = {time, 1};
    const uint64_t weight = Below(random, 3) == 0 ? 0 : 1'000'000 / (1 + Below(random, 1'000'000));
    entries[RandomWord(random, letters_max, stem)] =
        Below(random, 5) == 0 ? WordState(version, true)
                              : WordState(version, false, weight, version);
  }
  return entries;
}

// Prefixes of which some have been searched for before others are written: what was kept of them
// must not be given again.
TEST_CASE("first pages are what a sort of all words gives, between writes and checkpoints") {
  const auto seed = GENERATE(range(0, test::kSanitized ? 2 : 8));
  Twister random(static_cast<uint64_t>(seed));
  test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  if (seed % 2 == 0) options.tablet_bytes = 8u << 20;
  const auto store = test::MustOpen(options);
  test::FakeStore sorted;
  const std::string stem = seed % 4 < 2 ? "" : "what all words share/";
  for (uint64_t round = 0; round < (test::kSanitized ? 22 : 42); ++round) {
    if (round % 20 == 1) REQUIRE(store->Checkpoint().ok());
    // Few entries in the memtables, then many.
    const size_t count = round == 0 ? 5'000 : round % 20 == 10 ? 800 : 1 + Below(&random, 60);
    const EntryMap entries = WeighedEntries(&random, count, 1 + round, 9, stem);
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    REQUIRE(test::WriteAll(&sorted, entries).ok());
    for (size_t i = 0; i < 16; ++i) {
      const std::string prefix = i == 0 ? "" : RandomWord(&random, 1 + i / 2, stem);
      const size_t limits[] = {1, 10, 10, 11, 12, 300};
      const SearchOptions search = BestWith(prefix, limits[Below(&random, 6)]);
      INFO("round " << round << ", '" << prefix << "', " << search.limit << " words");
      REQUIRE(Shown(*store, search) == Shown(sorted, search));
    }
  }
}

// Files have written down which eleven words of many are the best. Of those some or all are made
// lighter or deleted, and words behind them come up.
TEST_CASE("first pages are right where the best words have become lighter") {
  const auto seed = GENERATE(range(0, test::kSanitized ? 1 : 8));
  Twister random(static_cast<uint64_t>(seed));
  test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  options.tablet_bytes = 8u << 20;
  const auto store = test::MustOpen(options);
  test::FakeStore sorted;
  const EntryMap entries = WeighedEntries(&random, 15'000, 1, 9);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(test::WriteAll(&sorted, entries).ok());
  REQUIRE(store->Checkpoint().ok());
  for (uint64_t round = 0; round < 30; ++round) {
    const std::string changed = round % 10 == 0 ? "" : RandomWord(&random, 4);
    SearchOptions search = BestWith(changed, 1 + Below(&random, 200));
    Page best;
    REQUIRE(sorted.Search(search, &best).ok());
    EntryMap lighter;
    for (size_t i = 0; i < best.size(); ++i) {
      if (Below(&random, 3) == 0) continue;
      const Version version = {2 + round, 1};
      const uint64_t weight = best.state(i).weight * 2 / 3;
      lighter[std::string(best.word(i))] = Below(&random, 8) == 0
                                               ? WordState(version, true)
                                               : WordState(version, false, weight, version);
    }
    REQUIRE(test::WriteAll(store.get(), lighter).ok());
    REQUIRE(test::WriteAll(&sorted, lighter).ok());
    for (size_t length = 0; length <= changed.size() + 1; ++length) {
      search = BestWith(changed, 10);
      const std::string longer = changed + "a";
      search.prefix = std::string_view(longer).substr(0, length);
      INFO("seed " << seed << ", round " << round << ", '" << search.prefix << "'");
      REQUIRE(Shown(*store, search) == Shown(sorted, search));
    }
  }
}

TEST_CASE("first pages have no word that was purged") {
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  Twister random(1);
  const EntryMap entries = WeighedEntries(&random, 3'000, 1, 8);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Checkpoint().ok());
  REQUIRE(Shown(*store, BestWith("a", 10)) != "");
  REQUIRE(store->Purge([](const Entry& entry) { return entry.word[0] != 'a'; }).ok());
  CHECK(Shown(*store, BestWith("a", 10)) == "");
  CHECK(Shown(*store, BestWith("", 10)).find(" a") == std::string::npos);
}

// A search that begins after a write has returned sees it, and none sees less than the one before.
TEST_CASE("first pages show each weight once its write has returned", "[threads]") {
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  Twister random(1);
  REQUIRE(test::WriteAll(store.get(), WeighedEntries(&random, 2'000, 1, 8)).ok());
  REQUIRE(store->Checkpoint().ok());

  std::atomic<uint64_t> written{0};
  std::atomic<bool> ended{false};
  std::atomic<size_t> searches{0}, faults{0};
  std::thread reader([&] {
    Page page;
    for (uint64_t seen = 0; !ended; ++searches) {
      const uint64_t before = std::max(seen, written.load());
      const SearchOptions search = BestWith(searches % 2 == 0 ? "" : "rising", 10);
      if (!store->Search(search, &page).ok()) ++faults;
      if (before == 0) continue;
      if (page.empty() || page.word(0) != "rising" || page.state(0).weight < before) ++faults;
      seen = page.empty() ? 0 : page.state(0).weight;
    }
  });
  constexpr uint64_t kAboveAll = 10'000'000;
  for (uint64_t i = 1; i < 3'000 || searches < 1'000; ++i) {
    const Version version = {1 + i, 1};
    const Entry entry("rising", WordState(version, false, kAboveAll + i, version));
    REQUIRE(store->Write({&entry, 1}, {}).ok());
    written = kAboveAll + i;
  }
  ended = true;
  reader.join();
  CHECK(faults == 0);
}

// Many newer entries, of which the search looks at the heaviest alone, and all others change.
TEST_CASE("first pages have the heaviest words while others change", "[threads]") {
  test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  options.background = false;  // what changes stays in the memtables
  const auto store = test::MustOpen(options);
  constexpr size_t kWords = 1'000, kSteady = 5;
  Twister random(1);
  const auto write = [&](size_t i, uint64_t time) {
    const Version version = {time, 1};
    const uint64_t weight = i < kSteady ? 1'000'000 - i : Below(&random, 900'000);
    const std::string word = StrCat("word", i);
    const Entry entry(word, WordState(version, false, weight, version));
    REQUIRE(store->Write({&entry, 1}, {}).ok());
  };
  for (size_t i = 0; i < kWords; ++i) write(i, 1);
  REQUIRE(store->Checkpoint().ok());
  for (size_t i = 3; i < kWords; ++i) write(i, 2);

  std::atomic<bool> ended{false};
  std::atomic<size_t> searches{0}, faults{0};
  std::thread reader([&] {
    Page page;
    for (; !ended; ++searches) {
      if (!store->Search(BestWith("word", 10), &page).ok() || page.size() != 10) {
        ++faults;
        continue;
      }
      for (size_t i = 0; i < kSteady; ++i) faults += page.word(i) != StrCat("word", i);
      for (size_t i = 1; i < 10; ++i) {
        faults += page.state(i).weight > page.state(i - 1).weight;
        for (size_t k = 0; k < i; ++k) faults += page.word(i) == page.word(k);
      }
    }
  });
  for (uint64_t time = 3; time < 10'000 || searches < 1'000; ++time) {
    write(kSteady + Below(&random, kWords - kSteady), time);
  }
  ended = true;
  reader.join();
  CHECK(faults == 0);
}

TEST_CASE("an answer is kept until a word behind its prefix is written") {
  ResultCache cache;
  ResultCache::Ticket ticket;
  Page page, found;
  REQUIRE_FALSE(cache.Find({"tr", false, 0, 1}, 10, &found, &ticket));
  page.Add({"trial", WordState({1, 1}, false, 7, {1, 1})});
  cache.Keep({"tr", false, 0, 1}, 10, ticket, page);
  REQUIRE(cache.Find({"tr", false, 0, 1}, 10, &found, &ticket));
  CHECK(found.word(0) == "trial");
  CHECK(found.state(0).weight == 7);
  found.Clear();
  CHECK_FALSE(cache.Find({"t", false, 0, 1}, 10, &found, &ticket));
  CHECK_FALSE(
      cache.Find({"tr", false, 0, 2}, 10, &found, &ticket));  // entries were moved meanwhile

  const std::vector<Entry> triathlon = {{"triathlon", {2, 1}, false}};
  cache.BeginGroup();
  CHECK_FALSE(cache.Find({"tr", false, 0, 1}, 10, &found, &ticket));
  cache.Touch(triathlon);
  cache.EndGroup();
  CHECK_FALSE(cache.Find({"tr", false, 0, 1}, 10, &found, &ticket));

  // What was written during the search may be missing in its answer.
  cache.BeginGroup();
  cache.Touch(triathlon);
  cache.EndGroup();
  cache.Keep({"tr", false, 0, 1}, 10, ticket, page);
  CHECK_FALSE(cache.Find({"tr", false, 0, 1}, 10, &found, &ticket));
}

TEST_CASE("no answer is kept that a word written with its neighbours has changed") {
  // Each is written in one group with all others, behind a longer, a shorter and an equal one.
  const std::vector<std::string> words = {"trial",     "triathlon", "tri",       "tri",
                                          "triathlon", "treetops",  "treetopsy", "xylophone"};
  std::vector<Entry> entries;
  for (const std::string& word : words) entries.emplace_back(word, Version{2, 1}, false);
  for (const std::string& word : words) {
    for (size_t bytes = 0; bytes <= word.size(); ++bytes) {
      const std::string_view prefix = std::string_view(word).substr(0, bytes);
      INFO(prefix);
      ResultCache cache;
      ResultCache::Ticket ticket;
      Page page, found;
      CHECK_FALSE(cache.Find({prefix, false, 0, 1}, 10, &found, &ticket));
      page.Add({word, WordState()});
      cache.Keep({prefix, false, 0, 1}, 10, ticket, page);
      REQUIRE(cache.Find({prefix, false, 0, 1}, 10, &found, &ticket));
      cache.BeginGroup();
      cache.Touch(entries);
      cache.EndGroup();
      CHECK_FALSE(cache.Find({prefix, false, 0, 1}, 10, &found, &ticket));
    }
  }
}

TEST_CASE("a folded result and its beginnings are cached until a word that may match is written") {
  const auto [word, typos, invalidates] =
      GENERATE(table<std::string, unsigned, bool>({{"Wï-Fi router", 0, true},
                                                   {"’wi fi", 0, true},
                                                   {"wife", 0, false},
                                                   {"wife", 1, true},
                                                   {"hifi", 1, false}}));
  ResultCache cache;
  ResultCache::Ticket ticket;
  const ResultCache::Key key{"wi fi", true, typos, 1};
  const std::vector<std::string> beginnings = {"Wi Fi", "wi-fi"};
  Page page, found;
  page.Add({"wi-fi", WordState()});
  REQUIRE_FALSE(cache.Find(key, 10, &found, &ticket));
  cache.Keep(key, 10, ticket, page, &beginnings);
  CHECK_FALSE(cache.Find({"wi fi", false, typos, 1}, 10, &found, &ticket));

  const Entry entry(word, Version{2, 1}, false);
  cache.BeginGroup();
  cache.Touch({&entry, 1});
  cache.EndGroup();
  std::vector<std::string> cached;
  CHECK(cache.Find(key, 10, &found, &ticket) == !invalidates);
  CHECK(cache.FindBeginnings({"wi fi ro", true, typos, 1}, &cached) == !invalidates);
  CHECK(cached == (invalidates ? std::vector<std::string>() : beginnings));
}

TEST_CASE("a kept answer serves smaller limits, and larger ones where there is no more") {
  ResultCache cache;
  ResultCache::Ticket ticket;
  Page page, found;
  for (const char* const word : {"tree", "trial", "tribe"}) page.Add({word, WordState()});
  CHECK_FALSE(cache.Find({"tr", false, 0, 1}, 3, &found, &ticket));
  cache.Keep({"tr", false, 0, 1}, 3, ticket, page);
  CHECK(cache.Find({"tr", false, 0, 1}, 2, &found, &ticket));
  CHECK(found.size() == 2);
  found.Clear();
  CHECK_FALSE(cache.Find({"tr", false, 0, 1}, 4, &found, &ticket));
  cache.Keep({"tr", false, 0, 1}, 4, ticket, page);
  CHECK(cache.Find({"tr", false, 0, 1}, 1'000, &found, &ticket));
  CHECK(found.size() == 3);
}

}  // namespace
}  // namespace trifecta::storage
