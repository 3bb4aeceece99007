// When a search by relevance tests some rows for a term, instead of uniting the term's postings
// over all rows. Results do not depend on it, so tests lower these numbers to reach each method.
#pragma once

#include <cstdint>

namespace trifecta::storage {

struct LazyPolicy {
  // The cache holds the unions of a smaller part, and a cached union is the quickest method.
  uint32_t part_rows_min = 500'000;
  // So many postings are united sooner than any other method begins.
  uint32_t few_postings = 256;
  // A sieve reads so many postings in the time of one word record, which comes from memory.
  uint32_t postings_per_record = 128;
};

}  // namespace trifecta::storage
