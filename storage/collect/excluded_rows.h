// The rows of the items that a query excludes by id. With them, a count need not read the id of
// each match.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/query/clause.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// By segment, a bit for each row. A segment without such rows has no bits.
using ExcludedRows = std::vector<std::vector<uint64_t>>;

size_t CountExcludedIds(const Clauses& clauses);

// The result may lack rows that a memtable supersedes. It takes a lookup for each excluded id.
Result<ExcludedRows> FindExcludedRows(const View& view, std::string_view lead,
                                      const Clauses& clauses);

}  // namespace trifecta::storage
