// How many hits a search has on all its pages.
//
// They are the matches that facets count (storage/query/match_counts.h), or their groups, and the
// pinned items. Costlier matches only fill the first page of a drop-down.
#pragma once

#include <cstdint>

#include "daemon/algolia/request.h"
#include "daemon/collections/requests.h"

namespace trifecta::daemon::algolia {

// `result` has passed DistinctPage::Collect.
HitTotal TotalOf(const Query& query, const SearchResult& result);

}  // namespace trifecta::daemon::algolia
