// The messages of catch-up rounds. Bytes: docs/internals/wire-protocol.md, "Rounds".
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"

namespace trifecta::replication {

inline constexpr size_t kRunSumsMax = 32;

// Partitions that are adjacent in key order, and contents of them that the sender has merged.
struct PartitionRun {
  uint32_t first = 0, count = 1;  // places in net::Ring::order
  // Of one partition: any digest sums. Of several: the total of the sums that the receiver reported
  // at `position`. That position is only a hint, so it does no harm after a restart.
  std::vector<uint64_t> sums{};
  uint64_t position = 0;
};

struct RoundRequest {
  net::Epoch epoch = 0;
  uint64_t fence = 0;  // see RoundFence
  bool pages = false;  // the sender wants the first part of changes that exceed a reply
  std::vector<PartitionRun> runs{};             // ascending and disjoint
  net::NodeNumber holder = net::kNoNodeNumber;  // the sender, if it asks for a read lease
};

// One number for the horizon and the fences of the partitions. DO NOT CHANGE: it is on the wire.
uint64_t RoundFence(const net::Ring& ring, std::span<const uint32_t> partitions);

struct PartitionChanges {
  // DO NOT CHANGE the numbers.
  enum Kind : uint8_t {
    kAll = 0,        // the entries lead to the replica's digest
    kPage = 1,       // they lead to an earlier one, of which only the sum is given
    kUnknown = 2,    // the journal has none of the sums, or too much has changed since
    kUncounted = 3,  // the replica has no digest yet
  };

  uint32_t index = 0;  // among the partitions of the request
  Kind kind = kAll;
  Digest digest{};
  storage::Page entries{};
};

struct RoundReply {
  uint64_t position = 0;
  // By ascending index. A partition is left out if it has the contents that the request names
  // first.
  std::vector<PartitionChanges> changes{};
  bool grants_lease = false;
};

// Its reply is only a head.
struct RevokeRequest {
  net::NodeNumber holder = net::kNoNodeNumber;
};

// Any round that the searcher has ever completed is recent enough.
inline constexpr net::Millis kAnyStaleness = net::Millis{1} << 42;

struct FreshSearchRequest {
  net::Millis staleness = 0;  // before its arrival
  std::string_view search{};  // a SearchRequest
  bool takes_lease = false;
  std::vector<PartitionFence> fences{};  // Decode copies them from `search`
};

std::string Encode(const RoundRequest& request);
std::string Encode(const FreshSearchRequest& request);
std::string Encode(const RevokeRequest& request);
std::string Encode(const ReplyHead& head, const RoundReply& reply);
Status Decode(std::string_view bytes, RoundRequest* request);
Status Decode(std::string_view bytes, FreshSearchRequest* request);
Status Decode(std::string_view bytes, RevokeRequest* request);
Status Decode(std::string_view bytes, ReplyHead* head, RoundReply* reply);

}  // namespace trifecta::replication
