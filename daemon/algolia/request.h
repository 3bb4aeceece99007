// From the body of a request of Algolia's clients to searches. Errors are kInvalidArgument.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/attributes.h"
#include "daemon/api/search_request.h"
#include "storage/base/status.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchQueriesMax = 16;
// That a token's pages cover, and that a page of a browse has.
inline constexpr size_t kHitsMax = 1'000;

struct HitTotal {
  uint64_t hits = 0;
  bool is_exact = true;  // otherwise a lower bound, or with `distinct` an estimate
};

struct Query {
  std::string index, text;  // as they were sent
  std::string collection;
  std::vector<std::string> given;  // the names of its parameters
  SearchRequest search;            // for all results up to the last hit
  size_t page = 0;
  size_t hits_per_page = 20;
  std::optional<size_t> offset, length;
  std::string cursor;  // of a browse
  Attributes retrieved{Attributes::kWhole}, highlighted{Attributes::kWhole};
  Attributes snippeted{Attributes::kNone};
  std::string pre_tag = "<em>", post_tag = "</em>", ellipsis = "…";
  bool advanced_syntax = false, exact_phrases = true, excluded_words = true;
  size_t hits_per_value = 0;            // `distinct`
  std::vector<storage::Clause> mapped;  // those of its clauses whose tags the fields must give
  std::vector<std::string> signed_negations;  // the tags that a secured key excludes
  std::string signed_index;                   // as a secured key spells it
  std::optional<Location> center;
  std::optional<uint32_t> radius;
  bool has_ranking_info = false;
  // These apply only if the collection and the cluster allow them.
  std::vector<storage::Clause> boosts;
  std::vector<std::string> facets;  // distinct
  size_t facet_values_max = 100;
  // A search for the values of one facet has these instead of hits.
  bool is_facet_search = false;
  std::string facet, facet_query;
  size_t facet_hits_max = 10;

  // CompileQuery sets these.
  bool has_whole_records = false;
  bool shows_only_records = false;        // see IsNativeIndex
  size_t reach = 0;                       // the number of hits that its pages cover
  std::vector<std::string> uncounted;     // facets that it must not show
  std::vector<std::string> hidden_words;  // which the search finds, but the result omits

  HitTotal total;  // once the search has its result

  size_t end_hit() const { return std::min<uint64_t>(search.format.limit, total.hits); }
  bool is_range() const { return offset || length; }
  size_t first_hit() const { return is_range() ? offset.value_or(0) : page * hits_per_page; }
  size_t hit_count() const { return length.value_or(hits_per_page); }
};

// {"requests":[{"indexName":"products","query":"dril"}]}
Result<std::vector<Query>> ParseBatch(std::string_view body);
// {"query":"dril"}, as a batch of one. With `facet`, it searches the values of that.
Result<std::vector<Query>> ParseSingle(std::string_view index, std::string_view body,
                                       std::string_view facet = {});

// Sets the net::kSearchDefaults among `settings` that the query has not given itself.
Status ApplyDefaults(const JsonValue& settings, Query* query);
// Adds those of a secured key, and what CompileQuery has to check of any key.
Status AddKeyFilters(const net::Grant& grant, Query* query);

// The storage::PrefixOfTag of a facet's tags.
std::string PrefixOfFacet(std::string_view facet);

}  // namespace trifecta::daemon::algolia
