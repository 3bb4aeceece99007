// A searcher's side of a SetSearch.
#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "daemon/replication/catch_up.h"
#include "daemon/replication/messages.h"
#include "net/ring/ring.h"
#include "storage/store.h"

namespace trifecta::replication {

bool IsFreshSearch(std::string_view request);

// Catches up for each FreshSearchRequest, and replaces it with the search that it contains. If that
// fails, the request stays, and Replica refuses it. Calls `done` once, on any thread, by `until`.
void UnwrapSearches(CatchUp* catch_up, const ViewPtr& view, std::span<std::string_view> requests,
                    Millis until, std::function<void()> done);

// Gives the page room for the usual results of the plan.
void ReserveFor(const storage::SearchPlan& plan, storage::Page* page);

// The caller has checked the fences, and checks that the node has lost nothing. `rivals` are the
// sorted results of other partitions; what they push off the page is left out.
Status SearchPartitions(const net::Ring& ring, const storage::Store& store,
                        const SearchRequest& request, SearchReply* reply,
                        std::span<const storage::SortKey> rivals = {});

}  // namespace trifecta::replication
