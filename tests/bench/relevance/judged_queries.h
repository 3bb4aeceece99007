// Queries whose right results are known, and their generation from a catalog.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/items/item_set.h"

namespace trifecta::bench {

// Items are drawn uniformly for the kinds that end in "_u", otherwise by weight.
inline constexpr std::array<std::string_view, 11> kQueryKinds = {
    "keys",  "keys_u", "keys_mid", "exact", "exact_u", "misspelt",
    "first", "joined", "split",    "extra", "plural"};
// The kind of real queries, whose results people have graded.
inline constexpr std::string_view kGradedKind = "graded";

using Grades = std::map<std::string, double>;  // by item id; 1 for an acceptable item

struct JudgedQuery {
  std::string kind, text;
  Grades grades;
  std::string wanted = {};  // the text of an item with the best grade, for listing misses
};
using JudgedQueries = std::vector<JudgedQuery>;

using Misspellings = std::map<std::string, std::vector<std::string>>;  // by the right word

// Derives `count` queries of each kind from names, or fewer if hardly any name suits the kind. A
// name is a text up to its first " - ", " (" or ": ", if that has at most 8 words and folds to
// ASCII. Every item of that name is acceptable. The seed is fixed.
JudgedQueries GenerateQueries(const Items& items, const Misspellings& misspellings, size_t count);

// A few hundred items of a catalog, and single words to search them for. Any item with the word, or
// with its singular or plural, is acceptable. The kinds of queries are these:
//
//   present, absent  the last word of a name of the whole catalog, which is mostly a noun
//   word             a misspelling of a word of the sample
//   half             the same up to the letter after its first wrong one, but at least 4 letters
struct CatalogSample {
  Items items;
  JudgedQueries queries;
};
// At most `count` queries of each kind. The seed is fixed.
CatalogSample SampleCatalog(const Items& items, const Misspellings& misspellings, size_t count);

}  // namespace trifecta::bench
