#include "daemon/cluster/member_change.h"

#include <thread>

#include "daemon/cluster/node_identity.h"

namespace trifecta::daemon {
namespace {

// Between two proposals, where another node's was agreed on instead or is about to be: as long as
// an agreement takes on a quick network.
constexpr std::chrono::milliseconds kPause{50};
// From one message to the next that asks a node to drain: messages may be lost.
constexpr std::chrono::milliseconds kAskAgain{100};

}  // namespace

Status MemberChange::Recover(const std::vector<net::NodeId>& lost, Clock::time_point deadline) {
  const Result<net::NodeId> cluster = net::NodeId::Parse(MakeUuid());
  if (!cluster.ok()) return cluster.status();
  return Agree(replication::RecoverRequest{*cluster, lost}, deadline);
}

Status MemberChange::Agree(const replication::OperatorRequest& request,
                           Clock::time_point deadline) {
  Status last(StatusCode::kTimeout, "the members are voting on another topology change");
  const std::unique_lock turn(turn_, deadline);
  while (turn.owns_lock() && Clock::now() < deadline) {
    std::optional<Status> result = Propose(request);
    if (!result) result = AwaitOutcome(deadline);
    if (!result) {
      return {StatusCode::kTimeout,
              "the members did not commit the change in time; it may still start"};
    }
    // After kUnavailable, the ring shows at the next turn whether it was agreed on after all.
    if (result->code() != StatusCode::kUnavailable) return *result;
    last = *result;
    AwaitOutcome(std::min(deadline, Clock::now() + kPause));
  }
  return last;
}

Status MemberChange::Drain(const net::NodeId& node, Clock::time_point deadline) {
  if (node == self_) {
    drain_self_();
    return Status::Ok();
  }
  bool gone = false;
  const auto ask = [&](replication::Topology* topology, net::Millis now) {
    const net::KnownNode* known = topology->members().Find(node);
    gone = known != nullptr && known->record.liveness == net::Liveness::kLeft;
    if (!gone) topology->AskToDrain(node, now);
  };
  while (Clock::now() < deadline) {
    if (!protocol_->PostAndWait(ask)) return {StatusCode::kUnavailable, "node is shutting down"};
    if (gone) return Status::Ok();
    std::this_thread::sleep_for(kAskAgain);
  }
  return {StatusCode::kTimeout, "the node did not confirm the drain request in time"};
}

std::optional<Status> MemberChange::Propose(const replication::OperatorRequest& request) {
  {
    MutexLock lock(&mutex_);
    outcome_.reset();
  }
  std::optional<Status> result;
  const bool ran = protocol_->PostAndWait([&](replication::Topology* topology, net::Millis now) {
    if (topology->ring() && replication::IsInEffect(request, *topology->ring())) {
      result = Status::Ok();
    } else if (Status proposed = topology->Propose(request, now); !proposed.ok()) {
      result = std::move(proposed);
    }
  });
  if (!ran) return Status(StatusCode::kUnavailable, "node is shutting down");
  return result;
}

std::optional<Status> MemberChange::AwaitOutcome(Clock::time_point until) {
  MutexLock lock(&mutex_);
  bool in_time = true;
  while (!outcome_ && in_time) in_time = changed_.WaitUntil(&mutex_, until);
  return std::exchange(outcome_, std::nullopt);
}

void MemberChange::OnOutcome(const Status& status) {
  MutexLock lock(&mutex_);
  outcome_ = status;
  changed_.NotifyAll();
}

}  // namespace trifecta::daemon
