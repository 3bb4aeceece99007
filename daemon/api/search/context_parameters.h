// Parses the clauses, counts and sort of a search (net/api/search_parameters.h).
#pragma once

#include "daemon/api/search/search_request.h"

namespace trifecta::daemon {

Status ParseContextParameters(const net::Request& from, SearchRequest* to);

}  // namespace trifecta::daemon
