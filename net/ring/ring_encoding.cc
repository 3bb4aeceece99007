// The ring document's bytes, as docs/internals/wire-protocol.md has them.
#include <algorithm>
#include <limits>
#include <span>

#include "net/ring/ring.h"
#include "net/wire_fields.h"
#include "storage/base/text.h"
#include "storage/base/word_head.h"

namespace trifecta::net {
namespace {

constexpr uint8_t kNoChange = 0;
constexpr uint8_t kSearchNodeFlag = 128;  // added to a member's state

void PutNumbers(std::string* to, std::span<const NodeNumber> numbers) {
  PutVarint(to, numbers.size());
  for (const NodeNumber number : numbers) PutVarint(to, number);
}

void PutMember(std::string* to, const Member& member) {
  PutVarint(to, member.number);
  to->append(member.id.bytes());
  PutFixed<uint8_t>(
      to, static_cast<uint8_t>(member.state) | (member.is_search_node() ? kSearchNodeFlag : 0));
  if (member.state == MemberState::kLeft) return;
  PutBytes(to, member.address);
  PutBytes(to, member.zone);
}

// `before`: where the partition begins that was put last.
void PutPartition(std::string* to, std::string_view before, const Partition& partition) {
  const size_t shared = SharedLength(before, partition.begin);
  PutVarint(to, shared);
  PutBytes(to, std::string_view(partition.begin).substr(shared));
  PutVarint(to, partition.bytes);
  PutVarint(to, partition.changed);
  PutFixed(to, static_cast<uint8_t>(partition.step));
  PutNumbers(to, partition.owners);
  if (partition.step != MoveStep::kNone) PutNumbers(to, partition.targets);
}

void PutChange(std::string* to, const std::optional<RingChange>& change) {
  if (!change) return PutFixed(to, kNoChange);
  PutFixed(to, static_cast<uint8_t>(change->kind));
  if (!ConcernsAll(change->kind)) to->append(change->node.bytes());
  if (change->kind == RingChangeKind::kReplace) to->append(change->replaced.bytes());
  PutVarint(to, change->session);
}

// Values out of range become 0 or an enum's unknown number, which CheckRing or the comparison with
// the bytes written again refuses.
template <typename T>
T Narrow(uint64_t value) {
  return value > std::numeric_limits<T>::max() ? T{0} : static_cast<T>(value);
}

// An enum of one byte whose values are `least` to `most`; `least` for any other.
template <typename E>
E EnumOf(uint8_t value, E least, E most) {
  const bool known = value >= static_cast<uint8_t>(least) && value <= static_cast<uint8_t>(most);
  return known ? static_cast<E>(value) : least;
}

std::vector<NodeNumber> ReadNumbers(Decoder* from) {
  std::vector<NodeNumber> numbers;
  const uint64_t count = from->Varint();
  if (count > kCopiesMax) return numbers;
  for (uint64_t i = 0; i < count && from->ok(); ++i) {
    numbers.push_back(Narrow<NodeNumber>(from->Varint()));
  }
  return numbers;
}

Member ReadMember(Decoder* from) {
  Member member;
  member.number = Narrow<NodeNumber>(from->Varint());
  member.id = ReadNodeId(from);
  const auto state = from->Fixed<uint8_t>();
  if (state >= kSearchNodeFlag) member.role = Role::kSearch;
  member.state = EnumOf(state % kSearchNodeFlag, MemberState::kJoining, MemberState::kLeft);
  if (member.state == MemberState::kLeft) return member;
  member.address = from->LengthPrefixed();
  member.zone = from->LengthPrefixed();
  return member;
}

Partition ReadPartition(Decoder* from, std::string_view before) {
  Partition partition;
  partition.begin = before.substr(0, from->Varint());
  partition.begin += from->LengthPrefixed().substr(0, kKeyBorderBytesMax + 1);
  partition.bytes = from->Varint();
  partition.changed = from->Varint();
  partition.step = EnumOf(from->Fixed<uint8_t>(), MoveStep::kNone, MoveStep::kCleanUp);
  partition.owners = ReadNumbers(from);
  if (partition.step != MoveStep::kNone) partition.targets = ReadNumbers(from);
  return partition;
}

std::optional<RingChange> ReadOperation(Decoder* from) {
  const auto kind = from->Fixed<uint8_t>();
  if (kind == kNoChange || kind > static_cast<uint8_t>(RingChangeKind::kRemove)) return {};
  RingChange change;
  change.kind = static_cast<RingChangeKind>(kind);
  if (!ConcernsAll(change.kind)) change.node = ReadNodeId(from);
  if (change.kind == RingChangeKind::kReplace) change.replaced = ReadNodeId(from);
  change.session = from->Varint();
  return change;
}

Ring ReadRing(Decoder* from) {
  Ring ring;
  ring.cluster_name = from->LengthPrefixed();
  ring.cluster_id = ReadNodeId(from);
  ring.epoch = from->Varint();
  ring.replication_factor = Narrow<uint8_t>(from->Varint());
  ring.read_quorum = Narrow<uint8_t>(from->Varint());
  ring.write_quorum = Narrow<uint8_t>(from->Varint());
  ring.k_factor = Narrow<uint8_t>(from->Varint());
  ring.tombstone_grace_ms = from->Varint();
  ring.horizon = from->Varint();
  ring.lexicon = from->LengthPrefixed();
  const uint64_t members = from->Varint();
  for (uint64_t i = 0; i < members && from->ok(); ++i) ring.members.push_back(ReadMember(from));
  // In the order of words, each with its number. Where numbers come twice, others have no owner,
  // which CheckRing refuses.
  const uint64_t partitions = std::min<uint64_t>(from->Varint(), kPartitionsMax + 1);
  ring.partitions.resize(from->ok() ? partitions : 0);
  std::string before;
  for (uint64_t i = 0; i < partitions && from->ok(); ++i) {
    const uint64_t number = std::min(from->Varint(), partitions - 1);
    ring.partitions[number] = ReadPartition(from, before);
    before = ring.partitions[number].begin;
  }
  ring.SetOrder();
  ring.change = ReadOperation(from);
  ring.to_replace = Narrow<NodeNumber>(from->Varint());
  return ring;
}

}  // namespace

std::string EncodeRing(const Ring& ring) {
  std::string bytes;
  PutFixed(&bytes, ring.protocol);
  PutBytes(&bytes, ring.cluster_name);
  bytes.append(ring.cluster_id.bytes());
  PutVarint(&bytes, ring.epoch);
  PutVarint(&bytes, ring.replication_factor);
  PutVarint(&bytes, ring.read_quorum);
  PutVarint(&bytes, ring.write_quorum);
  PutVarint(&bytes, ring.k_factor);
  PutVarint(&bytes, ring.tombstone_grace_ms);
  PutVarint(&bytes, ring.horizon);
  PutBytes(&bytes, ring.lexicon);
  PutVarint(&bytes, ring.members.size());
  for (const Member& member : ring.members) PutMember(&bytes, member);
  PutVarint(&bytes, ring.partitions.size());
  std::string_view before;
  for (const uint32_t number : ring.order) {
    PutVarint(&bytes, number);
    PutPartition(&bytes, before, ring.partitions[number]);
    before = ring.partitions[number].begin;
  }
  PutChange(&bytes, ring.change);
  PutVarint(&bytes, ring.to_replace);
  return bytes;
}

Result<Ring> DecodeRing(std::string_view bytes, ProtocolVersion speaks) {
  const auto damaged = [](std::string_view why) {
    return Status(StatusCode::kDataDamaged, StrCat("malformed ring: ", why));
  };
  if (bytes.size() > kRingBytesMax) return damaged("too long");
  Decoder from(bytes);
  const auto protocol = from.Fixed<ProtocolVersion>();
  if (protocol == 0) return damaged("missing version");
  if (!Speaks(speaks, protocol)) {
    return Status(StatusCode::kExcluded,
                  VersionConflict("this node", speaks, "the cluster of this ring", protocol));
  }
  Ring ring = ReadRing(&from);
  ring.protocol = protocol;
  if (!from.ok()) return damaged("truncated");
  if (const Status status = CheckRing(ring); !status.ok()) return damaged(status.message());
  // There is one way to write a document: this also finds numbers that were out of range, padded
  // varints and bytes after the end.
  if (EncodeRing(ring) != bytes) return damaged("non-canonical encoding");
  return ring;
}

}  // namespace trifecta::net
