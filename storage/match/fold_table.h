// What each character becomes when words are compared without regard to case, or to case and
// accents: `fold=true` of a search.
//
// Made from Unicode's data by fold_table.py, which has the rules and their reasons, and frozen:
// what a search finds must not depend on a library's Unicode version. 30 KB in the program; 200 KB
// once it is used, so that a character takes two loads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta::storage {

// The letters that one character becomes: none (an accent of its own), one or several (ß: ss).
class Letters {
 public:
  static constexpr size_t kMost = 8;  // 7 at most are needed

  Letters() = default;
  explicit Letters(char32_t letter) : size_(1) { letters_[0] = letter; }
  void Add(std::span<const char32_t> letters) {
    for (const char32_t letter : letters) letters_[size_++] = letter;
  }
  const char32_t* begin() const { return letters_; }
  const char32_t* end() const { return letters_ + size_; }
  bool empty() const { return size_ == 0; }

 private:
  char32_t letters_[kMost];
  size_t size_ = 0;
};

// Immutable, any thread.
class FoldTable {
 public:
  // Capitals become small letters, and Unicode's spaces, dashes and apostrophes become those of
  // ASCII.
  static const FoldTable& CaseAndMarks();
  // Accents go, too, and what people type alike becomes alike.
  static const FoldTable& Full();

  Letters Fold(char32_t character) const {
    return character < 0x80 ? Letters(FoldAscii(character)) : FoldBeyondAscii(character);
  }
  // All tables change only the capitals of these.
  static char32_t FoldAscii(char32_t character) {
    const bool capital = character >= 'A' && character <= 'Z';
    return capital ? character + ('a' - 'A') : character;
  }

  // Characters come in blocks of 64, which share all but the last byte in UTF-8.
  static constexpr unsigned kBlockBits = 6;
  // False: no character of the block becomes letters that begin with `letter`, or nothing.
  bool MayBegin(uint32_t block, char32_t letter) const;
  // Which of the bytes 0x80 to 0xbf end such a character of the block, a bit each; perhaps some
  // more.
  uint64_t LastBytes(uint32_t block, char32_t letter) const;
  // Which of the bytes 0xc0 to 0xff begin a character that becomes letters that begin with
  // `letter`, which is ASCII, or nothing.
  uint64_t FirstBytes(char32_t letter) const { return first_bytes_[letter] | first_of_nothing_; }

 private:
  // A run of letters_; `count` is kSame where the character stays as it is.
  static constexpr uint16_t kSame = UINT16_MAX;
  struct Place {
    uint16_t begin = 0;
    uint16_t count = kSame;
  };
  struct Block {
    Place places[1u << kBlockBits];
    uint64_t firsts = 0;    // a bit for each first letter (BitOf), and kNothing
    uint64_t nothings = 0;  // a bit for each place whose character becomes nothing
    // The lowest byte of each character's first letter, 0 where it stays as it is: LastBytes
    // compares them 16 at once.
    uint8_t first_letters[1u << kBlockBits] = {};
  };
  static constexpr uint64_t kNothing = 1;
  static uint64_t BitOf(char32_t letter) { return uint64_t{2} << letter % 63; }

  FoldTable(std::span<const unsigned char> runs, bool splits_syllables);
  void Put(char32_t character, std::span<const char32_t> letters);
  Letters FoldBeyondAscii(char32_t character) const;
  std::span<const char32_t> LettersOf(const char32_t* character) const;

  const bool splits_syllables_;     // Korean ones, into their letters
  std::vector<uint16_t> block_of_;  // by the character's upper bits; 0: none of the block changes
  std::vector<Block> blocks_;
  std::vector<char32_t> letters_;
  uint64_t first_bytes_[0x80] = {}, first_of_nothing_ = 0;
};

// Whether a folded letter is a space, a hyphen or an apostrophe.
inline bool IsMark(char32_t letter) { return letter == ' ' || letter == '-' || letter == '\''; }

// The next character of valid UTF-8; takes it away from `text`, which is not empty.
char32_t TakeCharacter(std::string_view* text);

// The word as it is compared where neither case nor accents matter: at most 6 times as long.
std::string Fold(std::string_view word);

}  // namespace trifecta::storage
