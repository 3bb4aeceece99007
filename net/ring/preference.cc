#include "net/ring/preference.h"

#include "storage/base/check.h"

namespace trifecta::net {
namespace {

size_t CountAmong(std::span<const NodeNumber> nodes, std::span<const NodeNumber> recorded) {
  return static_cast<size_t>(std::count_if(
      nodes.begin(), nodes.end(), [&](NodeNumber node) { return Contains(recorded, node); }));
}

}  // namespace

OwnerSets OwnersFor(const Partition& partition) {
  const std::span<const NodeNumber> owners = partition.owners;
  const std::span<const NodeNumber> targets = partition.targets;
  // A write that goes to nobody would be acknowledged by all of them.
  TRIFECTA_CHECK(!owners.empty());
  TRIFECTA_CHECK(partition.step == MoveStep::kNone || !targets.empty());
  switch (partition.step) {
    case MoveStep::kNone:
    case MoveStep::kPlanned:
      break;
    case MoveStep::kWriteBothReadOld:
    case MoveStep::kStreaming:
      return {partition.changed, owners, owners, targets};
    case MoveStep::kWriteBothReadNew:
      return {partition.changed, targets, targets, owners};
    case MoveStep::kUseNew:
    case MoveStep::kCleanUp:
      return {partition.changed, targets, targets, {}};
  }
  return {partition.changed, owners, owners, {}};
}

std::vector<NodeNumber> PreferenceList(const Partition& partition) {
  const OwnerSets sets = OwnersFor(partition);
  std::vector<NodeNumber> nodes(sets.write.begin(), sets.write.end());
  for (const NodeNumber node : sets.also_write) {
    if (!Contains(sets.write, node)) nodes.push_back(node);
  }
  return nodes;
}

bool Holds(const Partition& partition, NodeNumber node) {
  if (Contains(partition.targets, node))
    return partition.step != MoveStep::kPlanned || Contains(partition.owners, node);
  return Contains(partition.owners, node) && partition.step != MoveStep::kCleanUp;
}

size_t StepBarrier(size_t copies, size_t reads, size_t writes) {
  const size_t fewest = std::min({reads, writes, copies});
  return std::min(copies, copies - fewest + 1);
}

bool StepIsRecorded(const Partition& partition, std::span<const NodeNumber> recorded,
                    Quorums of_owners, Quorums of_targets) {
  const auto enough = [&](std::span<const NodeNumber> nodes, Quorums quorums) {
    return nodes.empty() ||
           CountAmong(nodes, recorded) >= StepBarrier(nodes.size(), quorums.reads, quorums.writes);
  };
  return enough(partition.owners, of_owners) && enough(partition.targets, of_targets);
}

bool HasToFetch(const Partition& partition, NodeNumber node, Quorums of_owners,
                Quorums of_targets) {
  if (!Contains(partition.targets, node)) return false;
  if (!Contains(partition.owners, node)) return true;
  const size_t owners = partition.owners.size(), targets = partition.targets.size();
  const size_t staying = CountAmong(partition.targets, partition.owners);
  // Worst case: every owner that lacks the word is one that stays.
  const size_t lacking = std::min(of_owners.reads, owners) - 1;
  const size_t having = (staying > lacking ? staying - lacking : 0) + (targets - staying);
  // Reads of more than a majority may become fewer one day (ChangeSetting in ring_change.h), and
  // are to find the word then, too.
  return having + std::min(of_targets.reads, Majority(targets)) < targets + 1;
}

bool Fetches(const Partition& partition, NodeNumber node, Quorums of_owners, Quorums of_targets) {
  const bool fewer = partition.targets.size() < partition.owners.size();
  return (fewer && Contains(partition.targets, node)) ||
         HasToFetch(partition, node, of_owners, of_targets);
}

}  // namespace trifecta::net
