// A weight rounds the criteria of customRanking, so a later one may decide between items that an
// earlier one tells apart. This orders equally good matches by the criteria themselves. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "daemon/algolia/request.h"
#include "daemon/collections/requests.h"

namespace trifecta::daemon::algolia {

// See SearchCall::OrderOf. If it gives nothing, it has raised Query::lookahead.
std::optional<std::vector<size_t>> OrderTies(Query* query, const SearchResult& result);

}  // namespace trifecta::daemon::algolia
