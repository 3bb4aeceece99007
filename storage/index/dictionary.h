// The words of a segment part, which are the tokens that relevance looks for.
//
// The postings of all words lie in one array, in the byte order of the words. A word's number is
// the index of its first posting. So the words that begin with "yor" are one span of numbers, the
// same span has their postings, and a term with typos is a few spans.
#pragma once

#include <bit>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta::storage {

struct WordSpan {
  uint32_t begin = 0, end = 0;

  bool empty() const { return end <= begin; }
  uint32_t postings() const { return empty() ? 0 : end - begin; }
  auto operator<=>(const WordSpan&) const = default;
};

// A posting is a rank, shifted left, with these flags for what the word is in that row.
enum WordFlag : uint8_t {
  kAnyWord = 0,
  kBeginsText = 1,
  kBeginsName = 2,
  kEndsName = 4,
  kMayHaveAccents = 8,
  kInShortDetail = kBeginsText,  // in its place, for the words of details
};
inline constexpr unsigned kWordFlagBits = 4;
constexpr size_t PostingBytes(uint32_t rows) {
  return (std::bit_width(rows) + kWordFlagBits + 7) / 8;
}

// From so many postings on, the words of a prefix have their rows in lists as well.
constexpr uint32_t StoredUnionPostingsMin(uint32_t rows) { return 4'096 + rows / 10; }
struct StoredUnion {
  // The table of a part is sorted by these three. The second is inverted, so that a span follows
  // those inside it.
  struct Key {
    uint32_t end, inverted_begin, flag;
    auto operator<=>(const Key&) const = default;
  };
  static Key KeyOf(WordSpan words, WordFlag flag) { return {words.end, ~words.begin, flag}; }

  Key key;
  uint32_t count;
  uint64_t offset;
};
static_assert(sizeof(StoredUnion) == 24);

// Words keep the separators of numbers, so 12 is no prefix of 1/2. A number like .5 begins with the
// first of these.
inline constexpr std::string_view kNumberSeparators = ",-./";
inline constexpr std::string_view kLeadingPoint = kNumberSeparators.substr(0, 1);
constexpr bool IsNumberSeparator(char byte) { return byte >= ',' && byte <= '/'; }
constexpr bool IsOfNumber(char byte) { return byte >= ',' && byte <= '9'; }

// Words are cut after as many letters as terms are.
std::string_view CutAsWord(std::string_view spelled);
// Whether longer words may have been cut to this one.
bool MayBeCutWord(std::string_view spelled);

}  // namespace trifecta::storage
