#include "storage/match/query.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

using Words = std::vector<std::pair<std::string, uint64_t>>;

// The words that the query finds, best first.
std::vector<std::string> Sorted(const Query& query, const Words& words) {
  std::vector<RankedWord> ranked;
  for (const auto& [word, weight] : words) {
    const Closeness closeness = query.ClosenessOf(word);
    if (closeness != Closeness::kNone) ranked.push_back({closeness, weight, word});
  }
  std::sort(ranked.begin(), ranked.end(), ComesFirst);
  std::vector<std::string> found;
  for (const RankedWord& word : ranked) found.emplace_back(word.word);
  return found;
}

using Found = std::vector<std::string>;

TEST_CASE("the word that was typed comes first, then the greater weight, then the order of bytes") {
  const Words words = {{"trials", 9}, {"tribe", 7}, {"tria", 1}, {"triad", 9}, {"Trial", 99}};
  CHECK(Sorted(Query("tria", false, 0), words) == Found{"tria", "triad", "trials"});
}

TEST_CASE("with fold equal words come before those that begin as typed, and these before others") {
  const Words words = {{"hår", 5},    {"HAR", 1},  {"har", 0},  {"hares", 2},
                       {"hårig", 90}, {"Hare", 3}, {"hat", 99}, {"häradet", 91}};
  CHECK(Sorted(Query("har", true, 0), words) ==
        Found{"har", "hår", "HAR", "Hare", "hares", "häradet", "hårig"});
  CHECK(Sorted(Query("hår", true, 0), words) ==
        Found{"hår", "HAR", "har", "hårig", "häradet", "Hare", "hares"});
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
  CHECK(cases == 106);
}

}  // namespace
}  // namespace trifecta::storage
