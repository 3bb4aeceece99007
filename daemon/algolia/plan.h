// From a query to its plan: the part that depends on the collection, and on the cluster's protocol.
#pragma once

#include "daemon/algolia/request.h"

namespace trifecta::daemon::algolia {

// May be repeated with another scope. kWrongCollectionType: it needs items.
Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope);
// The clauses of a token's query, for the routes that list records.
Result<std::vector<storage::Clause>> FiltersOf(const Query& query, const Scope& scope);
// Fails if an empty, unfiltered search shows that no record has the first number of its sort. The
// result is not redacted yet.
Status CheckIsSorted(const SearchResult& result);

// net::CheckIndexSpelling for this collection.
Status CheckSpellingIn(const Scope& scope, std::string_view index);

// Leaves out the items that have failed, or whose tags are stale. They may lack a tag that their
// record has, and would pass its negation.
void RequireDerivedItems(const Schema& schema, std::vector<storage::Clause>* clauses);

}  // namespace trifecta::daemon::algolia
