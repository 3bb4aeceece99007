#include "storage/match/query.h"

#include <algorithm>
#include <bit>
#include <fstream>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "storage/base/suggest.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

using Words = std::vector<std::pair<std::string, uint64_t>>;

// The words that the query finds, best first.
std::vector<std::string> Sorted(const Query& query, const Words& words) {
  std::vector<SortKey> ranked;
  for (const auto& [word, weight] : words) {
    const Closeness closeness = query.ClosenessOf(word);
    if (closeness != Closeness::kNone) ranked.push_back(query.KeyOf(word, weight));
  }
  std::sort(ranked.begin(), ranked.end(), ComesFirst);
  std::vector<std::string> found;
  for (const SortKey& word : ranked) found.emplace_back(word.key);
  return found;
}

using Found = std::vector<std::string>;

TEST_CASE("the word that was typed comes first, then the greater weight, then the order of bytes") {
  const Words words = {{"trials", 9}, {"tribe", 7}, {"tria", 1}, {"triad", 9}, {"Trial", 99}};
  CHECK(Sorted(Query("tria", false, 0), words) == Found{"tria", "triad", "trials"});
}

TEST_CASE("with fold equal words come first, then those with the typed accents, then by weight") {
  const Words words = {{"hår", 5},    {"HAR", 1},  {"har", 0},  {"hares", 2},
                       {"hårig", 90}, {"Hare", 3}, {"hat", 99}, {"häradet", 91}};
  CHECK(Sorted(Query("har", true, 0), words) ==
        Found{"har", "hår", "HAR", "häradet", "hårig", "Hare", "hares"});
  CHECK(Sorted(Query("hår", true, 0), words) ==
        Found{"hår", "HAR", "har", "hårig", "häradet", "Hare", "hares"});
}

TEST_CASE("with fold marks cost no typo and do not affect the rank") {
  const Words words = {{"men's shoes", 9'000}, {"mens shed", 2},     {"Men’s hats", 5},
                       {"t-shirts", 900},      {"t shirt dress", 2}, {"t–shirt sale", 1'000},
                       {"côte-d’or", 1},       {"cote d'or", 7}};
  CHECK(Sorted(Query("mens", true, 0), words) == Found{"men's shoes", "Men’s hats", "mens shed"});
  CHECK(Sorted(Query("men’s", true, 0), words) == Found{"men's shoes", "Men’s hats"});
  for (const char* const typed : {"t shirt", "t-shirt", "T\u00a0shirt", "t\u2011shirt"}) {
    CHECK(Sorted(Query(typed, true, 0), words) ==
          Found{"t–shirt sale", "t-shirts", "t shirt dress"});
  }
  CHECK(Sorted(Query("côte do", true, 0), words) == Found{"côte-d’or", "cote d'or"});
  CHECK(Query("saint jaen de luz", true, 1).ClosenessOf("Saint-Jean-de-Luz") ==
        Closeness::kOneErrorOff);
  CHECK(Sorted(Query("mens", false, 0), words) == Found{"mens shed"});
}

TEST_CASE("with fold a query may omit punctuation and spaces, or type a space for them") {
  const auto [typed, word] =
      GENERATE(table<std::string, std::string>({{"st ", "St. Louis"},
                                                {"paris t", "Paris, TX"},
                                                {"long s", "long_sleeves"},
                                                {"icec", "ice cream"},
                                                {"que", "¿Qué es?"},
                                                {"j r r tolk", "J. R. R. Tolkien"},
                                                {"pilot  s", "pilot sport"},
                                                {"東京 大", "東京、大阪"},
                                                {"555123", "555-1234"}}));
  INFO(typed);
  CHECK(Query(typed, true, 0).ClosenessOf(word) <= Closeness::kFolded);
  CHECK(Query(typed, false, 0).ClosenessOf(word) == Closeness::kNone);
}

TEST_CASE("with fold typed punctuation, + and #, and the point of a number still count") {
  const Words words = {{"c", 1},  {"c++", 2}, {"c#", 3},       {"cat", 4},   {"1.5", 5},
                       {"15", 6}, {"1,5", 7}, {"car park", 8}, {"carpet", 9}};
  CHECK(Sorted(Query("c++", true, 0), words) == Found{"c++"});
  CHECK(Sorted(Query("c#", true, 0), words) == Found{"c#"});
  CHECK(Query("c", true, 0).ClosenessOf("c++") == Closeness::kFolded);
  CHECK(Sorted(Query("1.5", true, 0), words) == Found{"1.5"});
  CHECK(Sorted(Query("15", true, 0), words) == Found{"15"});
  CHECK(Sorted(Query("car ", true, 0), words) == Found{"car park"});
}

// Every way to type an ASCII word without digits, with hyphens as spaces.
std::vector<std::string> WaysToType(std::string_view word) {
  std::vector<std::string> ways = {""};
  for (const char letter : word) {
    const size_t count = ways.size();
    for (size_t i = 0; i < count; ++i) {
      if (letter < 'a') ways.push_back(ways[i]);
      if (letter == '\'' || letter == '.') ways.push_back(ways[i] + ' ');
      ways[i] += letter == '-' ? ' ' : letter;
    }
  }
  return ways;
}

Closeness ClosenessByEnumeration(std::string query, std::string_view word) {
  using enum Closeness;
  if (query == word) return kTyped;
  std::ranges::replace(query, '-', ' ');
  const auto are_spaces = [](char a, char b) { return a == ' ' && b == ' '; };
  query.erase(std::unique(query.begin(), query.end(), are_spaces), query.end());
  constexpr Closeness kOfWhole[] = {kEqual, kOneErrorOff, kTwoErrorsOff};
  constexpr Closeness kOfPrefix[] = {kFolded, kOneError, kTwoErrors};
  Closeness best = kNone;
  for (const std::string& way : WaysToType(word)) {
    for (size_t length = 1; length <= way.size() && way[0] == query[0]; ++length) {
      const size_t errors = EditDistance(query, way.substr(0, length));
      if (errors <= 2) best = std::min(best, (length == way.size() ? kOfWhole : kOfPrefix)[errors]);
    }
  }
  return best;
}

TEST_CASE("a folded query matches as the closest of all ways to type the word does") {
  std::mt19937_64 random(5);
  const auto make = [&](size_t length_max) {
    std::string text(1 + random() % length_max, ' ');
    for (char& letter : text) letter = "aabbcc -'."[random() % 10];
    return text;
  };
  for (int round = 0; round < 20'000; ++round) {
    const std::string query = make(7), word = make(9);
    INFO("[" << query << "] and [" << word << "]");
    const Closeness closeness = Query(query, true, 2).ClosenessOf(word);
    if (closeness != ClosenessByEnumeration(query, word)) FAIL("closeness");
    // The result cache relies on this.
    const uint64_t prefix = SkeletonOfMatches(query, closeness <= Closeness::kFolded ? 0 : 2);
    const uint64_t mask = (uint64_t{1} << (std::bit_width(prefix) + 7) / 8 * 8) - 1;
    if (closeness != Closeness::kNone && (SkeletonOf(word) & mask) != prefix) FAIL("skeleton");
  }
}

TEST_CASE("a long run of marks matches itself and a longer run") {
  const std::string query = "a" + std::string(500, '-') + "b", dotted = "a" + std::string(500, '.');
  CHECK(Query(query, true, 0).ClosenessOf(query + "c") == Closeness::kFolded);
  CHECK(Query(dotted, true, 2).ClosenessOf(dotted + "..") == Closeness::kEqual);
  CHECK(Query(query, true, 2).ClosenessOf("a" + std::string(900, '-') + "b") == Closeness::kEqual);
  CHECK(Query(query, true, 1).ClosenessOf("a" + std::string(900, '-') + "c") ==
        Closeness::kOneErrorOff);
}

TEST_CASE("fewer errors come before a greater weight") {
  const Words words = {{"train", 1000}, {"trial", 1}, {"tribal", 50}, {"tiral", 8}, {"rial", 2000}};
  CHECK(Sorted(Query("trial", false, 0), words) == Found{"trial"});
  CHECK(Sorted(Query("trial", false, 1), words) == Found{"trial", "tribal", "tiral"});
  CHECK(Sorted(Query("trial", false, 2), words) == Found{"trial", "tribal", "tiral", "train"});
}

TEST_CASE("a misspelt word comes first where it would if it were spelt right") {
  const Words words = {{"iphone 15", 900}, {"iphone", 500}, {"iphone case", 700}, {"iphones", 1}};
  CHECK(Sorted(Query("iphone", false, 0), words) ==
        Found{"iphone", "iphone 15", "iphone case", "iphones"});
  CHECK(Sorted(Query("iphnoe", false, 1), words) ==
        Found{"iphone", "iphone 15", "iphone case", "iphones"});
  CHECK(Sorted(Query("iphnoee", false, 2), words) ==
        Found{"iphone", "iphones", "iphone 15", "iphone case"});
}

TEST_CASE("an accent alone finds what begins with it, not every word") {
  const Words words = {{"a", 1}, {"\u0301a", 1}};
  CHECK(Sorted(Query("\u0301", true, 0), words) == Found{"\u0301a"});
}

TEST_CASE("one error is worth trying from 3 characters, two from 5") {
  CHECK(TyposWorthTrying("öä") == 0);
  CHECK(TyposWorthTrying("öäü") == 1);
  CHECK(TyposWorthTrying("öäüß") == 1);
  CHECK(TyposWorthTrying("öäüßé") == 2);
}

TEST_CASE("leading white space of any script is dropped, and no other") {
  CHECK(WithoutLeadingBlanks(" \t\u00a0\u2003\u202f\u3000oat milk ") == "oat milk ");
  CHECK(WithoutLeadingBlanks("\u00e0 la") == "\u00e0 la");
  CHECK(WithoutLeadingBlanks("\u3000 ").empty());
  CHECK(WithoutLeadingBlanks("").empty());
}

// The words and what people type for them in 50 languages. Columns: language, word, what is typed
// (several between |), whether fold finds the word, why.
TEST_CASE("fold finds what people type for words of their language, and nothing more") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/storage/match/fold_cases.tsv");
  std::string line;
  std::getline(file, line);  // the heading
  size_t cases = 0;
  while (std::getline(file, line)) {
    std::istringstream fields(line);
    std::string language, word, typed, found, why, query;
    for (std::string* field : {&language, &word, &typed, &found, &why}) {
      std::getline(fields, *field, '\t');
    }
    INFO(line);
    for (std::istringstream queries(typed); std::getline(queries, query, '|');) {
      INFO(query);
      CHECK((Query(query, true, 0).ClosenessOf(word) <= Closeness::kFolded) == (found == "yes"));
      if (why.find("typos=1 finds it") != std::string::npos) {
        const Closeness closeness = Query(query, true, 1).ClosenessOf(word);
        CHECK((closeness == Closeness::kOneErrorOff || closeness == Closeness::kOneError));
      }
    }
    ++cases;
  }
  CHECK(cases == 115);
}

}  // namespace
}  // namespace trifecta::storage
