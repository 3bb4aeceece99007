// Removes from the result of a search what its client must not see. The writers of all search
// routes get only what this leaves.
#pragma once

#include <vector>

#include "daemon/api/search/search_request.h"
#include "daemon/coordinator/requests.h"
#include "storage/record/veil.h"

namespace trifecta::daemon {

// Adds the clauses that keep a search from depending on a hidden path in items of earlier fields.
// `clauses` has all others of the search.
void AddVeilClauses(const SearchRequest& request, std::vector<storage::Clause>* clauses);

void DrawVeil(const Veil& veil, SearchResult* result);

}  // namespace trifecta::daemon
