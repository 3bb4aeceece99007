// The options that say how long an entry or a search key lasts.
#pragma once

#include <cstdint>
#include <string_view>

#include "cmd/cli/options.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {

// The seconds of "90s", "15m", "1h" or "30d".
Result<uint64_t> ParseLifetime(std::string_view flag, std::string_view text);

// Reads --ttl and --expires. `--expires never` gives an empty result, like neither.
Result<Lifetime> LifetimeOf(const Arguments& arguments);

// Of --no-value, and of "never" in those two.
WordParts RemovedPartsOf(const Arguments& arguments);

}  // namespace trifecta::cmd
