#include "net/ring/ring_messages.h"

#include <algorithm>
#include <utility>

#include "net/ring/difference.h"
#include "net/wire_fields.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr uint8_t kMessageVersion = 1;
constexpr uint8_t kStateVersion = 1, kStateVersionWithSearchNodes = 2;
// Added to the kind where the document is told by its difference.
constexpr uint8_t kDiffers = 128;

Status Damaged(std::string text) { return {StatusCode::kDataDamaged, std::move(text)}; }

bool SameDocument(const RingPtr& a, const RingPtr& b) {
  return a == b || (a != nullptr && b != nullptr && *a == *b);
}

bool HasBallot(RingMessageKind kind) {
  return kind != RingMessageKind::kCommitted && kind != RingMessageKind::kPull &&
         kind != RingMessageKind::kRecall;
}
bool HasOther(RingMessageKind kind) {
  return kind == RingMessageKind::kPromise || kind == RingMessageKind::kReject ||
         kind == RingMessageKind::kHeard || kind == RingMessageKind::kRecalled;
}
bool HasTicket(RingMessageKind kind) {
  return !HasBallot(kind) || kind == RingMessageKind::kRecalled;
}
bool HasDocument(RingMessageKind kind) {
  return kind == RingMessageKind::kPromise || kind == RingMessageKind::kAccept ||
         kind == RingMessageKind::kCommitted || kind == RingMessageKind::kRecover ||
         kind == RingMessageKind::kRecalled;
}

void PutBallot(std::string* to, const Ballot& ballot) {
  PutVarint(to, ballot.counter);
  PutVarint(to, ballot.node);
}

// No document has no bytes, so an empty string stands for none.
void PutDocument(std::string* to, const RingPtr& document) {
  PutBytes(to, document ? EncodeRing(*document) : std::string());
}

// Reads fields until one is not what it should be; then the first such field is the status.
class Reader {
 public:
  Reader(std::string_view bytes, ProtocolVersion speaks) : from_(bytes), speaks_(speaks) {}

  // The status of everything that was read; kDataDamaged also when bytes are left.
  Status End() const {
    if (status_.ok() && !(from_.ok() && from_.empty())) return Damaged("wrong length");
    return status_;
  }

  uint8_t Byte() { return from_.Fixed<uint8_t>(); }
  uint64_t Ticket() { return from_.Fixed<uint64_t>(); }
  uint32_t Checksum() { return from_.Fixed<uint32_t>(); }
  uint64_t Number(uint64_t most, const char* what) {
    const uint64_t number = from_.Varint();
    if (number > most) Fail(Damaged(StrCat(what, " is out of range")));
    return number;
  }
  NodeId Id() { return ReadNodeId(&from_); }
  net::Ballot Ballot() {
    net::Ballot ballot;
    ballot.counter = Number(kBallotCounterMax, "a ballot's counter");
    ballot.node = static_cast<NodeNumber>(Number(0xffff, "a ballot's node"));
    if ((ballot.counter == 0) != (ballot.node == kNoNodeNumber)) Fail(Damaged("incomplete ballot"));
    return ballot;
  }
  RingPtr Document() {
    const std::string_view bytes = from_.LengthPrefixed();
    return bytes.empty() ? nullptr : Document(bytes);
  }
  RingPtr DocumentOf(const RingPtr& known) {
    const Epoch base = Number(kEpochMax, "the base epoch of a delta");
    const std::string_view difference = from_.LengthPrefixed();
    if (!from_.ok()) return nullptr;
    if (known == nullptr || known->epoch != base) {
      Fail({StatusCode::kNotFound, "its ring is delta-encoded against another ring"});
      return nullptr;
    }
    const Result<std::string> bytes =
        ApplyDifference(EncodeRing(*known), difference, kRingBytesMax);
    if (bytes.ok()) return Document(*bytes);
    Fail({StatusCode::kNotFound, bytes.status().message()});
    return nullptr;
  }

 private:
  RingPtr Document(std::string_view bytes) {
    Result<Ring> ring = DecodeRing(bytes, speaks_);
    if (ring.ok()) return std::make_shared<const Ring>(std::move(*ring));
    Fail(ring.status());
    return nullptr;
  }
  void Fail(Status status) {
    if (status_.ok()) status_ = std::move(status);
  }

  Decoder from_;
  const ProtocolVersion speaks_;
  Status status_;
};

// The rules between fields that every sender keeps.
Status CheckMessage(const RingMessage& message) {
  const RingMessageKind kind = message.kind;
  const bool may_lack = kind == RingMessageKind::kRecalled;
  if (HasBallot(kind) && !may_lack && message.ballot == Ballot()) {
    return Damaged("missing ballot");
  }
  if (kind == RingMessageKind::kReject && message.other <= message.ballot) {
    return Damaged("it rejects a ballot for one that is not higher");
  }
  const bool tells = kind == RingMessageKind::kPromise || kind == RingMessageKind::kRecalled;
  const bool needs_document = tells ? message.other != Ballot() : HasDocument(kind);
  if (needs_document != (message.document != nullptr)) return Damaged("missing ring or ballot");
  if (message.document == nullptr) return Status::Ok();
  const bool same_cluster = message.document->cluster_id == message.cluster;
  if (message.document->epoch != message.epoch ||
      same_cluster == (kind == RingMessageKind::kRecover)) {
    return Damaged("its ring belongs to another epoch or cluster");
  }
  return Status::Ok();
}

uint8_t StateVersionOf(const RingState& state) {
  for (const RingPtr& ring : {state.committed, state.proposed, state.recovered}) {
    if (ring && std::ranges::any_of(ring->members, &Member::is_search_node))
      return kStateVersionWithSearchNodes;
  }
  return kStateVersion;
}

Status CheckState(const RingState& state) {
  if ((state.accepted == Ballot()) != (state.proposed == nullptr))
    return Damaged("incomplete accepted proposal");
  if (state.accepted > state.promised)
    return Damaged("the accepted ballot exceeds the promised ballot");
  for (const RingPtr& next : {state.proposed, state.recovered}) {
    if (next && next->epoch != state.epoch() + 1) return Damaged("wrong epoch");
  }
  return Status::Ok();
}

}  // namespace

bool RingMessage::operator==(const RingMessage& b) const {
  return kind == b.kind && cluster == b.cluster && epoch == b.epoch && ballot == b.ballot &&
         other == b.other && ticket == b.ticket && checksum == b.checksum &&
         SameDocument(document, b.document);
}

std::string EncodeRingMessage(const RingMessage& message, const RingDifference* difference) {
  std::string bytes;
  PutFixed(&bytes, kMessageVersion);
  const auto kind = static_cast<uint8_t>(message.kind);
  PutFixed<uint8_t>(&bytes, difference == nullptr ? kind : kind + kDiffers);
  bytes.append(message.cluster.bytes());
  PutVarint(&bytes, message.epoch);
  if (HasBallot(message.kind)) PutBallot(&bytes, message.ballot);
  if (HasOther(message.kind)) PutBallot(&bytes, message.other);
  if (HasTicket(message.kind)) PutFixed(&bytes, message.ticket);
  if (message.kind == RingMessageKind::kPull) PutFixed(&bytes, message.checksum);
  if (difference != nullptr) {
    PutVarint(&bytes, difference->base);
    PutBytes(&bytes, difference->bytes);
  } else if (HasDocument(message.kind)) {
    PutDocument(&bytes, message.document);
  }
  return bytes;
}

bool IsCommitted(std::string_view bytes) {
  return bytes.size() > 1 && (static_cast<uint8_t>(bytes[1]) & ~kDiffers) ==
                                 static_cast<uint8_t>(RingMessageKind::kCommitted);
}

Result<RingMessage> DecodeRingMessage(std::string_view bytes, ProtocolVersion speaks,
                                      const RingPtr& known) {
  if (bytes.size() > kRingMessageBytesMax) return Damaged("ring message too long");
  Reader from(bytes, speaks);
  const uint8_t version = from.Byte();
  const uint8_t said = from.Byte();
  const uint8_t kind = said & ~kDiffers;
  if (bytes.size() < 2) return Damaged("truncated ring message");
  if (version != kMessageVersion || kind < 1 || kind > uint8_t(RingMessageKind::kGather)) {
    return Status(StatusCode::kInvalidArgument,
                  StrCat("unsupported ring message: version ", version, " and kind ", kind));
  }
  RingMessage message;
  message.kind = static_cast<RingMessageKind>(kind);
  message.cluster = from.Id();
  message.epoch = from.Number(kEpochMax, "the epoch");
  if (HasBallot(message.kind)) message.ballot = from.Ballot();
  if (HasOther(message.kind)) message.other = from.Ballot();
  if (HasTicket(message.kind)) message.ticket = from.Ticket();
  if (message.kind == RingMessageKind::kPull) message.checksum = from.Checksum();
  if (kind != said && !HasDocument(message.kind)) return Damaged("delta without a ring");
  if (HasDocument(message.kind)) {
    message.document = kind == said ? from.Document() : from.DocumentOf(known);
  }
  TRIFECTA_RETURN_IF_ERROR(from.End().WithContext("ring message"));
  TRIFECTA_RETURN_IF_ERROR(CheckMessage(message).WithContext("ring message"));
  return message;
}

bool RingState::operator==(const RingState& b) const {
  return SameDocument(committed, b.committed) && promised == b.promised && accepted == b.accepted &&
         SameDocument(proposed, b.proposed) && last_counter == b.last_counter &&
         SameDocument(recovered, b.recovered);
}

std::string EncodeRingState(const RingState& state) {
  std::string bytes;
  PutFixed(&bytes, StateVersionOf(state));
  PutDocument(&bytes, state.committed);
  PutBallot(&bytes, state.promised);
  PutBallot(&bytes, state.accepted);
  PutDocument(&bytes, state.proposed);
  PutVarint(&bytes, state.last_counter);
  PutDocument(&bytes, state.recovered);
  PutFixed(&bytes, Crc32c(bytes));
  return bytes;
}

Result<RingState> DecodeRingState(std::string_view bytes, ProtocolVersion speaks) {
  constexpr size_t kCrcBytes = 4;
  if (!EndsWithCrc32c(bytes)) return Damaged("checksum mismatch in the ring file");
  Reader from(bytes.substr(0, bytes.size() - kCrcBytes), speaks);
  const uint8_t version = from.Byte();
  if (version != kStateVersion && version != kStateVersionWithSearchNodes) {
    return Status(StatusCode::kInvalidArgument,
                  StrCat("unsupported ring file format ", version,
                         ": written by a newer release; upgrade this program"));
  }
  RingState state;
  state.committed = from.Document();
  state.promised = from.Ballot();
  state.accepted = from.Ballot();
  state.proposed = from.Document();
  state.last_counter = from.Number(kBallotCounterMax, "the last counter");
  state.recovered = from.Document();
  TRIFECTA_RETURN_IF_ERROR(from.End().WithContext("ring file"));
  TRIFECTA_RETURN_IF_ERROR(CheckState(state).WithContext("ring file"));
  if (version != StateVersionOf(state)) return Damaged("ring file: wrong format for its rings");
  return state;
}

}  // namespace trifecta::net
