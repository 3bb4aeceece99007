// Drops entries that this node no longer needs: partitions that have moved to other nodes, and
// tombstones older than the ring's horizon.
#pragma once

#include "daemon/cluster/digest_builder.h"
#include "daemon/cluster/maintenance_parts.h"

namespace trifecta::daemon {

// One thread calls Step; any thread may call the rest.
class Purger {
 public:
  // `digests` outlives the purger.
  Purger(const MaintenanceParts& parts, DigestBuilder* digests)
      : parts_(parts), digests_(digests) {}

  // Schedules dropping the partitions in which `ring` gives this node no part. No request may be
  // running under an older ring. The purge waits while the store has lost ranges, because
  // Rebuilder first hands over the entries that belong to other nodes.
  void Request(net::RingPtr ring);
  // Whether a requested purge has not finished.
  bool pending() const;
  // Runs the pending purge, or else garbage-collects tombstones.
  net::Millis Step();

 private:
  // Returns false if the purge must be repeated.
  bool DropPartitions(const net::Ring& ring);
  void DropTombstones();
  net::Millis Now() const { return parts_.clock->BootMilliseconds(); }

  const MaintenanceParts parts_;
  DigestBuilder* const digests_;
  net::Millis retry_at_ = 0;  // after a full disk
  mutable Mutex mutex_;
  net::RingPtr pending_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
