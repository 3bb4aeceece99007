// Bulk requests of 4,000 increments of items, in which half of the lines have a text.
#pragma once

#include "tests/bench/http_workloads.h"

namespace trifecta::bench {

// Repeats such a request for at least `seconds`, one at a time, and returns the cost per request.
// If `is_mixed`, the lines alternate between {"id":"1","text":"a"} and {"id":"2"}; otherwise all
// of the first shape come first. Exits if an increment is lost.
RoundResult MeasureIncrementLines(const LoadedCluster& cluster, bool is_mixed, double seconds);

}  // namespace trifecta::bench
