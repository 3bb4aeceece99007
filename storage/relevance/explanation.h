// Why an item has its place among the results of a search by relevance.
#pragma once

#include <string_view>
#include <vector>

#include "storage/relevance/grade.h"
#include "storage/relevance/relevance_options.h"

namespace trifecta::storage {

// The views point into the query and the item. Costs are in eighths.
struct Explanation {
  struct Term {
    std::string_view typed, match, found;  // `found` is empty if the term is missing
    unsigned cost;
    bool in_details = false;
    std::string_view field{};  // the name of that detail
  };
  std::vector<Term> terms;
  unsigned cost = 0;
  Factors factors = 0;
  bool equal = false;
  Strength strength = Strength::kClose;
};

}  // namespace trifecta::storage
