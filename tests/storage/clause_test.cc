// Clauses: what they mean, and that rings neither change a page nor let a scan run long.
#include "storage/query/clause.h"

#include <cmath>
#include <numbers>

#include "storage/index/cells.h"
#include "tests/storage/item_model.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

Location LocationAt(std::string_view text) { return *Location::Parse(text); }

struct PlacedItem {
  std::string text, location;
  uint64_t weight = 0;
  std::vector<std::string> tags{};
};

// The ids are the indexes.
class PlacedStore {
 public:
  explicit PlacedStore(const std::vector<PlacedItem>& items) {
    for (const auto& [text, location, weight, tags] : items) {
      Item item{StrCat(entries_.size()), text, {}, tags};
      item.Set(kLocationMember, {location});
      entries_[ItemLead() + item.id] = ItemState(1, weight, item);
    }
    REQUIRE(test::WriteAll(&model_.store(), entries_).ok());
    REQUIRE(model_.store().Checkpoint().ok());
  }

  // The ids of the first page, which is held against an exhaustive sort.
  std::string Find(std::string_view text, const std::vector<Clause>& clauses,
                   uint32_t half_life = 0) {
    const auto query = *ItemQuery::Parse(text, clauses, RelevanceOptions{false, half_life});
    ItemMatcher matcher(query.get(), 2);
    std::vector<SortKey> keys;
    for (const auto& [key, state] : entries_) {
      if (!keys.emplace_back(matcher.KeyOf(key, state.weight, state.value.bytes())).matches())
        keys.pop_back();
    }
    std::ranges::sort(keys, ComesFirst);
    SearchPlan plan{ItemLead(), TermQuery{query, {2}}, {}, 5, true};
    plan.deadline.budget = std::make_shared<WorkBudget>(steps_max);
    Page page;
    REQUIRE(model_.store().Search(plan, &page).ok());
    REQUIRE(page.size() == std::min(plan.limit, keys.size()));
    std::string ids;
    for (size_t i = 0; i < page.size(); ++i) {
      REQUIRE(page.word(i) == keys[i].key);
      ids += TextOf(page.word(i));
    }
    return ids;
  }

  std::string FindByWeight(const std::vector<Clause>& clauses) {
    Page page;
    REQUIRE(model_.store()
                .Search({ItemLead(), TermQuery{*ItemQuery::Parse("", clauses)}, {}, 5, true}, &page)
                .ok());
    std::string ids;
    for (size_t i = 0; i < page.size(); ++i) ids += TextOf(page.word(i));
    return ids;
  }

  uint64_t steps_max = WorkBudget::kUnlimited;

 private:
  ItemModel model_{1, 1'000, 8 << 20};
  test::EntryMap entries_;
};

TEST_CASE("a location is two numbers of degrees in range, and keeps seven decimals") {
  CHECK(LocationAt(" +48.140 , -0.00000012").ToString() == "48.14,-0.0000001");
  CHECK(LocationAt("-90,1.8e2").ToString() == "-90,180");
  for (const char* text : {"", "1", "1,", "1,2,3", "90.1,0", "0,-181", "nan,0", "0,inf", "1N,2E"})
    CHECK_FALSE(Location::Parse(text).ok());
}

TEST_CASE("positions and lifted sort keys have the same bits on every architecture") {
  const Position munich = Position::Of(LocationAt("48.14,11.58"));
  CHECK(StrCat(munich.axes[0], " ", munich.axes[1], " ", munich.axes[2], " ", CellToken(munich)) ==
        "701937100 143831665 799698858 kE3gQYe");
  const Clauses clauses = *Clauses::Of({Clause::Near(LocationAt("48.14,11.58")),
                                        Clause::Boost("a", 1.1), Clause::Boost("b", 0.007)});
  uint64_t sum = 0;
  for (int32_t i = -900; i <= 900; ++i) {
    const Lift lift{
        clauses.BoostOf(i & 3),
        clauses.NearnessAt(Position::Of(Location{i * 999'983, i * 1'999'993})).value_or(0)};
    for (const Decay& decay : {Decay(0), Decay(86'400)})
      sum = 31 * sum + lift.Apply(Grade{10, 3}.Apply({0, 12'345}, decay), decay).score;
    sum += SquaredChordWithin(20 * i * i);
  }
  CHECK(ToHex(sum, 16) == "f10446f2e422aef6");
}

TEST_CASE(
    "distances are those of the haversine formula, and the cells around a center hold all that is "
    "near") {
  test::Twister random(1);
  const auto radians = [](double angle) {
    return angle / Location::kDegree / 180 * std::numbers::pi;
  };
  const auto haversine = [&](double a, double b) {
    return std::pow(std::sin(radians(a - b) / 2), 2);
  };
  for (int pair = 0; pair < 2'000; ++pair) {
    const Location from = RandomLocation(&random), to = RandomLocation(&random);
    const Position a = Position::Of(from), b = Position::Of(to);
    const double share = haversine(from.lat, to.lat) + std::cos(radians(from.lat)) *
                                                           std::cos(radians(to.lat)) *
                                                           haversine(from.lon, to.lon);
    const auto meters = static_cast<uint32_t>(MetersBetween(a, b));
    REQUIRE(std::abs(meters - 2 * 6'371'008.8 * std::asin(std::sqrt(std::min(share, 1.0)))) < 1.5);
    if (meters > 1 && meters < 19'000'000) {
      REQUIRE(SquaredChord(a, b) <= SquaredChordWithin(meters + 1));
      REQUIRE(SquaredChord(a, b) > SquaredChordWithin(meters - 2));
    }
    for (size_t depth = 1; depth <= kCellDepthMax; ++depth) {
      if (SquaredChord(a, b) < SquaredChordBeyondCells(a, depth))
        REQUIRE(std::ranges::count(CellsAround(a, depth), CellToken(b, depth)) == 1);
    }
  }
}

TEST_CASE(
    "equal items come nearest first, across the date line and a pole, and those without a location "
    "last") {
  PlacedStore store({{"Shop", ""},
                     {"Shop", "0,0"},
                     {"Shop", "0,179.9"},
                     {"Shop", "0,-179.99"},
                     {"Shop", "89.999,0"}});
  CHECK(store.Find("sh", {Clause::Near(LocationAt("0,180"))}) == "32410");
  CHECK(store.Find("", {Clause::Near(LocationAt("0,179.99"))}) == "32410");
  CHECK(store.Find("", {Clause::Within(LocationAt("89.999,180"), 222)}) == "4");
  CHECK(store.Find("", {Clause::Within(LocationAt("89.999,180"), 221)}).empty());
  CHECK(store.Find("", {Clause::Within({}, 0)}) == "1");
  CHECK(store.Find("", {Clause::Within({}, UINT32_MAX)}) == "1234");
}

TEST_CASE("an exclusion in any case ignores the case of values, but not of names") {
  PlacedStore store({{"Shop", "", 0, {"s=Ärger"}},
                     {"Shop", "", 0, {"s=äRGER", "s=x"}},
                     {"Shop", "", 0, {"s=Ärgern", "s=ärge", "s=arger"}},
                     {"Shop", "", 0, {"S=ärger", "ss=ärger", "Old"}},
                     {"Shop", "", 0, {"s=ΟΔΟΣ"}},
                     {"Shop", "", 0, {"old"}}});
  const std::vector<Clause> clauses = {{Clause::kNoTagInAnyCase, {"s=ärger", "s=οδος", "old"}}};
  CHECK(store.Find("sh", clauses) == "23");
  CHECK(store.FindByWeight(clauses) == "23");
}

TEST_CASE("nearness outranks an exact name, but no context lifts a typo over a match") {
  PlacedStore store(
      {{"Paris", "48.86,2.35", 99}, {"Parish", "0,0"}, {"Parks", "0,0", kWeightMax, {"a"}}});
  CHECK(store.Find("paris", {}) == "012");
  CHECK(store.Find("paris", {Clause::Near({}), Clause::Boost("a", kBoostMax)}) == "102");
}

TEST_CASE("boosts of different names multiply, and of one name the greatest counts") {
  PlacedStore store({{"Ann", "", 9, {"t=a", "t=b"}},
                     {"Ann", "", 9, {"t=a", "o=x"}},
                     {"Ann", "", 30},
                     {"Ann", "", 28}});
  CHECK(store.Find("a", {Clause::Boost("t=a", 2), Clause::Boost("t=b", 3),
                         Clause::Boost("o=x", 2)}) == "1203");
  CHECK(store.Find("a", {Clause::Boost("t=b", 0.5), Clause::NoId({"3"})}) == "210");
  CHECK(store.Find("a", {Clause::NoTag({"t=b"})}) == "231");
  CHECK_FALSE(ItemQuery::Parse("a", {Clause::Boost("t=a", 2)}).ok());
  // With a half-life of a second, these are 2.97 and 3.03 times the first weight.
  PlacedStore fading({{"Ann", "", 0, {"t"}}, {"Ann", "", 1'570'000}, {"Ann", "", 1'600'000}});
  CHECK(fading.Find("a", {Clause::Boost("t", 3)}, 1) == "201");
}

TEST_CASE("the most extreme lifts leave an item in its level") {
  for (const Decay& decay : {Decay(0), Decay(UINT32_MAX)}) {
    const Lift most{LogOf(std::pow(kBoostMax, kBoostsMax)), NearnessOf(0)},
        least{LogOf(std::pow(kBoostMin, kBoostsMax))};
    CHECK(Grade::LevelIn(most.Apply(Grade{10, kDoublingsMax}.Apply({0, kWeightMax}, decay), decay),
                         decay) == 10);
    CHECK(Grade::LevelIn(least.Apply(Grade{10}.Apply({}, decay), decay), decay) == 10);
  }
}

TEST_CASE("pages that are read ring by ring equal an exhaustive sort") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(3)));
  test::Twister random(seed);
  std::vector<PlacedItem> items(2'000);
  for (PlacedItem& item : items) {
    const uint64_t weights[] = {0, uint64_t{1} << test::Below(&random, 24),
                                kWeightMax - test::Below(&random, 9)};
    item = {"a" + RandomItemText(&random, 1),
            test::Below(&random, 9) == 0 ? "" : RandomLocation(&random).ToString(),
            weights[seed % 3], RandomItemTags(&random)};
  }
  PlacedStore store(items);
  for (size_t query = 0; query < 24; ++query) {
    std::vector<Clause> clauses;
    if (query % 3 > 0) clauses.push_back(Clause::Near(RandomLocation(&random)));
    for (const std::string& tag : RandomItemTags(&random))
      clauses.push_back(Clause::Boost(tag, 0.5 + static_cast<double>(test::Below(&random, 9))));
    INFO("seed " << seed << ", query " << query);
    CHECK_FALSE(store.Find(query % 2 == 0 ? "" : "a", clauses, query % 5 / 4).empty());
  }
}

TEST_CASE("a search does not read the items that are far away or lack a boost") {
  std::vector<PlacedItem> items;
  for (int32_t i = 10'000; i-- > 0;)
    items.push_back({"Shop", Location{i * 50'000, 0}.ToString(), 0, {StrCat("t=", i / 5)}});
  PlacedStore store(items);
  store.steps_max = items.size();
  CHECK(store.Find("", {Clause::Near({})}).starts_with("9999"));
  CHECK(store.Find("", {Clause::Boost("t=0", 2)}).starts_with("9995"));
}

}  // namespace
}  // namespace trifecta::storage
