#include "daemon/cluster/member_change.h"

#include <thread>

#include "daemon/cluster/node_identity.h"

namespace trifecta::daemon {
namespace {

using Clock = std::chrono::steady_clock;

// Between two proposals, where another node's was agreed on instead or is about to be: as long as
// an agreement takes on a quick network.
constexpr std::chrono::milliseconds kPause{50};
// From one message to the next that asks a node to drain: messages may be lost.
constexpr std::chrono::milliseconds kAskAgain{100};

bool IsLeaving(const net::RingPtr& ring, const net::NodeId& node) {
  const net::Member* member = ring == nullptr ? nullptr : ring->Find(node);
  if (member == nullptr) return false;
  const bool leaves =
      ring->change && net::TakesOut(ring->change->kind) && ring->change->node == node;
  return leaves || member->state == net::MemberState::kLeft;
}

// A number of copies counts as set while they are being made: to ask for it again later makes those
// that are missing.
bool IsSet(const net::RingPtr& ring, const net::SettingChange& change) {
  if (ring == nullptr) return false;
  switch (change.setting) {
    case net::RingSetting::kReplicationFactor:
      return ring->replication_factor == change.number && ring->change &&
             ring->change->kind == net::RingChangeKind::kBalance && !net::EvensOut(*ring);
    case net::RingSetting::kReadQuorum:
      return ring->read_quorum == change.number;
    case net::RingSetting::kWriteQuorum:
      return ring->write_quorum == change.number;
    case net::RingSetting::kTombstoneGrace:
      return ring->tombstone_grace_ms == change.number;
    case net::RingSetting::kLexicon:
      return ring->lexicon == change.text;
  }
  return false;
}

std::optional<Status> UnlessOk(const Status& status) {
  if (status.ok()) return std::nullopt;
  return status;
}

}  // namespace

Status MemberChange::BeginLeave(const net::NodeId& node, Clock::time_point deadline) {
  return Agree(
      [&node](replication::Topology* topology, net::Millis now) -> std::optional<Status> {
        if (IsLeaving(topology->ring(), node)) return Status::Ok();
        return UnlessOk(topology->BeginLeave(node, now));
      },
      deadline);
}

Status MemberChange::Set(const net::SettingChange& change, Clock::time_point deadline) {
  return Agree(
      [&change](replication::Topology* topology, net::Millis now) -> std::optional<Status> {
        if (IsSet(topology->ring(), change)) return Status::Ok();
        return UnlessOk(topology->Set(change, now));
      },
      deadline);
}

Status MemberChange::AwaitReplacement(const net::NodeId& node, Clock::time_point deadline) {
  return Agree(
      [&node](replication::Topology* topology, net::Millis now) -> std::optional<Status> {
        const net::RingPtr& ring = topology->ring();
        const net::Member* member = ring == nullptr ? nullptr : ring->Find(node);
        if (member != nullptr && ring->to_replace == member->number) return Status::Ok();
        return UnlessOk(topology->AwaitReplacement(node, now));
      },
      deadline);
}

Status MemberChange::Recover(const std::vector<net::NodeId>& lost, Clock::time_point deadline) {
  const Result<net::NodeId> cluster = net::NodeId::Parse(MakeUuid());
  if (!cluster.ok()) return cluster.status();
  return Agree(
      [&](replication::Topology* topology, net::Millis now) -> std::optional<Status> {
        if (topology->cluster() == *cluster) return Status::Ok();
        return UnlessOk(topology->Recover(*cluster, lost, now));
      },
      deadline);
}

Status MemberChange::Agree(const Proposal& proposal, Clock::time_point deadline) {
  Status last(StatusCode::kTimeout, "the members are voting on another topology change");
  const std::unique_lock turn(turn_, deadline);
  while (turn.owns_lock() && Clock::now() < deadline) {
    std::optional<Status> result = Propose(proposal);
    if (!result) {
      result.emplace();
      if (!AwaitOutcome(deadline, &*result)) {
        return {StatusCode::kTimeout,
                "the members did not commit the change in time; it may still start"};
      }
      // Whether it was agreed on after all, the ring says at the next turn.
      if (result->ok()) return *result;
    }
    if (result->code() != StatusCode::kUnavailable) return *result;
    last = *result;
    Status ignored;
    AwaitOutcome(std::min(deadline, Clock::now() + kPause), &ignored);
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

std::optional<Status> MemberChange::Propose(const Proposal& proposal) {
  {
    MutexLock lock(&mutex_);
    outcome_.reset();
  }
  std::optional<Status> result;
  const bool ran = protocol_->PostAndWait(
      [&](replication::Topology* topology, net::Millis now) { result = proposal(topology, now); });
  if (!ran) return Status(StatusCode::kUnavailable, "node is shutting down");
  return result;
}

bool MemberChange::AwaitOutcome(Clock::time_point until, Status* outcome) {
  MutexLock lock(&mutex_);
  bool in_time = true;
  while (!outcome_ && in_time) in_time = changed_.WaitUntil(&mutex_, until);
  if (!outcome_) return false;
  *outcome = *std::exchange(outcome_, std::nullopt);
  return true;
}

void MemberChange::OnOutcome(const Status& status) {
  MutexLock lock(&mutex_);
  outcome_ = status;
  changed_.NotifyAll();
}

}  // namespace trifecta::daemon
