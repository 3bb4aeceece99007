#include "storage/match/fold_table.h"

#include <algorithm>

#include "storage/base/byte_masks.h"
#include "storage/base/coding.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

#include "storage/match/fold_table.inc"

constexpr char32_t kCharacters = 0x110000;

// Korean syllables are a first consonant, a vowel and perhaps a last consonant, in this order.
constexpr char32_t kFirstSyllable = 0xac00, kLastSyllable = 0xd7a3;
constexpr unsigned kVowels = 21, kLastConsonants = 28;

char32_t FirstConsonant(char32_t syllable) {
  return 0x1100 + (syllable - kFirstSyllable) / (kVowels * kLastConsonants);
}

}  // namespace

char32_t TakeCharacter(std::string_view* text) {
  const auto lead = static_cast<uint8_t>(text->front());
  const size_t length = lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  char32_t character = length == 1 ? lead : lead & (0x7fu >> length);
  for (size_t i = 1; i < length && i < text->size(); ++i) {
    character = character << 6 | (static_cast<uint8_t>((*text)[i]) & 0x3f);
  }
  text->remove_prefix(std::min(length, text->size()));
  return character;
}

const FoldTable& FoldTable::CaseAndMarks() {
  static const FoldTable table = [] {
    FoldTable with_marks(kCaseRuns, false);
    for (char32_t character = 0x80; character <= 0xffff; ++character) {
      const std::span<const char32_t> letters = Full().LettersOf(&character);
      if (letters.size() == 1 && IsMark(letters[0])) with_marks.Put(character, letters);
    }
    return with_marks;
  }();
  return table;
}

const FoldTable& FoldTable::Full() {
  static const FoldTable table(kFullRuns, true);
  return table;
}

// The runs are as fold_table.py describes them.
FoldTable::FoldTable(std::span<const unsigned char> runs, bool splits_syllables)
    : splits_syllables_(splits_syllables), block_of_(kCharacters >> kBlockBits), blocks_(1) {
  Decoder bytes({reinterpret_cast<const char*>(runs.data()), runs.size()});
  char32_t character = 0;
  while (!bytes.empty()) {
    character += static_cast<char32_t>(bytes.Varint());
    const uint64_t shape = bytes.Varint();
    const char32_t step = (shape & 2) != 0 ? 2 : 1;
    const bool moves = (shape & 1) != 0;
    std::vector<char32_t> letters;
    for (std::string_view text = bytes.LengthPrefixed(); !text.empty();) {
      letters.push_back(TakeCharacter(&text));
    }
    for (uint64_t left = shape / 4 + 1; left > 0; --left) {
      Put(character, letters);
      if (moves) letters[0] += step;
      character += left > 1 ? step : 1;
    }
  }
}

void FoldTable::Put(char32_t character, std::span<const char32_t> letters) {
  uint16_t& number = block_of_[character >> kBlockBits];
  if (number == 0) {
    number = static_cast<uint16_t>(blocks_.size());
    blocks_.emplace_back();
  }
  Block& block = blocks_[number];
  const size_t place = character % (1u << kBlockBits);
  block.places[place] = {static_cast<uint16_t>(letters_.size()),
                         static_cast<uint16_t>(letters.size())};
  block.firsts |= letters.empty() ? kNothing : BitOf(letters[0]);
  if (letters.empty()) {
    block.nothings |= uint64_t{1} << place;
  } else {
    block.first_letters[place] = static_cast<uint8_t>(letters[0]);
  }
  std::string utf8;
  AppendLetter(character, &utf8);
  if (const auto byte = static_cast<uint8_t>(utf8[0]); byte >= 0xc0) {
    const uint64_t bit = uint64_t{1} << (byte - 0xc0);
    if (letters.empty()) {
      first_of_nothing_ |= bit;
    } else if (letters[0] < 0x80) {
      first_bytes_[letters[0]] |= bit;
    }
  }
  letters_.insert(letters_.end(), letters.begin(), letters.end());
}

// `character` itself where that does not change.
std::span<const char32_t> FoldTable::LettersOf(const char32_t* character) const {
  if (*character >= kCharacters) return {character, 1};
  const Block& block = blocks_[block_of_[*character >> kBlockBits]];
  const Place place = block.places[*character % (1u << kBlockBits)];
  if (place.count == kSame) return {character, 1};
  return {letters_.data() + place.begin, place.count};
}

Letters FoldTable::FoldBeyondAscii(char32_t character) const {
  Letters letters;
  if (!splits_syllables_ || character < kFirstSyllable || character > kLastSyllable) {
    letters.Add(LettersOf(&character));
    return letters;
  }
  const char32_t syllable = character - kFirstSyllable;
  const char32_t parts[] = {FirstConsonant(character),
                            0x1161 + syllable / kLastConsonants % kVowels,
                            0x11a7 + syllable % kLastConsonants};
  for (const char32_t& part : parts) {
    if (part != 0x11a7) letters.Add(LettersOf(&part));  // which stands for no last consonant
  }
  return letters;
}

bool FoldTable::MayBegin(uint32_t block, char32_t letter) const {
  if (block == letter >> kBlockBits) return true;
  if (block >= block_of_.size()) return false;
  const char32_t first = block << kBlockBits, last = first + (1u << kBlockBits) - 1;
  if (splits_syllables_ && last >= kFirstSyllable && first <= kLastSyllable) {
    // 588 syllables have the same first consonant, so a block has two at most.
    const char32_t from = FirstConsonant(std::max(first, kFirstSyllable));
    const char32_t to = FirstConsonant(std::min(last, kLastSyllable));
    if (LettersOf(&from)[0] == letter || LettersOf(&to)[0] == letter) return true;
  }
  const uint16_t number = block_of_[block];
  return number != 0 && (blocks_[number].firsts & (kNothing | BitOf(letter))) != 0;
}

uint64_t FoldTable::LastBytes(uint32_t block, char32_t letter) const {
  const char32_t first = block << kBlockBits, last = first + (1u << kBlockBits) - 1;
  if (splits_syllables_ && last >= kFirstSyllable && first <= kLastSyllable) return ~uint64_t{0};
  const uint16_t number = block < block_of_.size() ? block_of_[block] : uint16_t{0};
  uint64_t bytes = block == letter >> kBlockBits ? uint64_t{1} << letter % 64 : 0;
  if (number == 0) return bytes;
  const Block& found = blocks_[number];
  bytes |= found.nothings;
  for (size_t i = 0; i < sizeof found.first_letters; i += kMaskBytes) {
    const uint64_t some = MaskOfEqual(found.first_letters + i, static_cast<uint8_t>(letter));
    bytes |= some << i;
  }
  return bytes;
}

std::string Fold(std::string_view word) {
  const FoldTable& table = FoldTable::Full();
  std::string folded;
  while (!word.empty()) {
    for (const char32_t letter : table.Fold(TakeCharacter(&word))) AppendLetter(letter, &folded);
  }
  return folded;
}

}  // namespace trifecta::storage
