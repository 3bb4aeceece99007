// How a batch of mutations reaches its replicas. Pure functions, for the coordinator and the
// simulator.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "daemon/replication/mutation.h"
#include "daemon/topology/cluster_view.h"

namespace trifecta::replication {

// Each route can carry all that the ones before it can.
enum class WriteRoute : uint8_t {
  kPlain,  // a WriteOperation stores the batch without reading anything
  // Tries kLeader. Without a quorum: a read, ApplyToStates, and a plain write, which can undo a
  // concurrent update.
  kLeaderIfReachable,
  kLeader,  // Updater::Apply, which needs a quorum
};

// The first route that can carry every mutation. A batch takes one route, which keeps the order of
// each key's mutations.
WriteRoute RouteOf(Mutations mutations, Consistency consistency);

struct AppliedBatch {
  std::vector<Mutation> writes;         // for a plain write
  std::vector<MutationResult> results;  // one per given mutation
};

// Applies the mutations in order. `states` has the entry of each before the batch. `now` is as for
// ApplyUpdate.
AppliedBatch ApplyToStates(Mutations mutations, std::span<const Lookup> states, uint64_t now);

// Gives a plain write its results, unless it has those of ApplyToStates.
// The flags are those of WriteOperation.
void FillResults(const std::vector<bool>& existed, const std::vector<bool>& abandoned,
                 const std::vector<bool>& met_blocks, std::vector<MutationResult>* results);

}  // namespace trifecta::replication
