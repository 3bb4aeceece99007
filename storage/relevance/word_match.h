// Compares the words of a reading with the letters of an item. storage/scan/word_finder.h finds
// in an index at least the items that these functions accept.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "storage/relevance/reading.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

// Where a reading matches: the letters from `begin`, which is in `part`, up to `end`. The place of
// kAmpersand is empty, and has the part after the sign.
struct MatchPlace {
  const Reading* reading;
  const TextPart* part;
  size_t begin = part->begin, end = begin;
  bool whole = false;
  bool strict = true;  // it has the reading's ending, and a leading point only if one was typed

  bool is_in_name() const { return part->source == TextPart::kName; }
  // In an explanation.
  std::string_view name() const;
};

inline constexpr size_t kLeadingZerosMax = 16;
// The zeros before another digit; 0 if there are too many.
size_t LeadingZerosOf(std::string_view letters);
// Two letters or two digits: "15" is not "1 5". But "9v" is "9 V".
bool IsTooShortForGaps(const QueryWord& word);

// These three match from the beginning of `part`.

// Consecutive words, each within a chunk.
std::optional<MatchPlace> MatchWords(const Reading& reading, std::span<const QueryWord> words,
                                     const TextParts& text, const TextPart& part);
// The same letters, whatever grouping marks and leading zeros the item has, and whatever spaces
// next to digits. A single term may also lack one space between letters.
std::optional<MatchPlace> MatchSpelling(const Reading& reading, const QueryWord& word,
                                        const TextParts& text, const TextPart& part);
// Prefers a whole word, and otherwise as many letters as were typed. Adds its steps to `work`.
std::optional<MatchPlace> MatchTypos(const Reading& reading, std::span<const QueryWord> words,
                                     const TextParts& text, const TextPart& part, size_t* work);

// Returns the PartialCost, and appends the longest pieces of the names that have the grams found.
unsigned MatchGrams(const Reading& reading, std::span<const QueryWord> grams, const TextParts& text,
                    std::vector<MatchPlace>* places);

}  // namespace trifecta::storage
