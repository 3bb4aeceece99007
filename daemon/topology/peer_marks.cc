#include "daemon/topology/peer_marks.h"

#include <utility>

#include "net/wire_fields.h"
#include "storage/base/crc32c.h"

namespace trifecta::replication {
namespace {

constexpr uint8_t kMarksFormat = 1, kMarksFormatOfGivenUp = 2;
constexpr size_t kCrcBytes = 4;

}  // namespace

PeerMarks::Heard PeerMarks::Note(const net::NodeId& node, const net::Vitals& told) {
  if (told.mark == 0 || told.mark > kMarkMax || told.life > kLifeMax) return Heard::kNothingNew;
  uint64_t& known = marks_[node];
  const uint64_t life = LifeOf(node);
  const bool started_since = life != 0 && life != told.life;
  if (told.mark < known || (started_since && told.first_mark < known)) return Heard::kOlderCopy;
  if (told.life != 0) lives_[node] = told.life;
  return std::exchange(known, told.mark) < told.mark ? Heard::kNews : Heard::kNothingNew;
}

uint64_t PeerMarks::Of(const net::NodeId& node) const {
  const auto found = marks_.find(node);
  return found == marks_.end() ? 0 : found->second;
}

uint64_t PeerMarks::LifeOf(const net::NodeId& node) const {
  const auto found = lives_.find(node);
  return found == lives_.end() ? 0 : found->second;
}

bool PeerMarks::Keep(const net::Ring& ring) {
  const auto is_gone = [&ring](const auto& entry) {
    const net::Member* member = ring.Find(entry.first);
    return member == nullptr || member->state == net::MemberState::kLeft;
  };
  std::erase_if(lives_, is_gone);
  return std::erase_if(marks_, is_gone) > 0;
}

std::string PeerMarks::Encode() const {
  std::string bytes;
  PutFixed(&bytes, successor ? kMarksFormatOfGivenUp : kMarksFormat);
  PutVarint(&bytes, base);
  PutVarint(&bytes, missed);
  PutVarint(&bytes, marks_.size());
  for (const auto& [node, mark] : marks_) {
    bytes.append(node.bytes());
    PutVarint(&bytes, mark);
  }
  if (successor) {
    bytes.append(successor->cluster.bytes());
    bytes.append(successor->member.bytes());
    PutBytes(&bytes, successor->address);
  }
  PutFixed(&bytes, Crc32c(bytes));
  return bytes;
}

Status PeerMarks::Decode(std::string_view bytes) {
  PeerMarks read;
  if (!bytes.empty()) {
    const Status damaged(StatusCode::kDataDamaged, "the members' high-water marks are corrupt");
    if (bytes.size() < kCrcBytes) return damaged;
    Decoder from(bytes.substr(0, bytes.size() - kCrcBytes));
    const auto version = from.Fixed<uint8_t>();
    read.base = from.Varint();
    read.missed = from.Varint();
    for (uint64_t left = from.Varint(); left > 0 && from.ok(); --left) {
      const net::NodeId node = net::ReadNodeId(&from);
      read.marks_[node] = from.Varint();
    }
    if (version == kMarksFormatOfGivenUp) {
      Successor given = {net::ReadNodeId(&from), net::ReadNodeId(&from),
                         std::string(from.LengthPrefixed())};
      if (given.address.size() > net::kAddressBytesMax) return damaged;
      read.successor = std::move(given);
    }
    // There is one way to write them, so this checks everything else.
    if (!from.ok() || read.Encode() != bytes) return damaged;
  }
  *this = std::move(read);
  return Status::Ok();
}

}  // namespace trifecta::replication
