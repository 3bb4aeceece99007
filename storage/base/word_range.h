// A range of words in byte order, and lists of ranges.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta {

// The words from `low` on and below `end` (empty: no bound).
struct WordRange {
  std::string low, end;
  bool Contains(std::string_view word) const { return word >= low && (end.empty() || word < end); }
  bool operator==(const WordRange&) const = default;
};

// The first place behind a word.
inline std::string Behind(std::string_view word) { return std::string(word) + '\0'; }

// The words that begin with `prefix`.
WordRange RangeOfPrefix(std::string_view prefix);

// The words that are in both; a range without words where there are none.
WordRange Intersection(const WordRange& a, const WordRange& b);
bool IsEmpty(const WordRange& range);

// Whether some word may lie in both. Neither range is empty.
bool Overlap(const WordRange& a, const WordRange& b);

// For lists of ranges in order, none of them empty, with at least one word between neighbours. They
// add the words of `range` to the list, or remove them.
void AddRange(std::vector<WordRange>* list, WordRange range);
void SubtractRange(std::vector<WordRange>* list, const WordRange& range);

// Whether the list is as these functions keep it.
bool IsRangeList(const std::vector<WordRange>& list);
// Whether `word` is in a range of such a list. Logarithmic in its length.
bool AnyContains(std::span<const WordRange> list, std::string_view word);
// Whether every word is in the list.
inline bool HoldsAllWords(std::span<const WordRange> list) {
  return list.size() == 1 && list.front() == WordRange();
}

}  // namespace trifecta
