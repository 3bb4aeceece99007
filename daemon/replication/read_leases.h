// Read leases let a replica search alone, without a round. This file has the sides of the grantor
// and of the writer; the holder's is in daemon/search/catch_up.h.
//
// A grantor notes a lease before it reads its changes, and looks at its leases after it has
// journaled a write. So the pull brings that write, or the acknowledgment names the holder. See
// docs/internals/replication.md, "Read leases", and tests/model/read_leases.pml.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/clock.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// A holder that has missed a write gets no lease for this long, and twice as long after each
// relapse. One that has missed none for the longest pause starts anew.
inline constexpr Millis kLeasePauseMin = 2'000, kLeasePauseMax = 64'000;

// The leases that a replica has granted. Thread-safe.
class ReadGrants {
 public:
  // An earlier process may have granted any node a lease until now. `clock` outlives the object.
  explicit ReadGrants(Clock* clock);

  // Returns false while the holder is refused.
  bool Grant(NodeNumber holder);
  // A write has waited in vain for the holder. Its present lease still runs out.
  void Refuse(NodeNumber holder);
  std::vector<LeaseHolder> Holders() const;

 private:
  struct Record {
    Millis granted_until = 0, refused_until = 0;
    Millis pause = 0;  // the last one
  };

  Clock* const clock_;
  mutable Mutex mutex_;
  std::map<NodeNumber, Record> records_ TRIFECTA_GUARDED_BY(mutex_);
};

// The leases that replicas have named to one request. One caller at a time.
class NamedLeases {
 public:
  // `now` is when the reply arrived.
  void Note(std::span<const LeaseHolder> holders, Millis now);
  bool empty() const { return ends_.empty(); }
  // The time until which the node may search without a round. 0 if it was not named.
  Millis EndOf(NodeNumber node) const;

 private:
  struct End {
    NodeNumber node;
    Millis time;
  };

  std::vector<End> ends_;
};

}  // namespace trifecta::replication
