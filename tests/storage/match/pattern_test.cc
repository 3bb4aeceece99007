#include "storage/match/pattern.h"

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "storage/base/suggest.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

using enum Pattern::Extent;

// The least number of errors between the query and a beginning of the word with the same first
// letter, one beginning after the other.
size_t ErrorsOf(std::string_view query, std::string_view word) {
  size_t least = SIZE_MAX;
  if (word.empty() || word[0] != query[0]) return least;
  for (size_t length = 1; length <= word.size(); ++length) {
    least = std::min(least, EditDistance(query, word.substr(0, length)));
  }
  return least;
}

TEST_CASE(
    "a pattern allows as many errors as a comparison with the word, or each beginning, finds") {
  std::mt19937_64 random(11);
  const auto make = [&](size_t letters, size_t length_max) {
    std::string word(1 + random() % length_max, ' ');
    for (char& letter : word) letter = static_cast<char>('a' + random() % letters);
    return word;
  };
  for (int round = 0; round < 60'000; ++round) {
    const size_t letters = 1 + random() % 4;
    const std::string query = make(letters, 9), word = make(letters, 12);
    const size_t errors = ErrorsOf(query, word);
    const size_t errors_of_whole = word[0] == query[0] ? EditDistance(query, word) : SIZE_MAX;
    for (unsigned most = 0; most <= Pattern::kErrorsMax; ++most) {
      INFO(query << " and " << word << " with " << most << " errors");
      const bool begins = Pattern(query, nullptr, kBeginning, most).Matches(word);
      const bool is_whole = Pattern(query, nullptr, kWhole, most).Matches(word);
      if (begins != (errors <= most)) FAIL("beginning");
      if (is_whole != (errors_of_whole <= most)) FAIL("whole word");
    }
  }
}

TEST_CASE("errors are counted in characters, not in bytes") {
  const Pattern one("höhe", nullptr, kBeginning, 1);
  CHECK(one.Matches("hohes"));
  CHECK(one.Matches("h한he"));
  CHECK(one.Matches("hhöe"));  // swapped
  CHECK_FALSE(one.Matches("hohhe"));
  CHECK_FALSE(Pattern("öde", nullptr, kBeginning, 2).Matches("äde"));  // the first one is right
}

TEST_CASE("errors are counted in folded letters where both are folded") {
  const Pattern one("STRAßE", &FoldTable::Full(), kBeginning, 1);
  CHECK(one.Matches("strasenbahn"));
  CHECK(one.Matches("Strässe"));
  CHECK(one.Matches("strabse"));
  CHECK_FALSE(one.Matches("stabse"));
}

TEST_CASE("a pattern of a whole word matches no longer one, but for what folds to nothing") {
  const Pattern plain("cafe", nullptr, kWhole, 0);
  CHECK(plain.Matches("cafe"));
  CHECK_FALSE(plain.Matches("Cafe"));
  CHECK_FALSE(plain.Matches("cafes"));
  CHECK_FALSE(plain.Matches("caf"));
  const Pattern folded("cafe", &FoldTable::Full(), kWhole, 0);
  CHECK(folded.Matches("CAFÉ"));
  CHECK(folded.Matches("cafe\u0301"));
  CHECK_FALSE(folded.Matches("cafés"));
}

TEST_CASE("a pattern says of a beginning whether all, some or none of its words match") {
  using enum Pattern::Share;
  const Pattern cafe("Cafe\u0301", &FoldTable::CaseAndMarks(), kBeginning, 0);
  CHECK(cafe.ShareOf("caf") == kSome);
  CHECK(cafe.ShareOf("cafe") == kSome);
  CHECK(cafe.ShareOf("cafe\u0301") == kAll);
  CHECK(cafe.ShareOf("cafe\u0301s") == kAll);
  CHECK(cafe.ShareOf("cafes") == kNone);
}

TEST_CASE("an empty query is the beginning of every word") {
  CHECK(Pattern("", nullptr, kBeginning, 0).Matches("a"));
  CHECK(Pattern("", &FoldTable::Full(), kBeginning, 0).Matches("é"));
}

TEST_CASE("a range of words may match where one of its words does, and hardly anywhere else") {
  // All words of one to three of these characters, in order.
  std::vector<std::string> words;
  const std::vector<std::string> characters = {"A", "B", "a", "b", "c", "à", "ç"};
  for (const std::string& first : characters) {
    words.push_back(first);
    for (const std::string& second : characters) {
      words.push_back(first + second);
      for (const std::string& third : characters) words.push_back(first + second + third);
    }
  }
  std::sort(words.begin(), words.end());
  size_t ranges = 0, wrong = 0;
  for (const std::string_view query : {"a", "b", "ab", "ca", "abc", "bca"}) {
    for (const FoldTable* const table :
         {&FoldTable::Full(), static_cast<const FoldTable*>(nullptr)}) {
      for (unsigned errors = 0; errors <= Pattern::kErrorsMax; ++errors) {
        const Pattern pattern(query, table, kBeginning, errors);
        for (size_t low = 0; low < words.size(); low += 3) {
          bool matches = false;
          for (size_t end = low + 1; end <= std::min(low + 80, words.size()); ++end) {
            matches = matches || pattern.Matches(words[end - 1]);
            const std::string_view bound = end < words.size() ? words[end] : std::string_view();
            const bool may = pattern.MayMatchBetween(words[low], bound);
            if (matches && !may) FAIL(query << " from " << words[low] << " to " << bound);
            ++ranges;
            // Between these words are others, as "az" between "ac" and "aà".
            if (errors == 0 && may && !matches) ++wrong;
          }
        }
      }
    }
  }
  CHECK(wrong < ranges / 20);
  const Pattern iph("iph", &FoldTable::Full(), kBeginning, 0);
  CHECK(iph.MayMatchBetween("hz", "iq"));
  CHECK(iph.MayMatchBetween("IP", "IPa"));
  CHECK(iph.MayMatchBetween("zz", ""));    // a letter with an accent
  CHECK(iph.MayMatchBetween("hz", "ia"));  // "iPhone"
  CHECK_FALSE(iph.MayMatchBetween("hz", "iA"));
  CHECK_FALSE(iph.MayMatchBetween("ipi", "ipz"));
  CHECK_FALSE(iph.MayMatchBetween("J", "hz"));
}

TEST_CASE("a range may match where one of its words does with marks omitted") {
  std::mt19937_64 random(3);
  const auto make = [&] {
    constexpr const char* kParts[] = {"a", "b", "B",      "à", " ", "-", "'",
                                      "’", "–", "\u3000", ".", "¿", "、"};
    std::string text;
    for (size_t parts = 1 + random() % 4; parts > 0; --parts)
      text += kParts[random() % std::size(kParts)];
    return text;
  };
  size_t matches = 0;
  for (int round = 0; round < 30'000; ++round) {
    const std::string query = make();
    const Pattern pattern(query, &FoldTable::Full(), kBeginning, random() % 3,
                          Pattern::Marks::kLenient);
    std::string words[] = {make(), make(), make()};
    std::ranges::sort(words);
    if (words[1] == words[2] || !pattern.Matches(words[1])) continue;
    ++matches;
    if (!pattern.MayMatchBetween(words[0], words[2]) ||
        !pattern.MayMatchBetween(words[1], words[1] + " ")) {
      FAIL(query << " matches " << words[1] << " between " << words[0] << " and " << words[2]);
    }
  }
  CHECK(matches > 1'000);
}

TEST_CASE("a pattern for whole words leads to ranges whose words only begin with the query") {
  const Pattern alt("alt", &FoldTable::Full(), Pattern::Extent::kWhole, 0);
  CHECK(alt.MayMatchBetween("altx", "alty"));
  CHECK(alt.MayMatchBetween("alú", "alÿ"));  // "alþingi"
  CHECK(alt.MayMatchBetween("alþa", "alþz"));
  CHECK_FALSE(alt.MayMatchBetween("alu", "alz"));
}

TEST_CASE("a query of 1,024 bytes may have errors anywhere") {
  const std::string query(1024, 'x');
  std::string word = query;
  word[700] = 'y';
  CHECK(Pattern(query, nullptr, kBeginning, 1).Matches(word));
  word[702] = 'y';
  CHECK_FALSE(Pattern(query, nullptr, kBeginning, 1).Matches(word));
  CHECK(Pattern(query, nullptr, kBeginning, 2).Matches(word));
}

}  // namespace
}  // namespace trifecta::storage
