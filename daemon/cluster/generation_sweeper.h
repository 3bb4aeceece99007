// Returns the space of dropped and replaced collections: periodically compares the generations in
// this node's store with the catalog, and purges the dead ones.
#pragma once

#include <vector>

#include "daemon/cluster/digest_builder.h"
#include "daemon/cluster/maintenance_parts.h"

namespace trifecta::daemon {

// One caller at a time.
class GenerationSweeper {
 public:
  // `digests` outlives the sweeper.
  GenerationSweeper(const MaintenanceParts& parts, DigestBuilder* digests)
      : parts_(parts), digests_(digests) {}

  // Runs the survey or the purge if one is due, and returns when the next is.
  net::Millis Step();

 private:
  // Fills `dead_` with what it finds, also if it fails on the way.
  Status Survey();
  void Purge();

  const MaintenanceParts parts_;
  DigestBuilder* const digests_;
  net::Millis survey_at_ = 0, purge_at_ = 0;
  std::vector<WordRange> dead_;  // waiting for the leases on them to expire
  bool has_warned_ = false;      // since the last purge that succeeded
};

}  // namespace trifecta::daemon
