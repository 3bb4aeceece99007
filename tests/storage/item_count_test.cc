// The counts of a store against those of a full scan.
#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/collect/tag_tally.h"
#include "storage/query/item_matcher.h"
#include "storage/relevance/relevance_query.h"
#include "tests/storage/item_model.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

std::string ShownCounts(const MatchCounts& counts, bool with_total = true) {
  std::string shown = StrCat(with_total ? counts.total : 0, counts.is_exhaustive() ? "" : "+");
  for (const auto& [tag, count] : counts.tags) StrAppend(&shown, " ", tag, ":", count);
  for (const auto& [span, sum, count] :
       std::span(counts.stats).first(with_total ? counts.stats.size() : 0)) {
    if (count > 0)
      StrAppend(&shown, " [", FormatNumber(span.least), " ", FormatNumber(span.greatest), " ",
                FormatNumber(sum), " ", count, "]");
  }
  for (size_t i = 0; i < counts.sorted.size(); ++i)
    StrAppend(&shown, " #", TextOf(counts.sorted.word(i)), "/", counts.sorted.state(i).weight);
  return shown;
}

// A page of one result leaves all counting to the index.
SearchPlan CountingPlan(std::string_view text, CountRequest count,
                        std::optional<RelevanceOptions> relevance = RelevanceOptions(),
                        std::vector<Clause> clauses = {}) {
  return {
      .prefix = ItemLead(),
      .query = TermQuery{*ItemQuery::Parse(text, std::move(clauses), std::move(relevance)), {2}},
      .limit = 1,
      .values = true,
      .count = std::make_shared<CountRequest>(std::move(count))};
}

std::string CountsIn(const Store& store, const SearchPlan& plan) {
  Page page;
  const Status status = store.Search(plan, &page);
  if (!status.ok()) return std::string(StatusCodeName(status.code()));
  return ShownCounts(*page.counts(), !plan.count->value_text);
}

Page EntriesToCount(const Store& store) {
  Page all;
  REQUIRE(
      store.Search({.prefix = ItemLead(), .limit = kPageEntriesMax, .values = true}, &all).ok());
  return all;
}

// By the words of the contract, and without NumberSort's own order.
Page SortedByScan(const Page& matches, const NumberSort& sort) {
  using Key = std::tuple<std::vector<double>, int64_t, size_t, std::string_view>;
  std::map<Key, size_t> places;
  for (size_t i = 0; i < matches.size(); ++i) {
    const ItemView item(TextOf(matches.word(i)), matches.state(i).value.bytes());
    std::vector<double> numbers;
    for (const auto& [name, descends] : sort.names) {
      const NumberSpan span = FindNumber(item.numbers(), name).span;
      numbers.push_back(span.empty() ? kInfinity : descends ? -span.greatest : span.least);
    }
    places[{numbers, -static_cast<int64_t>(matches.state(i).weight), CountCharacters(item.text()),
            item.id()}] = i;
  }
  auto next = places.begin();
  if (const auto& after = sort.after) {
    next = places.upper_bound({{after->numbers.begin(), after->numbers.begin() + sort.names.size()},
                               -static_cast<int64_t>(after->tie.score),
                               after->tie.length,
                               after->tie.key});
  }
  Page page;
  for (; next != places.end() && page.size() < sort.limit; ++next)
    page.AddFrom(matches, next->second);
  return page;
}

void AddRandomNumberRequests(test::Twister* random, const Page& all, CountRequest* count) {
  count->matches_max = CountRequest::kAllMatches;
  for (size_t left = test::Below(random, 3); left > 0; --left)
    count->stats.push_back(RandomNumberName(random));
  NumberSort& sort = count->sort;
  for (size_t left = test::Below(random, 4); left > 0; --left)
    sort.names.push_back({RandomNumberName(random), test::Below(random, 2) == 0});
  sort.limit = 1 + test::Below(random, test::Below(random, 4) == 0 ? 200 : 8);
  if (const size_t i = test::Below(random, 2 * all.size()); i < all.size())
    sort.after = sort.PlaceOf(TextOf(all.word(i)), all.state(i).weight, all.state(i).value.bytes());
}

std::string CountsByScan(const Page& all, const SearchPlan& plan) {
  const ItemQuery& query = *std::get<TermQuery>(plan.query).parsed;
  const CountRequest& request = *plan.count;
  ItemMatcher matcher(&query, 2);
  std::map<unsigned, MatchCounts> by_cost;
  for (size_t i = 0; i < all.size(); ++i) {
    const std::string_view body = all.state(i).value.bytes();
    const SortKey key = matcher.KeyOf(all.word(i), 0, body);
    if (!key.matches()) continue;
    MatchCounts& counts =
        by_cost[query.relevance() == nullptr
                    ? key.tier
                    : std::max(LevelOf(kCostUnit - 1),
                               Grade::LevelIn(key, query.relevance()->decay()) | 1)];
    if (!request.Covers(all.word(i))) continue;
    ++counts.total;
    const ItemView item({}, body);
    counts.AddNumbers(request, item.numbers());
    if (!request.sort.empty()) counts.sorted.AddFrom(all, i);
    if (request.prefixes.empty()) continue;
    for (const std::string_view tag : std::set(item.tags().begin(), item.tags().end())) {
      if (tag.starts_with(request.prefixes[0]) && tag.ends_with(request.value_text.value_or("")))
        counts.tags.push_back({std::string(tag), 1});
    }
  }
  MatchCounts best = by_cost.empty() ? MatchCounts() : by_cost.begin()->second;
  best.Trim(request.values_max);
  best.sorted = SortedByScan(best.sorted, request.sort);
  return ShownCounts(best, !request.value_text);
}

// Pieces of the terms of an item, which the index finds whether or not relevance accepts them.
std::string RandomCountedText(test::Twister* random, const Page& all) {
  const ItemView item("a", all.state(test::Below(random, all.size())).value.bytes());
  ItemTerms terms;
  terms.Assign(
      StrCat(item.texts().back(), " ", item.details(), " ", RandomItemText(random, 1), " a"));
  std::string text = test::Below(random, 6) == 0 ? RandomItemText(random, 1) + " " : "";
  for (size_t left = (test::Below(random, 8) + 2) / 3; left > 0; --left) {
    const std::string_view term = terms[test::Below(random, terms.size())];
    const std::string_view start = ShardRoot(term, 1 + test::Below(random, 5));
    StrAppend(&text, start.empty() ? term : start, left > 1 ? " " : "");
    if (test::Below(random, 6) == 0) StrAppend(&text, term.substr(start.size()), " ");
  }
  return text;
}

void CheckRandomCount(test::Twister* random, const Store& store, const Page& all) {
  const auto one_in = [random](size_t count) { return test::Below(random, count) == 0; };
  std::optional<RelevanceOptions> relevance;
  std::vector<Clause> clauses;
  if (!one_in(4)) {
    relevance = RelevanceOptions{one_in(5), one_in(5) ? 1U : 0U};
    if (one_in(2)) relevance->language = kLanguageRows[test::Below(random, kLanguageRows.size())];
    relevance->strength_min = static_cast<Strength>(test::Below(random, 3));
    relevance->corrects_less = one_in(3);
    if (one_in(4)) relevance->synonyms.push_back({0, 1, RandomCountedText(random, all), 0});
    if (one_in(6)) clauses.push_back(Clause::Boost("t0=1", one_in(2) ? 9 : 0.1));
  }
  const Location center = RandomLocation(random);
  if (relevance && one_in(6)) clauses.push_back(Clause::Near(center));
  if (one_in(8)) clauses.push_back(Clause::Within(center, 9'000'000));
  if (one_in(6)) AppendTagClauses(RandomItemTags(random), &clauses);
  if (one_in(6)) clauses.push_back(Clause::NoTag(RandomItemTags(random)));
  if (one_in(6)) clauses.push_back(Clause::NoId({"1", "2", "3", "4", "5"}));
  CountRequest count{.prefixes = {one_in(2) ? "" : "t1="}, .values_max = one_in(4) ? 2U : 100U};
  if (one_in(3)) clauses.push_back(RandomRanges(random));
  if (one_in(6)) {
    count.value_text = "2";
  } else if (one_in(2)) {
    AddRandomNumberRequests(random, all, &count);
  }
  if (one_in(6)) count.ranges = {{ItemLead() + "15", ItemLead() + "3"}, {ItemLead() + "7", ""}};
  const std::string text = RandomCountedText(random, all);
  SearchPlan plan = CountingPlan(text, count, relevance, clauses);
  if (count.ranges.empty() && one_in(5)) plan.limit = 10;
  if (one_in(8)) plan.after = Cursor::At({2, 0, 0, all.word(0)});
  CAPTURE(text, relevance.has_value(), clauses.size());
  REQUIRE(CountsIn(store, plan) == CountsByScan(all, plan));
}

TEST_CASE(
    "counts, statistics and sorted pages equal those of a scan, through edits and checkpoints") {
  for (uint64_t seed = 1; seed <= test::Seeds(4); ++seed) {
    ItemModel model(seed, 250, 8 << 10);
    test::Twister random(seed);
    for (int round = 0; round < 6; ++round) {
      CAPTURE(seed, round);
      model.Write(round == 0 ? 500 : 45);
      model.Click(70);
      model.Write(8);
      if (round % 3 == 0) REQUIRE(model.store().Checkpoint().ok());
      const Page all = EntriesToCount(model.store());
      for (int i = 0; i < 40; ++i) CheckRandomCount(&random, model.store(), all);
    }
  }
}

TEST_CASE("large totals, statistics and sorts equal those of a scan, through edits and clicks") {
  ItemModel model(1, 4'000, 8 << 20);
  test::Twister random(1);
  model.Write(12'000);
  REQUIRE(model.store().Checkpoint().ok());
  // The first rounds leave few enough keys in the memtable to look up their rows.
  for (const size_t changes : {0, 5, 15, 300}) {
    model.Write(changes);
    model.Click(changes);
    const Page all = EntriesToCount(model.store());
    REQUIRE(all.size() > 2'048);
    for (const auto& relevance : {std::optional<RelevanceOptions>(), {RelevanceOptions()}}) {
      CAPTURE(changes, relevance.has_value());
      const SearchPlan plan =
          CountingPlan("", {.matches_max = CountRequest::kAllMatches}, relevance);
      CHECK(CountsIn(model.store(), plan) == CountsByScan(all, plan));
      for (int i = 0; i < 6; ++i) {
        CountRequest count;
        AddRandomNumberRequests(&random, all, &count);
        if (i % 2 == 0) count.ranges = {{ItemLead() + "15", ItemLead() + "9"}};
        std::vector<Clause> clauses;
        if (i % 3 == 0) clauses.push_back(RandomRanges(&random));
        if (i > 2) clauses.push_back(Clause::NoId({"20", "21", "22", "23"}));
        const SearchPlan sorted = CountingPlan(i == 1 ? "a" : "", count, relevance, clauses);
        CHECK(CountsIn(model.store(), sorted) == CountsByScan(all, sorted));
      }
    }
  }
}

TEST_CASE("repeated counts look up the keys of the memtable once, and stay exact under writes") {
  ItemModel model(1, 4'000, 8 << 20);
  model.Write(12'000);
  REQUIRE(model.store().Checkpoint().ok());
  model.Write(300);
  SearchPlan plan = CountingPlan("", {.matches_max = CountRequest::kAllMatches});
  const auto steps_of_count = [&] {
    // Another request each time, so that no cached page serves it.
    auto request = std::make_shared<CountRequest>(*plan.count);
    --request->matches_max;
    plan.count = request;
    plan.deadline.budget = std::make_shared<WorkBudget>(WorkBudget::kUnlimited);
    CHECK(CountsIn(model.store(), plan) == CountsByScan(EntriesToCount(model.store()), plan));
    return plan.deadline.budget->spent();
  };
  const uint64_t first = steps_of_count();
  for (int i = 0; i < 3; ++i) steps_of_count();
  CHECK(2 * steps_of_count() < first);
  for (int i = 0; i < 12; ++i) {
    model.Write(20);
    if (i == 5) REQUIRE(model.store().Checkpoint().ok());
    steps_of_count();
  }
}

TEST_CASE("totals and sorts stay exact during loads, checkpoints and merges", "[threads]") {
  constexpr size_t kItems = 2'500;
  const test::TempDir dir;
  const auto store = test::MustOpen(
      {.folder = dir.path(), .memtable_bytes = 1 << 20, .log_segment_bytes = 1 << 20});
  // Each round changes two thirds of the items, but neither their number nor their order by it.
  const auto load = [&](uint64_t round, size_t batch) {
    test::EntryMap entries;
    for (size_t i = 0; i < kItems; ++i) {
      const uint64_t change = (round + i) - (round + i) % 3 / 2;
      Item item{StrCat(i), StrCat("lamp ", i % 5 == 0 ? 0 : change)};
      item.Set(kNumbersMember, {StrCat("n=", i)});
      entries[ItemLead() + item.id] = ItemState(round, change % 7, item);
      if (entries.size() < batch && i + 1 < kItems) continue;
      if (!test::WriteAll(store.get(), std::exchange(entries, {})).ok()) return false;
    }
    return true;
  };
  REQUIRE(load(1, kItems));
  std::atomic<bool> is_done = false, has_failed = false;
  std::thread owner([&] {
    for (uint64_t round = 2; round < 2 + 3 * test::Seeds(5); ++round) {
      if (!load(round, std::array<size_t, 4>{kItems, 10, 60, 400}[round % 4]) ||
          (round % 3 == 0 && !store->Checkpoint().ok()))
        has_failed = true;
    }
    is_done = true;
  });
  std::set<std::string> seen;
  for (size_t turn = 0; !is_done || turn < 2; ++turn) {
    const std::string counts = CountsIn(
        *store, CountingPlan(turn % 2 == 0 ? "" : "lamp", {.matches_max = CountRequest::kAllMatches,
                                                           .stats = {"n"},
                                                           .sort = {{{"n", true}}, 1}}));
    seen.insert(counts.substr(0, counts.find('/')));
  }
  owner.join();
  CHECK_FALSE(has_failed);
  CHECK(seen == std::set<std::string>{"2500 [0 2499 3123750 2500] #2499"});
}

TEST_CASE("ranges on names without a column end within twice their budget") {
  constexpr uint64_t kBudget = 100'000;
  ItemModel model(1, 4'000, 8 << 20);
  test::EntryMap entries;
  std::vector<Clause> ranges;
  for (size_t i = 0; i < 2'000; ++i) {
    Item item{StrCat(i), "lamp"};
    std::vector<std::string> numbers(10);
    for (size_t j = 0; j < numbers.size(); ++j) numbers[j] = StrCat('n', 100 + (i + j) % 200, "=1");
    item.Set(kNumbersMember, numbers);
    entries[ItemLead() + item.id] = ItemState(1, 0, item);
    if (i < 64) ranges.push_back(Clause::AnyRange({{StrCat('n', 200 + i)}}));
  }
  REQUIRE(test::WriteAll(&model.store(), entries).ok());
  REQUIRE(model.store().Checkpoint().ok());
  const bool lists = GENERATE(false, true);
  SearchPlan plan{.prefix = ItemLead(),
                  .query = TermQuery{lists ? *ItemQuery::Listing("", ranges)
                                           : *ItemQuery::Parse("lamp", ranges)},
                  .limit = 10};
  plan.deadline.budget = std::make_shared<WorkBudget>(kBudget);
  Page page;
  CHECK(model.store().Search(plan, &page).code() == StatusCode::kTimeout);
  CHECK(plan.deadline.budget->spent() < 2 * kBudget);
}

TEST_CASE("beyond 10,000 matches, only the counts of tags are lower bounds") {
  ItemModel model(1, 4'000, 8 << 20);
  test::EntryMap entries;
  for (size_t i = 1; i <= 10'500; ++i) {
    Item item{StrCat(i), "lamp", {}, {"a=1"}};
    item.Set(kNumbersMember, {StrCat("n=", i)});
    entries[ItemLead() + item.id] = ItemState(1, 0, item);
  }
  REQUIRE(test::WriteAll(&model.store(), entries).ok());
  REQUIRE(model.store().Checkpoint().ok());
  const SearchPlan plan =
      CountingPlan(GENERATE("", "lamp"), {.prefixes = {"a="},
                                          .matches_max = CountRequest::kAllMatches,
                                          .stats = {"n"},
                                          .sort = {{{"n", true}}, 1}});
  CHECK(CountsIn(model.store(), plan) == "10500+ a=1:10000 [1 10500 55130250 10500] #10500/0");
  Page page;
  REQUIRE(model.store().Search(plan, &page).ok());
  CHECK(page.counts()->exact == MatchCounts::kAllButTags);
}

TEST_CASE("a count leaves out what has the tokens of the query, but does not match it") {
  const std::vector<std::array<std::string, 2>> rows = {
      {"coret", "Core™"},
      {"t", "Oak ™"},
      {"oaksmith", "Oak℠ith"},
      {"elm", "e×lm"},
      {"e lm", "el m"},
      {"cor et", "cores"},
      {"oak smith", "oaksmiths"},
      {"15", "1.5 l"},
      {"77", "3.77"},
      {"412", "4½"},
      {"μf", "µF"},
      {"zg+", "zg+decker"},
      {"newyork", "new yoga near york"},
      {"京都京都京都京都か", "京都京都京都京都め"},
      {"fi re wa ll ho le pu mp", "fire wall hole pump red llama led mp3"},
      {std::string(33, 'q'), std::string(32, 'q') + "u"}};
  ItemModel model(1, 1, 1 << 20);
  test::EntryMap entries;
  for (const auto& row : rows) {
    for (const std::string& text : row) entries[ItemLead() + text] = ItemState(1, 0, {text, text});
  }
  REQUIRE(test::WriteAll(&model.store(), entries).ok());
  REQUIRE(model.store().Checkpoint().ok());
  const Page all = EntriesToCount(model.store());
  for (const auto& row : rows) {
    const SearchPlan plan = CountingPlan(row[0], {{""}});
    INFO(row[1]);
    CHECK(CountsIn(model.store(), plan) == CountsByScan(all, plan));
  }
}

struct CountedBrands {
  CountedBrands() {
    test::EntryMap entries;
    for (size_t i = 0; i < 1'000; ++i) {
      const char* const brand = i == 0       ? "brand=Le Sámsonite"
                                : i % 2 == 0 ? "brand=LG"
                                             : "brand=Samsung";
      entries[StrCat(ItemLead(), i)] =
          ItemState(1, i, {StrCat(i), "mobile phone 15", {}, {brand, "brandy=1"}});
    }
    REQUIRE(test::WriteAll(&store, entries).ok());
    REQUIRE(store.Checkpoint().ok());
  }

  ItemModel model{1, 1'000, 1 << 20};
  Store& store = model.store();
};

TEST_CASE_METHOD(CountedBrands, "counts are exact up to their limit, and lower bounds beyond it") {
  CHECK(CountsIn(store, CountingPlan("ph", {{"brand="}, 1'000, 2})) ==
        "1000 brand=Samsung:500 brand=LG:499");
  CHECK(CountsIn(store, CountingPlan("ph", {{"brand="}, 999})) ==
        "999+ brand=Samsung:500 brand=LG:499");
  CHECK(CountsIn(store, CountingPlan("mobileph", {{}, 10})) == "10+");
  CHECK(CountsIn(store, CountingPlan("ph", {{"brand="}, 10, 10, "SAMSO l"})) ==
        "0 brand=Le Sámsonite:1");
}

TEST_CASE_METHOD(CountedBrands, "a deleted or blocked item leaves the counts at once") {
  WordState blocked({2, 1}, true);
  blocked.blocked = true;
  const SearchPlan plan = CountingPlan("ph", {{"brand="}});
  for (int i = 0; i < 3; ++i) CHECK(CountsIn(store, plan).starts_with("1000 "));
  REQUIRE(test::WriteAll(&store,
                         {{ItemLead() + "0", blocked}, {ItemLead() + "1", WordState({2, 1}, true)}})
              .ok());
  CHECK(CountsIn(store, plan) == "998 brand=LG:499 brand=Samsung:499");
}

TEST_CASE_METHOD(CountedBrands,
                 "a count keeps to its budget, and reads no item that the index proves") {
  const auto count = [this](std::string_view text) {
    SearchPlan plan = CountingPlan(text, {{"brand="}, 1'000, 1});
    plan.deadline.budget = std::make_shared<WorkBudget>(40'000);
    return CountsIn(store, plan);
  };
  for (const char* text : {"p", "phones mob", "1 phone", "phnoe", "mobile phone case", "phone s"})
    CHECK(count(text) == "1000 brand=Samsung:500");
  CHECK(count("mobileph") == StatusCodeName(StatusCode::kTimeout));
}

TEST_CASE_METHOD(CountedBrands, "a mere total ends within its budget, and is not cached then") {
  SearchPlan plan = CountingPlan("mobileph", {});
  for (int i = 0; i < 3; ++i) {
    plan.deadline.budget = std::make_shared<WorkBudget>(150'000);
    CHECK(CountsIn(store, plan).ends_with('+'));
  }
  plan.deadline.budget = nullptr;
  CHECK(CountsIn(store, plan) == "1000");
}

TEST_CASE_METHOD(CountedBrands, "a sort fails beyond its budget, and never gives a sample") {
  SearchPlan plan = CountingPlan("mobileph", {.sort = {{{"n"}}, 1}});
  plan.deadline.budget = std::make_shared<WorkBudget>(100'000);
  CHECK(CountsIn(store, plan) == StatusCodeName(StatusCode::kTimeout));
  plan.deadline.budget = nullptr;
  CHECK(CountsIn(store, plan) == "1000 #999/999");
}

// 2,000 items with 4 tags each, which have this many values for each name.
MatchCounts TallyOfValues(size_t values, WorkBudget* budget) {
  const CountRequest request{{""}};
  Deadline deadline(budget);
  TagTally tally(&request, &deadline);
  for (size_t i = 0; i < 2'000; ++i) {
    Item item{"id", "text"};
    for (const char name : {'a', 'b', 'c', 'd'}) item.tags.push_back(StrCat(name, '=', i % values));
    tally.AddItem(item.id, EncodeItem(item).bytes());
  }
  return tally.Take();
}

TEST_CASE("distinct values and their sort cost several times as much as counting known ones") {
  WorkBudget ordinary(WorkBudget::kUnlimited), unique(WorkBudget::kUnlimited);
  CHECK(TallyOfValues(50, &ordinary).tags.size() == 200);
  CHECK(TallyOfValues(2'000, &unique).tags.size() == 400);
  CHECK(unique.spent() > 5 * ordinary.spent());
}

TEST_CASE("a tally's values are charged to the node's memory while it counts") {
  MemoryPool pool(0);
  MemoryClaim claim(&pool), other(&pool);
  WorkBudget budget(WorkBudget::kUnlimited, 1, {}, &claim);
  CHECK(TallyOfValues(2'000, &budget).tags.size() == 400);
  CHECK(pool.stats().bytes == 0);
  claim.Settle(0);
  REQUIRE(other.Grow(size_t{1} << 30));
  CHECK(TallyOfValues(50, &budget).tags.size() == 200);
  CHECK(TallyOfValues(2'000, &budget).tags.empty());
  CHECK(budget.is_out_of_memory());
}

TEST_CASE_METHOD(CountedBrands,
                 "a page of items is charged to the node's memory while it is read") {
  MemoryPool pool(0);
  MemoryClaim claim(&pool), other(&pool);
  REQUIRE(other.Grow(size_t{1} << 30));
  REQUIRE(claim.Grow(MemoryClaim::kFreeBytes - (size_t{16} << 10)));
  SearchPlan plan = CountingPlan("ph", {});
  plan.count = nullptr;
  plan.deadline.budget = std::make_shared<WorkBudget>(WorkBudget::kUnlimited, 1, nullptr, &claim);
  Page page;
  CHECK(store.Search(plan, &page).ok());
  plan.limit = 1'000;
  CHECK(store.Search(plan, &page).code() == StatusCode::kTimeout);
  CHECK(claim.is_refused());
}

TEST_CASE("counts of the lowest cost add up, and keep the commonest values that fit a message") {
  MatchCounts sum{8, 9, MatchCounts::kNothing, {{"a=1", 9}}};
  sum.Add({0, 5, MatchCounts::kAll, {{"a=1", 3}, {"a=2", 2}, {"z", 1}}});
  sum.Add({});
  sum.Add({0, 5, MatchCounts::kAll, {{"a=3", 3}, {"a=2", 2}, {"a.b=x=y", 1}}});
  sum.Trim(2);
  CHECK(ShownCounts(sum) == "10 z:1 a.b=x=y:1 a=2:4 a=1:3");
  for (int i = 0; i < 9'000; ++i) sum.tags.push_back({StrCat("0=", i, std::string(250, 'x')), 1});
  sum.Trim(CountRequest::kValuesMax);
  CHECK(sum.tags.size() < MatchCounts::kBytesMax / 250);
  CHECK(sum.WithPrefix("a=").size() == 2);
  CHECK(sum.exact == MatchCounts::kAllButTags);
}

}  // namespace
}  // namespace trifecta::storage
