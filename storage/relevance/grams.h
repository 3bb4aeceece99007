// A term matches partially if an item has enough of its grams, which are short runs of its letters.
//
// "schuhe" has the triples sch, chu, huh and uhe, and the pair "sc", which must begin a part.
// "Laufschuhe" has four of these five. Han and kana have pairs instead, and each Han character.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "storage/relevance/query_word.h"

namespace trifecta::storage {

// Of a whole query. A set of grams fits a word, and their count six bits.
inline constexpr size_t kGramsMax = 63;
inline constexpr size_t kGramLetters = 3;  // in scripts with spaces

// Appends the first kGramsMax distinct grams of a term, unless it is too short to match partially.
// The term is not among `grams`.
void AppendGrams(const QueryWord& term, std::vector<QueryWord>* grams);

// Whether a gram is found only at the beginning of a part. Without spaces, every letter begins one.
inline bool BeginsPart(std::span<const QueryWord> grams, size_t gram) {
  return gram == 0 || grams[gram].unspaced;
}

// The cost for an item that has `found` of the grams; kMissingCost if they are too few.
unsigned PartialCost(std::span<const QueryWord> grams, size_t found);

}  // namespace trifecta::storage
