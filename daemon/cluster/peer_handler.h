// What a node does with what its peers send: the seam between the peer routes (daemon/api/peer.cc)
// and the cluster behind them.
#pragma once

#include <chrono>
#include <span>
#include <string_view>
#include <vector>

#include "net/node.h"
#include "net/peer/mark_fence.h"
#include "net/peer/peer_envelope.h"

namespace trifecta::daemon {

// An answered item, with the time from which on nobody waits for its answer.
struct PeerCall {
  net::ItemKind kind;
  std::string_view bytes;
  std::chrono::steady_clock::time_point deadline;
};

// What the node does with what its peers send. Any number of worker threads call it at once. It
// never calls a peer and waits for it: two loaded nodes would wait for each other for ever.
class PeerHandler {
 public:
  virtual ~PeerHandler() = default;

  virtual net::NodeId self() const = 0;
  virtual net::NodeId cluster() const = 0;  // zero: of none yet
  virtual const net::MarkFence& fence() const = 0;

  // A one-way item, of a kind that may be unknown: queued for the protocol thread.
  virtual void Deliver(net::ItemKind kind, const net::NodeId& from, std::string_view bytes) = 0;
  // The answered items of one request, together so that their writes share a sync. `answers` has
  // one element for each, in their order, to be filled in; kinds may be unknown (then: refused).
  virtual void Answer(const net::NodeId& from, std::span<const PeerCall> calls,
                      std::vector<net::PeerAnswer>* answers) = 0;
};

}  // namespace trifecta::daemon
