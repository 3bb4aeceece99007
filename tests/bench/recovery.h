// Rounds in which a node fails. Their loads store the phrases again, as new words.
#pragma once

#include "tests/bench/http_workloads.h"

namespace trifecta::bench {

// The last of three or more nodes misses a load. Measures `plan` from its return on, and the time
// until it is repaired.
RoundResult MeasureRepair(LoadedCluster* cluster, const LoadPlan& plan, const PhraseList& list,
                          const WorkFolder& work);

// Measures `plan` for the duration of a load. Then kills the only node in the middle of another,
// and measures the time until it is ready.
RoundResult MeasureRestart(LoadedCluster* cluster, LoadPlan plan, const PhraseList& list,
                           const WorkFolder& work);

// Makes a node of a new cluster the leader of updates, and sends it `signal`. Measures the time
// until every other node acknowledges updates again.
RoundResult MeasureStall(LoadedCluster cluster, size_t leader, int signal);

}  // namespace trifecta::bench
