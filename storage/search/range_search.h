// Searches in byte order, across all layers of a view.
#pragma once

#include <cstddef>

#include "storage/query/search_plan.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Appends up to `limit` entries, with `range` as the plan's query. `counts_hold`: see LiveCounts.
Status SearchRange(const View& view, bool counts_hold, const SearchPlan& plan,
                   const ByteRange& range, size_t limit, Page* page);

}  // namespace trifecta::storage
