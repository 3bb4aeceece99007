#include "daemon/coordinator/counted_results.h"

#include "storage/collect/item_count.h"

namespace trifecta::daemon {

size_t CountedResultsOf(const SearchResult& result) {
  const storage::Page& page = result.page;
  if (result.plan.count == nullptr || page.counts() == nullptr) return page.size();
  return storage::EndOfCounted(result.plan, page, result.pinned(), page.counts()->cost);
}

}  // namespace trifecta::daemon
