#include "daemon/replication/round_messages.h"

#include "daemon/replication/message_fields.h"
#include "net/ring/stable_hash.h"

namespace trifecta::replication {
namespace {

constexpr net::Millis kTakesLease = 2 * kAnyStaleness;  // added to the staleness

net::NodeNumber ReadHolder(FieldReader* from) {
  const net::NodeNumber holder = from->Node();
  if (holder == net::kNoNodeNumber) from->Fail("the holder of a lease is missing");
  return holder;
}

}  // namespace

uint64_t RoundFence(const net::Ring& ring, std::span<const uint32_t> partitions) {
  uint64_t fence = net::StableMix(ring.horizon);
  for (const uint32_t partition : partitions)
    fence = net::StableMix(fence ^ (ring.partitions[partition].changed << 16 | partition));
  return fence;
}

std::string Encode(const RoundRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kRound);
  PutVarint(&bytes, request.epoch);
  PutFixed(&bytes, request.fence);
  PutFixed(&bytes, static_cast<uint8_t>(request.pages));
  PutVarint(&bytes, request.runs.size());
  for (const PartitionRun& run : request.runs) {
    PutVarint(&bytes, run.first);
    PutVarint(&bytes, run.count);
    PutVarint(&bytes, run.count > 1 ? run.position : run.sums.size());
    for (const uint64_t sum : run.sums) PutFixed(&bytes, sum);
  }
  if (request.holder != net::kNoNodeNumber) PutVarint(&bytes, request.holder);
  return bytes;
}

Status Decode(std::string_view bytes, RoundRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kRound, bytes);
  *request = {from.Number(net::kEpochMax, "an epoch is out of range"), from.Fixed64(), from.Bool()};
  request->runs.resize(from.Count(net::kPartitionsMax, 3, "too many runs"));
  uint32_t end = 0;
  for (PartitionRun& run : request->runs) {
    run.first = static_cast<uint32_t>(from.Number(net::kPartitionsMax, "a run is out of range"));
    run.count = static_cast<uint32_t>(
        from.Number(net::kPartitionsMax - run.first, "a run is out of range"));
    if (run.count == 0 || run.first < end) from.Fail("a run is empty or out of order");
    end = run.first + run.count;
    if (run.count > 1) run.position = from.Varint();
    run.sums.resize(run.count > 1 ? 1 : from.Count(kRunSumsMax, sizeof(uint64_t), "too many sums"));
    for (uint64_t& sum : run.sums) sum = from.Fixed64();
  }
  if (from.left() > 0) request->holder = ReadHolder(&from);
  return from.End();
}

std::string Encode(const RevokeRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kRevoke);
  PutVarint(&bytes, request.holder);
  return bytes;
}

Status Decode(std::string_view bytes, RevokeRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kRevoke, bytes);
  request->holder = ReadHolder(&from);
  return from.End();
}

std::string Encode(const FreshSearchRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kFreshSearch);
  PutVarint(&bytes, request.staleness + (request.takes_lease ? kTakesLease : 0));
  bytes.append(request.search);
  return bytes;
}

Status Decode(std::string_view bytes, FreshSearchRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kFreshSearch, bytes);
  const uint64_t head = from.Varint();
  request->takes_lease = (head & kTakesLease) != 0;
  request->staleness = head & ~kTakesLease;
  if (request->staleness > kAnyStaleness) from.Fail("the staleness is out of range");
  request->search = from.Raw(from.left());
  TRIFECTA_RETURN_IF_ERROR(from.End());
  FieldReader search = ReadRequest(RequestKind::kSearch, request->search);
  if (search.Varint() != 1) search.Fail("expected exactly one list of fences");
  request->fences = search.Fences();
  return search.status();
}

std::string Encode(const ReplyHead& head, const RoundReply& reply) {
  std::string bytes = BeginReply(head);
  PutVarint(&bytes, reply.position);
  PutVarint(&bytes, reply.changes.size());
  for (const PartitionChanges& changes : reply.changes) {
    PutVarint(&bytes, changes.index);
    PutVarint(&bytes, changes.kind);
    PutDigest(&bytes, changes.digest);
    PutPage(&bytes, changes.entries);
  }
  if (reply.grants_lease) PutFixed(&bytes, uint8_t{1});
  return bytes;
}

Status Decode(std::string_view bytes, ReplyHead* head, RoundReply* reply) {
  constexpr size_t kChangesBytesMin = 13;
  FieldReader from = ReadReplyHead(bytes, head);
  if (!from.ok() || head->refusal != Refusal::kNone) return from.End();
  reply->position = from.Varint();
  reply->changes.resize(from.Count(net::kPartitionsMax, kChangesBytesMin, "too many partitions"));
  uint32_t next = 0;
  for (PartitionChanges& changes : reply->changes) {
    changes.index =
        static_cast<uint32_t>(from.Number(net::kPartitionsMax - 1, "a partition is out of range"));
    if (changes.index < next) from.Fail("the partitions are out of order");
    next = changes.index + 1;
    changes.kind = static_cast<PartitionChanges::Kind>(
        from.Number(PartitionChanges::kUncounted, "unknown kind of changes"));
    changes.digest = from.ReadDigest();
    if (!from.ok()) break;
    ReadPage(&from, &changes.entries, reply->changes.size());
  }
  reply->grants_lease = from.left() > 0;
  if (reply->grants_lease && !from.Bool()) from.Fail("trailing bytes");
  return from.End();
}

}  // namespace trifecta::replication
