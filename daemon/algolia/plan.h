// From a query to its plan: the part that depends on the collection.
#pragma once

#include "daemon/algolia/request.h"

namespace trifecta::daemon::algolia {

// May be repeated with another scope. kWrongCollectionType: it needs items.
Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope);
// The clauses of a token's query, for the routes that list records. One that `deletes` them is as
// cautious as a secured key.
Result<std::vector<storage::Clause>> FiltersOf(const Query& query, const Scope& scope,
                                               bool deletes);
// Fails if an empty, unfiltered search shows that no record has the first number of its sort. The
// result is not redacted yet.
Status CheckIsSorted(const SearchResult& result);

}  // namespace trifecta::daemon::algolia
