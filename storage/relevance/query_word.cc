#include "storage/relevance/query_word.h"

#include <algorithm>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

struct Inflection {
  std::string_view ending, other;
  size_t characters_min;
};
constexpr Inflection kInflections[] = {
    {"s", "", 4},      {"es", "", 5},      {"ies", "y", 5},    {"y", "ies", 4},   {"lves", "lf", 5},
    {"lf", "lves", 4}, {"ives", "ife", 5}, {"ife", "ives", 4}, {"rves", "rf", 7}, {"rf", "rves", 5},
};

QueryWord WordAt(std::string_view text, const TextParts& parts, const TextPart& part,
                 bool with_grouping) {
  const std::string_view letters = parts.Letters(part, part.word_end);
  const auto [first, end] = parts.Source(part.begin, part.word_end);
  const size_t begin = first - (part.follows_point ? 1 : 0);
  return {std::string(letters),
          std::ranges::any_of(letters, IsAsciiDigit)
              ? parts.Spelling(part, part.word_end, with_grouping)
              : "",
          text.substr(begin, end - begin), part.unspaced, part.follows_point};
}

}  // namespace

QueryWord QueryWord::WithEnding(size_t cut, std::string_view ending) const {
  QueryWord other = *this;
  other.letters.replace(letters.size() - cut, cut, ending);
  if (has_digits()) other.spelling.replace(spelling.size() - cut, cut, ending);
  return other;
}

std::vector<QueryWord> WordsOf(std::string_view text, bool simplifies_han, bool with_grouping) {
  TextParts parts(simplifies_han);
  parts.Assign({&text, 1});
  std::vector<QueryWord> words;
  words.reserve(parts.parts().size());
  for (const TextPart& part : parts.parts()) {
    if (part.begins >= TextPart::kWord) words.push_back(WordAt(text, parts, part, with_grouping));
  }
  return words;
}

std::vector<QueryWord> RunsOf(const QueryWord& word) {
  std::vector<QueryWord> runs;
  for (const char byte : word.spelling) {
    const bool is_separator = byte == '.' || byte == '/' || byte == '-';
    const bool is_of_number = is_separator || IsAsciiDigit(byte);
    if (runs.empty() || runs.back().has_digits() != is_of_number) runs.emplace_back();
    if (is_of_number) runs.back().spelling += byte;
    if (!is_separator) runs.back().letters += byte;
  }
  return runs;
}

std::vector<QueryWord> InflectionsOf(const QueryWord& word) {
  std::vector<QueryWord> others;
  for (const auto& [ending, other, characters_min] : kInflections) {
    if (word.letters.back() == ending.back() && word.letters.ends_with(ending) &&
        CountCharacters(word.letters) >= characters_min)
      others.push_back(word.WithEnding(ending.size(), other));
  }
  return others;
}

std::vector<QueryWord> AllInflectionsOf(const QueryWord& word) {
  constexpr std::string_view kBeforeEs[] = {"ss", "us", "x", "z", "ch", "sh", "to"};
  std::vector<QueryWord> others = InflectionsOf(word);
  const std::string& letters = word.letters;
  if (letters.size() < 2 || letters.back() < 'a' || letters.back() > 'z') return others;
  if (letters.size() > 2 &&
      std::ranges::any_of(kBeforeEs, [&](std::string_view end) { return letters.ends_with(end); }))
    others.push_back(word.WithEnding(0, "es"));
  if (letters.back() != 's') others.push_back(word.WithEnding(0, "s"));
  return others;
}

}  // namespace trifecta::storage
