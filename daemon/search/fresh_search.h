// A searcher catches up before it searches its replica sets for another node.
#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "daemon/search/catch_up.h"

namespace trifecta::replication {

bool IsFreshSearch(std::string_view request);

// Catches up for each FreshSearchRequest, and replaces it with the search that it contains. If that
// fails, the request stays, and Replica refuses it. Calls `done` once, on any thread, by `until`.
void UnwrapSearches(CatchUp* catch_up, const ViewPtr& view, std::span<std::string_view> requests,
                    Millis until, std::function<void()> done);

}  // namespace trifecta::replication
