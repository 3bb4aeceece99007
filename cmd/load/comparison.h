// Merges a sorted input with the export of a collection, for syncs, replacements and restores.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "net/client/client.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// A failure of any function ends the comparison. An entry may have only `word` and `line`.
struct Comparison {
  // The key of the input's current row, in ascending order. Empty: there are no more rows.
  std::function<std::string_view()> key;
  // Takes that row, and moves to the next. `stored` is null if the key has no live entry.
  std::function<Status(const net::ExportedEntry* stored, bool is_blocked)> take_listed;
  // Takes an entry that the input lacks. If it is null, the export ends with the input.
  std::function<Status(const net::ExportedEntry& stored)> take_unlisted{};

  // Reads the client's collection, which need not exist, and leaves the client with the generation
  // that it has read. Sets `problem` if a request fails.
  Status Run(net::Client* client, std::optional<net::Problem>* problem) const;
};

// Those of a client for a Comparison. Below a quorum, the export could be stale, and writes could
// undo concurrent increments.
net::ClientOptions OptionsForComparison(net::ClientOptions options, bool records);

}  // namespace trifecta::cmd
