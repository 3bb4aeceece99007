#include "storage/relevance/accents.h"

#include <algorithm>

#include "storage/base/nfc.h"
#include "storage/match/fold_table.h"
#include "storage/match/graphemes.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {

std::u32string AccentsIn(std::string_view text, size_t begin, size_t end) {
  // Beyond, folding evens out widths, kana and syllables, which nobody types to tell words apart.
  constexpr char32_t kEndOfAlphabets = 0x2000;
  std::u32string accents;
  if (IsAscii(text.substr(begin, end + 1 - begin))) return accents;
  while (!IsGraphemeBoundary(text, end)) ++end;
  const std::string composed = InNfc(std::string(text.substr(begin, end - begin)));
  for (std::string_view rest = composed; !rest.empty();) {
    const char32_t character = TakeCharacter(&rest);
    const Letters small = FoldTable::CaseAndMarks().Fold(character);
    if (character < kEndOfAlphabets &&
        !std::ranges::equal(small, FoldTable::Full().Fold(character)))
      accents.append(small.begin(), small.end());
  }
  return accents;
}

}  // namespace trifecta::storage
