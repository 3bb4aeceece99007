// Waits for the nodes' indexes after a load. A publish waits too, but only for a part of its own
// request's time, which is too short for a large load.
#pragma once

#include <string_view>

#include "cmd/cli/command.h"

namespace trifecta::cmd {

// Returns once the nodes have indexed what they stored before the call, or after a minute. `name`
// is that of a collection that the token may read.
void AwaitIndex(Context* context, std::string_view name);

}  // namespace trifecta::cmd
