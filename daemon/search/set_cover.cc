#include "daemon/search/set_cover.h"

#include <algorithm>
#include <utility>

#include "net/ring/preference.h"

namespace trifecta::replication {
namespace {

std::span<const NodeNumber> ReadersOf(const ClusterView& view, uint32_t partition) {
  return net::OwnersFor(view.partition(partition)).read;
}

// Removes the partitions that `node` can read from `left`, and returns them.
std::vector<uint32_t> TakeReadable(const ClusterView& view, NodeNumber node,
                                   std::vector<uint32_t>* left) {
  std::vector<uint32_t> taken;
  taken.reserve(left->size());
  std::erase_if(*left, [&](uint32_t partition) {
    const bool reads = net::Contains(ReadersOf(view, partition), node);
    if (reads) taken.push_back(partition);
    return reads;
  });
  return taken;
}

// The usable nodes besides `excluded` that can read the most of `partitions`.
std::vector<NodeNumber> WidestReaders(const ClusterView& view, std::span<const uint32_t> partitions,
                                      std::span<const NodeNumber> excluded) {
  std::vector<NodeNumber> nodes;
  nodes.reserve(net::kCopiesMax);
  std::vector<uint32_t> counts(net::kCopiesMax);  // by node number
  for (const uint32_t partition : partitions) {
    for (const NodeNumber node : ReadersOf(view, partition)) {
      if (node >= counts.size()) counts.resize(size_t{node} + 1);
      if (counts[node]++ > 0) continue;
      if (view.IsLive(node) && !net::Contains(excluded, node)) nodes.push_back(node);
    }
  }
  uint32_t most = 0;
  for (const NodeNumber node : nodes) most = std::max(most, counts[node]);
  std::erase_if(nodes, [&](NodeNumber node) { return counts[node] < most; });
  return nodes;
}

// Deals the coordinators out to the candidates of their own zone, or else to all. Each keeps to
// one, so that its calls travel in batches.
NodeNumber AssignedSearcher(const ClusterView& view, std::vector<NodeNumber> candidates) {
  const NodeView* const own = view.Find(view.self);
  const auto is_elsewhere = [&](NodeNumber node) {
    return own == nullptr || view.Find(node)->zone != own->zone;
  };
  if (!std::ranges::all_of(candidates, is_elsewhere)) std::erase_if(candidates, is_elsewhere);
  std::ranges::sort(candidates);
  const auto turn = std::ranges::count_if(view.nodes, [&](const NodeView& node) {
    return node.number < view.self && !net::Contains(candidates, node.number);
  });
  return candidates[static_cast<size_t>(turn) % candidates.size()];
}

}  // namespace

std::vector<SearchShare> CoverBySets(const ClusterView& view, std::vector<uint32_t> partitions,
                                     std::span<const NodeNumber> excluded) {
  std::vector<SearchShare> shares;
  for (NodeNumber searcher = view.self;;) {
    if (!net::Contains(excluded, searcher)) {
      std::vector<uint32_t> searched = TakeReadable(view, searcher, &partitions);
      if (!searched.empty()) shares.push_back({searcher, std::move(searched)});
    }
    if (partitions.empty()) return shares;
    std::vector<NodeNumber> candidates = WidestReaders(view, partitions, excluded);
    if (candidates.empty()) return {};
    searcher = AssignedSearcher(view, std::move(candidates));
  }
}

}  // namespace trifecta::replication
