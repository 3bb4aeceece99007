// Reads all entries of one collection for a backup.
#pragma once

#include <functional>
#include <string>

#include "net/client/client.h"
#include "storage/base/status.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {

// Gives `sink` the words, then the blocks, both in byte order and of one generation. A failure is
// that of `sink`, or else described by the client's problem(). An empty `name` means the default
// collection. Changes the client's scope, and keeps the blocks in memory. An item comes as in a
// backup: see ItemField.
Status ExportCollection(net::Client* client, const std::string& name,
                        const std::function<Status(const WordObject& entry)>& sink,
                        bool raw_weights = false);

// Whether a read failed because its collection was dropped or replaced.
bool IsCollectionGone(const net::Problem& problem);

}  // namespace trifecta::cmd
