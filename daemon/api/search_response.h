// The result of a search as JSON.
#pragma once

#include <span>
#include <string>

#include "daemon/api/search_request.h"
#include "daemon/coordinator/requests.h"
#include "storage/base/clock.h"

namespace trifecta::daemon {

// kTimeout if highlighting items outlasts the plan's deadline.
Status WriteSearchResult(const SearchFormat& format, const SearchResult& result,
                         trifecta::Clock* clock, std::string* body);

// Appends {VALUE:COUNT,...}.
void AppendValueCounts(std::span<const storage::TagCount> tags, std::string* body);

}  // namespace trifecta::daemon
