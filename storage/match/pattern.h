// An automaton that reads a word byte by byte and says whether the word begins like a query: with
// the same letters, with letters that fold alike, or with a few letters wrong.
//
// A state tells early that no word with this beginning can match, and which bytes may follow. So
// the places of all matching words are found by going down a trie or through sorted words, without
// reading the words between (storage/tablet/base_walk.h, storage/memtable/memtable_walk.h). Nothing
// on disk is made for it.
//
// Errors are counted as Damerau and Levenshtein do: a letter left out, put in or replaced, or two
// neighbours swapped. By default the first letter must be right. The automaton is nondeterministic:
// for each number of errors, a bit set holds the query positions that the word has reached (Wu and
// Manber, "Fast text searching allowing errors", 1992). These positions are close together, so a
// sliding window of 16 serves a query of any length. Only a run of more than ten separators in both
// the query and the word can overflow it, and then the lowest positions are dropped.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/match/fold_table.h"
#include "storage/match/separators.h"

namespace trifecta::storage {

// A set of bytes.
class ByteSet {
 public:
  static constexpr int kEnd = 256;

  void Add(uint8_t byte) { bits_[byte / 64] |= uint64_t{1} << byte % 64; }
  void AddFrom(uint8_t first) {
    bits_[first / 64] |= ~uint64_t{0} << first % 64;
    for (unsigned i = first / 64 + 1; i < 4; ++i) bits_[i] = ~uint64_t{0};
  }
  // The bytes from 64 * group on whose bits are set.
  void AddGroup(unsigned group, uint64_t bits) { bits_[group] |= bits; }
  // The least byte in it that is `from` or above; kEnd: none.
  int Next(int from) const {
    if (from >= kEnd) return kEnd;
    unsigned i = static_cast<unsigned>(from) / 64;
    uint64_t left = bits_[i] & ~uint64_t{0} << from % 64;
    while (left == 0) {
      if (++i == 4) return kEnd;
      left = bits_[i];
    }
    return static_cast<int>(i) * 64 + std::countr_zero(left);
  }

 private:
  uint64_t bits_[4] = {};
};

// What a walk finds through the words of a layer, in order.
struct PatternMatches {
  // With which the query's last letter is read, the shortest ones. All words that match begin so.
  std::vector<std::string> beginnings;
  // Those that match; only a pattern for whole words finds any.
  std::vector<std::string> words;
};

// Immutable, any thread; the table must outlive it.
class Pattern {
 public:
  static constexpr unsigned kErrorsMax = 2;

  enum class Extent : uint8_t {
    kBeginning,  // words that begin with the query
    kWhole,      // words that are the query
  };
  // How spaces and punctuation are compared.
  enum class Marks : uint8_t {
    kExact,  // like any letter
    // The query may omit a word's Separators, but not the point of a number such as 1.5. A run of
    // spaces and hyphens in the query matches any separator. Requires a table.
    kLenient,
  };
  enum class FirstLetter : uint8_t { kExact, kFallible };  // the latter with one error only
  // Compares what `table` makes of the letters; null: the letters as they are. `errors` is at most
  // kErrorsMax. An empty query is the beginning of every word.
  Pattern(std::string_view query, const FoldTable* table, Extent extent, unsigned errors,
          Marks marks = Marks::kExact, FirstLetter first = FirstLetter::kExact);

  // How far a word's beginning has been read. Start gives the first one; the members have no values
  // by themselves, since a walk keeps a thousand of them, of which it uses a few.
  struct State {
    bool matches;        // every word with this beginning does
    uint8_t bytes_left;  // of a character of which `character` has the bits so far
    bool has_begun;      // the query's last letter was read, here or before
    uint32_t character;
    uint16_t base;  // bit k of a set stands for the query's first base + k letters
    uint16_t reached[kErrorsMax + 1];  // with at most that many errors
    uint16_t swapping[kErrorsMax];     // from where the last letter came one position early
  };

  State Start() const;
  // Reads the next byte, or 0 behind the word's last one. False: no word that begins so matches,
  // and the state is of no more use but for HasBegun. Not where it matches already.
  bool Step(uint8_t byte, State* state) const;
  // Whether the query's last letter was read. Of a beginning that is to say that it matches; behind
  // that of a whole word its end is still to come.
  static bool HasBegun(const State& state) { return state.has_begun; }
  // Whether a word that ended here would be the query, but for the errors.
  bool MayEnd(const State& state) const { return state.bytes_left == 0 && IsAtEnd(state); }
  // The bytes with which a word may go on that still can match; perhaps some more.
  ByteSet NextBytes(const State& state) const;
  // The least byte from `from` on and below `end` with which a word may go on, or with which it has
  // begun (HasBegun); else `end`. Exact, but takes a step for each byte that it tries.
  int NextByte(const State& state, int from, int end) const;

  // Whether a word from `low` on and below `end` (empty: no bound) may match, or begin as one that
  // does (PatternMatches::beginnings). Takes a few steps; where it says so of a range without such
  // a word, one lies just beside it, or is no valid UTF-8.
  bool MayMatchBetween(std::string_view low, std::string_view end) const;
  // The same for the words under `lead` (storage/base/key.h), where the bounds are keys.
  bool MayMatchBetween(std::string_view lead, std::string_view low, std::string_view end) const;

  // Whether the word matches.
  bool Matches(std::string_view word) const;
  // The bytes of a word up to the end of the match, for a pattern of beginnings. If the query ends
  // with a space, they include the whole run of separators. npos if the word does not match.
  size_t EndOfMatch(std::string_view word) const;
  // Which of the words that begin so match.
  enum class Share : uint8_t { kNone, kSome, kAll };
  Share ShareOf(std::string_view beginning) const;
  // All that matches begins with the query as it was given: no walk is needed to find where it is.
  bool IsLiteral() const { return table_ == nullptr && errors_ == 0; }
  Extent extent() const { return extent_; }
  unsigned errors() const { return errors_; }
  bool is_first_letter_fallible() const { return (fallible_at_first_ & 1) != 0; }

 private:
  static constexpr unsigned kWindow = 16;

  // The letters of which one must come next; those beyond `count` mean nothing.
  struct Expected {
    bool any = false;  // every letter will do
    unsigned count = 0;
    char32_t letters[kWindow];
  };

  // Whether what was read matches the whole query.
  bool IsAtEnd(const State& state) const {
    const size_t left = size_ - state.base;
    return left < kWindow && state.reached[errors_] >> left != 0;
  }
  // The positions at which an error is allowed.
  unsigned Fallible(const State& state) const { return state.base == 0 ? fallible_at_first_ : ~0u; }
  bool Leads(uint8_t byte, State* state) const;
  bool TakeCharacter(char32_t character, State* state) const;
  bool TakeLetter(char32_t letter, State* state) const;
  bool Advance(char32_t letter, bool is_separator, State* state) const;
  bool Fits(char32_t letter, bool is_separator, size_t position) const {
    return letter == letters_[position] || (is_separator && letters_[position] == ' ');
  }
  // Whether the query may omit a separator before this position.
  bool MayOmit(char32_t separator, size_t position) const;
  Expected ExpectedOf(const State& state) const;

  const FoldTable* table_;
  Extent extent_;
  unsigned errors_;
  const Separators* separators_;  // null with Marks::kExact
  unsigned fallible_at_first_;
  size_t size_ = 0;                // letters of the query
  std::vector<char32_t> letters_;  // followed by two zeros
};

}  // namespace trifecta::storage
