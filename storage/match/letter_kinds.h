// The folded letters of a text, and their roles in tokenization.
//
// DO NOT CHANGE: indexes on disk depend on them, and replicas must agree on them.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "storage/base/word.h"
#include "storage/match/fold_table.h"

namespace trifecta::storage {

enum class LetterKind : uint8_t {
  kSpace,
  kPunctuation,
  kApostrophe,
  kLetter,    // or digit
  kSuffix,    // + and #, as in C++ and C#
  kUnspaced,  // a letter of a script without spaces, or an emoji
  kNothing,   // a character that folding removes
};

struct LetterRange {
  char32_t first, last;
  LetterKind kind;
};

// Of folded letters beyond ASCII, in order. All others are kLetter.
inline constexpr auto kLetterRanges = [] {
  using enum LetterKind;
  return std::to_array<LetterRange>({
      {0x80, 0xbf, kPunctuation},      // Latin-1 signs
      {0xd7, 0xd7, kPunctuation},      // multiplication
      {0xf7, 0xf7, kPunctuation},      // division
      {0x55a, 0x55f, kPunctuation},    // Armenian
      {0x589, 0x58a, kPunctuation},    //
      {0x60c, 0x60d, kPunctuation},    // Arabic
      {0x61b, 0x61f, kPunctuation},    //
      {0x66a, 0x66d, kPunctuation},    //
      {0x6d4, 0x6d4, kPunctuation},    //
      {0x964, 0x965, kPunctuation},    // dandas
      {0xe00, 0xeff, kUnspaced},       // Thai, Lao
      {0xf04, 0xf14, kPunctuation},    // Tibetan
      {0x1000, 0x109f, kUnspaced},     // Myanmar
      {0x1360, 0x1368, kSpace},        // Ethiopic
      {0x1680, 0x1680, kSpace},        // Ogham
      {0x1780, 0x17ff, kUnspaced},     // Khmer
      {0x2000, 0x200a, kSpace},        //
      {0x200b, 0x25ff, kPunctuation},  // and currencies, arrows, mathematics, shapes
      {0x2600, 0x27bf, kUnspaced},     // emoji
      {0x27c0, 0x2bff, kPunctuation},  // arrows, mathematics
      {0x2e00, 0x2e7f, kPunctuation},  //
      {0x2e80, 0x2fdf, kUnspaced},     // Han radicals
      {0x3000, 0x3004, kSpace},        // ideographic space, comma and full stop
      {0x3005, 0x3007, kUnspaced},     // iteration marks, zero
      {0x3008, 0x303f, kPunctuation},  // brackets
      {0x3040, 0x312f, kUnspaced},     // kana, Bopomofo
      {0x31a0, 0x31ff, kUnspaced},     //
      {0x3400, 0x9fff, kUnspaced},     // Han
      {0xf900, 0xfaff, kUnspaced},     //
      {0xfe10, 0xfe6f, kPunctuation},  //
      {0x1f000, 0x1faff, kUnspaced},   // emoji
      {0x20000, 0x3ffff, kUnspaced},   // Han
  });
}();

constexpr bool IsAsciiDigit(char32_t letter) { return letter >= '0' && letter <= '9'; }

inline bool IsAscii(std::string_view text) {
  return std::ranges::all_of(text, [](char byte) { return static_cast<uint8_t>(byte) < 0x80; });
}

inline constexpr auto kAsciiKinds = [] {
  using enum LetterKind;
  std::array<LetterKind, 0x80> kinds{};
  for (char32_t letter = 0; letter < kinds.size(); ++letter) {
    const bool is_letter = (letter >= 'a' && letter <= 'z') || IsAsciiDigit(letter);
    kinds[letter] = is_letter ? kLetter : letter <= ' ' ? kSpace : kPunctuation;
  }
  kinds['+'] = kinds['#'] = kSuffix;
  kinds['\''] = kApostrophe;
  return kinds;
}();

inline LetterKind KindOfLetter(char32_t letter) {
  using enum LetterKind;
  if (letter < kAsciiKinds.size()) return kAsciiKinds[letter];
  const auto* const range = std::ranges::lower_bound(kLetterRanges, letter, {}, &LetterRange::last);
  return range != kLetterRanges.end() && range->first <= letter ? range->kind : kLetter;
}

// Calls `visit(letter, kind, begin, end)` for each folded letter, with the bytes of its character.
// Text that is not valid UTF-8 ends at its first byte beyond ASCII.
template <typename Visit>
void VisitLetters(std::string_view text, Visit visit) {
  bool is_validated = false;
  for (size_t begin = 0; begin < text.size();) {
    if (const auto byte = static_cast<uint8_t>(text[begin]); byte < 0x80) [[likely]] {
      const char32_t letter = FoldTable::FoldAscii(byte);
      visit(letter, kAsciiKinds[letter], begin, begin + 1);
      ++begin;
      continue;
    }
    std::string_view rest = text.substr(begin);
    if (!std::exchange(is_validated, true) && !IsValidUtf8(rest)) return;
    const Letters letters = FoldTable::Full().Fold(TakeCharacter(&rest));
    const size_t end = text.size() - rest.size();
    if (letters.empty()) visit(0, LetterKind::kNothing, begin, end);
    for (const char32_t letter : letters) visit(letter, KindOfLetter(letter), begin, end);
    begin = end;
  }
}

inline constexpr size_t kLetterBytesMax = 4;

// Writes the letter as UTF-8, and returns its length.
inline size_t WriteLetter(char32_t letter, char* to) {
  if (letter < 0x80) [[likely]] {
    *to = static_cast<char>(letter);
    return 1;
  }
  const size_t following = letter < 0x800 ? 1 : letter < 0x10000 ? 2 : 3;
  *to++ = static_cast<char>(0xff80 >> following | letter >> 6 * following);
  for (size_t i = following; i > 0; --i) {
    *to++ = static_cast<char>(0x80 | (letter >> 6 * (i - 1) & 0x3f));
  }
  return following + 1;
}

inline void AppendLetter(char32_t letter, std::string* to) {
  std::array<char, kLetterBytesMax> bytes{};
  to->append(bytes.data(), WriteLetter(letter, bytes.data()));
}

// A + or # that does not follow a part is punctuation.
inline LetterKind KindAfter(LetterKind previous, LetterKind kind) {
  using enum LetterKind;
  return kind == kSuffix && previous != kLetter && previous != kSuffix ? kPunctuation : kind;
}

// Of folded letters; at least one.
inline bool BeginsUnspaced(std::string_view letters) {
  return KindOfLetter(TakeCharacter(&letters)) == LetterKind::kUnspaced;
}

}  // namespace trifecta::storage
