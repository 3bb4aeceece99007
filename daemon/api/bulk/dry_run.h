// What the batches of a bulk request with `dry_run` would do. They are applied to copies of the
// stored entries, by the code that a leader uses.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/api/bulk/key_hashes.h"
#include "daemon/collections/key_space.h"
#include "daemon/replication/mutation.h"

namespace trifecta::daemon {

class DryRun {
 public:
  // `request` must outlive this object.
  explicit DryRun(const net::Request& request) : added_(request), changed_(request) {}

  // Returns the results that a write of the batch would have, had no earlier line been written.
  // `keys` is null if the collection does not exist. `now` is in milliseconds.
  Result<std::vector<MutationResult>> Try(KeySpace* keys, Mutations batch, uint64_t now,
                                          const CallOptions& options);

  // The next three count a repeated key once.
  uint64_t CountAdded() { return added_.Sort(); }
  uint64_t CountChanged() { return changed_.Sort(); }
  // The first few words or ids that would be added or changed.
  const std::vector<std::string>& examples() const { return examples_; }

 private:
  KeyHashes added_, changed_;
  std::vector<std::string> examples_;
};

}  // namespace trifecta::daemon
