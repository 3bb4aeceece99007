// How tight the bounds of a scan are, and how much work it takes.
#include "storage/scan/relevance_scan.h"

#include <cctype>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "storage/scan/index_scan.h"
#include "tests/storage/segment_of.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

// The texts have their positions as ranks.
struct ScannedTexts {
  explicit ScannedTexts(const std::vector<std::string>& texts) {
    test::EntryMap entries;
    for (size_t i = 0; i < texts.size(); ++i)
      entries[StrCat(ItemLead(), i)] = ItemState(1, texts.size() - i, {StrCat(i), texts[i]});
    segment = SegmentOf(entries).segment();
  }

  // By rank. Sets `steps`.
  std::map<uint32_t, Grade> Bounds(std::string_view typed, const RelevanceOptions& options = {}) {
    const auto query = *ItemQuery::Parse(typed, {}, options);
    RelevanceScan scan(query.get(), 2, cache.get());
    const RelevanceScan::Target all[] = {{nullptr, {LevelOf(kCostMax)}}};
    std::map<uint32_t, Grade> bounds;
    const bool may_match = scan.Open(segment->Part(0), all);
    while (may_match && scan.next_rank() < segment->rows()) {
      for (const RelevanceScan::Match& match : scan.NextBatch(all))
        bounds[match.rank] = match.bound;
    }
    steps = scan.TakeSteps();
    return bounds;
  }

  SegmentPtr segment;
  std::unique_ptr<ExpansionCache> cache = std::make_unique<ExpansionCache>(8 << 20);
  size_t steps = 0;
};

std::vector<std::string> RandomTitles(size_t count) {
  test::Twister random(1);
  std::vector<std::string> titles(count);
  for (std::string& title : titles) title = "the " + RandomItemText(&random, 5);
  return titles;
}

TEST_CASE("A scan bounds costs, phrases, beginnings and names without reading items") {
  ScannedTexts texts({"New York", "New Delhi", "York", "New Hall, York", "New York - City",
                      "New York to York", "New in New York", "Bonn"});
  const auto bounds = texts.Bounds("new yrok");
  const Factors words = kWholeWords | kWholeLast | kNoSynonym, start = words | kPhrase | kStart;
  const auto grade = [](unsigned cost, Factors factors) {
    return Grade::Of(cost * kCostUnit, factors, false);
  };
  CHECK(bounds.at(0) == grade(1, start | kExact));
  CHECK(bounds.at(1) == grade(2, start));
  CHECK(bounds.at(2) == grade(3, start | kExact));
  CHECK(bounds.at(3) == grade(1, words));
  CHECK(bounds.at(4) == grade(1, start | kExact));
  CHECK(bounds.at(5) == grade(1, start));
  CHECK(bounds.at(6) == grade(1, words | kPhrase));
  CHECK_FALSE(bounds.contains(7));
}

TEST_CASE("In every script and spelling, no item has a better grade than its bound") {
  test::Twister random(Catch::rngSeed());
  std::vector<std::string> titles(test::kSanitized ? 60 : 400);
  for (std::string& title : titles) title = RandomItemText(&random, 3);
  ScannedTexts texts(titles);
  size_t compared = 0;
  for (const std::string& title : titles) {
    std::string typed;
    for (const char byte : title) {
      if (!isascii(byte) || test::Below(&random, std::isalnum(byte) != 0 ? 12 : 2) > 0)
        typed += byte;
      if (isascii(byte) && test::Below(&random, 8) == 0) typed += ' ';
    }
    const RelevanceOptions options{.language =
                                       kLanguageRows[test::Below(&random, kLanguageRows.size())]};
    const auto bounds = texts.Bounds(typed, options);
    const RelevanceQuery query(typed, options);
    RelevanceMatcher matcher(&query, 2);
    for (uint32_t rank = 0; rank < titles.size(); ++rank) {
      const Value body = EncodeItem({"id", titles[rank]});
      const SortKey key = matcher.KeyOf({"id", body.bytes()}, {});
      if (!key.matches()) continue;
      ++compared;
      if (!bounds.contains(rank) || ComesFirst(key, bounds.at(rank).Apply({}, query.decay())))
        FAIL_CHECK("'" << typed << "' for '" << titles[rank] << "' in " << options.language.code);
    }
  }
  CHECK(compared >= titles.size());
}

TEST_CASE("A joined word or a synonym admits only the rows that have its words in order") {
  std::string many_parts = "York";
  for (size_t i = 0; i < Sketch::kPartsMax; ++i) many_parts += " x";
  std::vector<std::string> titles = {"York, New Hall", "In New York", many_parts + " New York"};
  RelevanceOptions options;
  while (options.synonyms.size() + 1 < kQuerySynonymsMax)
    options.synonyms.push_back({0, 1, titles.emplace_back(StrCat("hall ", titles.size()))});
  ScannedTexts texts(titles);
  options.synonyms.push_back({0, 1, "new york"});
  const auto joined = texts.Bounds("newyork", {.match_all = true}),
             synonyms = texts.Bounds("nyc", options);
  CHECK((joined.size() == 2 && !joined.contains(0)));
  CHECK((synonyms.size() == titles.size() - 1 && !synonyms.contains(0)));
}

TEST_CASE("Repeated words hide no unknown word from the index, in either ranking") {
  ScannedTexts texts(RandomTitles(300));
  const size_t repeats = GENERATE(8, 240);
  const std::string typed = StrJoin(std::vector<std::string>(repeats, "the"), " ") + " zq";
  CHECK(texts.Bounds(typed).empty());
  const auto by_weight = *ItemQuery::Parse(typed);
  const ItemMatcher matcher(by_weight.get(), 2);
  CHECK_FALSE(IndexScan(&matcher).Open(texts.segment->Part(0)));
}

TEST_CASE("The rarest terms of a long query choose the candidates, however short they are") {
  const std::string common =
      "alpha bravo charlie delta echo foxtrot golf hotel india juliet kilo lima";
  ScannedTexts texts({common, common + " zq zx zv zw zy"});
  const auto bounds = texts.Bounds(common + " zq zx zv zw zy");
  CHECK((bounds.size() == 1 && bounds.contains(1)));
}

TEST_CASE("Cached, continued and merged expansions give the same bounds with less work") {
  const std::vector<std::string> titles = RandomTitles(2'000);
  ScannedTexts cached(titles), uncached(titles);
  uncached.cache = std::make_unique<ExpansionCache>(0);
  cached.Bounds("abca");
  for (const char* typed : {"abcab", "abcabdc", "ab abcab", "thea abcabdc"}) {
    const auto expected = uncached.Bounds(typed);
    REQUIRE_FALSE(expected.empty());
    for (int round = 0; round < 6; ++round) REQUIRE((cached.Bounds(typed) == expected));
    CHECK(cached.steps < uncached.steps);
  }
}

TEST_CASE("The cache of expansions stays within its bytes, and keeps what is in use") {
  constexpr size_t kBytes = 200'000, kKeys = 2'000;
  ExpansionCache cache(kBytes);
  const auto of_size = [](size_t bytes) {
    return std::make_shared<Expansion>(Expansion{{}, std::string(bytes, 'x')});
  };
  for (size_t i = 0; i < kKeys; ++i) {
    cache.Keep(StrCat(i), of_size(1'000));
    REQUIRE(cache.Find("0") != nullptr);
  }
  size_t held = 0;
  for (size_t i = 0; i < kKeys; ++i) held += cache.Find(StrCat(i)) == nullptr ? 0 : 1'000;
  CHECK((held > kBytes / 2 && held <= kBytes));
  cache.Keep("large", of_size(cache.entry_bytes_max()));
  CHECK(cache.Find("large") == nullptr);
}

}  // namespace
}  // namespace trifecta::storage
