// The parameters of a search that only named collections have: its clauses, counts and sort.
#pragma once

#include <span>

#include "daemon/api/search/search_request.h"

namespace trifecta::daemon {

// They are parsed in this order.
std::span<const SearchParameter> ContextParameterTable();

}  // namespace trifecta::daemon
