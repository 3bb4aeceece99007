// Finds the patterns of `mirror` that match no collection. Such a pattern is probably mistyped, but
// is no error, because its collection may be created later.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/collections/collections.h"
#include "storage/base/logger.h"

namespace trifecta::daemon {

// Appends a note for each such pattern of the search nodes that have responded. It blocks, and
// stops at the first read of the catalog that fails.
void NoteUnmatchedPatterns(const ClusterSnapshot& cluster, Collections* collections,
                           const CallOptions& options, std::vector<std::string>* notes);

// A background task that checks each of this node's patterns once, and logs a warning.
class MirrorPatternCheck {
 public:
  // The pointers outlive the object.
  MirrorPatternCheck(std::vector<std::string> patterns, Collections* collections, Logger* logger)
      : unchecked_(std::move(patterns)), collections_(collections), logger_(logger) {}

  // Checks at most one pattern, and returns when to continue. It blocks.
  net::Millis Step();

 private:
  std::vector<std::string> unchecked_;
  Collections* const collections_;
  Logger* const logger_;
};

}  // namespace trifecta::daemon
