// One fault after another on a cluster of three nodes, of which a majority always works.
#pragma once

#include <functional>

#include "tests/faults/fault_cluster.h"

namespace trifecta::faults {

enum class NodeFault { kKill, kPause, kCut };

// Waits until the test's clients have been served some more. False if they are not.
using AwaitProgress = std::function<bool()>;

// Each node in turn has the fault until it is marked down. Requires progress during and after it.
void FailEachNode(FaultCluster* cluster, NodeFault fault, const AwaitProgress& progress);

// A fourth node joins. Then the first one leaves, so that every partition has moved.
void JoinFourthNode(FaultCluster* cluster, const AwaitProgress& progress);

}  // namespace trifecta::faults
