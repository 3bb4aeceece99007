// What this node says of itself to whoever asks for the cluster's state.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "daemon/replication/messages.h"
#include "storage/store.h"

namespace trifecta::daemon {

// What this node can do, and a sentence that says why not more.
struct NodeHealth {
  bool reads = true;
  bool writes = true;
  std::string message = "up";

  bool healthy() const { return reads && writes; }
  std::string_view name() const { return healthy() ? "healthy" : "degraded"; }
};
// `data_dir` is where the store is.
NodeHealth HealthOf(const storage::StoreStats& stats, const std::string& data_dir);

// That the disk of `data_dir` is full, how full, and what to do: a clause that can go on with
// "and".
std::string FullDisk(const std::string& data_dir);
// What that means for a node that serves, too.
std::string ServesWithFullDisk(const std::string& data_dir);

struct StoredEntries {
  uint64_t words = 0, items = 0;
};
// The live words and items in the store, without the catalog, synonyms and block indexes. To bound
// the time, only the first 1,000 generations of named collections are searched for an index.
// The entries of the others count as words.
Result<StoredEntries> CountStoredEntries(const storage::Store& store);

// The status of a node that runs since `started`. What the store does not know (partitions,
// hints, streams, ring) is left zero for the caller.
replication::StatusReply OwnStatus(const storage::StoreStats& stats, const std::string& data_dir,
                                   std::string version,
                                   std::chrono::steady_clock::time_point started);

// Whether the store has a word, an item, a block or a collection, or cannot be read.
bool HoldsEntries(const storage::Store& store);

}  // namespace trifecta::daemon
