// Replicas and search nodes that hold one collection of items, and their traffic.
#pragma once

#include <compare>
#include <cstddef>
#include <string>

#include "tests/bench/items/item_client.h"
#include "tests/bench/round_tables.h"

namespace trifecta::bench {

struct ClusterShape {
  size_t replicas = 3, search_nodes = 0;  // the replicas have the lower numbers
  bool bounded = false;                   // every node has a max_staleness of 1 s
  bool baseline = false;                  // it runs another build
  bool proxied = false;                   // see ClusterOptions

  size_t nodes() const { return replicas + search_nodes; }
  std::string Title() const;
  auto operator<=>(const ClusterShape&) const = default;
};

// All workloads continue one stream of keystrokes, so no cache sees a replay.
class SearchedCluster {
 public:
  // Returns when every node has its items in base files. `set` must outlive the object.
  SearchedCluster(const ClusterShape& shape, const std::string& program, const ItemSet& set,
                  const WorkFolder& work);

  LoadedCluster& nodes() { return cluster_; }
  // One round, with the connections spread over the nodes from `first_node` on. A round of writes
  // reads no metrics, so other nodes may be down.
  RoundResult Run(const Workload& workload, size_t first_node, double seconds);
  // The latency of one search, in milliseconds.
  double TimeSearch(size_t node);

 private:
  LoadedCluster cluster_;
  ItemTraffic traffic_;
};

}  // namespace trifecta::bench
