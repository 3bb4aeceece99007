#include "daemon/topology/absent_search_nodes.h"

#include <algorithm>

namespace trifecta::replication {

void AbsentSearchNodes::Watch(const net::Ring& ring, Millis now) {
  std::erase_if(down_since_, [&](const auto& entry) {
    return directory_.IsLive(entry.first) || ring.Find(entry.first) == nullptr;
  });
  for (const net::Member& member : ring.members) {
    if (member.is_search_node() && !directory_.IsLive(member.id))
      down_since_.emplace(member.id, now);
  }
}

std::vector<NodeId> AbsentSearchNodes::Overdue(const net::Ring& ring, Millis now) const {
  std::vector<NodeId> overdue;
  for (const auto& [id, since] : down_since_) {
    const net::Member* const node = ring.Find(id);
    if (node == nullptr || directory_.IsLive(id)) continue;
    const auto has_its_address = [&](const net::Member& other) {
      return !node->address.empty() && other.address == node->address &&
             directory_.IsLive(other.id);
    };
    if (now >= since + options_.search_node_patience ||
        std::ranges::any_of(ring.members, has_its_address))
      overdue.push_back(id);
  }
  return overdue;
}

}  // namespace trifecta::replication
