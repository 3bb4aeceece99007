// Lists the ways to read a query. docs/reference/ranking.md, "Costs", has an example of each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/reading.h"
#include "storage/relevance/relevance_options.h"

namespace trifecta::storage {

struct QueryReadings {
  size_t terms = 0;
  // See RelevanceQuery::FactorFor and IsOptional. Past the terms if there is none.
  size_t long_term = 0, optional_term = SIZE_MAX;
  bool is_code = false;           // as CMC-003 is: it has a digit and several terms, but no space
  std::vector<QueryWord> words;   // the terms, then the other words of readings
  std::vector<Reading> readings;  // in no order
};

// Synonyms that do not fit the text are ignored.
QueryReadings ReadingsOf(std::string_view text, const RelevanceOptions& options);

}  // namespace trifecta::storage
