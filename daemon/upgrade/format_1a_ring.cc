#include "daemon/upgrade/format_1a_ring.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "daemon/upgrade/file_headers.h"
#include "net/ring/first_borders.h"
#include "net/wire_fields.h"
#include "storage/base/text.h"

namespace trifecta::upgrade {
namespace {

// Members may have stopped at different epochs. The gap keeps every ring that follows from an
// earlier one below the ring derived from a later one, so that the later one wins.
constexpr net::Epoch kEpochSpacing = 1'000;
// Not configurable: members must agree on it without talking to each other.
constexpr unsigned kInitialPartitions = 64;
constexpr uint8_t kReplaceOperation = 3;

// 0, which no ring accepts, if the number is out of range.
template <typename T>
T ReadNumber(Decoder* from) {
  const uint64_t number = from->Varint();
  return number <= std::numeric_limits<T>::max() ? static_cast<T>(number) : T{0};
}

// Returns the length of the list.
size_t SkipNodeList(Decoder* from) {
  const uint64_t count = from->Varint();
  for (uint64_t i = 0; i < count && from->ok(); ++i) from->Varint();
  return count;
}

// A member that is joining or leaving may hold words, so it becomes active.
net::Member ReadMember1a(Decoder* from) {
  net::Member member;
  member.number = ReadNumber<net::NodeNumber>(from);
  member.id = net::ReadNodeId(from);
  if (from->Fixed<uint8_t>() == static_cast<uint8_t>(net::MemberState::kLeft)) {
    member.state = net::MemberState::kLeft;
  } else {
    member.address = from->LengthPrefixed();
    member.zone = from->LengthPrefixed();
  }
  return member;
}

std::optional<Ring1a> DecodeDocument1a(std::string_view bytes) {
  Decoder from(bytes);
  if (from.Fixed<uint8_t>() != 1) return std::nullopt;
  Ring1a old;
  net::Ring& ring = old.cluster;
  ring.cluster_name = from.LengthPrefixed();
  ring.cluster_id = net::ReadNodeId(&from);
  ring.epoch = from.Varint();
  ring.replication_factor = ReadNumber<uint8_t>(&from);
  ring.k_factor = ReadNumber<uint8_t>(&from);
  for (uint64_t left = from.Varint(); left > 0 && from.ok(); --left) {
    ring.members.push_back(ReadMember1a(&from));
  }
  old.fewest_replicas = net::kCopiesMax;
  for (uint64_t left = from.Varint(); left > 0 && from.ok(); --left) {
    from.Varint();  // the epoch of its last change
    const bool moving = from.Fixed<uint8_t>() != 0;
    old.fewest_replicas = std::min(old.fewest_replicas, SkipNodeList(&from));
    if (moving) SkipNodeList(&from);
  }
  if (const auto operation = from.Fixed<uint8_t>(); operation != 0) {
    old.changing = true;
    net::ReadNodeId(&from);
    if (operation == kReplaceOperation) net::ReadNodeId(&from);
    from.Varint();  // its session
  }
  const bool has_epoch = ring.epoch > 0 && ring.epoch < net::kEpochMax / kEpochSpacing;
  if (!from.ok() || !from.empty() || !has_epoch) return std::nullopt;
  return old;
}

// The old release ignored what a configured quorum had above the cluster's replication factor.
void TakeSettings(const net::RingConstants& configured, net::Ring* ring) {
  const unsigned reads = std::min(configured.read_quorum, ring->replication_factor);
  const unsigned writes = std::min(configured.write_quorum, ring->replication_factor);
  if (net::CheckQuorums(ring->replication_factor, reads, writes).ok()) {
    ring->read_quorum = reads;
    ring->write_quorum = writes;
  }
  ring->tombstone_grace_ms = configured.tombstone_grace_ms;
  ring->lexicon = configured.lexicon;
}

}  // namespace

std::optional<Ring1a> DecodeRing1a(std::string_view bytes) {
  if (StateFileVersion(bytes) != 1) return std::nullopt;
  Decoder from(bytes.substr(1));
  const std::string_view committed = from.LengthPrefixed();
  // A proposal is dropped: if it was agreed on, a member that learned so has the later epoch.
  for (int ballot_field = 0; ballot_field < 4; ++ballot_field) from.Varint();
  from.LengthPrefixed();
  from.Varint();
  from.Fixed<uint32_t>();  // the checksum; the current format has one more field before it
  if (!from.ok() || !from.empty()) return std::nullopt;
  return committed.empty() ? Ring1a() : DecodeDocument1a(committed);
}

Result<net::RingState> TranslateRing(const Ring1a& old, const net::RingConstants& configured) {
  net::RingState state;
  if (old.cluster.epoch == 0) return state;
  net::Ring ring = old.cluster;
  ring.protocol = 1;
  ring.epoch *= kEpochSpacing;
  TakeSettings(configured, &ring);

  std::vector<net::NodeNumber> numbers;
  std::vector<net::NodeId> ids;
  for (const net::Member& member : ring.members) {
    if (member.state == net::MemberState::kLeft) continue;
    numbers.push_back(member.number);
    ids.push_back(member.id);
  }
  if (numbers.size() > net::kCopiesMax) {
    return InvalidArgument(StrCat(
        "the cluster has ", numbers.size(), " nodes, and at most ", net::kCopiesMax,
        " can be converted; with the old release, decommission nodes, or run 'trifecta dump' and "
        "load the result into a new cluster"));
  }
  for (std::string& begin : net::FirstBorders(kInitialPartitions)) {
    net::Partition& partition = ring.partitions.emplace_back();
    partition.begin = std::move(begin);
    partition.changed = ring.epoch;
    partition.owners = numbers;
    // The first replica is the one that counts increments.
    if (!numbers.empty()) std::rotate(numbers.begin(), numbers.begin() + 1, numbers.end());
  }
  ring.SetOrder();

  const bool every_node_has_every_word = !old.changing && old.fewest_replicas == ids.size();
  if (every_node_has_every_word) {
    TRIFECTA_RETURN_IF_ERROR(net::CheckRing(ring));
  } else {
    // A word may be on any node. In a recovery, reads and streams consult all replicas.
    net::Ring checked = ring;
    checked.change = {net::RingChangeKind::kRecover, {}, {}, ring.epoch};
    TRIFECTA_RETURN_IF_ERROR(net::CheckRing(checked));
    Result<net::Ring> recovering = net::Recover(ring, {}, ring.cluster_id, ids);
    if (!recovering.ok()) return recovering.status();
    ring = std::move(*recovering);
  }
  state.committed = std::make_shared<const net::Ring>(std::move(ring));
  return state;
}

}  // namespace trifecta::upgrade
