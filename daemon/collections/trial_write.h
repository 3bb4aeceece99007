// Applies mutations to copies of the stored entries, by the code that a leader uses.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "daemon/collections/key_space.h"

namespace trifecta::daemon {

// Gets the key of an entry that would be live and differ, and whether it is live now.
using OnDifference = std::function<Status(std::string_view key, bool exists)>;

// Returns the results that each mutation would have by itself. Of their states, only `blocked` is
// set. `keys` is null if the collection does not exist. `now` is in milliseconds.
Result<std::vector<MutationResult>> TryWrite(KeySpace* keys, Mutations batch, uint64_t now,
                                             const CallOptions& options,
                                             const OnDifference& on_difference);

}  // namespace trifecta::daemon
