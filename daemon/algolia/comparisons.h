// From the comparisons among Algolia's filters, such as price>=10, to the clauses of a search. What
// they mean depends on whether the collection has the name as a number, a facet or both.
#pragma once

#include <vector>

#include "daemon/algolia/filters.h"
#include "daemon/api/search/visibility.h"

namespace trifecta::daemon::algolia {

// Removes the comparisons from `clauses`, and returns them.
Clauses TakeComparisons(Clauses* clauses);

// Fails if the collection has neither a number nor a facet of one of their names.
//
// `viewer` is null for comparisons that decide access or a deletion. Those admit an item only by a
// value that it is known to have, and an exact tag only by its spelling.
Result<std::vector<storage::Clause>> ResolveComparisons(Clauses comparisons, const Scope& scope,
                                                        const Visibility* viewer);

}  // namespace trifecta::daemon::algolia
