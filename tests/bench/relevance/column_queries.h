// A catalog with several columns, and queries for its authors and its other details.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/bench/relevance/judged_queries.h"

namespace trifecta::bench {

struct ColumnRecord {
  std::string title, author;
  std::vector<std::string> others;  // by ColumnCatalog::others; may be empty strings
  uint64_t weight = 0;
};

// The id of a record is its position.
struct ColumnCatalog {
  std::vector<std::string> others;  // the names of the further columns
  std::vector<ColumnRecord> records;
};

// At most `count` queries of each kind. The seed is fixed. A surname is the last word of the first
// author, and a misspelling swaps, drops, doubles or changes one letter after the first.
//
//   surname          a misspelled surname, drawn uniformly; any record of such an author is right
//   long_surname     those of them whose surname has at least six letters
//   begun            a first name, and two letters of the surname
//   both, both_typo  a surname, misspelled for the second, and up to three words of the title
//   title            a word of five titles, and of other columns in five other records; a record
//                    with the word in its title is right
//   prose            a misspelled word of a column of more than 64 bytes, which few records have
JudgedQueries GenerateColumnQueries(const ColumnCatalog& catalog, size_t count);

// What users type, letter by letter: titles, authors, both, and words of other columns. A fifth of
// the texts is misspelled. No query occurs twice, so that no cached page serves it.
std::vector<std::string> ColumnKeystrokes(const ColumnCatalog& catalog, size_t count);

}  // namespace trifecta::bench
