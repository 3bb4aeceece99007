#include "daemon/coordinator/counted_results.h"

#include <variant>

#include "storage/collect/item_count.h"

namespace trifecta::daemon {

size_t CountedResultsOf(const SearchResult& result) {
  const storage::Page& page = result.page;
  const auto* const terms = std::get_if<storage::TermQuery>(&result.plan.query);
  if (terms == nullptr || result.plan.count == nullptr || page.counts() == nullptr)
    return page.size();
  size_t i = result.pinned();
  for (; i < page.size() && page.is_graded(i); ++i) {
    const unsigned cost =
        storage::CountedCostOf(*terms, {page.grading(i).tier, page.grading(i).score});
    if (cost == storage::MatchCounts::kNoMatch || cost > page.counts()->cost) break;
  }
  return i;
}

}  // namespace trifecta::daemon
