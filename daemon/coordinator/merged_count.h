// The counts of a search, from the pages of all its matches. Pure.
#pragma once

#include <memory>

#include "storage/query/match_counts.h"
#include "storage/query/search_plan.h"

namespace trifecta::daemon {

// Search by next(), put the result into page(), and call CountPage, until that returns false.
class MergedCount {
 public:
  // `plan` has a count. `cost` is as in storage::MatchCounts, and kNoMatch if it is unknown.
  MergedCount(const storage::SearchPlan& plan, unsigned cost);

  storage::SearchPlan next() const;
  storage::Page& page() { return page_; }
  // Returns whether another page is needed. If it `is_late`, only a sort needs one.
  Result<bool> CountPage(bool is_late);
  std::shared_ptr<const storage::MatchCounts> Take();

 private:
  std::shared_ptr<storage::CountRequest> request_;
  storage::SearchPlan plan_;
  storage::Page page_;
  storage::MatchCounts counts_;
};

}  // namespace trifecta::daemon
