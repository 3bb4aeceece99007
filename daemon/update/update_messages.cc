#include "daemon/update/update_messages.h"

#include <algorithm>
#include <array>
#include <memory>

#include "daemon/replication/message_fields.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/record/fields_setting.h"
#include "storage/record/item_patch.h"

namespace trifecta::replication {
namespace {

// A reply names its status by the index. Any other failure is sent as the last.
constexpr std::array kUpdateCodes = {StatusCode::kOk, StatusCode::kDiskFull,
                                     StatusCode::kDataDamaged, StatusCode::kUnavailable};

// A block adds its mark and a weight to the value that it remembers.
constexpr size_t kUpdateValueBytesMax = kEntryValueBytesMax - 9;

static_assert(kPageBytesMax + kEntryValueBytesMax +
                  kUpdatesWithValuesMax * (kReplyTextBytesMax + 128) <
              kReplyBytesMax);

// These stand in place of the one kind of all updates.
constexpr uint8_t kMixedKinds = 64, kMixedKindsAndStop = 65;
// Added to the kind of one of mixed updates.
constexpr uint8_t kSparesBlock = 32;
// So is Mutation::keeps, shifted by this.
constexpr unsigned kKeepsShift = 6;

void PutUpdate(std::string* to, const Mutation& update) {
  PutBytes(to, update.key);
  PutVarint(to, (IsIncrement(update.kind) ? update.amount : update.weight) + 1);  // kNoWeight is 0
  const bool has_settings = update.patch && !update.value.empty();
  if (has_settings && update.kind == MutationKind::kPatch) PutBytes(to, "");  // which no patch is
  if (has_settings || IsMerge(update.kind)) PutBytes(to, update.value.bytes());
  PutBytes(to, update.patch ? update.patch->text : update.value.bytes());
}

net::NodeNumber ReadNodeNumber(FieldReader* from) {
  return static_cast<net::NodeNumber>(from->Number(UINT16_MAX, "invalid node number"));
}

bool HasValidFields(const Mutation& update) {
  return CheckFieldsSetting(MergeSettings::Decode(update.value).mapping.fields).ok();
}

void ReadMergedMembers(FieldReader* from, Mutation* update) {
  const auto patch = std::make_shared<ItemPatch>();
  patch->text = from->Bytes(kItemValueBytesMax, "a record is too long");
  update->patch = patch;
  if (!CheckJson(patch->text).ok() || !HasValidFields(*update)) from->Fail("invalid merge");
}

Mutation ReadUpdate(FieldReader* from, uint64_t kind) {
  const bool spares_block = (kind & kSparesBlock) != 0;
  const uint64_t keeps = kind >> kKeepsShift;
  if (keeps > (kBothParts | kKeepsBlockAndAbsence)) from->Fail("unknown kind of update");
  kind %= kSparesBlock;
  if (kind > static_cast<uint8_t>(MutationKind::kAdvance)) from->Fail("unknown kind of update");
  Mutation update{static_cast<MutationKind>(kind), from->Word()};
  update.spares_block = spares_block;
  update.keeps = static_cast<uint8_t>(keeps);
  if (spares_block && !CanSpareBlock(update.kind)) from->Fail("unknown kind of update");
  if (const uint64_t number = from->Number(kWeightMax + 1, "a weight is too high"); number != 0) {
    (IsIncrement(update.kind) ? update.amount : update.weight) = number - 1;
  }
  if (update.kind != MutationKind::kPatch) {
    update.value = Value(from->Bytes(kUpdateValueBytesMax, "a value is too long"));
    if (IsMerge(update.kind)) ReadMergedMembers(from, &update);
    if (update.kind == MutationKind::kDerive && !HasValidFields(update))
      from->Fail("invalid fields");
    return update;
  }
  std::string_view text = from->Bytes(kPatchBytesMax, "a patch is too long");
  if (text.empty()) {
    update.value = Value(from->Bytes(kUpdateValueBytesMax, "a value is too long"));
    if (!HasValidFields(update)) from->Fail("invalid patch");
    text = from->Bytes(kPatchBytesMax, "a patch is too long");
  }
  if (!from->ok()) return update;
  if (const auto record = ParseItemPatch(text, TextOf(update.key)); record.ok()) {
    update.patch = record->patch;
  } else {
    from->Fail("invalid patch");
  }
  return update;
}

}  // namespace

bool UpdateRequest::is_mixed() const {
  return (stops && updates.size() > 1) || std::ranges::any_of(updates, [this](const Mutation& one) {
           return one.kind != updates.front().kind || one.kind >= MutationKind::kDelete ||
                  one.spares_block || one.keeps != 0;
         });
}

std::string Encode(const UpdateRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kUpdate);
  const bool is_mixed = request.is_mixed();
  const uint8_t mixed = request.stops ? kMixedKindsAndStop : kMixedKinds;
  PutVarint(&bytes, is_mixed ? mixed : static_cast<uint8_t>(request.updates.front().kind));
  PutFixed(&bytes, static_cast<uint8_t>(request.with_values));
  PutVarint(&bytes, request.now);
  PutVarint(&bytes, request.ballot_min);
  PutVarint(&bytes, request.ballot_max);
  PutVarint(&bytes, request.updates.size());
  for (const Mutation& update : request.updates) {
    if (is_mixed)
      PutVarint(&bytes, static_cast<unsigned>(update.kind) +
                            (update.spares_block ? kSparesBlock : 0U) +
                            (unsigned{update.keeps} << kKeepsShift));
    PutUpdate(&bytes, update);
  }
  if (request.valid_until) {
    PutVarint(&bytes, *request.valid_until);
    PutVarint(&bytes, request.suspect);
    if (request.lifetime != 0) PutVarint(&bytes, request.lifetime);
  }
  return bytes;
}

Status Decode(std::string_view bytes, UpdateRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kUpdate, bytes);
  const uint64_t kind = from.Number(kMixedKindsAndStop, "unknown kind of update");
  request->stops = kind == kMixedKindsAndStop;
  request->with_values = from.Bool();
  request->now = from.Number(kBallotMax, "a time is out of range");
  request->ballot_min = from.Number(kBallotMax, "invalid ballot");
  request->ballot_max = from.Number(kBallotMax, "invalid ballot");
  request->updates.resize(from.Count(request->with_values ? kUpdatesWithValuesMax : kUpdatesMax, 4,
                                     "too many updates"));
  if (request->updates.empty()) from.Fail("no updates");
  for (Mutation& update : request->updates) {
    update = ReadUpdate(&from, kind >= kMixedKinds ? from.Varint() : kind);
  }
  if (from.left() != 0) {
    request->valid_until = from.Varint();
    request->suspect = ReadNodeNumber(&from);
  }
  if (from.left() != 0) {
    request->lifetime = from.Number(kForwardLifetimeMax, "invalid lifetime");
    if (request->lifetime == 0) from.Fail("invalid lifetime");
  }
  return from.End();
}

std::string Encode(const ReplyHead& head, const UpdateReply& reply) {
  std::string bytes = BeginReply(head);
  const auto* code = std::find(kUpdateCodes.begin(), kUpdateCodes.end() - 1, reply.status.code());
  PutVarint(&bytes, static_cast<uint64_t>(code - kUpdateCodes.begin()));
  if (!reply.status.ok()) {
    PutText(&bytes, reply.status.message(), kReplyTextBytesMax);
    PutFixed(&bytes, static_cast<uint8_t>(reply.status.nothing_done()));
    PutVarint(&bytes, reply.redirect);
  } else {
    PutVarint(&bytes, reply.results.size());
    for (const MutationResult& result : reply.results) {
      PutFixed(&bytes, static_cast<uint8_t>(result.existed));
      PutVarint(&bytes, result.half_life);
      PutLookup(&bytes, result.state);
      PutText(&bytes, result.problem.bytes(), kReplyTextBytesMax);
    }
  }
  if (reply.clock != 0) PutVarint(&bytes, reply.clock);
  return bytes;
}

Status Decode(std::string_view bytes, ReplyHead* head, UpdateReply* reply) {
  FieldReader from = ReadReplyHead(bytes, head);
  if (head->refusal != Refusal::kNone) return from.End();
  *reply = {.ballot = head->promised};
  const StatusCode code = kUpdateCodes.at(from.Number(kUpdateCodes.size() - 1, "unknown outcome"));
  if (code != StatusCode::kOk) {
    reply->status = {code, std::string(from.Text(kReplyTextBytesMax))};
    if (from.Bool()) reply->status = reply->status.WithNothingDone();
    reply->redirect = ReadNodeNumber(&from);
  } else {
    reply->results.resize(from.Count(kUpdatesMax, 4, "too many results"));
  }
  for (MutationResult& result : reply->results) {
    result = {from.Bool(), static_cast<uint32_t>(from.Number(UINT32_MAX, "invalid half-life")),
              from.ReadLookup(), Value(from.Text(kReplyTextBytesMax))};
  }
  if (from.left() != 0) reply->clock = from.Varint();
  return from.End();
}

}  // namespace trifecta::replication
