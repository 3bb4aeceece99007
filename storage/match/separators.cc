#include "storage/match/separators.h"

#include "storage/match/letter_kinds.h"

namespace trifecta::storage {

const Separators& Separators::Get() {
  static const Separators kSeparators;
  return kSeparators;
}

Separators::Separators() {
  using enum LetterKind;
  for (char32_t character = ' '; character < kEnd; ++character) {
    const Letters letters = FoldTable::Full().Fold(character);
    const LetterKind kind = letters.empty() ? kNothing : KindOfLetter(*letters.begin());
    if (kind != kSpace && kind != kPunctuation && kind != kApostrophe) continue;
    blocks_[character >> FoldTable::kBlockBits] |= uint64_t{1} << character % 64;
    if (character < 0x80) continue;
    first_bytes_ |= uint64_t{1} << (character < 0x800     ? character >> 6
                                    : character < 0x10000 ? 0x20 + (character >> 12)
                                                          : 0x30);
  }
}

}  // namespace trifecta::storage
