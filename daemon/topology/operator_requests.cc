#include "daemon/topology/operator_requests.h"

#include <algorithm>
#include <utility>

#include "net/ring/search_nodes.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

bool Reflects(const net::Ring& ring, const LeaveRequest& leave) {
  const net::Member* member = ring.Find(leave.node);
  if (member == nullptr) return false;
  return member->state == net::MemberState::kLeft ||
         (ring.change && net::TakesOut(ring.change->kind) && ring.change->node == leave.node);
}

bool Reflects(const net::Ring& ring, const ReplaceRequest& replace) {
  const net::Member* member = ring.Find(replace.node);
  return member != nullptr && ring.to_replace == member->number;
}

bool Reflects(const net::Ring& ring, const RecoverRequest& recover) {
  return ring.cluster_id == recover.cluster;
}

bool Reflects(const net::Ring& ring, const net::SettingChange& change) {
  switch (change.setting) {
    case net::RingSetting::kReplicationFactor:
      // Only while replicas are being made: a later request creates any that are missing.
      return ring.replication_factor == change.number && ring.change &&
             ring.change->kind == net::RingChangeKind::kBalance && !net::EvensOut(ring);
    case net::RingSetting::kReadQuorum:
      return ring.read_quorum == change.number;
    case net::RingSetting::kWriteQuorum:
      return ring.write_quorum == change.number;
    case net::RingSetting::kTombstoneGrace:
      return ring.tombstone_grace_ms == change.number;
    case net::RingSetting::kLexicon:
      return ring.lexicon == change.text;
  }
  return false;
}

}  // namespace

bool IsInEffect(const OperatorRequest& request, const net::Ring& ring) {
  return std::visit([&ring](const auto& one) { return Reflects(ring, one); }, request);
}

Status OperatorRequests::Propose(const OperatorRequest& request, const net::Ring& ring,
                                 Millis now) {
  const Status status = std::visit([&](const auto& one) { return Begin(one, ring, now); }, request);
  pending_ |= status.ok();
  return status;
}

std::optional<Status> OperatorRequests::OnResult(const net::ProposalResult& result) {
  if (!std::exchange(pending_, false)) return std::nullopt;
  if (result.outcome == net::ProposalOutcome::kAgreed) return Status::Ok();
  const bool refused = result.outcome == net::ProposalOutcome::kRefused;
  return Status(refused ? StatusCode::kAlreadyInUse : StatusCode::kUnavailable, result.reason);
}

Status OperatorRequests::Begin(const LeaveRequest& leave, const net::Ring& ring, Millis now) {
  const net::Member* member = ring.Find(leave.node);
  if (member != nullptr && member->is_search_node()) {
    return moves_.Propose(directory_.IsLive(leave.node) && !directory_.IsPresumedLive(leave.node)
                              ? net::RetireSearchNode(ring, leave.node)
                              : net::DropSearchNodes(ring, {&leave.node, 1}),
                          now);
  }
  // What a joining node has received is known only once its join is aborted.
  if (member != nullptr && member->state == net::MemberState::kJoining) {
    moves_.GiveUp(now);
    return {StatusCode::kUnavailable, "the node's join must be aborted first"};
  }
  return ProposeNext(ring, net::BeginLeave(ring, leave.node, directory_.Down()), now);
}

Status OperatorRequests::Begin(const ReplaceRequest& replace, const net::Ring& ring, Millis now) {
  return ProposeNext(ring, net::AwaitReplacement(ring, replace.node), now);
}

Status OperatorRequests::Begin(const RecoverRequest& recover, const net::Ring& ring, Millis now) {
  std::vector<NodeId> survivors;
  for (const net::Member& member : ring.members) {
    if (!member.is_replica()) continue;
    if (std::ranges::count(recover.lost, member.id) == 0) {
      survivors.push_back(member.id);
    } else if (directory_.IsLive(member.id)) {
      return {directory_.IsPresumedLive(member.id) ? StatusCode::kUnavailable
                                                   : StatusCode::kAlreadyInUse,
              StrCat("node ", member.address,
                     " is not lost: it is alive, or has not been down long enough; retry in a few "
                     "seconds")};
    }
  }
  return register_.Recover(recover.cluster, std::move(survivors), moves_.VoteDeadline(now), now);
}

Status OperatorRequests::Begin(const net::SettingChange& change, const net::Ring& ring,
                               Millis now) {
  // Replicas must not be assigned to a member that may be down.
  for (const net::Member& member : ring.members) {
    if (change.setting == net::RingSetting::kReplicationFactor && &member != moves_.own() &&
        member.is_replica() && directory_.IsPresumedLive(member.id)) {
      return {StatusCode::kUnavailable, StrCat("no status is known for ", member.address, " yet")};
    }
  }
  return ProposeNext(ring, net::ChangeSetting(ring, change, directory_.Down()), now);
}

Status OperatorRequests::ProposeNext(const net::Ring& ring, const Result<net::Ring>& next,
                                     Millis now) {
  if (!net::EvensOut(ring)) return moves_.Propose(next, now);
  moves_.GiveUp(now);
  return {StatusCode::kUnavailable, "rebalancing must stop first"};
}

}  // namespace trifecta::replication
