#include "daemon/replication/set_cover.h"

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

// The usable nodes besides `excluded` that can read the most of `partitions`, nearest first.
std::vector<NodeNumber> WidestReaders(const ClusterView& view, std::span<const uint32_t> partitions,
                                      NodeNumber excluded, std::span<const NodeNumber> paused) {
  std::vector<NodeNumber> nodes;
  nodes.reserve(net::kCopiesMax);
  std::vector<uint32_t> counts(net::kCopiesMax);  // by node number
  for (const uint32_t partition : partitions) {
    for (const NodeNumber node : ReadersOf(view, partition)) {
      if (node >= counts.size()) counts.resize(size_t{node} + 1);
      if (counts[node]++ > 0) continue;
      if (node != excluded && view.IsLive(node) && !net::Contains(paused, node))
        nodes.push_back(node);
    }
  }
  uint32_t most = 0;
  for (const NodeNumber node : nodes) most = std::max(most, counts[node]);
  std::erase_if(nodes, [&](NodeNumber node) { return counts[node] < most; });
  return view.NearestFirst(nodes);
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

SearchShare ShareFor(const ClusterView& view, NodeNumber searcher, NodeNumber witness,
                     const std::vector<uint32_t>& partitions) {
  SearchShare share{searcher, witness, {}};
  share.held.fences.reserve(partitions.size());
  for (const uint32_t partition : partitions) {
    share.held.fences.push_back({partition, view.partition(partition).changed});
  }
  return share;
}

}  // namespace

std::vector<SearchShare> CoverBySets(const ClusterView& view, std::vector<uint32_t> partitions,
                                     Consistency consistency, std::span<const NodeNumber> paused) {
  size_t copies = 0;
  for (const uint32_t one : partitions) copies = std::max(copies, ReadersOf(view, one).size());
  const size_t needed = view.ReadsNeeded(copies, consistency);
  if (needed > 2 || view.ring->protocol < net::kSetSearchProtocol) return {};
  std::vector<SearchShare> shares;
  for (NodeNumber searcher = view.self;;) {
    std::vector<uint32_t> searched = TakeReadable(view, searcher, &partitions);
    if (needed == 1 && !searched.empty()) {
      shares.push_back(ShareFor(view, searcher, net::kNoNodeNumber, searched));
    }
    while (needed == 2 && !searched.empty()) {
      const std::vector<NodeNumber> witnesses = WidestReaders(view, searched, searcher, paused);
      if (witnesses.empty()) return {};
      const NodeNumber witness = witnesses.front();
      shares.push_back(ShareFor(view, searcher, witness, TakeReadable(view, witness, &searched)));
    }
    if (partitions.empty()) return shares;
    std::vector<NodeNumber> candidates = WidestReaders(view, partitions, view.self, paused);
    if (candidates.empty()) return {};
    searcher = AssignedSearcher(view, std::move(candidates));
  }
}

}  // namespace trifecta::replication
