// Keeps mirrors and replicas apart. A data directory has the role in its file `node` forever, and
// the mirrors of a search node are worth something only together with its file `ring`.
#pragma once

#include <string>

#include "net/node.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Call it at each start, before the store is opened. It refuses a directory of the other role with
// kInvalidArgument, and changes nothing then. A search node without a ring becomes a new, empty
// one.
Status PrepareForRole(const std::string& data_dir, net::Role role);

// Has the next start of this search node discard its mirrors.
Status AbandonMirrors(const std::string& data_dir);

}  // namespace trifecta::daemon
