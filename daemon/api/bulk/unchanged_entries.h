// A file that is loaded again is mostly unchanged, and reading an entry costs less than writing it.
#pragma once

#include <cstddef>

#include "daemon/coordinator/coordinator.h"

namespace trifecta::daemon {

// Removes from a large batch the puts of entries that all replicas have as they are, and returns
// their number. The earlier batches must be stored. A read that fails removes nothing.
size_t RemoveUnchangedEntries(Coordinator* coordinator, CallOptions options, MutationBatch* batch);

}  // namespace trifecta::daemon
