// Searches and counts in a store that holds several key spaces (storage/base/key.h).
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/match/query.h"
#include "storage/search/page_cache.h"
#include "storage/search/result_cache.h"
#include "storage/store.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"
#include "tests/support/sanitizers.h"
#include "tests/support/search_options.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::Below;
using test::EntryMap;
using test::Twister;
using KeyedStates = std::vector<std::pair<std::string, WordState>>;

// Leads that are one typo apart, or equal after folding: generations 11 and 38 end in "A" and "a".
std::vector<std::string> SimilarLeads() {
  return {"",
          LeadOfWords("shop1", 11),
          LeadOfWords("shop1", 38),
          LeadOfWords("shop2", 11),
          LeadOfWords("shop", 11),
          LeadOfWords("sh-op1", 11),
          LeadOfBlocks(LeadOfWords("shop1", 11)),
          LeadOfBlocks(""),
          std::string(kCatalogLead)};
}

std::string RandomTextUnder(std::string_view lead, Twister* random, size_t parts_max) {
  static const std::vector<std::string> kParts = {"s", "s", "s", "e", "e", "w",  "S",      "ß",
                                                  "é", " ", "-", "'", "1", "か", "\u0301", "m"};
  std::string text;
  for (size_t parts = 1 + Below(random, parts_max); parts > 0; --parts) {
    text += lead == kCatalogLead ? std::string(1, "sew1"[Below(random, 4)])
                                 : kParts[Below(random, kParts.size())];
  }
  return text;
}

// The reference: ranks the texts under the lead as a query of the default collection does.
KeyedStates RankedByScan(const EntryMap& entries, std::string_view lead,
                         const SearchOptions& options) {
  const Query query(options.prefix.substr(lead.size()), options.fold, options.typos);
  std::vector<SortKey> ranked;
  for (const auto& [key, state] : entries) {
    if (state.tombstone || LeadOf(key) != lead) continue;
    const Closeness closeness = query.ClosenessOf(TextOf(key));
    if (closeness != Closeness::kNone)
      ranked.push_back({static_cast<unsigned>(closeness), state.weight, 0, key});
  }
  std::ranges::sort(ranked, ComesFirst);
  KeyedStates wanted;
  wanted.reserve(ranked.size());
  for (const SortKey& word : ranked) wanted.emplace_back(*entries.find(word.key));
  return wanted;
}

// Compares up to three pages with the beginning of `wanted`.
void CheckPagesAgainst(const Store& store, SearchOptions options, const KeyedStates& wanted) {
  Page page;
  for (size_t first = 0; first < 3 * options.limit; first += options.limit) {
    REQUIRE(store.Search(options, &page).ok());
    REQUIRE(page.size() == std::min(options.limit, wanted.size() - first));
    for (size_t i = 0; i < page.size(); ++i) {
      const auto& [key, state] = wanted[first + i];
      const bool is_same =
          options.weights_alone ? page.state(i).weight == state.weight : page.state(i) == state;
      if (page.word(i) != key || !is_same) {
        FAIL("result " << first + i << " is " << DescribeKey(page.word(i)) << ", expected "
                       << DescribeKey(key) << (is_same ? "" : " with another state"));
      }
    }
    if (page.size() < options.limit) return;
    options.after = wanted[first + page.size() - 1].first;
    options.after_weight = wanted[first + page.size() - 1].second.weight;
  }
}

SearchOptions RankedOptions(std::string_view prefix) {
  return {.prefix = prefix, .after = {}, .order = Order::kRanked, .weights_alone = true};
}

// A store, and a model of what it holds.
class KeySpaces {
 public:
  KeySpaces(uint64_t seed, bool small_tablets, uint64_t weights)
      : random_(seed),
        weights_(weights),
        options_(test::SmallStore(PosixFileSystem(), dir_.path())) {
    if (!small_tablets) options_.tablet_bytes = 8U << 20U;
    Reopen();
  }

  Store& store() { return *store_; }
  void Reopen() {
    store_.reset();
    store_ = test::MustOpen(options_);
  }

  void Write(size_t count) {
    const Version version = {++time_, 1};
    EntryMap entries;
    for (size_t i = 0; i < count; ++i) {
      const std::string& lead = AnyLead();
      const uint64_t weight = Below(&random_, lead.empty() ? weights_ : weights_ * weights_);
      const Value value(Below(&random_, 2) == 0 ? "" : StrCat("value ", time_, " ", i));
      const uint64_t kind = Below(&random_, 16);
      entries[lead + RandomTextUnder(lead, &random_, 5)] =
          kind == 0   ? WordState(version, true)
          : kind == 1 ? WordState::Blocked(version)
                      : WordState::Added(version, weight, value);
    }
    REQUIRE(test::WriteAll(store_.get(), entries).ok());
    for (const auto& [key, state] : entries) test::Merge(&model_, key, state);
  }

  // Types the same text into two key spaces, so that each could meet the other's cached results.
  void CheckKeystrokes() {
    SearchOptions options = RankedOptions("");
    options.fold = Below(&random_, 3) != 0;
    options.typos = static_cast<unsigned>(Below(&random_, 4) % 3);
    const std::vector<std::string> leads = {AnyLead(), AnyLead()};
    std::string text;
    for (int keystroke = 0; keystroke < 4; ++keystroke) {
      for (const std::string& lead : {leads[0], leads[0], leads[1], leads[0]}) {
        const std::string prefix = lead + text;
        options.prefix = prefix;
        options.limit = 8 + Below(&random_, 6);
        options.weights_alone = Below(&random_, 3) == 0;
        INFO(DescribeKey(prefix) << ", fold " << options.fold << ", typos " << options.typos);
        CheckPagesAgainst(*store_, options, RankedByScan(model_, lead, options));
      }
      text += RandomTextUnder("", &random_, 1);
    }
  }

  void CheckByteOrder() {
    const std::string low = Below(&random_, 4) == 0 ? "" : AnyBound();
    const WordRange range = {low, Below(&random_, 4) == 0 ? "" : std::max(low, AnyBound())};
    const std::string prefix = Below(&random_, 2) == 0 ? "" : AnyLead();
    KeyedStates wanted;
    std::ranges::copy_if(model_, std::back_inserter(wanted), [&](const auto& entry) {
      return !entry.second.tombstone && range.Contains(entry.first);
    });
    REQUIRE(*store_->CountWithin(range) == wanted.size());
    std::erase_if(wanted, [&](const auto& entry) { return !entry.first.starts_with(prefix); });
    SearchOptions options{.prefix = prefix, .after = {}, .low = range.low, .end = range.end};
    options.limit = 1 + wanted.size() / 2;
    CheckPagesAgainst(*store_, options, wanted);
    options.order = Order::kDescending;
    std::ranges::reverse(wanted);
    CheckPagesAgainst(*store_, options, wanted);
  }

 private:
  const std::string& AnyLead() { return leads_[Below(&random_, leads_.size())]; }
  std::string AnyBound() { return AnyLead() + (Below(&random_, 2) == 0 ? "" : "s"); }

  const std::vector<std::string> leads_ = SimilarLeads();
  Twister random_;
  const uint64_t weights_;
  const test::TempDir dir_;
  StoreOptions options_;
  std::unique_ptr<Store> store_;
  EntryMap model_;
  uint64_t time_ = 0;
};

TEST_CASE("searches in similar key spaces find what a scan finds, through merges and restarts") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(4)));
  // One bucket for all, buckets that span key spaces, and nodes with top-k lists.
  const size_t keys = GENERATE(6, 100, 2'500);
  INFO("seed " << seed << ", " << keys << " keys");
  KeySpaces spaces(seed, seed % 2 == 0, seed % 4 == 3 ? 1 : 40);
  for (int step = 0; step < 6; ++step) {
    if (step % 2 == 0) spaces.Write(step == 0 ? keys : keys / 4);
    if (step == 1 || step == 5) REQUIRE(spaces.store().Checkpoint().ok());
    if (step == 3) spaces.Reopen();
    for (int round = 0; round < 5; ++round) {
      spaces.CheckKeystrokes();
      spaces.CheckByteOrder();
      if (step == 4) spaces.Write(5);
    }
  }
}

TEST_CASE("the default collection is searched without reading heavier keys of named ones") {
  const test::TempDir dir;
  StoreOptions store_options = test::SmallStore(PosixFileSystem(), dir.path());
  store_options.tablet_bytes = 8U << 20U;
  const auto store = test::MustOpen(store_options);
  EntryMap entries;
  for (uint64_t i = 0; i < 10'000; ++i) {
    entries[StrCat(LeadOfWords("shop", 1), i)] = WordState::Added({1, 1}, 100 + i);
  }
  const bool has_default = GENERATE(false, true);
  if (has_default) entries["apple"] = entries["pear"] = WordState::Added({1, 1}, 1);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  if (GENERATE(false, true)) REQUIRE(store->Checkpoint().ok());
  // Only a long search looks at the clock.
  SearchOptions options = RankedOptions("");
  options.deadline = std::chrono::steady_clock::now();
  CheckPagesAgainst(*store, options, RankedByScan(entries, "", options));
  CHECK(*store->Count("") == entries.size());
  CHECK(*store->ShardRoots("", 2) ==
        (has_default ? std::vector<std::string>{"ap", "pe"} : std::vector<std::string>()));
}

TEST_CASE("a default collection of mostly deleted words is searched without keys of named ones") {
  const test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  EntryMap entries;
  for (uint64_t i = 0; i < 3'000; ++i) entries[StrCat("w", i)] = WordState::Added({1, 1}, 5 + i);
  const EntryMap kept = {{LeadOfWords("shop", 1) + "a", WordState::Added({1, 1}, 2)},
                         {"kept", WordState::Added({1, 1}, 1)}};
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(test::WriteAll(store.get(), kept).ok());
  REQUIRE(store->Checkpoint().ok());
  for (auto& [key, state] : entries) state = WordState({2, 1}, true);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  CheckPagesAgainst(*store, RankedOptions(""), {*kept.find("kept")});
}

TEST_CASE("a key of the maximum length is found with folding and typos") {
  const test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const std::string name(kCollectionNameBytesMax, 'n');
  const std::string lead = LeadOfWords(name, kGenerationMax);
  EntryMap entries;
  for (uint64_t i = 10; i < 60; ++i) {
    const std::string text = StrCat(std::string(kWordBytesMax - 2, 'a'), i);
    entries[lead + text] = entries[LeadOfBlocks(lead) + text] = WordState::Added({1, 1}, i);
  }
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  if (GENERATE(false, true)) REQUIRE(store->Checkpoint().ok());
  for (const std::string& text : {std::string(), std::string(kWordBytesMax - 2, 'a') + "42",
                                  std::string(kWordBytesMax, 'A')}) {
    const std::string prefix = lead + text;
    for (const unsigned mode : {0U, 1U, 2U, 3U}) {
      SearchOptions options = RankedOptions(prefix);
      options.fold = mode > 0;
      options.typos = mode > 0 ? mode - 1 : 0;
      CheckPagesAgainst(*store, options, RankedByScan(entries, lead, options));
    }
  }
}

TEST_CASE("a ranked search whose prefix ends inside a lead finds nothing") {
  const test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const std::string lead = LeadOfWords("shop", 1);
  const uint64_t weight = GENERATE(0, 1);
  REQUIRE(test::WriteAll(store.get(), {{lead + "a", WordState::Added({1, 1}, weight)}}).ok());
  for (size_t bytes = 1; bytes < lead.size(); ++bytes) {
    const std::string prefix = lead.substr(0, bytes);
    CheckPagesAgainst(*store, RankedOptions(prefix), {});
    CHECK(Query(prefix, true, 1).ClosenessOf(lead + "a") == Closeness::kNone);
  }
}

TEST_CASE("a query may match only between bounds that enclose keys of its key space") {
  const std::string lead = LeadOfWords("shop1", 1);
  const std::string later = LeadOfWords("shop2", 1);
  const Query query(lead + "pear", true, 1);
  CHECK(query.MayMatchBetween("", ""));
  CHECK(query.MayMatchBetween("", lead + "Q"));
  CHECK(query.MayMatchBetween(lead + "o", later));
  CHECK_FALSE(query.MayMatchBetween("", lead));
  CHECK_FALSE(query.MayMatchBetween(lead + "a", lead + "o"));
  CHECK_FALSE(query.MayMatchBetween(later, ""));
  for (const std::string_view text : {"", "pear"}) {
    CHECK(Query(text, true, 1).MayMatchBetween(lead, "q"));
    CHECK_FALSE(Query(text, true, 1).MayMatchBetween("", later));
  }
}

TEST_CASE("cached results fit behind the longest lead, and survive writes to other key spaces") {
  const std::string lead = LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), 1);
  const std::string prefix = lead + GENERATE("", "tr");
  const ResultCache::Key key{prefix, true, 0, 1};
  const auto cache = std::make_unique<ResultCache>();
  ResultCache::Ticket ticket;
  Page page;
  REQUIRE_FALSE(cache->Find(key, 10, &page, &ticket));
  for (size_t i = 0; i < 10; ++i) page.Add({StrCat(lead, "travel insurance ", i), WordState()});
  cache->Keep(key, 10, ticket, page);
  const auto is_cached_after = [&](const std::vector<std::string>& keys) {
    std::vector<Entry> entries;
    entries.reserve(keys.size());
    for (const std::string& written : keys) entries.emplace_back(written, Version{2, 1}, false);
    cache->BeginGroup();
    cache->Touch(entries);
    cache->EndGroup();
    page.Clear();
    return cache->Find(key, 10, &page, &ticket);
  };
  REQUIRE(is_cached_after({"tree", LeadOfBlocks(lead) + "tree", LeadOfWords("n", 1) + "tree"}));
  CHECK(page.word(9) == lead + "travel insurance 9");
  CHECK_FALSE(is_cached_after({LeadOfBlocks(lead) + "tree", lead + "tree"}));
}

TEST_CASE("short queries do not displace each other from the result cache") {
  const auto cache = std::make_unique<ResultCache>();
  ResultCache::Ticket ticket;
  Page page;
  for (const bool is_cached : {false, true}) {
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      for (const std::string& query : {std::string{letter}, std::string{'s', letter}}) {
        REQUIRE(cache->Find({query, true, 0, 1}, 10, &page, &ticket) == is_cached);
        cache->Keep({query, true, 0, 1}, 10, ticket, page);
        // Only an entry that has had a hit is protected from eviction.
        REQUIRE(cache->Find({query, true, 0, 1}, 10, &page, &ticket));
      }
    }
  }
}

TEST_CASE("a cached ranking comes with the current values") {
  const test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const std::string lead = LeadOfWords("shop", 1);
  const std::string prefix = lead + "P";
  SearchOptions options = RankedOptions(prefix);
  options.fold = true;
  options.weights_alone = false;
  EntryMap entries;
  for (uint64_t time = 1; time <= 4; ++time) {
    const Value value(time == 4 ? "" : StrCat("value ", time));
    entries[lead + "pear"] = WordState::Added({time, 1}, 7, value);
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    if (time == 2) REQUIRE(store->Checkpoint().ok());
    for (int search = 0; search < 3; ++search) {  // a miss, cached ranks, cached states
      CheckPagesAgainst(*store, options, {*entries.begin()});
    }
  }
}

TEST_CASE("a page with values is cached when it is seen again, until a write may concern it") {
  const auto results = std::make_unique<ResultCache>();
  PageCache pages(1 << 20);
  const auto changes = [&] { return results->ChangesOf("p", 0).value_or(UINT64_MAX); };
  const auto write = [&](const Entry& entry) {
    results->BeginGroup();
    results->Touch({&entry, 1});
    results->EndGroup();
  };
  const Entry pear("pear", WordState::Added({1, 1}, 7, Value("1")));
  Page complete, page;
  complete.Add(pear);
  for (int search = 0; search < 2; ++search) {
    REQUIRE_FALSE(pages.Find("p", changes(), &page));
    pages.Keep("p", changes(), complete);
  }
  write({"apple", pear});
  REQUIRE(pages.Find("p", changes(), &page));
  CHECK(page.word(0) == "pear");
  CHECK(page.state(0) == complete.state(0));
  write(pear);
  CHECK_FALSE(pages.Find("p", changes(), &page));
}

TEST_CASE("a first page with complete states is in order and live while words change",
          "[threads]") {
  const test::TempDir dir;
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const std::string lead = LeadOfWords("shop", 1);
  std::atomic<bool> ended{false};
  std::atomic<size_t> searches{0};
  size_t faults = 0;
  std::thread reader([&] {
    const std::string prefix = lead + "W";
    SearchOptions options = RankedOptions(prefix);
    options.fold = true;
    options.weights_alone = false;
    for (Page page; !ended; ++searches) {
      if (!store->Search(options, &page).ok()) ++faults;
      for (size_t i = 0; i < page.size(); ++i) {
        const WordState& state = page.state(i);
        if (state.tombstone || state.version == Version()) ++faults;
        if (i > 0 && state.weight > page.state(i - 1).weight) ++faults;
      }
    }
  });
  Twister random(1);
  bool written = true;
  for (uint64_t time = 1; time < 1'000 || searches < 100; ++time) {
    const WordState state = time % 5 == 0 ? WordState({time, 1}, true)
                                          : WordState::Added({time, 1}, Below(&random, 100));
    written &= test::WriteAll(store.get(), {{StrCat(lead, "w", Below(&random, 15)), state}}).ok();
  }
  ended = true;
  reader.join();
  CHECK(written);
  CHECK(faults == 0);
}

}  // namespace
}  // namespace trifecta::storage
