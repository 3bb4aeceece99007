// A lower bound on the cost of each row, from its cheapest edge for each term. It reads every edge
// once, whereas the paths of a long query of common terms read each edge from very many states.
#pragma once

#include <vector>

#include "storage/scan/edge_rows.h"

namespace trifecta::storage {

// At index c are those of `rows` that have this bound. Rows that cannot be results are left out.
std::vector<std::vector<RowBlock>> RowsByLeastCost(const QueryEdges& graph, EdgeRows* edges,
                                                   const Rows& rows, RowArena* arena);

}  // namespace trifecta::storage
