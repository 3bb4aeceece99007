// A node's part in its cluster, wired together: what every node has from its start (transport,
// protocols, hints, the runner of operations), and what it has as a member (ring_member.h).
//
//   peers ─▶ HTTP (daemon/api/peer.cc) ─▶ PeerService ─┬▶ ProtocolThread (Topology) ─▶ ring
//                                                      └▶ RingGate ─▶ Replica ─▶ store
//   clients ─▶ API ─▶ Coordinator ─▶ OperationRunner ─▶ PeerTransport, own Replica
//
// A node that founds its cluster is a member within milliseconds; one that joins waits until the
// ring has it and its share has been fetched.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "daemon/cluster/cluster_parts.h"
#include "daemon/cluster/peer_service.h"
#include "daemon/cluster/protocol_thread.h"
#include "daemon/cluster/ring_member.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/repair/hint_store.h"
#include "net/peer/peer_transport.h"

namespace trifecta::daemon {

// Any thread may call any method but Stop and the destructor.
class Cluster {
 public:
  static Result<std::unique_ptr<Cluster>> Start(ClusterParts parts);
  // Stop().
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Whether this node is a member.
  bool ready() const { return ready_.load(std::memory_order_acquire); }
  // Why it is not: a sentence.
  std::string Waiting();
  // Which node this is, among how many: a sentence. Only when ready.
  std::string Summary();

  // What peers talk to, from the start on.
  PeerHandler* peers() { return peers_.get(); }
  // What clients and operators talk to. Only when ready.
  RingMember* member();

  // Tells the others that this node goes, so that they ask it for nothing more; returns at once. It
  // still answers, and can coordinate what is under way.
  void SayGoodbye();
  // The same, and waits a moment until they know. Before that another owner adds what increments
  // bring, and this node has stored what it has added. No client's request is under way.
  void Leave();
  // The same, and ends everything.
  void Stop();

 private:
  explicit Cluster(ClusterParts parts);
  Status Begin();

  // On the protocol thread.
  void OnEvent(const replication::TopologyEvent& event, replication::Topology* topology);
  void OnView(const replication::ViewPtr& view);

  void OnOlderCopy(const net::Ring& ring);

  // The last request that ran under an older ring has ended.
  void AnnounceRing();
  void Pull(net::NodeNumber node, net::Epoch epoch);

  const ClusterParts parts_;
  std::atomic<bool> may_use_clear_text_ = false;  // to other nodes, although it has a token
  net::MarkFence fence_;
  std::unique_ptr<net::PeerTransport> transport_;
  std::unique_ptr<replication::HintStore> hints_;
  std::unique_ptr<ProtocolThread> protocol_;
  RingGate gate_;
  std::unique_ptr<OperationRunner> runner_;
  std::unique_ptr<PeerService> peers_;
  std::unique_ptr<RingMember> member_;  // made by the protocol thread, before the gate opens
  std::atomic<bool> ready_ = false;
  std::atomic<bool> lacks_words_ = false;  // see NodeParts
  bool stopped_ = false;
};

}  // namespace trifecta::daemon
