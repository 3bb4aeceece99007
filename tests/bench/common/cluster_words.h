// Where a cluster of real daemons has its words.
#pragma once

#include <cstdint>
#include <vector>

namespace trifecta::bench {

struct ClusterWords {
  std::vector<double> of_nodes;  // of those that are up
  double partitions = 0;
  bool rests = false;  // no node joins or leaves, and no words move
};

// As the cluster's document says, asked of the node at this port.
ClusterWords AskForWords(uint16_t port);

}  // namespace trifecta::bench
