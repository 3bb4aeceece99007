// A weight rounds the criteria of customRanking, so a later one may decide between items that an
// earlier one tells apart. This orders equally good matches by the criteria themselves. Pure.
#pragma once

#include "daemon/algolia/request.h"
#include "daemon/coordinator/requests.h"

namespace trifecta::daemon::algolia {

// Returns false if a match beyond the page might belong among the hits. It has then raised
// Query::lookahead for another search.
bool OrderTies(Query* query, SearchResult* result);

}  // namespace trifecta::daemon::algolia
