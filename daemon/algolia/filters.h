// From Algolia's forms of filter to the clauses of a search. A filter that they cannot express is
// kInvalidArgument.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "net/json.h"
#include "storage/base/status.h"
#include "storage/search/clause.h"

namespace trifecta::daemon::algolia {

// The attribute that stands for the tags without a name.
inline constexpr std::string_view kTagsAttribute = "_tags";

// An item must have one of the tags, or else must lack one tag or id.
struct Clause {
  storage::Clause::Kind kind = storage::Clause::kAnyTag;
  std::set<std::string> strings{};
};
using Clauses = std::vector<Clause>;

// `filters`: an expression such as (vendor:acme OR vendor:"Big Co") AND NOT sale.
Status ParseFilterExpression(std::string_view text, Clauses* clauses);

enum class FilterList { kFacets, kTags };
// `facetFilters` or `tagFilters`: a list whose inner lists mean OR, its JSON text, or one filter.
Status ParseFilterList(const net::JsonValue& list, FilterList kind, Clauses* clauses);

// Omits the clauses that others imply, and checks the limits.
Result<std::vector<storage::Clause>> SimplifyClauses(Clauses clauses);

// `optionalFilters`. These rule nothing out, so whatever is not a tag is skipped.
std::vector<storage::Clause> BoostsOf(const net::JsonValue& list);

}  // namespace trifecta::daemon::algolia
