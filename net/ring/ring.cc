#include "net/ring/ring.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "net/ring/preference.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::net {
namespace {

std::string Named(const Member& member) {
  return StrCat("member ", member.number, " (", member.id.ToString(), ")");
}

Status CheckMember(const Member& member) {
  const char* wrong = nullptr;
  if (member.number == kNoNodeNumber) wrong = "has no number";
  if (member.id.is_zero()) wrong = "has no ID";
  if (member.address.size() > kAddressBytesMax) wrong = "has an address that is too long";
  if (member.zone.size() > kZoneBytesMax) wrong = "has a zone name that is too long";
  const bool left = member.state == MemberState::kLeft;
  if (left && !(member.address.empty() && member.zone.empty()))
    wrong = "has left but still has an address or zone";
  if (!left && member.address.empty()) wrong = "has no address";
  if (member.is_search_node() && !left && member.state != MemberState::kActive)
    wrong = "is a search node, but moves data";
  return wrong == nullptr ? Status::Ok() : InvalidArgument(StrCat(Named(member), " ", wrong));
}

Status CheckMembers(const std::vector<Member>& members) {
  size_t live = 0;
  std::vector<NodeId> ids;
  ids.reserve(members.size());
  for (size_t i = 0; i < members.size(); ++i) {
    TRIFECTA_RETURN_IF_ERROR(CheckMember(members[i]));
    if (i > 0 && members[i - 1].number >= members[i].number) {
      return InvalidArgument(StrCat(Named(members[i]), " is out of order"));
    }
    if (members[i].state != MemberState::kLeft) ++live;
    ids.push_back(members[i].id);
  }
  if (live > kLiveMembersMax) {
    return InvalidArgument(StrCat(live, " live members; the limit is ", kLiveMembersMax));
  }
  std::sort(ids.begin(), ids.end());
  const auto twice = std::adjacent_find(ids.begin(), ids.end());
  if (twice != ids.end())
    return InvalidArgument(StrCat("ID ", twice->ToString(), " appears twice"));
  return Status::Ok();
}

// Null when `numbers` are distinct members that have not left.
const char* WrongOwners(const Ring& ring, std::span<const NodeNumber> numbers) {
  if (numbers.empty()) return "is empty";
  if (numbers.size() > kCopiesMax) return "is too long";
  for (size_t i = 0; i < numbers.size(); ++i) {
    const Member* member = ring.Find(numbers[i]);
    if (member == nullptr || member->state == MemberState::kLeft) return "names no live member";
    if (member->is_search_node()) return "names a search node";
    const auto before = numbers.first(i);
    if (std::find(before.begin(), before.end(), numbers[i]) != before.end()) {
      return "names a member twice";
    }
  }
  return nullptr;
}

Status CheckPartition(const Ring& ring, size_t i) {
  const Partition& partition = ring.partitions[i];
  const auto wrong = [&](const char* part, const char* text) {
    return InvalidArgument(StrCat("partition ", i, ": ", part, " ", text));
  };
  if (!IsValidBorder(partition.begin)) {
    return wrong("its lower bound", "is not a valid boundary");
  }
  if (const char* text = WrongOwners(ring, partition.owners))
    return wrong("its replica list", text);
  if (partition.changed < 1 || partition.changed > ring.epoch) {
    return wrong("the epoch of its last change", "is out of range");
  }
  // More copies than the quorums are made for, from before replication_factor was lowered.
  const bool recovers = ring.change && ring.change->kind == RingChangeKind::kRecover;
  if (partition.owners.size() > ring.replication_factor && !recovers) {
    TRIFECTA_RETURN_IF_ERROR(CheckQuorums(static_cast<unsigned>(partition.owners.size()),
                                          ring.read_quorum, ring.write_quorum)
                                 .WithContext(StrCat("partition ", i)));
  }
  if (partition.step == MoveStep::kNone) {
    return partition.targets.empty() ? Status::Ok()
                                     : wrong("its targets", "are set without a move");
  }
  if (!ring.change) return wrong("its move", "is set without a topology change");
  if (const char* text = WrongOwners(ring, partition.targets))
    return wrong("its target list", text);
  if (!recovers && std::is_permutation(partition.owners.begin(), partition.owners.end(),
                                       partition.targets.begin(), partition.targets.end())) {
    return wrong("its target list", "equals its replica list");
  }
  return Status::Ok();
}

// The state that the change under way gives to `id`, if it does.
std::optional<MemberState> StateByChange(const Ring& ring, const NodeId& id) {
  if (!ring.change) return std::nullopt;
  const bool leaves = TakesOut(ring.change->kind);
  if (id == ring.change->node) return leaves ? MemberState::kLeaving : MemberState::kJoining;
  if (id == ring.change->replaced) return MemberState::kLeaving;
  return std::nullopt;
}

Status CheckChange(const Ring& ring) {
  for (const Member& member : ring.members) {
    const std::optional<MemberState> given = StateByChange(ring, member.id);
    const bool on_the_way =
        member.state == MemberState::kJoining || member.state == MemberState::kLeaving;
    if (given ? member.state != *given : on_the_way) {
      return InvalidArgument(
          StrCat(Named(member), " is in a state that does not match the topology change"));
    }
  }
  if (!ring.change) return Status::Ok();
  const RingChange& change = *ring.change;
  if (ConcernsAll(change.kind) ? !change.node.is_zero() : ring.Find(change.node) == nullptr)
    return InvalidArgument("the node of the topology change is not a member");
  const bool replaces = change.kind == RingChangeKind::kReplace;
  if (replaces != !change.replaced.is_zero() ||
      (replaces && ring.Find(change.replaced) == nullptr)) {
    return InvalidArgument("the replaced member does not match the kind of topology change");
  }
  if (change.session < 1 || change.session > ring.epoch) {
    return InvalidArgument("the session of the topology change is not a valid epoch");
  }
  return Status::Ok();
}

Status CheckConstants(const Ring& ring) {
  if (ring.cluster_name.empty() || ring.cluster_name.size() > kClusterNameBytesMax) {
    return InvalidArgument(
        StrCat("the cluster name must have 1 to ", kClusterNameBytesMax, " bytes"));
  }
  if (ring.cluster_id.is_zero()) return InvalidArgument("the cluster has no ID");
  if (ring.epoch < 1 || ring.epoch > kEpochMax) return InvalidArgument("the epoch is out of range");
  if (ring.replication_factor < 1 || ring.replication_factor > kCopiesMax) {
    return InvalidArgument(StrCat("the replication factor must be 1 to ", kCopiesMax));
  }
  TRIFECTA_RETURN_IF_ERROR(
      CheckQuorums(ring.replication_factor, ring.read_quorum, ring.write_quorum));
  if (ring.k_factor < 1 || ring.k_factor > kFactorMax) {
    return InvalidArgument(StrCat("the k factor must be 1 to ", kFactorMax));
  }
  if (ring.tombstone_grace_ms < kTombstoneGraceMsLeast ||
      ring.tombstone_grace_ms > kTombstoneGraceMsMax) {
    return InvalidArgument("the tombstone grace period must be between 1s and 3650d");
  }
  if (ring.horizon > kHorizonMax) return InvalidArgument("the tombstone horizon is out of range");
  TRIFECTA_RETURN_IF_ERROR(CheckLexicon(ring.lexicon).WithContext("lexicon"));
  const size_t partitions = ring.partitions.size();
  if (partitions < 1 || partitions > kPartitionsMax) {
    return InvalidArgument(
        StrCat("there must be 1 to ", kPartitionsMax, " partitions, not ", partitions));
  }
  return Status::Ok();
}

// Every word is in one partition. Begins that ascend belong to distinct partitions.
Status CheckOrder(const Ring& ring) {
  const auto begin = [&ring](size_t place) -> const std::string& {
    return ring.partitions[ring.order[place]].begin;
  };
  bool right = ring.order.size() == ring.partitions.size() &&
               std::all_of(ring.order.begin(), ring.order.end(),
                           [&ring](uint32_t i) { return i < ring.partitions.size(); }) &&
               begin(0).empty();
  for (size_t i = 1; right && i < ring.order.size(); ++i) right = begin(i - 1) < begin(i);
  return right ? Status::Ok() : InvalidArgument("the partitions do not cover the key space");
}

// The place in the order of the partition that `word` is in.
size_t PlaceOf(const Ring& ring, std::string_view word) {
  const auto behind = std::upper_bound(
      ring.order.begin() + 1, ring.order.end(), word,
      [&ring](std::string_view wanted, uint32_t i) { return wanted < ring.partitions[i].begin; });
  return static_cast<size_t>(behind - ring.order.begin()) - 1;
}

}  // namespace

const Member* Ring::Find(const NodeId& id) const {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const Member& member) { return member.id == id; });
  return found == members.end() ? nullptr : &*found;
}

const Member* Ring::Find(NodeNumber number) const {
  const auto found =
      std::lower_bound(members.begin(), members.end(), number,
                       [](const Member& member, NodeNumber n) { return member.number < n; });
  return found == members.end() || found->number != number ? nullptr : &*found;
}

size_t Ring::CountReplicas() const {
  return static_cast<size_t>(std::ranges::count_if(members, &Member::is_replica));
}

void Ring::SetOrder() {
  order.resize(partitions.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(), [this](uint32_t a, uint32_t b) {
    return partitions[a].begin < partitions[b].begin;
  });
}

uint32_t Ring::PartitionOf(std::string_view word) const { return order[PlaceOf(*this, word)]; }

WordRange Ring::RangeOf(uint32_t partition) const {
  const std::string& begin = partitions[partition].begin;
  const size_t next = PlaceOf(*this, begin) + 1;
  return {begin, next == order.size() ? std::string() : partitions[order[next]].begin};
}

std::vector<uint32_t> Ring::Within(const WordRange& range) const {
  size_t last = order.size();
  if (!range.end.empty()) {
    last = PlaceOf(*this, range.end) + 1;
    if (partitions[order[last - 1]].begin == range.end) --last;
  }
  const size_t first = PlaceOf(*this, range.low);
  return {order.begin() + static_cast<ptrdiff_t>(first),
          order.begin() + static_cast<ptrdiff_t>(std::max(first, last))};
}

bool IsValidBorder(std::string_view border) {
  if (border.starts_with(kSynonymsLead)) return false;  // older releases would refuse the ring
  return TextOf(border).size() <= kBorderBytesMax && ValidateKeyPrefix(border).ok();
}

Status CheckQuorums(unsigned copies, unsigned reads, unsigned writes) {
  for (const auto& [name, quorum] : {std::pair{"read", reads}, std::pair{"write", writes}}) {
    if (quorum <= copies) continue;
    return InvalidArgument(StrCat("a ", name, " quorum of ", quorum, " can never be met with ",
                                  copies, copies == 1 ? " replica" : " replicas", " per word"));
  }
  const size_t to_read = QuorumOf(copies, reads);
  const size_t to_write = QuorumOf(copies, writes);
  if (2 * to_write <= copies) {
    return InvalidArgument(
        StrCat("two writes to ", to_write, " out of ", copies,
               " replicas might not overlap, which could undo an acknowledged write; the write "
               "quorum must be more than half of the replicas"));
  }
  if (to_read + to_write <= copies) {
    return InvalidArgument(StrCat(
        "a read from ", to_read, " out of ", copies, " replicas could miss a write to ", to_write,
        "; the read and write quorums together must exceed the number of replicas"));
  }
  return Status::Ok();
}

Status CheckLexicon(std::string_view lexicon) {
  if (lexicon.size() > kLexiconBytesMax) {
    return InvalidArgument(
        StrCat(lexicon.size(), " bytes; at most ", kLexiconBytesMax, " are allowed"));
  }
  // The rules for characters are those for words; a word's length is not this string's.
  for (size_t at = 0; at < lexicon.size();) {
    const size_t length =
        std::max<size_t>(1, FirstBytesOf(lexicon.substr(at), kWordBytesMax).size());
    const Status valid = ValidatePrefix(lexicon.substr(at, length));
    if (!valid.ok()) return InvalidArgument(valid.message());
    at += length;
  }
  return Status::Ok();
}

Status CheckRing(const Ring& ring) {
  TRIFECTA_RETURN_IF_ERROR(CheckConstants(ring));
  TRIFECTA_RETURN_IF_ERROR(CheckMembers(ring.members));
  TRIFECTA_RETURN_IF_ERROR(CheckChange(ring));
  const Member* to_replace = ring.Find(ring.to_replace);
  if (ring.to_replace != kNoNodeNumber &&
      (to_replace == nullptr || to_replace->state != MemberState::kActive ||
       to_replace->is_search_node())) {
    return InvalidArgument("the member to be replaced is not active");
  }
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    TRIFECTA_RETURN_IF_ERROR(CheckPartition(ring, i));
  }
  return CheckOrder(ring);
}

}  // namespace trifecta::net
