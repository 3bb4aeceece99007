#include "daemon/replication/message_fields.h"

#include <algorithm>

#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::replication {
namespace {

constexpr size_t kFenceBytesMin = 2;  // partition, epoch

// In place of a refusal: success, and ReplyHead::promised follows the epoch.
constexpr uint8_t kPromiseFollows = 0x40;

// A number of a later program is a failure of a kind that this one cannot tell.
Refusal RefusalOf(uint8_t number) {
  return number > static_cast<uint8_t>(Refusal::kOverBudget) ? Refusal::kFailed
                                                             : static_cast<Refusal>(number);
}

}  // namespace

// The usual weight is what an add without one writes, or a delete: then nothing is said of it. A
// weight that was set with its word shares the word's version.
void FieldWriter::PutState(size_t bytes, const WordState& state, Version* before) {
  const bool other = state.version != *before;
  const bool weight =
      state.weight != 0 || state.weight_version != (state.tombstone ? state.version : Version());
  Varint(bytes << kEntryFlagBits | (other ? kEntryOtherVersion : 0) | (weight ? kEntryWeight : 0) |
         (state.tombstone ? kEntryTombstone : 0) | (state.blocked ? kEntryBlocked : 0) |
         (state.value.empty() ? 0 : kEntryValue) | (state.stamp.empty() ? 0 : kEntryStamp) |
         (state.is_partial ? kEntryPartial : 0) | (state.erased_time != 0 ? kEntryErased : 0));
  if (other) PutVersion(*before = state.version);
  if (weight) {
    const bool own_version = state.weight_version != state.version;
    Varint(state.weight << 1 | (own_version ? 1 : 0));
    if (own_version) PutVersion(state.weight_version);
  }
  if (!state.stamp.empty()) Varint(state.stamp.bits);
  if (state.erased_time != 0) PutVersion(state.erased());
  if (state.value.empty()) return;
  Varint(state.value.size());
  Bytes(state.value.bytes());
}

uint64_t FieldReader::ReadState(WordState* state, Version* before) {
  const uint64_t head = Varint();
  if ((head & kEntryOtherVersion) != 0) *before = ReadVersion();
  *state = WordState(*before, (head & kEntryTombstone) != 0);
  if ((head & kEntryWeight) != 0) {
    const uint64_t weight = Varint();
    state->weight = weight >> 1;
    if (state->weight > kWeightMax) Fail("a weight is too high");
    state->weight_version = (weight & 1) != 0 ? ReadVersion() : state->version;
  }
  state->blocked = (head & kEntryBlocked) != 0;
  if (state->blocked && !state->tombstone) Fail("a live entry is blocked");
  if ((head & kEntryStamp) != 0) {
    state->stamp = {Varint()};
    if (state->stamp.empty()) Fail("a stamp is empty");
  }
  if ((head & (kEntryPartial | kEntryErased)) != 0) {
    const bool has_erased = (head & kEntryErased) != 0;
    state->set_erased(has_erased ? ReadVersion() : Version());
    if (state->tombstone || (head & kEntryPartial) == 0 || has_erased != (state->erased_time != 0))
      Fail("an entry is wrongly marked as partial");
  }
  if ((head & kEntryValue) != 0) {
    const std::string_view value = Bytes(kEntryValueBytesMax, "a value is too long");
    if (value.empty() || !MayHaveValue(FlagsOf(*state)))
      Fail("a value is empty or belongs to a tombstone");
    if (ok()) state->value = Value(value);
  }
  return (head & ~(kEntryValue | kEntryStamp | kEntryBlocked | kEntryPartial | kEntryErased)) >>
         kEntryFlagBits;
}

void PutLookup(std::string* to, const Lookup& lookup) {
  FieldWriter writer(to, 1 + kEntryOverheadMax + lookup.value.size());
  writer.Byte(lookup.known ? 1 : 0);
  Version none;
  if (lookup.known) writer.PutState(0, lookup, &none);
}

void PutFences(std::string* to, std::span<const PartitionFence> fences) {
  constexpr size_t kFenceBytesMax = 5 + 10;
  FieldWriter writer(to, (fences.size() + 1) * kFenceBytesMax);
  writer.Varint(fences.size());
  for (const PartitionFence& fence : fences) {
    writer.Varint(fence.partition);
    writer.Varint(fence.changed);
  }
}

void PutBallot(std::string* to, const Ballot& ballot) {
  PutVarint(to, ballot.number);
  PutVarint(to, ballot.epoch);
  PutVarint(to, ballot.leader);
}

void PutDigest(std::string* to, const Digest& digest) {
  PutVarint(to, digest.entries);
  PutVarint(to, digest.live);
  PutFixed(to, digest.sum);
}

void PutRank(std::string* to, const storage::SortKey& rank) {
  PutVarint(to, rank.tier);
  PutVarint(to, rank.score);
  PutVarint(to, rank.length);
}

void PutBound(std::string* to, const storage::Cursor& bound) {
  PutBytes(to, bound.key);
  if (!bound.empty()) PutRank(to, bound.view());
}

void PutText(std::string* to, std::string_view text, size_t bytes_max) {
  std::string clean(text.substr(0, bytes_max));
  if (!ValidatePrefix(clean).ok()) {
    std::replace_if(
        clean.begin(), clean.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
  }
  PutBytes(to, clean);
}

std::string BeginRequest(RequestKind kind) {
  std::string bytes;
  PutFixed(&bytes, kMessageVersion);
  PutFixed(&bytes, static_cast<uint8_t>(kind));
  return bytes;
}

std::string BeginReply(const ReplyHead& head) {
  std::string bytes;
  PutFixed(&bytes, kMessageVersion);
  const bool has_promise = head.refusal == Refusal::kNone && head.promised != 0;
  PutFixed(&bytes, has_promise ? kPromiseFollows : static_cast<uint8_t>(head.refusal));
  PutVarint(&bytes, head.epoch);
  if (has_promise) PutVarint(&bytes, head.promised);
  return bytes;
}

FieldReader ReadRequest(RequestKind kind, std::string_view bytes) {
  FieldReader from(bytes);
  if (bytes.size() > kRequestBytesMax) from.Fail("too long");
  if (from.Byte() != kMessageVersion) from.Fail("unsupported version");
  if (from.Byte() != static_cast<uint8_t>(kind)) from.Fail("unexpected request kind");
  return from;
}

FieldReader ReadReplyHead(std::string_view bytes, ReplyHead* head) {
  FieldReader from(bytes);
  *head = {};
  if (bytes.size() > kReplyBytesMax) from.Fail("too long");
  if (from.Byte() != kMessageVersion) from.Fail("unsupported version");
  const uint8_t outcome = from.Byte();
  if (outcome != kPromiseFollows) head->refusal = RefusalOf(outcome);
  head->epoch = from.Number(net::kEpochMax, "an epoch is out of range");
  if (outcome == kPromiseFollows) head->promised = from.Number(kBallotMax, "invalid ballot");
  if (head->refusal != Refusal::kNone) head->text = from.Text(kReplyTextBytesMax);
  return from;
}

Status FieldReader::status() const {
  if (ok()) return Status::Ok();
  return {StatusCode::kDataDamaged,
          StrCat("malformed replica message: ", wrong_ == nullptr ? "truncated" : wrong_)};
}

Status FieldReader::End() {
  if (from_.ok() && !from_.empty()) Fail("trailing bytes");
  return status();
}

uint8_t FieldReader::Flags(uint8_t known) {
  const uint8_t flags = Byte();
  if ((flags & ~known) != 0) Fail("unknown flags");
  return flags;
}

uint64_t FieldReader::Number(uint64_t most, const char* what) {
  const uint64_t number = from_.Varint();
  if (number <= most) return number;
  Fail(what);
  return 0;
}

uint64_t FieldReader::Count(uint64_t most, size_t bytes_min, const char* what) {
  const uint64_t count = from_.Varint();
  if (count > most || count > left() / bytes_min) {
    Fail(what);
    return 0;
  }
  return count;
}

std::string_view FieldReader::Bytes(size_t most, const char* what) {
  const std::string_view bytes = from_.LengthPrefixed();
  if (bytes.size() > most) Fail(what);
  return bytes;
}

std::string_view FieldReader::Text(size_t most) {
  const std::string_view text = Bytes(most, "a string is too long");
  if (!ValidatePrefix(text).ok()) Fail("a string contains invalid characters");
  return text;
}

std::string_view FieldReader::Prefix() {
  const std::string_view prefix = Bytes(kKeyBytesMax, "a prefix is too long");
  if (!ValidateKeyPrefix(prefix).ok()) Fail("invalid prefix");
  return prefix;
}

std::string_view FieldReader::Word() {
  const std::string_view word = Bytes(kKeyBytesMax, "a word is too long");
  if (!ValidateKey(word).ok()) Fail("invalid word");
  return word;
}

Lookup FieldReader::ReadLookup() {
  if (!Bool()) return Lookup();
  WordState state;
  Version none;
  if (ReadState(&state, &none) != 0) Fail("a state is followed by an unexpected word");
  if (state.version == Version()) Fail("an entry has no version");
  return Lookup(state);
}

Version FieldReader::ReadVersion() {
  const auto time = from_.Fixed<uint64_t>();
  const auto node = from_.Fixed<uint16_t>();
  return {time, node};
}

PartitionFence FieldReader::Fence() {
  PartitionFence fence;
  fence.partition =
      static_cast<uint32_t>(Number(net::kPartitionsMax - 1, "a partition is out of range"));
  fence.changed = Number(net::kEpochMax, "an epoch is out of range");
  return fence;
}

std::vector<PartitionFence> FieldReader::Fences() {
  const uint64_t count = Count(net::kPartitionsMax, kFenceBytesMin, "too many fences");
  if (count == 0) Fail("missing fence");
  std::vector<PartitionFence> fences(count);
  for (PartitionFence& fence : fences) fence = Fence();
  return fences;
}

Ballot FieldReader::ReadBallot() {
  return {Number(kBallotMax, "invalid ballot"), Number(net::kEpochMax, "an epoch is out of range"),
          static_cast<net::NodeNumber>(Number(UINT16_MAX, "invalid node number"))};
}

uint64_t FieldReader::TrailingSteps() {
  if (left() == 0) return 0;
  const uint64_t steps = Number(uint64_t{1} << 48, "too many steps");
  if (steps == 0) Fail("trailing bytes");
  return steps;
}

Ballot FieldReader::TrailingBallot() {
  if (left() == 0) return {};
  const Ballot ballot = ReadBallot();
  if (ballot.number == 0 || !ok()) Fail("trailing bytes");
  return ballot;
}

Digest FieldReader::ReadDigest() {
  Digest digest;
  digest.entries = Varint();
  digest.live = Number(digest.entries, "more words than entries");
  digest.sum = Fixed64();
  return digest;
}

storage::SortKey FieldReader::Rank() {
  storage::SortKey rank;
  rank.tier = static_cast<unsigned>(Number(storage::SortKey::kNoMatch - 1, "a tier is too high"));
  rank.score = Varint();
  rank.length = static_cast<uint32_t>(Number(UINT32_MAX, "a text is too long"));
  return rank;
}

storage::Cursor FieldReader::Bound() {
  const std::string_view key = Bytes(kKeyBytesMax, "a bound is too long");
  if (key.empty()) return {};
  storage::SortKey rank = Rank();
  rank.key = key;
  return storage::Cursor::At(rank);
}

}  // namespace trifecta::replication
