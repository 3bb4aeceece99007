// Returns the space of dropped and replaced collections: periodically compares the generations in
// this node's store with the catalog, and purges the dead ones.
#pragma once

#include <atomic>
#include <functional>
#include <utility>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "storage/base/logger.h"

namespace trifecta::daemon {

// One caller at a time.
class GenerationSweeper {
 public:
  struct Parts {
    const storage::Store* store = nullptr;
    replication::Stamper* stamper = nullptr;
    replication::DeadRanges* dead = nullptr;
    Logger* logger = NullLogger();
    std::function<net::Millis()> now;
    replication::RunOperation run;
    std::function<Status(const std::vector<WordRange>&)> purge;  // from the store and its digests
  };
  explicit GenerationSweeper(Parts parts) : parts_(std::move(parts)) {}

  // Runs the survey or the purge if one is due, and returns when the next is.
  net::Millis Step();
  // Whether what was dead at startup is gone, here and probably on the other replicas. Until then,
  // their digests are about to differ. Any thread may call it.
  bool IsSettled() const { return parts_.now() >= settled_at_; }

 private:
  // Fills `dead_` with what it finds, also if it fails on the way.
  Status Survey();
  void Purge();

  const Parts parts_;
  net::Millis survey_at_ = 0, purge_at_ = 0;
  std::atomic<net::Millis> settled_at_ = replication::kNever;
  std::vector<WordRange> dead_;  // waiting for the leases on them to expire
  bool has_warned_ = false;      // since the last purge that succeeded
};

}  // namespace trifecta::daemon
