// Which entries of a page are among the matches that its counts cover.
#pragma once

#include <cstddef>

#include "daemon/coordinator/requests.h"

namespace trifecta::daemon {

// How many entries lead the page: the pinned, and then the counted matches; all if it has no
// counts. The page begins with the first result, and is not veiled yet.
size_t CountedResultsOf(const SearchResult& result);

}  // namespace trifecta::daemon
