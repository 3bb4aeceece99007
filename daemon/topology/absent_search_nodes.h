// Finds the search nodes that are to be dropped from the ring.
//
// Pure; one caller at a time.
#pragma once

#include <map>
#include <vector>

#include "daemon/topology/member_directory.h"

namespace trifecta::replication {

class AbsentSearchNodes {
 public:
  // Both arguments outlive the object.
  AbsentSearchNodes(const TopologyOptions* options, const MemberDirectory* directory)
      : options_(*options), directory_(*directory) {}

  // Notes which search nodes are down. Call it about once per interval.
  void Watch(const net::Ring& ring, Millis now);
  // Those that have been down for too long, or whose address a live member has taken.
  std::vector<NodeId> Overdue(const net::Ring& ring, Millis now) const;

 private:
  const TopologyOptions& options_;
  const MemberDirectory& directory_;
  std::map<NodeId, Millis> down_since_;
};

}  // namespace trifecta::replication
