// Which replica decides the conditional inserts of a partition, and how that role is handed over.
//
// It is always the first replica, never a substitute: an insert that it stored just before it went
// down would otherwise overwrite one that the substitute has acknowledged. For the same reason a
// successor accepts only versions from a second after it took over. An insert is stamped before its
// quorum read, so whatever the predecessor still stores is older.
#pragma once

#include <cstdint>

#include "net/ring/ring_messages.h"
#include "storage/base/entry.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// kNoNodeNumber during the last steps of a move that changes the first replica.
net::NodeNumber InserterOf(const net::Partition& partition);

// Thread-safe. `now` is monotonic.
class InsertFence {
 public:
  // Call for every ring that this node, `self`, puts in force.
  void OnRing(net::RingPtr ring, net::NodeNumber self, uint64_t wall_milliseconds, net::Millis now);

  // Whether an insert with this version may be decided under the ring of `epoch`.
  bool Admits(net::Epoch epoch, Version version, net::Millis now) const;

 private:
  mutable Mutex mutex_;
  net::RingPtr ring_ TRIFECTA_GUARDED_BY(mutex_);
  uint64_t not_before_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // in milliseconds since 1970
  net::Millis lifted_at_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

}  // namespace trifecta::replication
