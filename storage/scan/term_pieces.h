// Finds the rows of a segment part that have pieces of a term: enough of its grams for a partial
// match (storage/relevance/grams.h), or a word in common with it (storage/relevance/strength.h).
//
// The posting lists of grams are long, so they are read in place and never copied into the cache.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/scan/word_finder.h"

namespace trifecta::storage {

// An object serves one term of one search, on one thread.
class TermPieces {
 public:
  // All arguments must outlive this object.
  TermPieces(const RelevanceQuery* query, const ReadingGroup* term, PartRows* rows,
             WordFinder* finder);

  // Returns exactly those of `rows` whose partial match has this cost. The term must have a partial
  // reading.
  Rows WithCost(unsigned cost, const Rows& rows);
  // Returns a superset of the rows that share a word with the term.
  Rows Sharing();

 private:
  using ByCost = std::array<std::vector<RowBlock>, kMissingCost - kPartialCostMin>;

  // Returns the rows with a part that begins with `letters`.
  Rows Beginning(const std::string& letters);
  // Returns the lists of those `triples` that the part has.
  PostingLists ListsOf(std::span<const std::string> triples);
  // Returns the rows that have all `triples`, of which there is at least one.
  Rows WithAll(std::span<const std::string> triples);
  // Groups those of `rows` that match partially by their cost.
  ByCost Count(const Rows& rows);

  const QueryWord& term_;
  PartRows& rows_;
  RowArena& arena_;
  WordFinder& finder_;
  std::span<const QueryWord> grams_;
  std::vector<std::string> triples_;  // the grams that need not begin a part
  bool needs_all_triples_ = false;
  std::vector<Rows> of_beginnings_;  // of the other grams; Count looks these two up once
  PostingLists of_triples_;
  size_t counted_blocks_ = 0;            // in sets of some rows
  const CachedRows* counted_ = nullptr;  // for all rows
  std::optional<Rows> sharing_;
};

}  // namespace trifecta::storage
