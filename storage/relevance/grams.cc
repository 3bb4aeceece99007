#include "storage/relevance/grams.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "storage/base/word.h"
#include "storage/match/fold_table.h"
#include "storage/relevance/grade.h"

namespace trifecta::storage {

void AppendGrams(const QueryWord& term, std::vector<QueryWord>* grams) {
  constexpr char32_t kEndOfAlphabets = 0x2000, kFirstKana = 0x3005, kFirstHan = 0x3400;
  if (!term.unspaced && CountCharacters(term.letters) <= kGramLetters) return;
  const size_t first = grams->size();
  const auto add = [&](std::string_view from, unsigned letters) {
    const std::string_view gram = ShardRoot(from, letters);
    const std::span known = std::span(*grams).subspan(first);
    if (!gram.empty() && known.size() < kGramsMax &&
        std::ranges::count(known, gram, &QueryWord::letters) == 0)
      grams->push_back({.letters = std::string(gram), .unspaced = term.unspaced});
  };
  if (!term.unspaced) add(term.letters, 2);
  for (std::string_view rest = term.letters; !rest.empty();) {
    const std::string_view from = rest;
    const char32_t letter = TakeCharacter(&rest);
    const bool is_alphabet = !term.unspaced || letter < kEndOfAlphabets;
    add(from, is_alphabet ? kGramLetters : 2);
    if (!is_alphabet && (letter < kFirstKana || letter >= kFirstHan)) add(from, 1);
  }
  if (grams->size() == first + 1) grams->pop_back();
}

unsigned PartialCost(std::span<const QueryWord> grams, size_t found) {
  const size_t all = grams.size();
  if (10 * found < 3 * all || (!grams[0].unspaced && found < std::min<size_t>(3, all - 1)))
    return kMissingCost;
  return std::max(kPartialCostMin, kMissingCost - static_cast<unsigned>(kCostUnit * found / all));
}

}  // namespace trifecta::storage
