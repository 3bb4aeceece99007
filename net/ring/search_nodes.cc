#include "net/ring/search_nodes.h"

#include <algorithm>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::net {
namespace {

bool IsActiveSearchNode(const Member& member) {
  return member.is_search_node() && member.state == MemberState::kActive;
}

// Numbers rotate with the epoch. A dropped node may only be cut off, and still stamps versions with
// its number, so that number should stay free for long.
NodeNumber FreeSearchNumber(const Ring& ring) {
  constexpr Epoch kNumbers = 65'536 - kFirstSearchNumber;
  for (Epoch i = 0; i < kNumbers; ++i) {
    const auto number = static_cast<NodeNumber>(kFirstSearchNumber + (ring.epoch + i) % kNumbers);
    if (ring.Find(number) == nullptr) return number;
  }
  return kNoNodeNumber;
}

Result<Ring> AsSuccessorOf(const Ring& ring, Ring next) {
  ++next.epoch;
  if (LeavesReplicaAlone(ring, next)) {
    for (Partition& partition : next.partitions) partition.changed = next.epoch;
  }
  TRIFECTA_RETURN_IF_ERROR(CheckRing(next));
  return next;
}

}  // namespace

Result<Ring> AddSearchNode(const Ring& ring, const NewMember& node, NodeNumber number) {
  if (number == kNoNodeNumber) number = FreeSearchNumber(ring);
  if (number < kFirstSearchNumber || ring.Find(number) != nullptr) {
    return InvalidArgument(StrCat("member number ", number, " is not free for a search node"));
  }
  Ring next = ring;
  next.members.insert(
      std::ranges::upper_bound(next.members, number, {}, &Member::number),
      {node.id, number, MemberState::kActive, node.address, node.zone, Role::kSearch});
  return AsSuccessorOf(ring, std::move(next));
}

Result<Ring> RetireSearchNode(const Ring& ring, const NodeId& id) {
  Ring next = ring;
  const auto member = std::ranges::find(next.members, id, &Member::id);
  if (member == next.members.end() || !IsActiveSearchNode(*member)) {
    return Status(StatusCode::kNotFound, StrCat("node ", id.ToString(), " is not a search node"));
  }
  *member = {id, member->number, MemberState::kLeft, "", "", Role::kSearch};
  return AsSuccessorOf(ring, std::move(next));
}

Result<Ring> DropSearchNodes(const Ring& ring, std::span<const NodeId> ids) {
  Ring next = ring;
  std::erase_if(next.members, [ids](const Member& member) {
    return member.is_search_node() && std::ranges::count(ids, member.id) > 0;
  });
  return AsSuccessorOf(ring, std::move(next));
}

bool LeavesReplicaAlone(const Ring& ring, const Ring& next) {
  return next.CountReplicas() == 1 && std::ranges::any_of(ring.members, IsActiveSearchNode) &&
         std::ranges::none_of(next.members, IsActiveSearchNode);
}

}  // namespace trifecta::net
