// Removes from the result of a search what its client must not see. The writers of all search
// routes get only what this leaves.
#pragma once

#include "daemon/coordinator/requests.h"
#include "net/record/veil.h"

namespace trifecta::daemon {

void DrawVeil(const net::Veil& veil, SearchResult* result);

}  // namespace trifecta::daemon
