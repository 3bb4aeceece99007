#include "daemon/api/search/search_budget.h"

#include <cstdint>

#include "daemon/api/visitors/visitor_limits.h"

namespace trifecta::daemon {

using storage::WorkBudget;

std::shared_ptr<WorkBudget> NewSearchBudget(const ApiContext& context, const net::Request& request,
                                            size_t searches) {
  const uint64_t steps = request.grant != nullptr && request.grant->is_search_key
                             ? context.visitors->search_budget() / WorkBudget::kStepTime
                             : WorkBudget::kUnlimited;
  return std::make_shared<WorkBudget>(
      steps, searches,
      [client = request.client](WorkBudget::TimePoint now) {
        return client != nullptr && client->HasLeft(now);
      },
      request.memory);
}

net::Response FailedSearchResponse(const ApiContext& context, const WorkBudget& budget,
                                   const Status& status) {
  if (status.code() == StatusCode::kPermissionDenied)
    return net::ProblemResponse(403, "search_key_forbidden", status.message());
  if (budget.is_abandoned())
    return net::ProblemResponse(net::kStatusClientGone, "client_left", "the client has left");
  if (budget.is_out_of_memory()) return net::ResponseFor(MemoryClaim::Refusal());
  if (status.code() != StatusCode::kTimeout || !budget.is_exhausted())
    return net::ResponseFor(status);
  context.visitors->CountCostlyRequest();
  // Clients and proxies would repeat a 429 or 5xx on the next node.
  return net::ProblemResponse(
      422, "search_too_costly",
      "search stopped: the request needs more work than a search key allows (search_key_budget); "
      "use fewer terms, or ask for fewer results, facets or searches, or for no sort");
}

}  // namespace trifecta::daemon
