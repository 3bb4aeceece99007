// A searcher's side of a SetSearch.
#pragma once

#include <span>

#include "daemon/replication/messages.h"
#include "net/ring/ring.h"
#include "storage/store.h"

namespace trifecta::replication {

// Gives the page room for the usual results of the plan.
void ReserveFor(const storage::SearchPlan& plan, storage::Page* page);

// The caller has checked the fences, and checks that the node has lost nothing. `rivals` are the
// sorted results of other partitions; what they push off the page is left out.
Status SearchPartitions(const net::Ring& ring, const storage::Store& store,
                        const SearchRequest& request, SearchReply* reply,
                        std::span<const storage::SortKey> rivals = {});

}  // namespace trifecta::replication
