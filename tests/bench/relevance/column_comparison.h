// How well a catalog with several columns is searched, and at what cost.
#pragma once

#include <string>

#include "tests/bench/common/flags.h"
#include "tests/bench/relevance/column_queries.h"

namespace trifecta::bench {

// Prints a table of the results and one of the costs, for this build, Meilisearch and the daemon of
// the flag --beside.
void CompareColumns(const std::string& name, const ColumnCatalog& catalog, size_t searches,
                    const Flags& flags);

}  // namespace trifecta::bench
