// The envelope of what nodes send each other: several items for one node in one request, and their
// answers. Byte for byte in docs/internals/wire-protocol.md, "Transport". Pure: bytes in, values
// out.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/item.h"
#include "net/limits.h"
#include "net/node.h"
#include "storage/base/status.h"

namespace trifecta::net {

// Where requests are posted to: items of class kProtocol have workers of their own there.
inline constexpr std::string_view kPeerPath = "/peer/v1/messages";
inline constexpr std::string_view kPeerProtocolPath = "/peer/v1/protocol";

// One item of a request. A kind that is not in ItemKind is kept: whoever gets it refuses it alone.
struct PeerItem {
  ItemKind kind = ItemKind::kMembership;
  // How long the sender waits for the answer, from the sending on.
  std::chrono::milliseconds patience{0};
  std::string_view bytes;
  // The id of the client's request for which the item is sent (net/request_trace.h); "": for none.
  std::string_view request_id = {};
};

struct PeerRequest {
  NodeId cluster;  // zero: the sender is in none yet
  NodeId from;
  NodeId to;  // zero: whoever listens there
  std::vector<PeerItem> items;
  uint64_t mark = 0;  // how far the sender knows that `to` was (net/peer/mark_fence.h)
};

// The answer to one answered item.
struct PeerAnswer {
  // The item was not looked at; `bytes` is a sentence that says why. Without one, the item is
  // postponed: the sender queues it again.
  bool refused = false;
  std::string bytes;
};

// The views of the result point into `bytes`. kInvalidArgument with a sentence.
Result<PeerRequest> DecodePeerRequest(std::string_view bytes);
// The bytes of a request; at most kPeerBytesMax is the caller's business.
void EncodePeerRequest(const PeerRequest& request, std::string* to);
// What an item takes of a request's bytes, at most.
constexpr size_t PeerItemFramedBytes(size_t bytes, size_t request_id_bytes) {
  return bytes + request_id_bytes + 18;
}

// One answer for each answered item of the request, in their order; one-way items have none.
// Answers that are too large, alone or together, become refusals. `mark`: how far this node knows
// that the asker was.
void EncodePeerAnswers(const NodeId& self, uint64_t mark, std::span<const PeerAnswer> answers,
                       std::string* to);

struct PeerAnswerView {
  bool refused = false;
  std::string_view bytes;
};
struct PeerAnswers {
  NodeId from;
  uint64_t mark = 0;
  std::vector<PeerAnswerView> answers;  // views of what was decoded
};
// kInvalidArgument with a sentence.
Result<PeerAnswers> DecodePeerAnswers(std::string_view bytes);

// Starts the refusal of a node that is the intended receiver, but has another cluster ID.
inline constexpr std::string_view kClusterMismatch = "cluster ID mismatch";

// Why a request is not for this node: nothing when it is. A cluster that is zero on either side
// matches, and so does a zero receiver.
std::optional<std::string> Misdirected(const PeerRequest& request, const NodeId& self,
                                       const NodeId& cluster);

}  // namespace trifecta::net
