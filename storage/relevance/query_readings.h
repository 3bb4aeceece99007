// Lists the ways to read a query. docs/search/relevance.md, "Costs", has an example of each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/language.h"
#include "storage/relevance/reading.h"
#include "storage/relevance/strength.h"

namespace trifecta::storage {

inline constexpr size_t kQuerySynonymsMax = 64;

// What the results and their order depend on, besides the text of the query and the item.
struct RelevanceOptions {
  // The terms from `first` up to `end` also match `text`.
  struct Synonym {
    size_t first, end;
    std::string text;
    unsigned cost = 0;  // up to kMissingCost, for a member that is half typed or mistyped
  };

  bool match_all = false;
  uint32_t half_life_seconds = 0;
  std::vector<Synonym> synonyms{};
  Language language{};
  bool puts_names_first = true;  // those that are the query; it follows from the clauses
  // Of a result. The tolerance `normal` begins with kWeak: see SearchPlan::StrengthAfter.
  Strength strength_min = Strength::kFaint;

  bool is_wide() const { return strength_min == Strength::kFaint; }
};

struct QueryReadings {
  size_t terms = 0;
  // See RelevanceQuery::FactorFor and IsOptional. Past the terms if there is none.
  size_t long_term = 0, optional_term = SIZE_MAX;
  std::vector<QueryWord> words;   // the terms, then the other words of readings
  std::vector<Reading> readings;  // in no order
};

// Synonyms that do not fit the text are ignored.
QueryReadings ReadingsOf(std::string_view text, const RelevanceOptions& options);

}  // namespace trifecta::storage
