// From Algolia's three forms of filter to the `tag` parameters of a search, which mean OR within a
// name and AND between names. Every other filter is kInvalidArgument.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "net/json.h"
#include "storage/base/status.h"

namespace trifecta::daemon::algolia {

// An item must have a tag of each clause.
using Clause = std::set<std::string>;
using Clauses = std::vector<Clause>;

// `filters`: an expression such as (vendor:acme OR vendor:"Big Co") AND sale.
Status ParseFilterExpression(std::string_view text, Clauses* clauses);

enum class FilterList { kFacets, kTags };
// `facetFilters` or `tagFilters`: a list whose inner lists mean OR, its JSON text, or one filter.
Status ParseFilterList(const net::JsonValue& list, FilterList kind, Clauses* clauses);

Result<std::vector<std::string>> TagsOfClauses(Clauses clauses);

}  // namespace trifecta::daemon::algolia
