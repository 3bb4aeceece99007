// The fields that requests and replies of replicas are made of: for the files that encode and
// decode them alone. Bytes: docs/internals/wire-protocol.md, "Replicas".
#pragma once

#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"
#include "storage/base/coding.h"

namespace trifecta::replication {

inline constexpr uint8_t kMessageVersion = 1;

// An entry's first varint: the word's length above these three bits.
inline constexpr uint64_t kEntryTombstone = 1;
inline constexpr uint64_t kEntryOtherVersion = 2;  // a version follows; else it is the one before
inline constexpr uint64_t kEntryWeight = 4;        // a weight follows, else it has its usual one
inline constexpr int kEntryFlagBits = 3;
// More flags lie above the length, which has 11 bits.
inline constexpr uint64_t kEntryValue = 1 << 14;  // a value follows the weight, with its length
inline constexpr uint64_t kEntryBlocked = 1 << 15;
inline constexpr uint64_t kEntryStamp = 1 << 16;  // a stamp precedes the value
inline constexpr uint64_t kEntryPartial = 1 << 17;
inline constexpr uint64_t kEntryErased = 1 << 18;  // WordState::erased follows the stamp

// What an entry takes besides its word and value, at most: the head, two lengths, a weight of 54
// bits, three versions and a stamp.
inline constexpr size_t kEntryOverheadMax = 3 + 2 + 3 + 8 + 3 * 10 + 10;

// Appends to a string whose growth is settled beforehand: a bulk batch is written at memory speed.
class FieldWriter {
 public:
  // At most `bound` bytes will be written.
  FieldWriter(std::string* to, size_t bound) : to_(to) {
    const size_t begin = to->size();
    to->resize(begin + bound);
    at_ = to->data() + begin;
  }
  ~FieldWriter() { to_->resize(static_cast<size_t>(at_ - to_->data())); }
  FieldWriter(const FieldWriter&) = delete;
  FieldWriter& operator=(const FieldWriter&) = delete;

  void Byte(uint8_t value) { *at_++ = static_cast<char>(value); }
  void Varint(uint64_t value) { at_ = StoreVarint(at_, value); }
  void Bytes(std::string_view bytes) {
    std::memcpy(at_, bytes.data(), bytes.size());
    at_ += bytes.size();
  }
  void PutVersion(const Version& version) {
    StoreFixed(at_, version.time);
    StoreFixed(at_ + 8, version.node);
    at_ += 10;
  }
  // An entry's head, with `bytes` of its word to follow, and its state.
  void PutState(size_t bytes, const WordState& state, Version* before);

 private:
  std::string* const to_;
  char* at_;
};

void PutLookup(std::string* to, const Lookup& lookup);
void PutFences(std::string* to, std::span<const PartitionFence> fences);
void PutBallot(std::string* to, const Ballot& ballot);
void PutDigest(std::string* to, const Digest& digest);
// Omits the key.
void PutRank(std::string* to, const storage::SortKey& rank);
void PutBound(std::string* to, const storage::Cursor& bound);
// `text` made fit for IsText: cut, and without what may not be in it.
void PutText(std::string* to, std::string_view text, size_t bytes_max);

// Reads fields until one is not what it must be; then the first such field is the status, and what
// is read after it means nothing.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : from_(bytes) {}

  bool ok() const { return wrong_ == nullptr && from_.ok(); }
  size_t left() const { return from_.rest().size(); }
  // Ok while every field read was right; else kDataDamaged with a sentence.
  Status status() const;
  // The same, and when bytes are left.
  Status End();

  void Fail(const char* what) {
    if (wrong_ == nullptr) wrong_ = what;
  }

  uint8_t Byte() { return from_.Fixed<uint8_t>(); }
  // Bits besides `known` are refused.
  uint8_t Flags(uint8_t known);
  bool Bool() { return Flags(1) != 0; }
  uint64_t Fixed64() { return from_.Fixed<uint64_t>(); }
  double Real() { return from_.Fixed<double>(); }
  uint64_t Varint() { return from_.Varint(); }
  // At most `most`; 0 when it is not.
  uint64_t Number(uint64_t most, const char* what);
  // How many elements follow: at most `most`, and no more than there are bytes for, so that memory
  // for them is never more than some times the message.
  uint64_t Count(uint64_t most, size_t bytes_min, const char* what);
  std::string_view Raw(uint64_t length) { return from_.Bytes(length); }
  std::string_view Bytes(size_t most, const char* what);
  std::string_view Text(size_t most);
  std::string_view Prefix();
  std::string_view Word();
  Lookup ReadLookup();
  Version ReadVersion();
  // What PutState has written; gives how many bytes of the word follow.
  uint64_t ReadState(WordState* state, Version* before);
  PartitionFence Fence();
  std::vector<PartitionFence> Fences();
  Ballot ReadBallot();
  // The ballot with which a request may end.
  Ballot TrailingBallot();
  // The steps of work with which a message may end, or 0.
  uint64_t TrailingSteps();
  net::NodeNumber Node() {
    return static_cast<net::NodeNumber>(Number(UINT16_MAX, "a node is out of range"));
  }
  Digest ReadDigest();
  storage::SortKey Rank();
  storage::Cursor Bound();

 private:
  Decoder from_;
  const char* wrong_ = nullptr;
};

void PutPage(std::string* to, const storage::Page& page);
// Clears the accepted bits. `pages`: how many share the rest of the message.
void ReadPage(FieldReader* from, storage::Page* page, size_t pages = 1);

// What every request and reply begins with.
std::string BeginRequest(RequestKind kind);
std::string BeginReply(const ReplyHead& head);
// A reader of what follows it in a request, which must be of this kind.
FieldReader ReadRequest(RequestKind kind, std::string_view bytes);
// The same for a reply; when head->refusal is not kNone, nothing follows.
FieldReader ReadReplyHead(std::string_view bytes, ReplyHead* head);

}  // namespace trifecta::replication
