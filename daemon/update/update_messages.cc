#include "daemon/update/update_messages.h"

#include <algorithm>
#include <array>

#include "daemon/replication/message_fields.h"
#include "net/item_patch.h"
#include "storage/base/limits.h"

namespace trifecta::replication {
namespace {

// A reply names its status by the index. Any other failure is sent as the last.
constexpr std::array kUpdateCodes = {StatusCode::kOk, StatusCode::kDiskFull,
                                     StatusCode::kDataDamaged, StatusCode::kUnavailable};

// A block adds its mark and a weight to the value that it remembers.
constexpr size_t kUpdateValueBytesMax = kEntryValueBytesMax - 9;

}  // namespace

std::string Encode(const UpdateRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kUpdate);
  PutVarint(&bytes, static_cast<uint8_t>(request.kind));
  PutFixed(&bytes, static_cast<uint8_t>(request.with_values));
  PutVarint(&bytes, request.now);
  PutVarint(&bytes, request.ballot_min);
  PutVarint(&bytes, request.ballot_max);
  PutVarint(&bytes, request.updates.size());
  for (const Update& update : request.updates) {
    PutBytes(&bytes, update.key);
    PutVarint(&bytes, update.weight + 1);  // kNoWeight becomes 0
    PutBytes(&bytes, update.value.bytes());
  }
  return bytes;
}

Status Decode(std::string_view bytes, UpdateRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kUpdate, bytes);
  request->kind = static_cast<UpdateKind>(
      from.Number(static_cast<uint8_t>(UpdateKind::kPatch), "unknown kind of update"));
  request->with_values = from.Bool();
  request->now = from.Number(kBallotMax, "a time is out of range");
  request->ballot_min = from.Number(kBallotMax, "invalid ballot");
  request->ballot_max = from.Number(kBallotMax, "invalid ballot");
  request->updates.resize(from.Count(request->with_values ? kUpdatesWithValuesMax : kUpdatesMax, 4,
                                     "too many updates"));
  if (request->updates.empty()) from.Fail("no updates");
  const size_t bytes_max =
      request->kind == UpdateKind::kPatch ? net::kPatchBytesMax : kUpdateValueBytesMax;
  for (Update& update : request->updates) {
    update = {from.Word(), from.Number(kWeightMax + 1, "a weight is too high") - 1,
              Value(from.Bytes(bytes_max, "a value is too long"))};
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
    return bytes;
  }
  PutVarint(&bytes, reply.results.size());
  for (const UpdateResult& result : reply.results) {
    PutFixed(&bytes, static_cast<uint8_t>(result.existed));
    PutVarint(&bytes, result.half_life);
    PutLookup(&bytes, result.state);
    PutText(&bytes, result.problem.bytes(), kReplyTextBytesMax);
  }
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
    reply->redirect = static_cast<net::NodeNumber>(from.Number(UINT16_MAX, "invalid node number"));
    return from.End();
  }
  reply->results.resize(from.Count(kUpdatesMax, 4, "too many results"));
  for (UpdateResult& result : reply->results) {
    result = {from.Bool(), static_cast<uint32_t>(from.Number(UINT32_MAX, "invalid half-life")),
              from.ReadLookup(), Value(from.Text(kReplyTextBytesMax))};
  }
  return from.End();
}

}  // namespace trifecta::replication
