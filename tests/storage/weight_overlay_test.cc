// What a memtable indexes when only weights change, and searches of it as its index changes.
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/base/origin.h"
#include "storage/index/inversion.h"
#include "storage/memtable/deferred_load.h"
#include "storage/search/item_search.h"
#include "tests/storage/item_model.h"
#include "tests/storage/segment_of.h"

namespace trifecta::storage {
namespace {

// A memtable above a segment of "item 0" to "item 9".
struct OverlaidSegment {
  OverlaidSegment() {
    for (const auto& [key, state] : stored) below.Apply({key, state}, Lookup());
    ReplaceSegment();
  }

  // As a merge does.
  void ReplaceSegment() {
    index = std::make_shared<SegmentSet>(SegmentSet{{SegmentOf(stored)}, {}});
  }

  void Write(const Item& item, uint64_t weight) {
    const std::string key = ItemLead() + item.id;
    memtable.Apply({key, ItemState(++time, weight, item)}, Lookup());
    memtable.items()->Index(*index, [this](const RecentItems::Records& records) {
      RecentItems::KnownBodies known{index, {}};
      for (const MemtableRecord* record : records) {
        const WordState& old = stored.at(std::string(record->word()));
        const SortKey row = RowOf(TextOf(record->word()), old.weight, old.value.bytes());
        known.rows.push_back(old.value.bytes() == record->value() ? index->Find(ItemLead(), row)
                                                                  : std::nullopt);
      }
      return known;
    });
  }

  RecentItems::Snapshot IndexTail(const std::optional<RecentItems::Deferral>& deferral) {
    memtable.items()->Index(
        *index,
        [this](const RecentItems::Records& records) {
          return RecentItems::KnownBodies{index, {records.size(), std::nullopt}};
        },
        deferral);
    return memtable.items()->snapshot();
  }

  std::string Best(std::string_view typed, bool by_relevance, std::vector<Clause> clauses = {}) {
    View view;
    view.active = MemtableSet(&memtable);
    view.index = index;
    view.frozen = &below;
    view.frozen_indexed = true;
    const auto query = *ItemQuery::Parse(
        typed, std::move(clauses), by_relevance ? std::optional(RelevanceOptions()) : std::nullopt);
    const SearchPlan plan{.prefix = ItemLead(), .query = TermQuery{query}, .deadline = deadline};
    const Epoch::Guard guard(&epoch);
    Page page;
    ItemLayers layers(view, plan.prefix, nullptr);
    const Status status = ItemSearch(&layers, plan, 1, &cache).Fill(&page);
    if (status.code() == StatusCode::kTimeout) return "stopped";
    REQUIRE(status.ok());
    return page.empty() ? "" : std::string(TextOf(page.word(0)));
  }

  const test::EntryMap stored = NumberedItems(10);
  std::shared_ptr<const SegmentSet> index;
  Epoch epoch;
  Memtable memtable{&epoch, 1 << 20};
  Memtable below{&epoch, 1 << 20};  // has the items of the segment, in place of base files
  RowCache cache{1 << 20};
  Deadline::Limits deadline;
  uint64_t time = 1;
};

TEST_CASE_METHOD(OverlaidSegment, "Clicked items are found after their segment is merged away") {
  const bool by_relevance = GENERATE(false, true);
  Write({"1", "item 1"}, 500);
  Write({"2", "item 2"}, 900);
  Write({"2", "lamp"}, 900);
  const std::weak_ptr<const Segment> old = index->segments[0].segment();
  ReplaceSegment();
  SECTION("through the old segment") { CHECK_FALSE(old.expired()); }
  SECTION("although that is corrupt") { old.lock()->MarkCorrupt(); }
  SECTION("through the new one from the next write on") {
    Write({"3", "item 3"}, 400);
    const RecentItems::Overlays& overlays = memtable.items()->snapshot().overlays;
    REQUIRE(overlays.size() == 1);
    CHECK(overlays[0]->part().segment == index->segments[0].segment().get());
    CHECK(overlays[0]->rows().size() == 2);
  }
  CHECK(Best("item", by_relevance) == "1");
  CHECK(Best("lamp", by_relevance) == "2");
}

TEST_CASE_METHOD(OverlaidSegment, "Items that a load has left unindexed use up no budget") {
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  deadline.budget = std::make_shared<WorkBudget>(10'000);
  CHECK(Best("item", GENERATE(false, true)) == "1999");
}

TEST_CASE_METHOD(OverlaidSegment,
                 "A load is deferred and searched, while other collections are indexed") {
  const bool by_relevance = GENERATE(false, true);
  const std::string other = ItemLead(1) + "1";
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  memtable.Apply({other, ItemState(2, 0, {"1", "kettle"})}, Lookup());
  const RecentItems::Snapshot loading = IndexTail(RecentItems::Deferral());
  CHECK(loading.deferred.records == 2'000);
  REQUIRE(loading.runs.size() == 1);
  CHECK(loading.runs[0]->slots.size() == 1);
  CHECK(memtable.items()->tail_size() == 0);

  // A later write of the collection waits behind the load.
  memtable.Apply({ItemLead() + "1999", ItemState(3, 5, {"1999", "lamp"})}, Lookup());
  CHECK(IndexTail(RecentItems::Deferral()).deferred.records == 2'001);
  CHECK_FALSE(memtable.items()->is_wanted());
  for (const bool is_deferred : {true, false}) {
    CHECK(Best("item", by_relevance) == "1998");
    CHECK(Best("lamp", by_relevance) == "1999");
    CHECK(memtable.items()->is_wanted() == is_deferred);
    CHECK(memtable.items()->is_crowded() == is_deferred);
    CHECK(IndexTail(std::nullopt).deferred.records == 0);
  }
}

TEST_CASE_METHOD(OverlaidSegment, "A search for a mark wants only a deferred load that has it") {
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  Item failed{"failed", "lamp"};
  SetOrigin({.revision = 7, .failed = {"weight"}}, R"({"id":"failed"})", &failed);
  memtable.Apply({ItemLead() + failed.id, ItemState(2, 0, failed)}, Lookup());
  REQUIRE(IndexTail(RecentItems::Deferral()).deferred.records == 2'001);
  CHECK(Best("", false, {Clause::HasMark(kCutMark)}).empty());
  CHECK(Best("", false, {Clause::HasMark(kFailedMark), Clause::LacksMark(kRecordMark)}).empty());
  CHECK_FALSE(memtable.items()->is_wanted());
  CHECK(Best("", false, {Clause::HasMark(kFailedMark)}) == "failed");
  CHECK(Best("", false, {Clause::LacksMark(RevisionMark(7))}) == "1999");
  CHECK(memtable.items()->is_wanted());
}

TEST_CASE_METHOD(OverlaidSegment, "The load of a collection that has visitors is not deferred") {
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  IndexTail(RecentItems::Deferral{.is_searched = [](auto lead) { return lead == ItemLead(); }});
  CHECK(memtable.items()->unindexed() == 0);
}

TEST_CASE_METHOD(OverlaidSegment, "Deferred records are as old as their writes") {
  const RecentItems::Time written{}, deferred = written + std::chrono::seconds(3);
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  const RecentItems::Snapshot snapshot = IndexTail(RecentItems::Deferral{deferred, written});
  CHECK((snapshot.deferred.written_at == written));
  CHECK((snapshot.deferred.first_at == deferred));
}

TEST_CASE("A large load ends with a checkpoint, and a small, searched or overdue one with a run") {
  using namespace std::chrono_literals;
  using enum DeferredLoad::Step;
  const DeferredLoad going_on{100'000, 110'000, 2s, 50ms, false, false};
  const auto step_if = [&](const auto& change) {
    DeferredLoad load = going_on;
    change(load);
    return load.NextStep();
  };
  CHECK(going_on.NextStep() == kDefer);
  CHECK(step_if([](auto& load) { load.pause = 1s; }) == kCheckpoint);
  CHECK(step_if([](auto& load) { load.is_wanted = true; }) == kIndex);
  CHECK(step_if([](auto& load) { load.pause = 1s, load.is_checkpointing = true; }) == kDefer);
  CHECK(step_if([](auto& load) { load.is_wanted = load.is_checkpointing = true; }) == kIndex);
  CHECK(step_if([](auto& load) { load.pause = 1s, load.records = 5'000; }) == kIndex);
  CHECK(step_if([](auto& load) { load.pause = 1s, load.memtable_entries = 900'000; }) == kIndex);
  CHECK(step_if([](auto& load) { load.age = 1min; }) == kIndex);
}

TEST_CASE_METHOD(OverlaidSegment, "A long query pays for the items that are not indexed yet") {
  for (const auto& [key, state] : NumberedItems(2'000, 2)) memtable.Apply({key, state}, Lookup());
  deadline.budget = std::make_shared<WorkBudget>(100'000);
  CHECK(Best(StrJoin(std::vector<std::string>(25, "item"), " "), GENERATE(false, true)) ==
        "stopped");
}

TEST_CASE("A click indexes no text") {
  const auto bytes_after = [](const char* last_word) {
    ItemModel model(1, 1, 1 << 20);
    for (const uint64_t time : {1, 2}) {
      REQUIRE(model.store().Checkpoint().ok());
      test::EntryMap entries;
      for (size_t i = 0; i < 100; ++i) {
        Item item{StrCat(i), ""};
        for (size_t word = 0; word < 50; ++word) StrAppend(&item.text, word * 1'000 + i, " ");
        item.text += time == 1 ? "old" : last_word;
        entries[ItemLead() + item.id] = ItemState(time, time * i, item);
      }
      REQUIRE(test::WriteAll(&model.store(), entries).ok());
    }
    CHECK(FoundIds(model.store(), last_word) == "99 98 97");
    return model.store().Stats().memtable_bytes;
  };
  constexpr uint64_t kTokens = 5'000, kTokenBytesMin = 5;
  CHECK(bytes_after("old") + kTokens * kTokenBytesMin < bytes_after("new"));
}

}  // namespace
}  // namespace trifecta::storage
