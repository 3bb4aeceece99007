// Keeps the causes of server errors from the visitors of a site: they name nodes and files.
#pragma once

#include "daemon/api/api.h"
#include "net/http/http.h"

namespace trifecta::daemon {

// Whether a search or click has a search key or, on a node without tokens, comes through a proxy or
// names a page's origin.
bool IsFromVisitor(const ApiContext& context, const net::Request& request);

// Replaces the `detail` of a 5xx problem, also of a deferred one. Its other members stay.
void HideServerErrorCause(net::Response* response);

}  // namespace trifecta::daemon
