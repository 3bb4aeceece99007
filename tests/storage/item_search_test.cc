// Searches of items in a store, held against a full scan.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/store.h"
#include "storage/tablet/base_file.h"
#include "tests/storage/item_model.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/sanitizers.h"
#include "tests/support/search_options.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::EntryMap;

TEST_CASE("item searches find what a full scan finds, through memtables, merges and restarts") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(6)));
  const size_t ids = GENERATE(20, 3'000);
  INFO("seed " << seed << ", " << ids << " ids");
  ItemModel model(seed, ids, seed % 2 == 0 ? 8 << 20 : 10'000);
  for (int step = 0; step < 9; ++step) {
    // Runs of several sizes, and a tail.
    for (const size_t part : {2, 10, 60, 300}) model.Write(1 + ids / part);
    if (step % 3 == 1) REQUIRE(model.store().Checkpoint().ok());
    if (step == 5) model.Purge();
    for (const size_t part : {5, 50}) model.Click(2 + ids / part);
    if (step % 4 == 2) model.Restart();
    for (int query = 0; query < 20; ++query) model.CheckRandomQuery();
    model.CheckRandomKeystrokes();
    // Small segments beside a large one with dead rows.
    if (step % 3 != 1) continue;
    for (const size_t part : {20, 300}) {
      model.Write(1 + ids / part);
      REQUIRE(model.store().Checkpoint().ok());
    }
    for (int query = 0; query < 10; ++query) model.CheckRandomQuery();
  }
  CHECK(model.store().Stats().index.indexed_tablets == 0);
  CHECK(model.Faults().empty());
}

TEST_CASE("searches for phrases find what a full scan finds, in every layer") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(4)));
  INFO("seed " << seed);
  ItemModel model(seed, 2'000, seed % 2 == 0 ? 8 << 20 : 10'000);
  size_t results = 0;
  for (int step = 0; step < 4; ++step) {
    model.Write(step == 0 ? 4'000 : 200);
    if (step % 2 == 0) REQUIRE(model.store().Checkpoint().ok());
    model.Click(100);
    for (int query = 0; query < 40; ++query) results += model.CheckRandomPhrase();
  }
  CHECK(results > 1'000);
}

TEST_CASE("item searches find the newest versions of items that were written again unchanged") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(4)));
  INFO("seed " << seed);
  ItemModel model(seed, 600, seed % 2 == 0 ? 8 << 20 : 10'000);
  for (int step = 0; step < 9; ++step) {
    model.Write(step == 0 ? 1'500 : 80);
    if (step % 2 == 0) REQUIRE(model.store().Checkpoint().ok());
    model.Reload(300);
    if (step == 5) model.Purge();
    model.Click(30);
    model.Write(20);
    model.Reload(100);
    if (step % 4 == 3) model.Restart();
    for (int query = 0; query < 12; ++query) model.CheckRandomQuery();
  }
  CHECK(model.Faults().empty());
}

TEST_CASE("item searches find what a full scan finds after thousands of clicks") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(3)));
  INFO("seed " << seed);
  ItemModel model(seed, 4'000, 8 << 20);
  model.Write(12'000);
  REQUIRE(model.store().Checkpoint().ok());
  for (const size_t clicks : {10'000, 100}) {
    model.Click(clicks);
    model.Write(50);
    for (int query = 0; query < 15; ++query) model.CheckRandomQuery();
  }
}

TEST_CASE("a cached page of items answers only the same search, and only until the next write") {
  ItemModel model(1, 1, 1 << 20);
  uint64_t time = 0;
  const auto write = [&](size_t collection, const Item& item, uint64_t weight) {
    const EntryMap batch = {{ItemLead(collection) + item.id, ItemState(++time, weight, item)}};
    REQUIRE(test::WriteAll(&model.store(), batch).ok());
  };
  // The third search is served by the cache.
  const auto ids = [&](const SearchOptions& options) {
    std::array<std::string, 3> found;
    for (std::string& one : found) {
      Page page;
      REQUIRE(model.store().Search(options, &page).ok());
      for (size_t i = 0; i < page.size(); ++i) one += TextOf(page.word(i));
    }
    CHECK((found[0] == found[1] && found[1] == found[2]));
    return found[2];
  };
  const std::string lead = ItemLead(), other_lead = ItemLead(1);
  write(0, {"a", "New York", {}, {"t=1"}}, 2);
  write(0, {"b", "York", {}, {"t=2"}}, 1);
  write(1, {"c", "York"}, 1);
  CHECK(ids(ItemOptions(lead, "york")) == "ab");
  CHECK(model.store().Stats().cache_hits == 1);
  CHECK(model.store().Stats().cache_misses == 2);
  CHECK(ids(ItemOptions(other_lead, "york")) == "c");
  CHECK(ids(ItemOptions(lead, "york", 0, {"t=2"})) == "b");
  CHECK(ids(ItemOptions(lead, "yrok", 1)) == "ab");
  CHECK(ids(ItemOptions(lead, "yrok", 0)).empty());
  SearchOptions first = ItemOptions(lead, "york");
  first.limit = 1;
  CHECK(ids(first) == "a");
  write(0, {"b", "York"}, 3);
  CHECK(ids(ItemOptions(lead, "york")) == "ba");
}

TEST_CASE("an index of more than 65,536 items finds its last ranks, and obeys a deadline") {
  const test::TempDir dir;
  const auto store = test::MustOpen({.folder = dir.path(), .background = false});
  const EntryMap items = NumberedItems(66'000);
  const std::vector<Entry> entries = test::EntriesIn(items);
  REQUIRE(store->Write(std::span(entries).first(33'000), {}).ok());
  REQUIRE(store->Write(std::span(entries).subspan(33'000), {}).ok());
  CHECK(FoundIds(*store, "it 0") == "0");
  CHECK(FoundIds(*store, "it 11 1 110 1100", 11) ==
        "11009 11008 11007 11006 11005 11004 11003 11002 11001 11000 1100");

  const std::string lead = ItemLead();
  SearchOptions options = ItemOptions(lead, "itemm", 2);
  options.limit = 1'000;
  options.deadline = std::chrono::steady_clock::now();
  Page page;
  CHECK(store->Search(options, &page).code() == StatusCode::kTimeout);
}

TEST_CASE("the items that a search by weight reads for its page are charged to its budget") {
  const test::TempDir dir;
  const auto store = test::MustOpen({.folder = dir.path(), .background = false});
  EntryMap items;
  for (size_t i = 0; i < 100; ++i) {
    Item item{StrCat(i), "item"};
    item.value = StrCat('"', std::string(8'000, 'y'), '"');
    items[ItemLead() + item.id] = ItemState(1, i, item);
  }
  REQUIRE(test::WriteAll(store.get(), items).ok());
  REQUIRE(store->Checkpoint().ok());
  const auto search = [&](size_t limit) {
    SearchPlan plan{
        .prefix = ItemLead(), .query = TermQuery{*ItemQuery::Parse("")}, .limit = limit};
    plan.deadline.budget = std::make_shared<WorkBudget>(50'000);
    Page page;
    return store->Search(plan, &page);
  };
  CHECK(search(10).ok());
  CHECK(search(100).code() == StatusCode::kTimeout);
}

TEST_CASE("an item that is being rewritten and merged is found exactly once", "[threads]") {
  const test::TempDir dir;
  const auto store = test::MustOpen({.folder = dir.path(), .log_segment_bytes = 1 << 20});
  constexpr size_t kItems = 200;
  REQUIRE(test::WriteAll(store.get(), NumberedItems(kItems)).ok());
  const std::string expected = FoundIds(*store, "item", kItems + 1);
  std::atomic<bool> is_done = false, has_failed = false;
  std::thread writer([&] {
    for (uint64_t time = 2; time < 150; ++time) {
      if (!test::WriteAll(store.get(), NumberedItems(1 + time * 37 % kItems, time)).ok() ||
          (time % 40 == 0 && !store->Checkpoint().ok())) {
        has_failed = true;
      }
    }
    is_done = true;
  });
  size_t wrong = 0;
  while (!is_done) wrong += FoundIds(*store, "item", kItems + 1) != expected ? 1 : 0;
  writer.join();
  CHECK_FALSE(has_failed);
  CHECK(wrong == 0);
}

TEST_CASE("the first search of a large load waits for its index, and later batches bring theirs",
          "[threads]") {
  const test::TempDir dir;
  const auto store = test::MustOpen({.folder = dir.path(), .log_segment_bytes = 1 << 20});
  REQUIRE(test::WriteAll(store.get(), NumberedItems(6'000)).ok());
  CHECK(FoundIds(*store, "item") == "5999 5998 5997");
  CHECK(store->UnindexedItems() <= 4'096);
  REQUIRE(test::Await([&] { return store->UnindexedItems() == 0; }, std::chrono::seconds(30)));

  EntryMap renamed;
  for (size_t i = 0; i < 6'000; ++i)
    renamed[StrCat(ItemLead(), i)] = ItemState(2, i, {StrCat(i), "lamp"});
  REQUIRE(test::WriteAll(store.get(), renamed).ok());
  CHECK(store->UnindexedItems() == 0);
  CHECK(FoundIds(*store, "lamp") == "5999 5998 5997");
  CHECK(FoundIds(*store, "item").empty());
}

TEST_CASE("a search that passes thousands of deleted items starts a checkpoint") {
  const test::TempDir dir;
  auto store = test::MustOpen({.folder = dir.path(), .log_segment_bytes = 1 << 20});
  EntryMap entries = NumberedItems(2'000);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  store = test::MustOpen({.folder = dir.path(), .log_segment_bytes = 1 << 20});
  entries.erase(ItemLead() + "0");
  for (auto& [key, state] : entries) state = WordState({2, 1}, true);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  CHECK(FoundIds(*store, "item") == "0");
  CHECK(test::Await([&] { return store->Stats().checkpoints > 0; }, std::chrono::seconds(30)));
}

constexpr const char* kFormat3Directory = TRIFECTA_SOURCE "/tests/golden/format-3";

TEST_CASE("the items in the files of format 3 are found") {
  const test::FolderImage golden = test::ReadFolder(kFormat3Directory);
  const test::TempDir copy;
  test::WriteFolder(copy.path(), golden);
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), copy.path()));
  CHECK(FoundIds(*store, "1 ite") == "199 198 197");
}

}  // namespace
}  // namespace trifecta::storage
