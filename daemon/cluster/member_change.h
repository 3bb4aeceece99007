// Changes of the cluster that an operator asked for. A leave or a new setting is proposed on the
// protocol thread, and waits until the members have agreed, or not; a drain is asked for again and
// again until the node says goodbye.
#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "daemon/admin/cluster_admin.h"
#include "daemon/cluster/protocol_thread.h"
#include "net/node.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

class MemberChange : public ClusterAdmin {
 public:
  using Clock = std::chrono::steady_clock;

  // The thread outlives it. `drain_self` has this node drain, and returns at once.
  MemberChange(ProtocolThread* protocol, const net::NodeId& self, std::function<void()> drain_self)
      : protocol_(protocol), self_(self), drain_self_(std::move(drain_self)) {}

  Status BeginLeave(const net::NodeId& node, Clock::time_point deadline) override {
    return Agree(replication::LeaveRequest{node}, deadline);
  }
  Status Set(const net::SettingChange& change, Clock::time_point deadline) override {
    return Agree(change, deadline);
  }
  Status AwaitReplacement(const net::NodeId& node, Clock::time_point deadline) override {
    return Agree(replication::ReplaceRequest{node}, deadline);
  }
  Status Recover(const std::vector<net::NodeId>& lost, Clock::time_point deadline) override;
  Status Drain(const net::NodeId& node, Clock::time_point deadline) override;

  // What came of a proposal (TopologyEvent::kOutcome). The protocol thread calls it.
  void OnOutcome(const Status& status);

 private:
  // Proposes again until the members have agreed on it, or it cannot be.
  Status Agree(const replication::OperatorRequest& request, Clock::time_point deadline);
  // Returns nothing if the request was proposed; then OnOutcome follows.
  std::optional<Status> Propose(const replication::OperatorRequest& request);
  std::optional<Status> AwaitOutcome(Clock::time_point until);

  ProtocolThread* const protocol_;
  const net::NodeId self_;
  const std::function<void()> drain_self_;
  std::timed_mutex turn_;  // one proposal at a time; taken before mutex_
  Mutex mutex_;
  Condition changed_;
  std::optional<Status> outcome_ TRIFECTA_GUARDED_BY(mutex_);  // of the proposal under way
};

}  // namespace trifecta::daemon
