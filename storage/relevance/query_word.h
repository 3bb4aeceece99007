// A word that a search looks for: one that was typed, or another form of it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

// The letters of a word that matches the sign itself. No typed term has them.
inline constexpr std::string_view kAmpersand = "&";

struct QueryWord {
  std::string letters;                           // folded
  std::string spelling{};                        // TextParts::Spelling, if it has digits
  std::string_view typed{};                      // in the text that it is from
  bool unspaced = false, follows_point = false;  // as in TextPart

  bool has_digits() const { return !spelling.empty(); }
  const std::string& spelled() const { return has_digits() ? spelling : letters; }
  // With `ending` in place of its last `cut` bytes, which are no digits.
  QueryWord WithEnding(size_t cut, std::string_view ending) const;
};

std::vector<QueryWord> WordsOf(std::string_view text, bool simplifies_han = false,
                               bool with_grouping = true);

// The numbers of a word with digits, and the letters around them: "iphone", "15" and "pro".
std::vector<QueryWord> RunsOf(const QueryWord& word);

// By the rules of English: its singulars, and those plurals that do not begin with it.
std::vector<QueryWord> InflectionsOf(const QueryWord& word);
// The same with the plural that does.
std::vector<QueryWord> AllInflectionsOf(const QueryWord& word);

}  // namespace trifecta::storage
