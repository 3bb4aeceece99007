// What a WriteOperation must know if it replicates the results of unfenced increments or inserts:
// which replicas computed them, and whether another one has added to the same weights meanwhile.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "daemon/replication/write_groups.h"

namespace trifecta::replication {

class SumHolders {
 public:
  explicit SumHolders(std::vector<GroupHolder> holders = {}) : holders_(std::move(holders)) {}

  bool empty() const { return holders_.empty(); }
  // Counts a holder that has the group's results on disk, and requires one that has them in memory.
  void Enlist(WriteGroup* group) const;
  // The lifetime under which the node has results in memory, or 0.
  uint64_t LifetimeAt(NodeNumber node) const;

  // Records that `node` already had a sum of the group, or a greater one.
  void NoteHeld(const ClusterView& view, const WriteGroups& groups, uint32_t group,
                NodeNumber node);
  // Ask last, because the reply to a resent group can overtake the reply to the original.
  bool MetSecondAdder(const WriteGroups& groups) const;

 private:
  std::vector<GroupHolder> holders_;
  std::vector<std::pair<uint32_t, NodeNumber>> collisions_;  // a group and its second adder
};

}  // namespace trifecta::replication
