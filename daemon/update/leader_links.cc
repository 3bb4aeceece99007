#include "daemon/update/leader_links.h"

#include <numeric>
#include <vector>

namespace trifecta::replication {
namespace {

// Clocks drift apart by less than one part in this many. NTP slews by up to 1 in 2,000.
constexpr Millis kDriftParts = 500;
// A node that has failed is no successor for this long.
constexpr Millis kFailureMemory = 5'000;

}  // namespace

NodeNumber FirstLeaderOf(const ClusterView& view, const QuorumSet& set) {
  std::vector<NodeNumber> live = set.first;
  std::erase_if(live, [&](NodeNumber node) { return !view.IsLive(node); });
  if (live.empty()) return net::kNoNodeNumber;
  return live[std::accumulate(live.begin(), live.end(), size_t{0}) % live.size()];
}

void LeaderLinks::OnReply(NodeNumber node, uint64_t clock, Millis now) {
  const MutexLock lock(&mutex_);
  links_[node] = {clock, now};
}

void LeaderLinks::OnFailure(NodeNumber node, Millis now) { OnReply(node, 0, now); }

uint64_t LeaderLinks::ClockAt(NodeNumber node, Millis time) const {
  const MutexLock lock(&mutex_);
  const auto found = links_.find(node);
  if (found == links_.end() || found->second.clock == 0 || time <= found->second.at) return 0;
  const Millis elapsed = time - found->second.at - 1;  // readings are rounded down
  return found->second.clock + elapsed - elapsed / kDriftParts;
}

NodeNumber LeaderLinks::Successor(const ClusterView& view, const QuorumSet& set, Millis now) const {
  const MutexLock lock(&mutex_);
  for (const NodeNumber node : set.first) {
    if (node == view.self || !view.IsLive(node)) continue;
    const auto found = links_.find(node);
    if (found == links_.end() || found->second.clock != 0 ||
        now >= found->second.at + kFailureMemory)
      return node;
  }
  return view.self;
}

}  // namespace trifecta::replication
