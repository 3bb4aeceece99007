// The budget that all searches of a request share. Only that of a search key limits the work, but
// each ends when its client leaves, or when the node has no memory for it.
#pragma once

#include <cstddef>
#include <memory>

#include "daemon/api/api.h"
#include "net/http/http.h"
#include "storage/match/work_budget.h"

namespace trifecta::daemon {

// No search may use it once the response is given.
std::shared_ptr<storage::WorkBudget> NewSearchBudget(const ApiContext& context,
                                                     const net::Request& request, size_t searches);

// The response to a request of which a search has failed.
net::Response FailedSearchResponse(const ApiContext& context, const storage::WorkBudget& budget,
                                   const Status& status);

}  // namespace trifecta::daemon
