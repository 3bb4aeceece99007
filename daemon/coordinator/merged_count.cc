#include "daemon/coordinator/merged_count.h"

#include <utility>

#include "storage/base/limits.h"
#include "storage/collect/item_count.h"
#include "storage/query/ranker.h"

namespace trifecta::daemon {

using storage::MatchCounts;

MergedCount::MergedCount(const storage::SearchPlan& plan, unsigned cost)
    : request_(std::make_shared<storage::CountRequest>(*plan.count)),
      plan_(plan.After({}, kPageEntriesMax)) {
  if (cost != MatchCounts::kNoMatch) request_->cost = cost;
  request_->lists_groups = true;  // a group may span pages
  plan_.count = request_;
  plan_.bytes_max = kPageBytesMax;
}

storage::SearchPlan MergedCount::next() const {
  storage::SearchPlan plan = plan_;
  plan.count = nullptr;
  return plan;
}

Result<bool> MergedCount::CountPage(bool is_late) {
  TRIFECTA_RETURN_IF_ERROR(storage::GradePage(plan_, page_.size(), &page_));
  MatchCounts counts = storage::CountPage(plan_, page_);
  const bool has_more = !counts.is_total_exact();
  if (has_more) counts.exact = MatchCounts::kAll;
  if (counts.cost != MatchCounts::kNoMatch) request_->cost = counts.cost;
  counts_.Add(counts);
  if (!counts_.sorted.empty()) request_->sort.Select(&counts_.sorted);
  if (!has_more) return false;
  if (request_->sort.empty() && (is_late || counts_.total >= request_->matches_max)) {
    counts_.Limit(MatchCounts::kNothing);
    return false;
  }
  const size_t last = page_.size() - 1;
  plan_.after = storage::Cursor::At(storage::SortKey::Of(page_.grading(last), page_.word(last)));
  return true;
}

std::shared_ptr<const MatchCounts> MergedCount::Take() {
  counts_.Trim(request_->values_max);
  if (request_->grouping && counts_.groups) counts_.groups->Unite(*request_->grouping);
  return std::make_shared<MatchCounts>(std::move(counts_));
}

}  // namespace trifecta::daemon
