// From the body of a request of Algolia's clients to searches. Errors are kInvalidArgument.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/attributes.h"
#include "daemon/algolia/filters.h"
#include "daemon/api/search/search_request.h"
#include "storage/base/status.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kBatchQueriesMax = 16;
// That a token's pages cover, and that a page of a browse has.
inline constexpr size_t kHitsMax = 1'000;

struct HitTotal {
  uint64_t hits = 0;
  bool is_exact = true;  // otherwise a lower bound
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
  std::vector<std::string> searched;        // `restrictSearchableAttributes`
  size_t hits_per_value = 0;                // `distinct`
  Clauses comparisons, signed_comparisons;  // which only the collection's fields can resolve
  std::string signed_index;                 // as a secured key spells it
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

  // If the request names a replica: its collection and its schema. `collection` is the primary
  // then.
  std::string replica;
  replication::SchemaPtr replica_schema;

  // CompileQuery sets these.
  replication::SchemaPtr schema = replication::Schema::None();
  std::vector<std::string> sort;           // see net::IndexSetting::Sort
  std::span<const std::string> criteria;   // see net::IndexSetting::Criteria
  bool sorts_by_ties = false;              // instead of by their rounded weight
  size_t reach = 0;                        // the number of hits that its pages cover
  std::span<const std::string> uncounted;  // facets that it must not show
  std::vector<std::string> hidden_words;   // which the search finds, but the result omits

  bool may_sort_by_ties = true;  // until that has failed
  size_t lookahead = 0;          // further matches to find: see OrderTies
  HitTotal total;                // once the search has its result

  size_t end_hit() const { return std::min<uint64_t>(search.format.limit, total.hits); }
  bool Shows(std::string_view word) const { return std::ranges::count(hidden_words, word) == 0; }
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
// Refuses what its text asks for, and no search can do.
Status CheckSyntax(const Query& query);
// Adds those of a secured key, and what CompileQuery has to check of any key.
Status AddKeyFilters(const net::Grant& grant, Query* query);
// Query::signed_index, if the request has spelled the name of the collection as `index`.
std::string SignedIndexOf(const net::Grant& grant, std::string_view collection,
                          std::string_view index);

// The storage::PrefixOfTag of a facet's tags.
std::string PrefixOfFacet(std::string_view facet);

}  // namespace trifecta::daemon::algolia
