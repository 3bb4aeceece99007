// How many hits a search has on all its pages.
//
// They are the matches that facets count (storage/query/match_counts.h), and the pinned items.
// Costlier matches only fill the first page.
#pragma once

#include <cstdint>

#include "daemon/algolia/request.h"
#include "daemon/coordinator/requests.h"

namespace trifecta::daemon::algolia {

// `counted` is CountedResultsOf the page before Distinct::Collect, and `result` is after that.
HitTotal TotalOf(const Query& query, const SearchResult& result, size_t counted);

}  // namespace trifecta::daemon::algolia
