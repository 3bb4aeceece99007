// The rows of a segment part that have pieces of a term: enough of its grams for a partial match
// (storage/relevance/grams.h), or a word in common with it (storage/relevance/strength.h).
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "storage/scan/word_finder.h"

namespace trifecta::storage {

// One search.
class TermPieces {
 public:
  // All outlive it.
  TermPieces(const RelevanceQuery* query, const ReadingGroup* term, PartRows* rows,
             WordFinder* finder);

  // Those of `rows` whose partial match has this cost. The term has a partial reading.
  Rows WithCost(unsigned cost, const Rows& rows);
  // At least the rows that share a word with the term.
  Rows Sharing();

 private:
  using ByCost = std::array<Rows, kMissingCost - kPartialCostMin>;

  ByCost Count(const Rows& rows);
  Rows OfGram(const std::string& letters, bool begins_part);

  const QueryWord& term_;
  std::span<const QueryWord> grams_;
  PartRows& rows_;
  RowArena& arena_;
  WordFinder& finder_;
  std::vector<Rows> of_grams_;
  const CachedRows* counted_ = nullptr;  // for all rows
  std::optional<Rows> sharing_;
};

}  // namespace trifecta::storage
