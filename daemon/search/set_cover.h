// Who searches what in a SetSearch: few nodes that together hold all partitions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "daemon/topology/cluster_view.h"

namespace trifecta::replication {

struct SearchShare {
  NodeNumber searcher = net::kNoNodeNumber;
  std::vector<uint32_t> partitions;

  bool operator==(const SearchShare&) const = default;
};

// This node's share comes first. Empty if a partition has no live replica besides the `excluded`
// peers.
std::vector<SearchShare> CoverBySets(const ClusterView& view, std::vector<uint32_t> partitions,
                                     std::span<const NodeNumber> excluded);

}  // namespace trifecta::replication
