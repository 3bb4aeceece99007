// A coordinator's updates without ballots. Concurrent writes can undo them.
#pragma once

#include <cstdint>
#include <vector>

#include "daemon/coordinator/coordinator_parts.h"
#include "daemon/coordinator/key_space.h"

namespace trifecta::daemon {

// Increments or conditional inserts.
Status UpdateUnfenced(const CoordinatorParts& parts, WriteKind kind, const WordList& list,
                      const CallOptions& options, const replication::RunOperation& run,
                      std::vector<Written>* written);

// Gives the items without a weight their current one, stored in `weights`.
Status CompleteWeights(KeySpace* space, const CallOptions& options, WordList* list,
                       std::vector<uint64_t>* weights);

// Holds an update back just after the switch, because the first ballot makes unfenced updates fail
// that are still in progress on any node. Safety does not depend on it.
void AwaitUnfencedUpdates(const CoordinatorParts& parts, const CallOptions& options);

}  // namespace trifecta::daemon
