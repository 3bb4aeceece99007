// Searches and counts of layers that are arranged by hand, while batches are written to them.
#include "storage/scan/item_layers.h"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/batch_runs.h"
#include "storage/collect/item_count.h"
#include "storage/write_path.h"
#include "tests/storage/item_model.h"
#include "tests/storage/segment_of.h"

namespace trifecta::storage {
namespace {

constexpr size_t kLayeredItems = 3'000;

// The items from `begin` to `end`, with that price. Their weights rise with `time`.
test::EntryMap PricedItems(size_t begin, size_t end, uint64_t time, int price) {
  test::EntryMap entries;
  for (size_t i = begin; i < end; ++i) {
    Item item{StrCat(i), StrCat("item ", i)};
    item.Set(kNumbersMember, {StrCat("price=", price)});
    entries[ItemLead() + item.id] = ItemState(time, i + time, item);
  }
  return entries;
}

// A write on its way through the steps of WritePath.
struct StagedWrite {
  test::EntryMap states;
  std::vector<Entry> entries{};
  std::vector<Lookup> older{};
  BatchRuns runs{};
};

// Memtables above a segment of items with the price 1.
struct PricedLayers {
  PricedLayers() {
    view.active = MemtableSet(&first);
    view.index = std::make_shared<SegmentSet>(SegmentSet{{SegmentOf(below)}, {}});
    SearchedAgo(0);
  }

  void SearchedAgo(int seconds) {
    searched.emplace().Note(lead, std::chrono::steady_clock::now() - std::chrono::seconds(seconds));
  }

  std::unique_ptr<StagedWrite> Prepare(test::EntryMap states) {
    auto write = std::make_unique<StagedWrite>(StagedWrite{std::move(states)});
    for (const auto& [key, state] : write->states) write->entries.emplace_back(key, state);
    LookUpOlder(write.get());
    write->runs.Choose(view, *searched, write->entries, write->older);
    write->runs.Build(1 << 20);
    return write;
  }
  void LookUpOlder(StagedWrite* write) {
    write->older.clear();
    for (const auto& [key, state] : write->states)
      write->older.push_back(below.contains(key) ? Lookup(below[key]) : Lookup());
  }
  void Apply(StagedWrite* write) {
    LookUpOlder(write);
    write->runs.Open(view.active, view.freezes);
    ApplyEntries(view.active, write->entries, write->older, {}, nullptr, &write->runs);
    write->runs.Close();
  }
  void Write(test::EntryMap states) { Apply(Prepare(std::move(states)).get()); }

  void Freeze() {
    MemtableCursor cursor(&first);
    for (cursor.Seek(""); cursor.valid(); cursor.Next())
      below[std::string(cursor.word())] = cursor.state();
    view.frozen = &first;
    view.active = MemtableSet(&second);
    ++view.freezes;
  }
  void Index() {
    view.active[0].memtable->items()->Index(*view.index, [this](const auto& records) {
      return RecentItems::KnownBodies{view.index, {records.size(), std::nullopt}};
    });
  }

  // The total and the sum of the prices.
  std::string Count(ItemLayers* layers) {
    SearchPlan plan{.prefix = lead,
                    .query = TermQuery{*ItemQuery::Parse("", {})},
                    .count = std::make_shared<CountRequest>(CountRequest{
                        .matches_max = CountRequest::kAllMatches, .stats = {"price"}})};
    plan.deadline.budget = budget;
    const Result<MatchCounts> counts = ItemCount(layers, plan, 0, &cache).Run();
    REQUIRE(counts.ok());
    return StrCat(counts->total, " for ", FormatNumber(counts->stats.at(0).sum));
  }
  // By the key of each match, and by bitmaps, which must agree.
  std::string Count() {
    ItemLayers by_keys(view, lead, nullptr);
    std::string counted = Count(&by_keys);
    for (int repeat = 0; repeat < 20; ++repeat) {
      ItemLayers layers(view, lead, &superseded);
      REQUIRE(Count(&layers) == counted);
      if (layers.indexes()[0].is_settled) return counted;
    }
    return "never settled";
  }

  const std::string lead = ItemLead();
  test::EntryMap below = PricedItems(0, kLayeredItems, 1, 1);
  Epoch epoch;
  Memtable first{&epoch, 1 << 20}, second{&epoch, 1 << 20};
  View view;
  std::optional<SearchedLeads> searched;
  SupersededRowsCache superseded;
  RowCache cache{1 << 20};
  std::shared_ptr<WorkBudget> budget = std::make_shared<WorkBudget>(WorkBudget::kUnlimited);
  const Epoch::Guard guard{&epoch};
};

TEST_CASE_METHOD(PricedLayers, "A batch for a searched collection is indexed when it is visible") {
  Write(PricedItems(0, 1'000, 2, 2));
  CHECK(first.items()->unindexed() == 0);
  CHECK(Count() == "3000 for 4000");
}

TEST_CASE_METHOD(PricedLayers, "A batch for a collection without visitors is left to the indexer") {
  test::EntryMap other;
  for (const auto& [key, state] : PricedItems(0, 1'000, 2, 2))
    other[StrCat(ItemLead(1), TextOf(key))] = state;
  Write(other);
  CHECK(first.items()->unindexed() == 1'000);

  const uint64_t before = budget->spent();
  ItemLayers layers(view, lead, &superseded);
  CHECK(Count(&layers) == "3000 for 3000");
  CHECK(budget->spent() - before < 1'000);
}

TEST_CASE_METHOD(
    PricedLayers,
    "A small batch is indexed only shortly after a search, and a large one for longer") {
  const auto [entries, seconds, is_indexed] = GENERATE(table<size_t, int, bool>(
      {{20, 2, true}, {20, 60, false}, {1'000, 60, true}, {10, 0, false}}));
  SearchedAgo(seconds);
  Write(PricedItems(0, entries, 2, 2));
  CHECK(first.items()->unindexed() == (is_indexed ? 0 : entries));
}

TEST_CASE_METHOD(PricedLayers, "The reload of unchanged items indexes nothing") {
  test::EntryMap same = below;
  for (auto& [key, state] : same) state = WordState::Added({2, 1}, state.weight, state.value);
  Write(same);
  CHECK(first.entries() == kLayeredItems);
  CHECK(first.items() == nullptr);
  CHECK(Count() == "3000 for 3000");

  const std::string key = lead + "7";
  CHECK(WithNewestVersion(view, key, below[key]) == same[key]);
  Write(PricedItems(7, 8, 3, 5));
  CHECK(WithNewestVersion(view, key, below[key]) == same[key]);
  CHECK(Count() == "3000 for 3004");
}

TEST_CASE_METHOD(PricedLayers,
                 "An unchanged item gets a row once a purge has removed its old one") {
  const std::string key = lead + "7";
  Write({{key, WordState::Added({2, 1}, below[key].weight, below[key].value)}});
  below.erase(key);
  view.index = std::make_shared<SegmentSet>(SegmentSet{{SegmentOf(below)}, {}});
  first.Rebase(key, Lookup());
  CHECK(Count() == "3000 for 3000");
}

TEST_CASE_METHOD(PricedLayers, "A row is not used if another write has overtaken its entry") {
  const auto slow = Prepare(PricedItems(0, 100, 2, 2));
  Write(PricedItems(0, 10, 3, 5));
  // The entry's body and this weight merge into a record that no row describes.
  WordState click = below[lead + "50"];
  click.weight_version = {4, 1};
  Write({{lead + "50", click}});
  Apply(slow.get());
  CHECK(first.items()->unindexed() == 11);
  CHECK(Count() == "3000 for 3130");
}

TEST_CASE_METHOD(PricedLayers, "A count takes the items as they were when its search began") {
  Write(PricedItems(0, 1'000, 2, 2));
  Write(PricedItems(995, 1'005, 3, 2));
  ItemLayers layers(view, lead, GENERATE(false, true) ? &superseded : nullptr);
  Write(PricedItems(500, 4'000, 4, 7));
  Write({{lead + "1", WordState({5, 1}, true)}, {lead + "2000", WordState({5, 1}, true)}});
  Index();
  CHECK(Count() == "3998 for 25491");
  CHECK(Count(&layers) == "3000 for 4005");
  CHECK(Count() == "3998 for 25491");
}

TEST_CASE_METHOD(PricedLayers, "Each item counts once while a memtable is frozen") {
  Write(PricedItems(0, 1'000, 2, 2));
  Write(PricedItems(1'000, 1'010, 2, 2));
  Write({{lead + "2999", WordState({2, 1}, true)}});
  const auto across_the_freeze = Prepare(PricedItems(900, 1'100, 3, 3));
  Freeze();
  CHECK(Count() == "2999 for 4009");
  Apply(across_the_freeze.get());
  CHECK(Count() == "2999 for 4299");
  Write(PricedItems(0, 500, 4, 4));
  Write({{lead + "600", WordState({4, 1}, true)}, {lead + "2000", WordState({4, 1}, true)}});
  CHECK(Count() == "2997 for 5296");

  // The checkpoint moves every row.
  std::erase_if(below, [](const auto& entry) { return entry.second.tombstone; });
  view.index = std::make_shared<SegmentSet>(SegmentSet{{SegmentOf(below)}, {}});
  view.frozen_indexed = true;
  CHECK(Count() == "2997 for 5296");
}

TEST_CASE_METHOD(PricedLayers, "A count during a load reads no key, also after a merge") {
  Write(PricedItems(0, 2'000, 2, 2));
  view.index = std::make_shared<SegmentSet>(
      SegmentSet{{SegmentOf(below, 0, 2), SegmentOf(below, 1, 2)}, {}});
  RefreshPlaces(view);
  ItemLayers layers(view, lead, &superseded);
  CHECK(Count(&layers) == "3000 for 5000");
  CHECK(budget->spent() < kLayeredItems);
}

TEST_CASE_METHOD(PricedLayers, "The runs of many small batches are merged into a few") {
  for (size_t batch = 0; batch < 100; ++batch) {
    Write(PricedItems(20 * batch, 20 * batch + 30, 2 + batch, 2));
    Index();
    CHECK_FALSE(first.items()->has_runs_to_merge());
  }
  CHECK(Count() == "3000 for 5010");
}

}  // namespace
}  // namespace trifecta::storage
