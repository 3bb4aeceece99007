// What a node has once the ring names it, and not before: the clock's number in its versions, a
// replica of what it owns, the coordinator for clients, its work in the background, and what it
// says of itself. Made with the first ring document; lives until the process ends.
#pragma once

#include <chrono>

#include "daemon/admin/change_pace.h"
#include "daemon/admin/cluster_snapshot.h"
#include "daemon/admin/request_rate.h"
#include "daemon/cluster/cluster_parts.h"
#include "daemon/cluster/maintenance.h"
#include "daemon/cluster/member_change.h"
#include "daemon/cluster/protocol_thread.h"
#include "daemon/cluster/repair.h"
#include "daemon/coordinator/clock_stamper.h"
#include "daemon/coordinator/coordinator.h"
#include "daemon/coordinator/local_coordinator.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/repair/hint_store.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/lost_words.h"
#include "daemon/replication/replica.h"
#include "net/peer/peer_transport.h"

namespace trifecta::daemon {

// What every node has, member or not. All of it outlives the member.
struct NodeParts {
  net::PeerTransport* transport = nullptr;
  ProtocolThread* protocol = nullptr;
  RingGate* gate = nullptr;
  replication::HintStore* hints = nullptr;
  OperationRunner* runner = nullptr;
  // Words were lost here, and no other node had a whole copy of them; since this process began.
  std::atomic<bool>* lacks_words = nullptr;
};

// Any thread may call any method but the constructor, OnView and Stop.
class RingMember : public ClusterSource {
 public:
  // `view` is the first, which is not in force yet. `cluster` outlives the member.
  RingMember(const ClusterParts& cluster, const NodeParts& node,
             const replication::ClusterView& view);
  // Stop has been called.
  ~RingMember() override = default;
  RingMember(const RingMember&) = delete;
  RingMember& operator=(const RingMember&) = delete;

  // A view is in force, the first or a later one. The protocol thread calls it.
  void OnView(const replication::ViewPtr& view);
  // Ends the work in the background; the runner has been stopped.
  void Stop();

  // Answers what coordinators ask, this node's own included. The caller holds a guard of `view`.
  void Answer(const replication::ClusterView& view, std::span<const std::string_view> requests,
              std::vector<std::string>* replies, const replication::Replica::Admission& admits,
              replication::Replica::Deadlines deadlines, MemoryPool* memory = nullptr);

  Coordinator* coordinator() { return &coordinator_; }
  Maintenance* maintenance() { return &maintenance_; }
  Repair* repair() { return &repair_; }
  MemberChange* change() { return &change_; }
  // Whether the node is warming up for a bounded time, unlike one that fills mirrors or rebuilds.
  bool IsAboutToBeReady() const;

  ClusterSnapshot Snapshot(std::chrono::steady_clock::time_point deadline) override;
  ClusterSnapshot LocalSnapshot() override;
  void ResumeExpiry(std::chrono::steady_clock::time_point deadline) override;
  ClusterStats LocalStats() const override;
  std::shared_ptr<const Lexicon> lexicon() const override;
  std::string GivenUp() const override {
    const replication::ViewPtr view = node_.gate->view();
    return view->given_up.empty() ? view->stranded : view->given_up;
  }
  bool IsSwitching() const override;
  bool IsWarmingUp() const override { return !maintenance_.warm_up().is_ready(); }
  std::optional<replication::MirrorStats> Mirrors() const override;

 private:
  net::Millis Uptime() const;
  replication::StatusReply OwnReply() const;
  void TakeLexicon(const net::Ring& ring);

  const ClusterParts& cluster_;
  const NodeParts node_;
  ClockStamper stamper_;
  replication::DigestTable digests_;
  replication::LostWords lost_;
  replication::DeadRanges dead_;
  mutable RequestRate rate_;  // of what Answer has had
  LocalCoordinator sole_;
  replication::ReadGrants grants_{SystemClock()};
  replication::Replica replica_;
  Coordinator coordinator_;
  Maintenance maintenance_;
  Repair repair_;
  MemberChange change_;
  Mutex pace_mutex_;
  ChangePace pace_ TRIFECTA_GUARDED_BY(pace_mutex_);
  mutable Mutex lexicon_mutex_;
  std::string lexicon_text_ TRIFECTA_GUARDED_BY(lexicon_mutex_);
  std::shared_ptr<const Lexicon> lexicon_ TRIFECTA_GUARDED_BY(lexicon_mutex_);  // of that text
};

}  // namespace trifecta::daemon
