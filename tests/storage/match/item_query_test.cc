#include <optional>
#include <string>
#include <vector>

#include "storage/base/decay.h"
#include "storage/base/details.h"
#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/query/item_matcher.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

std::optional<unsigned> ItemErrors(std::string_view typed, const Item& item, unsigned typos = 0,
                                   const std::vector<std::string>& tags = {}) {
  std::vector<Clause> filters;
  AppendTagClauses(tags, &filters);
  const auto query = ItemQuery::Parse(typed, filters);
  REQUIRE(query.ok());
  const Value body = EncodeItem(item);
  return ItemMatcher(query->get(), typos).ErrorsOf(ItemView(item.id, body.bytes()));
}

std::string Highlighted(std::string_view typed, const Item& item) {
  const auto query = ItemQuery::Parse(typed);
  REQUIRE(query.ok());
  const Value body = EncodeItem(item);
  ItemMatcher matcher(query->get(), 2);
  std::string joined;
  for (const std::string_view piece : matcher.Highlight(ItemView(item.id, body.bytes()), {}, {})) {
    StrAppend(&joined, "|", piece);
  }
  return joined.substr(1);
}

TEST_CASE("each typed term must begin a term of the item, whatever the punctuation") {
  struct Case {
    std::string text, typed;
    bool matches;
  };
  const std::vector<Case> cases = {{"New York City", "york ne", true},
                                   {"New York City", "ork", false},
                                   {"New York City", "york z", false},
                                   {"New York City", "", true},
                                   {"München", "MUNCH", true},
                                   {"Straße", "strasse", true},
                                   {"T-Shirt", "t shirt", true},
                                   {"T-Shirt", "t-shirt", true},
                                   {"T-Shirt", "tshirt", true},
                                   {"T-Shirt", "shirt", true},
                                   {"Men’s", "mens", true},
                                   {"Mens", "men's", true},
                                   {"St. Louis", "st l", true},
                                   {"U.S.A.", "usa", true},
                                   {"(beta) «x»", "beta x", true},
                                   {"L'Aquila", "aquila", true},
                                   {"C++ compiler", "c++", true},
                                   {"C compiler", "c++", false},
                                   {"C# compiler", "c++", false},
                                   {"C/C++", "c++", true},
                                   {"C# compiler", "c#", true},
                                   {"#1 hit", "1", true},
                                   {"東京タワー", "京タ", true},
                                   {"東京タワー", "たわー", true},
                                   {"東京タワー", "京東", false},
                                   {"iPhone手机壳", "机壳 iph", true},
                                   {"中华人民共和国国务院办公厅", "华人民共和国国务院办公厅", true},
                                   {"Berlin\u00a0Mitte", "mitte", true},
                                   {"pizza 🍕", "🍕", true}};
  for (const auto& [text, typed, matches] : cases) {
    INFO(typed << " in " << text);
    CHECK(ItemErrors(typed, {"id", text}).has_value() == matches);
  }
}

TEST_CASE("errors add up over the terms, as far as each term's length allows") {
  const Item item{"1", "Saint Petersburg 1234", {"c++ib"}};
  CHECK(ItemErrors("siant petersbrg", item, 1) == 2);
  CHECK(ItemErrors("saint ptersbrg", item, 2) == 2);
  CHECK(ItemErrors("siant ptersbrg", item, 2) == 3);
  for (const char* typed : {"sx", "sxxn", "xaint", "1235", "c+x", "c#+"}) {
    INFO(typed);
    CHECK_FALSE(ItemErrors(typed, item, 2));
  }
  CHECK_FALSE(ItemErrors("ptersbrg", item, 1));
}

TEST_CASE("tags of one name are alternatives, and tags of different names must all apply") {
  const Item item{"1", "Munich", {}, {"country=DE", "kind=city", "sale"}};
  CHECK(ItemErrors("", item, 0, {"country=AT", "kind=city", "country=DE", "sale"}));
  CHECK_FALSE(ItemErrors("", item, 0, {"country=DE", "kind=village"}));
  CHECK_FALSE(ItemErrors("", item, 0, {"country=D"}));
}

TEST_CASE("highlighting cuts the text or the best alias at whole characters") {
  CHECK(Highlighted("yo", {"1", "New York City"}) == "New |Yo|rk City");
  CHECK(Highlighted("yrok ne", {"1", "New York City"}) == "|Ne|w |York| City");
  CHECK(Highlighted("tsh shirt", {"1", "T-Shirt"}) == "|T-Shirt");
  CHECK(Highlighted("mun", {"1", "Munich", {"München"}}) == "|Mun|ich");
  CHECK(Highlighted("munch", {"1", "Munich", {"München"}}) == "|Münch|en");
  CHECK(Highlighted("cafe", {"1", "Cafe\u0301s"}) == "|Cafe\u0301|s");
  CHECK(Highlighted("stras", {"1", "Straße"}) == "|Straß|e");
  CHECK(Highlighted("", {"1", "Munich", {"München"}}) == "Munich");
}

TEST_CASE("the largest item fits an entry and reads back whole") {
  Item item{"id", std::string(kItemTextBytesMax - 16 * 127, 't')};
  item.aliases.assign(kItemAliasesMax, std::string(127, 'a'));
  item.tags.assign(kItemTagsMax, std::string(kItemTagBytesMax / kItemTagsMax, 'g'));
  item.value.assign(kItemValueBytesMax, '1');
  item.Set(kDetailsMember, {std::string(kAssuredDetailsBytes, 'd')});
  REQUIRE(ValidateItem(item).ok());
  const Value body = EncodeItem(item, UINT32_MAX);
  CHECK(body.size() <= kEntryValueBytesMax);
  CHECK(HalfLifeOf(body.bytes()) == UINT32_MAX);
  const ItemView view(item.id, body.bytes());
  CHECK(view.text() == item.text);
  CHECK(std::ranges::equal(view.aliases(), item.aliases));
  CHECK(std::ranges::equal(view.tags(), item.tags));
  CHECK(view.value() == item.value);
  item.text += 't';
  CHECK(ValidateItem(item).code() == StatusCode::kInvalidItem);
}

TEST_CASE("a decaying count halves in each half-life, and every click adds one") {
  const uint32_t seconds = GENERATE(1, 3'600, 7 * 86'400, 3'650 * 86'400);
  const Decay decay(seconds);
  const uint64_t now = 1'800'000'000'000, half_life = uint64_t{seconds} * 1'000;
  uint64_t weight = decay.WeightOf(800, now);
  CHECK(decay.CountOf(weight, now) == 800);
  CHECK(decay.CountOf(weight, now + 3 * half_life) == 100);
  for (int click = 0; click < 100; ++click) weight = decay.Add(weight, 1, now + half_life);
  CHECK(decay.CountOf(weight, now + half_life) == 500);
  CHECK(decay.WeightOf(251, now + 2 * half_life) > weight);
  CHECK(decay.WeightOf(0, now) == 0);
  CHECK(decay.CountOf(0, now) == 0);
  CHECK(decay.WeightOf(kWeightMax / 2, now) < decay.WeightOf(kWeightMax, now));
}

TEST_CASE("Marking a string by weight is charged for the repeats of a term") {
  const auto steps_for = [](size_t repeats) {
    const auto query = *ItemQuery::Parse(StrJoin(std::vector<std::string>(repeats, "w"), " "));
    ItemMatcher matcher(query.get(), 0);
    matcher.Mark("w");
    return matcher.TakeSteps();
  };
  CHECK(steps_for(500) > steps_for(1) + 200);
}

}  // namespace
}  // namespace trifecta::storage
