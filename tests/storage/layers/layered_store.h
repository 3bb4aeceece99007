// A store that gets deltas, and a model of what it should hold.
#pragma once

#include <memory>
#include <string>

#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/check/check.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/search_options.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {

inline Value UrlOfLink(uint64_t number) {
  return Value(StrCat("\"https://shop", number % 7, ".example/catalog/products/", number,
                      "?utm_source=newsletter\""));
}

class LayeredStore {
 public:
  explicit LayeredStore(uint64_t tablet_bytes, uint64_t seed = 1,
                        FileSystem* files = PosixFileSystem())
      : random(seed), options(test::SmallStore(files, directory.path())) {
    options.tablet_bytes = tablet_bytes;
    options.log_segment_bytes = 64 << 10;
    Restart();
  }

  void Restart() {
    store.reset();
    store = test::MustOpen(options);
  }

  std::string RandomKey(size_t letters_max = 8) {
    std::string key;
    for (size_t n = 1 + random.Below(letters_max); n > 0; --n) key += "abcdeA"[random.Below(6)];
    return key;
  }

  // Adds, replaces, deletes and blocks scattered keys.
  test::EntryMap Changes(size_t count, bool deletes = true) {
    test::EntryMap entries;
    const Version version{++time, 1};
    while (entries.size() < count) {
      const uint64_t kind = random.Below(deletes ? 10 : 7), number = random.Below(100'000);
      WordState& state = entries[RandomKey()];
      state = WordState::Added(version, kind == 0 ? kNoWeight : 100'000 / (1 + number),
                               kind == 1   ? Value()
                               : kind == 2 ? Value("7")
                                           : UrlOfLink(number));
      if (kind == 3) state.stamp = UpdateStamp::Of(time, 1);
      if (kind >= 7) state = kind == 7 ? WordState::Blocked(version) : WordState(version, true);
    }
    return entries;
  }

  void Write(const test::EntryMap& entries) {
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    for (const auto& [key, state] : entries) test::Merge(&model, key, state);
  }
  void Flush(const test::EntryMap& entries) {
    Write(entries);
    REQUIRE(store->Checkpoint().ok());
  }

  void CompareReads(size_t queries = 20) {
    for (const Order order : {Order::kAscending, Order::kDescending}) {
      const Result<test::EntryMap> held = test::HeldBy(*store, 97, order);
      REQUIRE(held.ok());
      REQUIRE(test::Difference(*held, model).empty());
    }
    test::FakeStore sorted;
    REQUIRE(test::WriteAll(&sorted, model).ok());
    for (size_t i = 0; i < queries; ++i) {
      const std::string typed = i == 0 ? "" : RandomKey(4), key = RandomKey();
      INFO("prefix '" << typed << "', key '" << key << "'");
      REQUIRE(*store->Count(typed) == *sorted.Count(typed));
      REQUIRE(*store->Get(key) == *sorted.Get(key));
      ComparePages(sorted,
                   {.prefix = typed, .order = i % 2 == 0 ? Order::kAscending : Order::kDescending});
      ComparePages(sorted, {.prefix = typed,
                            .limit = 1 + random.Below(14),
                            .order = Order::kRanked,
                            .fold = i % 3 == 1,
                            .typos = i % 5 == 4 ? 1U : 0U,
                            .weights_alone = i % 2 == 0});
    }
  }

  // Stops the store, and returns the number of faults in its directory.
  uint64_t Check() {
    store.reset();
    CheckSummary summary;
    const auto report = [](const Fault& fault) { UNSCOPED_INFO(fault.path << ": " << fault.what); };
    REQUIRE(CheckFolder(PosixFileSystem(), directory.path(), report, &summary).ok());
    if (summary.faults == 0) CHECK(summary.entries == model.size());
    return summary.faults;
  }

  test::TempDir directory;
  Random random;
  StoreOptions options;
  std::unique_ptr<Store> store;
  test::EntryMap model;
  uint64_t time = 0;

 private:
  void ComparePages(const Store& sorted, SearchOptions search) const {
    std::string after;
    for (int page = 0; page < 2; ++page) {
      Page found, wanted;
      REQUIRE(store->Search(search, &found).ok());
      REQUIRE(sorted.Search(search, &wanted).ok());
      REQUIRE(found.size() == wanted.size());
      for (size_t i = 0; i < found.size(); ++i) {
        REQUIRE(found.word(i) == wanted.word(i));
        REQUIRE(found.state(i).weight == wanted.state(i).weight);
        if (!search.weights_alone) REQUIRE(found.state(i) == wanted.state(i));
        search.after = after = found.word(i);
        search.after_weight = found.state(i).weight;
      }
    }
  }
};

}  // namespace trifecta::storage
