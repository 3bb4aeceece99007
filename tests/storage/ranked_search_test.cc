#include "storage/search/ranked_search.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "storage/base/text.h"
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

// All answers, by pages.
std::vector<std::string> Answers(const Store& store, SearchOptions options) {
  std::vector<std::string> words;
  Page page;
  do {
    const std::string after = words.empty() ? "" : words.back();
    options.after = after;
    REQUIRE(store.Search(options, &page).ok());
    for (size_t i = 0; i < page.size(); ++i) words.emplace_back(page.word(i));
    if (!page.empty()) options.after_weight = page.entry(page.size() - 1).weight;
  } while (page.size() == options.limit);
  return words;
}

// Where two lists of answers differ first; empty where they are the same.
std::string Difference(const std::vector<std::string>& found,
                       const std::vector<std::string>& wanted) {
  for (size_t i = 0; i < std::max(found.size(), wanted.size()); ++i) {
    const std::string here = i < found.size() ? found[i] : "the end";
    const std::string there = i < wanted.size() ? wanted[i] : "the end";
    if (here != there) return StrCat("answer ", i, " is ", here, " and not ", there);
  }
  return "";
}

// The words lie in several base files and memtables; some are in both, and deleted in one.
TEST_CASE("a ranked search finds what a sort of all words gives, page by page") {
  const auto seed = GENERATE(range(0, test::kSanitized ? 2 : 20));
  Twister random(static_cast<uint64_t>(seed));
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  for (size_t part = 0; part < 3; ++part) {
    if (part > 0) REQUIRE(store->Checkpoint().ok());
    Twister same_words(static_cast<uint64_t>(seed));  // some come again
    REQUIRE(test::WriteAll(store.get(), test::RandomEntries(&same_words, 100 + 100 * part)).ok());
  }
  const EntryMap entries = *test::HeldBy(*store);
  test::FakeStore sorted;
  REQUIRE(test::WriteAll(&sorted, entries).ok());
  for (int round = 0; round < 30; ++round) {
    auto entry = entries.begin();
    std::advance(entry, static_cast<ptrdiff_t>(Below(&random, entries.size())));
    std::string_view rest = entry->first;
    for (size_t i = Below(&random, 6); i > 0 && !rest.empty(); --i) TakeCharacter(&rest);
    SearchOptions options;
    options.order = Order::kRanked;
    options.prefix = std::string_view(entry->first).substr(0, entry->first.size() - rest.size());
    options.fold = Below(&random, 2) == 0;
    options.typos = static_cast<unsigned>(Below(&random, 3));
    options.limit = 1 + Below(&random, 40);
    options.weights_alone = Below(&random, 2) == 0;
    INFO(options.prefix << (options.fold ? ", folded, " : ", ") << options.typos << " errors");
    CHECK(Difference(Answers(*store, options), Answers(sorted, options)) == "");
  }
}

// Accents of their own, letters that become two, syllables that an input method has left open.
TEST_CASE("a folded search finds each way to write a word, where a sort of all words has it") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(10)));
  Twister random(seed);
  // Among few words no other one leads a search to the place of a word that it overlooks.
  const size_t words = GENERATE(8, 60, 1'500);
  constexpr const char* kParts[] = {"s",  "S", "ß", "e", "E", "é", "\u0301", "か", "カ", "m",
                                    "한", "Ñ", " ", "-", "'", "’", ".",      "¿",  "、", "…"};
  const auto make = [&](size_t parts_max) {
    std::string text;
    for (size_t parts = 1 + Below(&random, parts_max); parts > 0; --parts) {
      text += kParts[Below(&random, std::size(kParts))];
    }
    return text;
  };
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  test::FakeStore sorted;
  for (uint64_t part = 0; part < 2; ++part) {
    if (part > 0) REQUIRE(store->Checkpoint().ok());
    EntryMap entries;
    for (size_t i = 0; i < words; ++i) {
      const Version version = {1 + part, 1};
      entries[make(5)] = Below(&random, 8) == 0
                             ? WordState(version, true)
                             : WordState(version, false, Below(&random, 9), version);
    }
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    REQUIRE(test::WriteAll(&sorted, entries).ok());
  }
  for (int round = 0; round < 20; ++round) {
    const std::string typed = make(3);
    SearchOptions search;
    search.order = Order::kRanked;
    search.prefix = typed;
    search.fold = true;
    search.typos = static_cast<unsigned>(Below(&random, 2));
    search.limit = 1 + Below(&random, 30);
    search.weights_alone = Below(&random, 2) == 0;
    INFO(typed << ", " << search.typos << " errors, " << search.limit << " words");
    CHECK(Difference(Answers(*store, search), Answers(sorted, search)) == "");
  }
}

// Each keystroke continues from the cached one before it, unless a write has come between.
TEST_CASE("keystrokes between writes find what a sort of all words gives") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(5)));
  Twister random(seed);
  constexpr const char* kParts[] = {"s",      "s",      "s",  "e",  "e", "e", "S", "ß",
                                    "é",      "m",      " ",  "-",  "'", "’", "–", "ŉ",
                                    "\u00a0", "\u0301", "か", "-s", ".", "¿", "1", "1"};
  const auto part = [&] { return kParts[Below(&random, std::size(kParts))]; };
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  test::FakeStore sorted;
  Version version = {1, 1};
  const auto write = [&](const std::string& prefix, size_t count) {
    EntryMap entries;
    ++version.time;
    for (size_t i = 0; i < count; ++i) {
      std::string word = Below(&random, 2) == 0 ? prefix : part() + prefix;
      for (size_t parts = 1 + Below(&random, 5); parts > 0; --parts) word += part();
      entries[word] = WordState(version, false, Below(&random, 50), version);
      if (Below(&random, 8) == 0) entries[word] = WordState(version, true);
    }
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    REQUIRE(test::WriteAll(&sorted, entries).ok());
  };
  const size_t words = GENERATE(30, 800);
  write("", words);
  REQUIRE(store->Checkpoint().ok());
  write("", words / 3);
  for (int round = 0; round < 30; ++round) {
    SearchOptions search;
    search.order = Order::kRanked;
    search.weights_alone = true;
    search.fold = Below(&random, 5) != 0;
    search.typos = static_cast<unsigned>(Below(&random, 4) % 3);
    std::string typed;
    for (int keystroke = 0; keystroke < 10; ++keystroke) {
      if (keystroke % 2 == 0) typed += part();
      if (Below(&random, 4) == 0) write(typed, 1);
      search.prefix = typed;
      search.limit = 9 + Below(&random, 3);
      Page found, wanted;
      REQUIRE(store->Search(search, &found).ok());
      REQUIRE(sorted.Search(search, &wanted).ok());
      INFO("[" << typed << "], fold " << search.fold << ", " << search.typos << " typos");
      REQUIRE(found.size() == wanted.size());
      for (size_t i = 0; i < found.size(); ++i) REQUIRE(found.word(i) == wanted.word(i));
    }
  }
}

TEST_CASE("a folded search that ends inside a letter finds it, whatever word lies before it") {
  const auto [word, neighbour, typed] =
      GENERATE(table<std::string, std::string, std::string>({{"alþingi", "alúð", "alt"},
                                                             {"Þingvellir", "Ísland", "t"},
                                                             {"MAßE", "MAÑANA", "mas"},
                                                             {"ﬂow", "ﬁsh", "f"}}));
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const WordState added({1, 1}, false);
  REQUIRE(test::WriteAll(store.get(), {{word, added}, {neighbour, added}}).ok());
  SearchOptions search;
  search.order = Order::kRanked;
  search.prefix = typed;
  search.fold = true;
  INFO(word);
  CHECK(std::ranges::count(Answers(*store, search), word) == 1);
  REQUIRE(store->Checkpoint().ok());
  CHECK(std::ranges::count(Answers(*store, search), word) == 1);
}

TEST_CASE("a word that ends with the letter in which a folded search ends ranks by its weight") {
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const auto weighs = [](uint64_t weight) { return WordState::Added({1, 1}, weight); };
  REQUIRE(
      test::WriteAll(store.get(), {{"weiß", weighs(1)}, {"weiße", weighs(9)}, {"weißt", weighs(5)}})
          .ok());
  REQUIRE(store->Checkpoint().ok());
  SearchOptions search;
  search.order = Order::kRanked;
  search.prefix = "weis";
  search.fold = search.weights_alone = true;
  search.limit = GENERATE(1, 2, 3);
  CHECK(Answers(*store, search) == std::vector<std::string>{"weiße", "weißt", "weiß"});
}

// Few beginnings and many words behind each, so that base files have lists of best words; most
// weigh little, as phrases do.
EntryMap SkewedEntries(Twister* random, size_t count, uint64_t time) {
  EntryMap entries;
  for (size_t i = 0; i < count; ++i) {
    std::string word;
    for (size_t letters = 2 + Below(random, 8); letters > 0; --letters) {
      word.push_back("aaaabbcd"[Below(random, 8)]);
    }
    const Version version = {time + i, 1};
    const uint64_t weight = Below(random, 3) == 0 ? 0 : 1'000'000 / (1 + Below(random, 1'000'000));
    entries[word] = Below(random, 10) == 0 ? WordState(version, true)
                                           : WordState(version, false, weight, version);
  }
  return entries;
}

TEST_CASE("the best of thousands of words are found, also where memtables have changed them") {
  const auto seed = GENERATE(range(0, test::kSanitized ? 2 : 6));
  Twister random(static_cast<uint64_t>(seed));
  test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  if (seed % 2 == 0) options.tablet_bytes = 8u << 20;
  const auto store = test::MustOpen(options);
  test::FakeStore sorted;
  for (const size_t count : {20'000, 2'000}) {
    if (count < 20'000) REQUIRE(store->Checkpoint().ok());
    const EntryMap entries = SkewedEntries(&random, count, 40'000 - count);
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    REQUIRE(test::WriteAll(&sorted, entries).ok());
  }
  for (const std::string prefix : {"", "a", "b", "ab", "aaa", "bad", "aaba", "dcbaa", "aaaabaa"}) {
    for (const size_t limit : {1, 7, 10, 100, 1'000}) {
      SearchOptions search;
      search.order = Order::kRanked;
      search.prefix = prefix;
      search.limit = limit;
      Page found, wanted;
      REQUIRE(store->Search(search, &found).ok());
      REQUIRE(sorted.Search(search, &wanted).ok());
      REQUIRE(found.size() == wanted.size());
      for (size_t i = 0; i < found.size(); ++i) {
        INFO("'" << prefix << "', answer " << i << " of " << limit);
        REQUIRE(found.word(i) == wanted.word(i));
        REQUIRE(found.state(i) == wanted.state(i));
      }
    }
    SearchOptions pages;
    pages.order = Order::kRanked;
    pages.prefix = prefix;
    for (const size_t limit : {prefix.size() > 3 ? size_t{1} : 150, size_t{200}}) {
      pages.limit = limit;
      CHECK(Difference(Answers(*store, pages), Answers(sorted, pages)) == "");
    }
  }
}

// Words rise and fall while others search: each that was there all the time is found, once.
TEST_CASE("a ranked search gives each word once while weights change", "[threads]") {
  Twister random(1);
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  constexpr size_t kWords = 300;
  const auto write = [&](size_t i, uint64_t time) {
    const std::string word = StrCat("word", i);
    const Version version = {time, 1};
    const Entry entry(word, WordState(version, false, Below(&random, 20), version));
    REQUIRE(store->Write({&entry, 1}, {}).ok());
  };
  for (size_t i = 0; i < kWords; ++i) write(i, 1);
  REQUIRE(store->Checkpoint().ok());

  std::atomic<bool> ended{false};
  std::atomic<size_t> searches{0}, faults{0};
  std::thread reader([&] {
    Page page;
    while (!ended) {
      SearchOptions search;
      search.order = Order::kRanked;
      search.prefix = "word";
      search.limit = 1'000;
      std::set<std::string> words;
      if (!store->Search(search, &page).ok()) ++faults;
      for (size_t i = 0; i < page.size(); ++i) {
        words.emplace(page.word(i));
        if (i > 0 && page.state(i).weight > page.state(i - 1).weight) ++faults;
      }
      if (page.size() != kWords || words.size() != kWords) ++faults;
      ++searches;
    }
  });
  for (uint64_t time = 2; time < 5'000 || searches < 20; ++time)
    write(Below(&random, kWords), time);
  ended = true;
  reader.join();
  CHECK(faults == 0);
}

TEST_CASE("a long read stops at its deadline, and a short one does not check it") {
  test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  EntryMap entries;
  for (size_t i = 0; i < 1'000; ++i) {
    std::string word(200, 'a');
    word[1 + i % 50] = static_cast<char>('b' + i / 50);
    entries[word] = WordState({1, 1}, false, i, {1, 1});
    entries[StrCat("b", i)] = WordState({1, 1}, false, i, {1, 1});
  }
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  SECTION("in the memtable") {}
  SECTION("in base files") { REQUIRE(store->Checkpoint().ok()); }
  const auto now = std::chrono::steady_clock::now();
  const std::string typed = std::string(197, 'a') + "xyz";
  const SearchOptions with_typos{
      .prefix = typed, .after = {}, .order = Order::kRanked, .fold = true, .typos = 2};
  const SearchOptions long_page{
      .prefix = "a", .after = {}, .limit = 1'000, .order = Order::kRanked};
  Page page;
  for (SearchOptions options : {with_typos, long_page}) {
    options.deadline = now;
    CHECK(store->Search(options, &page).code() == StatusCode::kTimeout);
    options.deadline = now + std::chrono::hours(1);
    CHECK(store->Search(options, &page).ok());
  }
  CHECK(page.size() == 1'000);  // the stopped search has left nothing in the cache
  CHECK(store->ShardRoots("", 4, now).status().code() == StatusCode::kTimeout);
  CHECK(store->Search({.prefix = "b99", .query = PrefixQuery(), .deadline = now}, &page).ok());
  CHECK(page.size() == 10);
  CHECK_FALSE(store->Stats().damaged);
}

}  // namespace
}  // namespace trifecta::storage
