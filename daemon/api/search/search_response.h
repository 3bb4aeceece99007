// The result of a search as JSON.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "daemon/api/search/search_request.h"
#include "daemon/api/search/visible_result.h"
#include "storage/base/clock.h"
#include "storage/match/deadline.h"

namespace trifecta::daemon {

// Charges the writing of a response, as it grows, to the budget of its search.
class ResponseMeter {
 public:
  // `result` must outlive this object.
  explicit ResponseMeter(const VisibleResult& result);

  // Accounts for `steps` of other work, and for a response that has, or is about to have, `bytes`
  // in all. False: it is to be discarded, with Deadline::Exceeded.
  bool Spend(size_t steps, size_t bytes);
  // The same where the rest is quick to write, so that only the budget can refuse it.
  Status Finish(size_t bytes);

 private:
  const storage::WorkBudget* const budget_;  // may be null
  storage::Deadline deadline_;
  size_t page_bytes_ = 0, written_ = 0;
};

// kTimeout if the plan's deadline or budget ends first.
Status WriteSearchResult(const SearchRequest& request, const VisibleResult& result,
                         trifecta::Clock* clock, std::string* body);

// Appends {VALUE:COUNT,...}.
void AppendValueCounts(std::span<const storage::TagCount> tags, std::string* body);
// Appends {NAME:{"min":...},...}, with "avg" in place of "count" if it `has_mean`.
void AppendNumberStats(const storage::CountRequest& request, const storage::MatchCounts& counts,
                       bool has_mean, std::string* body);

}  // namespace trifecta::daemon
