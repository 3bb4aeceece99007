// Serves what the node's peers send: hands messages of the protocols to their thread, and requests
// to the node's replica, under the ring that is in force.
#pragma once

#include <atomic>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/cluster/peer_handler.h"
#include "daemon/cluster/protocol_thread.h"
#include "daemon/cluster/write_slots.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/replication/replica.h"

namespace trifecta::daemon {

class PeerService : public PeerHandler {
 public:
  // Answers requests by the node's replica (Replica::Answer). Called under a guard of `view`, so
  // not before the gate is open.
  using AnswerByReplica = std::function<void(
      const replication::ClusterView& view, std::span<const std::string_view> requests,
      std::vector<std::string>*, const replication::Replica::Admission& admits,
      replication::Replica::Deadlines deadlines)>;

  // Replies to forwarded updates (Updater::Serve). Called without a guard, once the gate is open.
  using AnswerByLeader = std::function<std::string(std::string_view request,
                                                   std::chrono::steady_clock::time_point deadline)>;

  // Fence, gate and thread outlive the service.
  PeerService(const net::NodeId& self, const net::MarkFence* fence, RingGate* gate,
              ProtocolThread* protocol, AnswerByReplica replica, AnswerByLeader leader = {})
      : self_(self),
        fence_(fence),
        gate_(gate),
        protocol_(protocol),
        replica_(std::move(replica)),
        leader_(std::move(leader)) {}

  net::NodeId self() const override { return self_; }
  net::NodeId cluster() const override;
  const net::MarkFence& fence() const override { return *fence_; }
  void Deliver(net::ItemKind kind, const net::NodeId& from, std::string_view bytes) override;
  void Answer(const net::NodeId& from, std::span<const PeerCall> calls,
              std::vector<net::PeerAnswer>* answers) override;

 private:
  // Asks `from` for its ring and waits a moment for one later than `epoch`. False: none has come.
  bool CatchUp(const net::NodeId& from, net::Epoch epoch);

  const net::NodeId self_;
  const net::MarkFence* const fence_;
  RingGate* const gate_;
  ProtocolThread* const protocol_;
  const AnswerByReplica replica_;
  const AnswerByLeader leader_;
  WriteSlots write_slots_;
  std::atomic<size_t> queued_bytes_ = 0;  // of messages for the protocol thread
};

}  // namespace trifecta::daemon
