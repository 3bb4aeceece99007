#include "daemon/protocol2/sum_holders.h"

#include <algorithm>

#include "daemon/protocol2/increment_operation.h"

namespace trifecta::replication {

void SumHolders::Enlist(WriteGroup* group) const {
  for (const GroupHolder& holder : holders_) {
    if (holder.partition != group->partition || holder.changed != group->changed) continue;
    if (holder.lifetime == 0) {
      group->quorum.Set(holder.node, WriteQuorum::State::kStored);
    } else {
      group->quorum.Require(holder.node);
    }
  }
}

uint64_t SumHolders::LifetimeAt(NodeNumber node) const {
  uint64_t lifetime = 0;
  for (const GroupHolder& holder : holders_) {
    if (holder.node != node || holder.lifetime == 0) continue;
    // If the node has restarted between two replies, it refuses the older lifetime.
    lifetime = lifetime == 0 ? holder.lifetime : std::min(lifetime, holder.lifetime);
  }
  return lifetime;
}

// A replica that adds under a later ring may have added to the same weight, and then only the
// greater sum stays.
void SumHolders::NoteHeld(const ClusterView& view, const WriteGroups& groups, uint32_t group,
                          NodeNumber node) {
  const WriteGroup* first = &groups[group];
  if (empty() || first->in_place_of == WriteGroup::kNone ||
      first->partition >= view.ring->partitions.size() ||
      node != AdderOf(view, view.partition(first->partition))) {
    return;
  }
  // After a split the same replica still adds, and what it holds includes these increments.
  while (first->in_place_of != WriteGroup::kNone) first = &groups[first->in_place_of];
  const bool has_added = std::ranges::any_of(holders_, [&](const GroupHolder& holder) {
    return holder.node == node && holder.partition == first->partition;
  });
  if (!has_added) collisions_.emplace_back(group, node);
}

bool SumHolders::MetSecondAdder(const WriteGroups& groups) const {
  return std::ranges::any_of(collisions_, [&](const auto& collision) {
    return !groups.WasStoredEarlier(groups[collision.first], collision.second);
  });
}

}  // namespace trifecta::replication
