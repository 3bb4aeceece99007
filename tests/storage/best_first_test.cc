// How tight the bounds of the best-first search are, and how much work it takes.
#include "storage/scan/best_first.h"

#include <cctype>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "storage/relevance/relevance_matcher.h"
#include "storage/scan/index_scan.h"
#include "tests/storage/segment_of.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

// Each bar begins a detail.
Item ItemOfColumns(std::string id, std::string_view columns) {
  std::vector<Detail> details;
  for (size_t bar = 0; (bar = columns.rfind('|')) != std::string_view::npos;) {
    details.insert(details.begin(), {StrCat(bar), std::string(columns.substr(bar + 1))});
    columns = columns.substr(0, bar);
  }
  Item item{std::move(id), std::string(columns)};
  SetDetails(std::move(details), &item);
  return item;
}

// The texts have their positions as ranks.
struct ScannedTexts {
  explicit ScannedTexts(const std::vector<std::string>& texts) {
    test::EntryMap entries;
    for (size_t i = 0; i < texts.size(); ++i)
      entries[StrCat(ItemLead(), i)] =
          ItemState(1, texts.size() - i, ItemOfColumns(StrCat(i), texts[i]));
    segment = SegmentOf(entries).segment();
  }

  // Of all candidates, by rank. They must come best first.
  std::map<uint32_t, Grade> Bounds(std::string_view typed, const RelevanceOptions& options = {}) {
    const TermQuery query{*ItemQuery::Parse(typed, {}, options), {2}};
    const IndexSource source{segment->Part(0)};
    BestFirst search(query, {&source, 1}, cache.get(), &deadline);
    std::map<uint32_t, Grade> bounds;
    std::optional<Bound> before;
    for (const auto& [bound, own, rank] : search.Next({SortKey::kNoMatch}, SIZE_MAX)) {
      if (before && before->IsWorseThan(Bound(bound))) FAIL("'" << typed << "' at rank " << rank);
      before.emplace(bound);
      Grade& grade = bounds[rank] = {Grade::LevelIn(bound, Decay(0))};
      while (grade.Apply(source.Row(rank), Decay(0)).score < bound.score) ++grade.doublings;
    }
    return bounds;
  }

  // The calling test runs once more, with the methods of large parts.
  void MaybeBeLazy(test::Twister* random) {
    if (GENERATE(false, true))
      cache = std::make_unique<RowCache>(8 << 20, 0, RandomLazyPolicy(test::Below(random, 100)));
  }

  // The deadline passes its steps on only now and then.
  uint64_t Steps() {
    constexpr size_t kFlushedSteps = 1'000'000;
    deadline.Spend(kFlushedSteps);
    return work.spent() - kFlushedSteps;
  }

  SegmentPtr segment;
  std::unique_ptr<RowCache> cache = std::make_unique<RowCache>(8 << 20);
  WorkBudget work{WorkBudget::kUnlimited};
  Deadline deadline{&work};
};

// Holds the bound of each title that matches against its key. Returns how many do.
size_t CheckBounds(ScannedTexts* texts, const std::vector<std::string>& titles,
                   const std::string& typed, const RelevanceOptions& options) {
  const auto bounds = texts->Bounds(typed, options);
  const RelevanceQuery query(typed, options);
  RelevanceMatcher matcher(&query, 2);
  size_t matches = 0;
  for (uint32_t rank = 0; rank < titles.size(); ++rank) {
    const Value body = EncodeItem(ItemOfColumns("id", titles[rank]));
    const SortKey key = matcher.KeyOf({"id", body.bytes()}, {});
    if (!key.matches()) continue;
    ++matches;
    if (!bounds.contains(rank) || ComesFirst(key, bounds.at(rank).Apply({}, query.decay())))
      FAIL_CHECK("'" << typed << "' for '" << titles[rank] << "' in " << options.language.code);
  }
  return matches;
}

std::vector<std::string> RandomTitles(size_t count) {
  test::Twister random(1);
  std::vector<std::string> titles(count);
  for (std::string& title : titles) title = "the " + RandomItemText(&random, 5);
  return titles;
}

TEST_CASE("A search bounds costs, phrases, beginnings and names without reading items") {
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
  const bool is_pasted = GENERATE(false, true);  // long queries, with words of another text
  if (is_pasted) titles.resize(titles.size() / 3);
  for (std::string& title : titles) title = RandomItemText(&random, is_pasted ? 8 : 3);
  ScannedTexts texts(titles);
  texts.MaybeBeLazy(&random);
  size_t compared = 0;
  for (const std::string& title : titles) {
    std::string typed = is_pasted ? RandomItemText(&random, 4) + " " : "";
    for (const char byte : title) {
      if (!isascii(byte) || test::Below(&random, std::isalnum(byte) != 0 ? 12 : 2) > 0)
        typed += byte;
      if (isascii(byte) && test::Below(&random, 8) == 0) typed += ' ';
    }
    const RelevanceOptions options{
        .language = kLanguageRows[test::Below(&random, kLanguageRows.size())],
        .strength_min = static_cast<Strength>(test::Below(&random, 3)),
        .corrects_less = test::Below(&random, 3) == 0};
    compared += CheckBounds(&texts, titles, typed, options);
  }
  CHECK(compared >= (is_pasted ? titles.size() / 4 : titles.size()));
}

TEST_CASE("With words beside digits, no item has a better grade than its bound") {
  test::Twister random(Catch::rngSeed());
  const auto one_of = [&random](const std::vector<std::string>& texts) {
    return texts[test::Below(&random, texts.size())];
  };
  const auto joined = [&](const std::vector<std::string>& words,
                          const std::vector<std::string>& gaps) {
    std::string text;
    for (size_t part = test::Below(&random, 2), end = part + 2 + test::Below(&random, 3);
         part < end; ++part)
      StrAppend(
          &text, text.empty() ? "" : one_of(gaps),
          one_of(part % 2 == 0 ? words : std::vector<std::string>{"1", "15", "1.5", ".5", "5"}));
    return text;
  };
  std::vector<std::string> rows(test::kSanitized ? 60 : 400);
  for (std::string& row : rows) {
    const auto text = [&] {
      return joined({"iPhone", "phones", "i-phone", "pro", "téléphone"}, {"", " ", "-"});
    };
    row = text();
    if (test::Below(&random, 3) == 0) row += '|' + text();
  }
  ScannedTexts texts(rows);
  texts.MaybeBeLazy(&random);
  size_t compared = 0;
  for (size_t i = 0; i < rows.size(); ++i) {
    const std::string typed =
        joined({"iphoen", "phone", "ihpone", "pro", "telefhone"}, {"", "", "", "-", " "}) +
        one_of({"", " "});
    compared += CheckBounds(&texts, rows, typed,
                            {.match_all = true, .strength_min = static_cast<Strength>(i % 3)});
  }
  CHECK(compared >= rows.size());
}

TEST_CASE("With short details and prose, no item has a better grade than its bound") {
  test::Twister random(Catch::rngSeed());
  std::vector<std::string> rows(test::kSanitized ? 40 : 200);
  for (std::string& row : rows) {
    row = RandomItemText(&random, 3);
    for (size_t left = 1 + test::Below(&random, 3); left > 0; --left)
      StrAppend(&row, '|', RandomItemText(&random, test::Below(&random, 3) == 0 ? 30 : 3));
  }
  ScannedTexts texts(rows);
  texts.MaybeBeLazy(&random);
  size_t compared = 0;
  for (const std::string& row : rows) {
    const Item item = ItemOfColumns("id", row);
    std::string wanted = test::Below(&random, 3) == 0 ? item.text + " " : "", typed;
    for (size_t left = 1 + test::Below(&random, 2); left > 0; --left)
      StrAppend(&wanted, RandomWordsOfDetails(&random, item), left > 1 ? " " : "");
    for (const char byte : wanted) {
      if (!isascii(byte) || test::Below(&random, std::isalnum(byte) != 0 ? 16 : 4) > 0)
        typed += byte;
      if (isascii(byte) && test::Below(&random, 16) == 0) typed += ' ';
    }
    const RelevanceOptions options{
        .language = kLanguageRows[test::Below(&random, kLanguageRows.size())],
        .strength_min = static_cast<Strength>(test::Below(&random, 3)),
        .corrects_less = test::Below(&random, 3) == 0};
    compared += CheckBounds(&texts, rows, typed, options);
  }
  CHECK(compared >= rows.size() / 2);
}

TEST_CASE("A search bounds the phrases of details, and their prose, without reading items") {
  const std::string prose = "A tale" + std::string(kShortDetailBytesMax, '.');
  ScannedTexts texts({"It|Stephen King", "It|King, Stephen", "It|Stephen|King",
                      "It|Stephen|" + prose + " king", "It|" + prose + " Stephen King"});
  const auto bounds = texts.Bounds("stephen king", {.match_all = true});
  const auto grade = [](Factors factors) {
    return Grade::Of(kDetailsCost, kWholeWords | kWholeLast | kNoSynonym | factors, false);
  };
  CHECK(bounds.at(0) == grade(kAnyShort | kPhrase | kExact));
  CHECK(bounds.at(1) == grade(kAnyShort));
  CHECK(bounds.at(2) == grade(kAnyShort));
  CHECK(bounds.at(3) == grade(ShortFactorsOf(1)));
  CHECK(bounds.at(4) == grade(ShortFactorsOf(2)));
}

TEST_CASE("Matches that the tolerance rejects are no candidates") {
  ScannedTexts texts({"Camp Stove", "Stoole", "Footstool", "Steel Rack", "Tool Box", "Soup Bowl"});
  const auto ranks = [&texts](const char* typed, Strength least) {
    std::string found;
    for (const auto& [rank, grade] : texts.Bounds(typed, {.strength_min = least}))
      StrAppend(&found, rank);
    return found;
  };
  CHECK(ranks("stool", Strength::kFaint) == "01234");
  CHECK(ranks("stool", Strength::kClose) == "124");
  CHECK(ranks("lamp", Strength::kWeak) == "0");
  CHECK(ranks("lamp", Strength::kClose).empty());
  CHECK(ranks("lamp shade", Strength::kFaint) == "0");
  CHECK(ranks("lamp shade", Strength::kWeak).empty());
}

TEST_CASE("Typed accents raise only the bounds of words that are not ASCII") {
  ScannedTexts texts({"Pate Brisée", "Pâté"});
  const auto bounds = texts.Bounds("pât", {.strength_min = Strength::kWeak});
  CHECK(bounds.at(1).doublings == bounds.at(0).doublings + DoublingsOf(kAccents));
}

TEST_CASE("The stored unions of common words give the same rows as their postings") {
  std::vector<std::string> titles;
  for (size_t i = 0; i < 12'000; ++i)
    titles.push_back(StrCat(i % 2 == 0 ? "street " : "", i % 3 == 0 ? "stone" : "stréam", i % 7));
  const ScannedTexts texts(titles);
  const SegmentPart part = texts.segment->Part(0);
  RowCache cache(0);
  Deadline deadline;
  RowArena arena(&deadline, &cache);
  PartRows rows(&part, false, &cache, &arena);
  size_t stored = 0;
  for (const char* prefix : {"s", "str", "street", "stream"}) {
    TokenTrie::Spot spot = rows.trie().Start(kTermMark);
    REQUIRE(rows.trie().Follow(prefix, &spot));
    const WordSpan words = spot.words();
    for (const WordFlag flag : {kAnyWord, kBeginsText, kBeginsName, kEndsName, kMayHaveAccents}) {
      stored += part.FindUnion(words, flag) ? 1 : 0;
      std::set<uint32_t> expected, found;
      part.VisitPostings(words, [&](uint32_t posting) {
        if ((posting & flag) == flag) expected.insert(posting >> kWordFlagBits);
      });
      rows.OfWords({&words, 1}, flag).Visit([&](uint32_t rank) { found.insert(rank); });
      REQUIRE((found == expected));
    }
  }
  CHECK(stored == 3 + 3 + 5 + 3);
}

TEST_CASE("Each method finds the same rows among given ones as the union of the postings has") {
  test::Twister random(Catch::rngSeed());
  std::vector<std::string> texts(test::kSanitized ? 600 : 9'000);
  for (std::string& text : texts) {
    text = "street " + RandomItemText(&random, test::Below(&random, 50) == 0 ? 90 : 3);
    if (test::Below(&random, 3) == 0)
      StrAppend(&text, '|', RandomItemText(&random, test::Below(&random, 3) == 0 ? 30 : 3));
  }
  const ScannedTexts scanned(texts);
  const SegmentPart part = scanned.segment->Part(0);
  size_t found = 0;
  for (size_t round = 0; round < 400; ++round) {
    RowCache cache(1 << 20, 0, RandomLazyPolicy(round));
    Deadline deadline;
    RowArena arena(&deadline, &cache);
    PartRows rows(&part, false, &cache, &arena);
    std::vector<WordSpan> words;
    for (size_t left = 1 + test::Below(&random, 3); left > 0; --left) {
      TokenTrie::Spot spot =
          rows.trie().Start(test::Below(&random, 3) == 0 ? kDetailsTokenMark : kTermMark);
      for (size_t depth = 1 + test::Below(&random, 3); depth > 0 && !spot.next_bytes().empty();
           --depth)
        REQUIRE(rows.trie().Follow(
            spot.next_bytes().substr(test::Below(&random, spot.next_bytes().size()), 1), &spot));
      words.push_back(spot.words());
    }
    NormalizeSpans(&words);
    const auto flag = static_cast<WordFlag>(round % 2 == 0 ? 0 : 1 << test::Below(&random, 4));
    std::set<uint32_t> having;
    for (const WordSpan span : words) {
      part.VisitPostings(span, [&](uint32_t posting) {
        if ((posting & flag) == flag) having.insert(posting >> kWordFlagBits);
      });
    }
    // Repeated questions end with the union.
    for (size_t repeat = 0; repeat < 7; ++repeat) {
      const size_t share = size_t{2} << test::Below(&random, 11);
      const Rows some =
          arena.Filter(rows.All(), [&](uint32_t) { return test::Below(&random, share) == 0; });
      std::vector<uint32_t> expected, actual;
      some.Visit([&](uint32_t rank) {
        if (having.contains(rank)) expected.push_back(rank);
      });
      rows.Among(some, words, flag).Visit([&](uint32_t rank) { actual.push_back(rank); });
      REQUIRE(actual == expected);
      found += actual.size();
    }
  }
  CHECK(found > 100);
}

TEST_CASE("In a large part, a common term beside a rare one costs no union, in either order") {
  std::vector<std::string> titles(30'000);
  for (size_t i = 0; i < titles.size(); ++i)
    titles[i] = i % 14 == 0 ? StrCat("street ", i % 14'000 == 0 ? "zurich" : "bern") : "x";
  ScannedTexts texts(titles);
  const SegmentPart part = texts.segment->Part(0);
  const auto has_union_after = [&](const char* typed, uint32_t part_rows_min) {
    texts.cache = std::make_unique<RowCache>(8 << 20, 0, LazyPolicy{part_rows_min});
    const TermQuery query{*ItemQuery::Parse(typed, {}, RelevanceOptions()), {0}, TierOf(0)};
    const IndexSource source{part};
    CHECK(BestFirst(query, {&source, 1}, texts.cache.get(), &texts.deadline)
              .Next({SortKey::kNoMatch}, SIZE_MAX)
              .size() == 3);
    RowArena arena(&texts.deadline, texts.cache.get());
    PartRows rows(&part, false, texts.cache.get(), &arena);
    TokenTrie::Spot spot = rows.trie().Start(kTermMark);
    REQUIRE(rows.trie().Follow("street", &spot));
    const WordSpan words = spot.words();
    return rows.Recall(PartRows::Kind::kWords,
                       StrCat(char{kAnyWord}, PartRows::BytesOf({&words, 1}))) != nullptr;
  };
  CHECK(has_union_after("street zurich", LazyPolicy().part_rows_min));
  CHECK_FALSE(has_union_after("street zurich", 1'000));
  CHECK_FALSE(has_union_after("zurich street", 1'000));
}

TEST_CASE("A joined word or a synonym admits only the rows that have its words in order") {
  std::string many_parts = "York";
  for (size_t i = 0; i < WordRecord::kPartsMax; ++i) many_parts += " x";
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

TEST_CASE("A long query of common words takes work in proportion to its terms") {
  std::vector<std::string> words, titles(5'000);
  for (const char* first : {"amber", "birch", "cedar", "daisy"}) {
    for (const char* last : {"ford", "gate", "hill", "lock"}) words.push_back(StrCat(first, last));
  }
  test::Twister random(1);
  for (std::string& title : titles) {
    for (int i = 0; i < 2; ++i) StrAppend(&title, words[test::Below(&random, words.size())], ' ');
  }
  const auto work_for = [&](size_t terms) {
    ScannedTexts texts(titles);
    texts.Bounds(StrJoin(std::vector(words.begin(), words.begin() + terms), " "));
    return texts.work.spent();
  };
  CHECK(work_for(16) < 4 * work_for(8));
}

// So many rows remain of these queries that the search regroups them.
TEST_CASE("Rows that are grouped by their least cost keep valid bounds") {
  const std::vector<std::string> words = {"the", "the", "them", "cat",  "car",  "dog", "dot",
                                          "hen", "and", "fox",  "foxy", "owls", "pig", "thecat"};
  test::Twister random(Catch::rngSeed());
  std::vector<std::string> titles(6'000);
  for (std::string& title : titles) {
    for (size_t i = 2 + test::Below(&random, 6); i > 0; --i)
      StrAppend(&title, words[test::Below(&random, words.size())], ' ');
  }
  const std::string typed =
      GENERATE("the cat the dog the hen the fox the owl the pig", "the the the the the the zq",
               "and the dgo and the fxo and a car");
  const RelevanceOptions options{.strength_min = static_cast<Strength>(test::Below(&random, 3))};
  ScannedTexts texts(titles);
  texts.MaybeBeLazy(&random);
  const size_t matches = CheckBounds(&texts, titles, typed, options);
  CHECK((matches > 0 || typed.ends_with("zq")));
}

TEST_CASE("Function words before an unknown term take no work that grows with the index") {
  const auto work_for = [](size_t count) {
    std::vector<std::string> titles(count, "the cat and the hat");
    for (size_t i = 0; i < count; i += 3) titles[i] = "the tie";
    titles[count / 2] = "the thethe";
    ScannedTexts texts(titles);
    const auto bounds = texts.Bounds("the the the the the the the the zq");
    CHECK((bounds.size() == 1 && bounds.contains(count / 2)));
    return texts.Steps();
  };
  CHECK(work_for(20'000) < work_for(2'000) * 3 / 2);
}

TEST_CASE("A name that repeats its first word is found beside an unknown term") {
  const std::vector<std::string> titles = {"Duran Duran", "Duran", "Bora Bora Bora Bora Bora",
                                           "Constantinople Constantinople"};
  ScannedTexts texts(titles);
  for (const char* typed :
       {"duran duran zq", "bora bora bora bora bora zq", "zq constantinople constantinople"})
    CHECK(CheckBounds(&texts, titles, typed, {}) > 0);
}

std::vector<std::string> NumberedTitles(size_t count) {
  const std::vector<std::string> words = {"1", "1", "11", "111", "12", "1.1", "01", "a", "book"};
  test::Twister random(1);
  std::vector<std::string> titles(count);
  for (std::string& title : titles) {
    for (size_t i = 1 + test::Below(&random, 5); i > 0; --i)
      StrAppend(&title, words[test::Below(&random, words.size())], ' ');
  }
  return titles;
}

TEST_CASE("The paths of a repeated term take at most four times the work of matching every item") {
  const std::vector<std::string> titles = NumberedTitles(200);
  const std::string typed = StrJoin(std::vector<std::string>(GENERATE(16, 500), "1"), " ");
  ScannedTexts texts(titles);
  CHECK(CheckBounds(&texts, titles, typed, {}) > titles.size() / 4);
  const RelevanceQuery query(typed, {});
  RelevanceMatcher matcher(&query, 2);
  for (const std::string& title : titles)
    matcher.KeyOf({"id", EncodeItem({"id", title}).bytes()}, {});
  CHECK(texts.Steps() < 4 * matcher.TakeWork());
}

TEST_CASE("A search that has used up its memory leaves its rows to the matcher") {
  const ScannedTexts texts({"new york", "york", "bonn"});
  const SegmentPart part = texts.segment->Part(0);
  const RelevanceQuery query("new york", {});
  const QueryEdges graph(&query, 2, kCostMax);
  const Clauses clauses;
  const auto rows_of = [&](PathSearch::Finds finds, size_t used_bytes) {
    Deadline deadline;
    RowCache chunks(1 << 24);
    RowArena arena(&deadline, &chunks);
    SearchedPart searched(&part, &graph, &clauses, texts.cache.get(), &arena);
    arena.Hold(used_bytes);
    PathSearch search(&graph, &arena, finds);
    Rows found;
    for (search.Add({&searched.edges}, searched.rows.All()); !search.empty();) {
      for (const PathSearch::Path& path : search.Advance()) found = arena.Or(found, path.rows);
    }
    return found.count();
  };
  CHECK(rows_of(PathSearch::Finds::kPossible, 0) == 2);
  CHECK(rows_of(PathSearch::Finds::kPossible, size_t{1} << 30) == 3);
  CHECK(rows_of(PathSearch::Finds::kCertain, size_t{1} << 30) == 0);
}

TEST_CASE("A search with a limited budget holds at most 48 MiB, however many rows there are") {
  const bool is_limited = GENERATE(false, true);
  WorkBudget budget(is_limited ? 1'000'000 : WorkBudget::kUnlimited);
  Deadline deadline(&budget);
  RowCache chunks(1 << 24);
  RowArena arena(&deadline, &chunks);
  arena.Allow(10'000'000);
  arena.Hold(48 << 20);
  CHECK_FALSE(arena.is_crowded());
  arena.Hold(1);
  CHECK(arena.is_crowded() == is_limited);
}

TEST_CASE("Cached and continued lookups give the same bounds with less work") {
  const std::vector<std::string> titles = RandomTitles(2'000);
  ScannedTexts cached(titles), uncached(titles);
  uncached.cache = std::make_unique<RowCache>(0);
  cached.Bounds("abca");
  for (const char* typed : {"abcab", "abcabdc", "ab abcab", "thea abcabdc"}) {
    for (int round = 0; round < 6; ++round) {
      const auto expected = uncached.Bounds(typed);
      REQUIRE_FALSE(expected.empty());
      REQUIRE((cached.Bounds(typed) == expected));
    }
  }
  CHECK(cached.work.spent() < uncached.work.spent());
}

TEST_CASE("Partial matches are found alike in all rows of a large part, and in a few") {
  test::Twister random(Catch::rngSeed());
  const char* const pieces[] = {"lauf", "schuh", "e", "haus", "hand", "sch", "uhe", "tasche", " "};
  std::vector<std::string> titles(20'000, "x");
  for (std::string& title : titles) {
    if (test::Below(&random, 8) > 0) continue;
    for (size_t i = 0; i < 4; ++i) title += pieces[test::Below(&random, std::size(pieces))];
    if (test::Below(&random, 200) == 0) title += " rare";
  }
  ScannedTexts texts(titles);
  texts.MaybeBeLazy(&random);
  const RelevanceOptions options{.corrects_less = GENERATE(false, true)};
  CHECK(CheckBounds(&texts, titles, "rare schuhe", options) > 0);
  CHECK(CheckBounds(&texts, titles, "handschuhe", options) > 0);
}

}  // namespace
}  // namespace trifecta::storage
