// Searches by relevance while the cluster may have nodes of release 0.3.0. Those match other items
// and give them other sort keys, so one node's cursor is a different place in another's order
// (docs/internals/wire-protocol.md, "Mixed rules").
#pragma once

#include "net/ring/ring.h"
#include "storage/search/search_plan.h"
#include "storage/store.h"

namespace trifecta::replication {

// Whether another node may rank the plan differently.
bool MayMixRules(const net::Ring& ring, const storage::SearchPlan& plan);

// Whether this node could have given the page: its items match, and ascend from `after`.
bool FollowsOwnRules(const storage::SearchPlan& plan, const storage::Cursor& after,
                     const storage::Page& page);

// The plan's cursor, or the place of its item if this node's rules rank that later. Otherwise a
// coordinator of 0.3.0 would get the same page again and again.
storage::Cursor CursorByOwnRules(const storage::SearchPlan& plan, const storage::Store& store);

}  // namespace trifecta::replication
