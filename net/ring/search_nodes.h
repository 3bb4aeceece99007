// The rings by which search nodes come and go. Each takes one epoch and moves nothing, so it may
// come between the steps of any other change. See docs/internals/topology.md.
#pragma once

#include <span>

#include "net/ring/ring_change.h"

namespace trifecta::net {

// Search nodes take their numbers from here up, so that they use up none of the replicas'.
inline constexpr NodeNumber kFirstSearchNumber = 32'768;

// A node that was dropped asks for its former `number`, and fails if another node has it by now.
Result<Ring> AddSearchNode(const Ring& ring, const NewMember& node,
                           NodeNumber number = kNoNodeNumber);

// Marks a running search node as left, which makes it exit. kNotFound if it is not active.
Result<Ring> RetireSearchNode(const Ring& ring, const NodeId& id);

// Forgets these search nodes, and frees their numbers.
Result<Ring> DropSearchNodes(const Ring& ring, std::span<const NodeId> ids);

// Whether the last search node leaves a single replica. That replica then stops waiting for catalog
// leases, so `next` renews all fences: a dropped node must join again before it can take a lease.
bool LeavesReplicaAlone(const Ring& ring, const Ring& next);

}  // namespace trifecta::net
