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

}  // namespace trifecta::daemon
