// Updates: mutations that are applied to the entry that they find. Pure functions.
#pragma once

#include <cstdint>

#include "daemon/replication/mutation.h"

namespace trifecta::replication {

// Applies `update` to `state`, and returns whether that must be stored. The caller stamps it. `now`
// is the wall clock in milliseconds, for weights that decay.
bool ApplyUpdate(const Mutation& update, uint64_t now, Lookup* state, MutationResult* result);

// Makes `state` supersede the state that it was derived from, and all results of earlier stamps.
void StampResult(UpdateStamp stamp, WordState* state);

}  // namespace trifecta::replication
