// Counts what the batches of a bulk request with `dry_run` would add and change.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/api/bulk/key_hashes.h"
#include "daemon/collections/key_space.h"

namespace trifecta::daemon {

class DryRun {
 public:
  // `request` must outlive this object.
  explicit DryRun(const net::Request& request) : added_(request), changed_(request) {}

  // See TryWrite.
  Result<std::vector<MutationResult>> Try(KeySpace* keys, Mutations batch, uint64_t now,
                                          const CallOptions& options);

  // These count a repeated key once.
  uint64_t CountAdded() { return added_.Sort(); }
  uint64_t CountChanged() { return changed_.Sort(); }
  // The first few words or ids that would be added or changed.
  const std::vector<std::string>& examples() const { return examples_; }

 private:
  KeyHashes added_, changed_;
  std::vector<std::string> examples_;
};

}  // namespace trifecta::daemon
