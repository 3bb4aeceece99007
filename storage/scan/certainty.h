// When the index alone proves a match with relevance, so that a count need not read the item.
//
// The features of a query graph have at least the rows that match. That of a certain edge has no
// others, except for doubtful rows. tests/storage/item_count_test.cc holds both against the
// matcher.
#pragma once

#include <cstddef>

#include "storage/scan/query_graph.h"

namespace trifecta::storage {

bool IsCertain(const RelevanceQuery& query, const QueryGraph::Edge& edge);

// For the certain edges of the graph, which is that of `part`. Adds its work to `steps`.
FeaturePtr DoubtfulRows(const QueryGraph& graph, const SegmentPart& part, size_t* steps);

}  // namespace trifecta::storage
