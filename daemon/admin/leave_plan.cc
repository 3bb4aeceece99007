#include "daemon/admin/leave_plan.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kStartOrRecover =
    "start the nodes that are down; if they are permanently lost, 'trifecta cluster recover "
    "--dry-run' shows what is lost with them";

Status Refused(std::string text) { return {StatusCode::kAlreadyInUse, std::move(text)}; }

bool IsLeavingAlready(const net::Ring& ring, const net::NodeId& node) {
  return ring.change && net::TakesOut(ring.change->kind) && ring.change->node == node;
}

// Nodes that were given up would be a cluster of their own again once the one that goes on is no
// member of theirs any more, and take words beside it.
Status CheckNotGivenUp(const ClusterSnapshot& cluster) {
  if (cluster.given_up.empty()) return Status::Ok();
  return Refused(
      "this node was evicted by 'cluster recover'; use a node of the recovered cluster. Only if "
      "those nodes are permanently lost, run 'trifecta cluster recover' here to continue with the "
      "evicted nodes");
}

// All others are asked for: one that is away gets no copies, so the rest would have more than their
// share of them.
Status CheckOthers(const ClusterSnapshot& cluster, const NodeSnapshot& node) {
  for (const NodeSnapshot& other : cluster.nodes) {
    if (other.member.id == node.member.id || other.member.is_search_node() || other.answers())
      continue;
    if (StateOf(other) == "drained") {
      return Refused(
          StrCat("node ", other.member.address,
                 " is drained and may need to receive replicas; restart trifectad there first"));
    }
    return Refused(StrCat("node ", other.member.address,
                          " is not responding and may need to receive replicas; start it first, or "
                          "remove it if it is permanently lost"));
  }
  return Status::Ok();
}

Status CheckMajority(const ClusterSnapshot& cluster) {
  const VoteCount votes = CountVotes(cluster, &NodeSnapshot::answers);
  if (votes.is_majority()) return Status::Ok();
  return Refused(StrCat("only ", votes.present, " of ", votes.all,
                        " nodes are responding, and a majority must agree; ", kStartOrRecover));
}

Status CheckIdle(const ClusterSnapshot& cluster) {
  const net::Ring& ring = *cluster.ring;
  if (!ring.change || net::EvensOut(ring)) return Status::Ok();
  const net::Member* busy = ring.Find(ring.change->node);
  return Refused(StrCat("another topology change is in progress, for ",
                        busy == nullptr ? "the replication factor" : StrCat("node ", busy->address),
                        "; wait for it to finish (see 'trifecta cluster-status')"));
}

// The ring as it is once moves that only even out, and a join of the node itself, have made way.
net::Ring Settled(net::Ring ring, const net::NodeId& node) {
  const bool joins =
      std::any_of(ring.members.begin(), ring.members.end(), [&node](const auto& one) {
        return one.id == node && one.state == net::MemberState::kJoining;
      });
  if (!net::EvensOut(ring) && !joins) return ring;
  for (net::Member& member : ring.members) {
    if (member.state != net::MemberState::kLeft) member.state = net::MemberState::kActive;
  }
  ring.change.reset();
  for (net::Partition& partition : ring.partitions) {
    if (partition.step >= net::MoveStep::kUseNew) partition.owners = partition.targets;
    partition.targets.clear();
    partition.step = net::MoveStep::kNone;
  }
  return ring;
}

}  // namespace

Result<LeavePlan> PlanLeave(const net::Ring& ring, const net::NodeId& node, net::Away away) {
  const net::Member* const member = ring.Find(node);
  if (member != nullptr && member->is_search_node()) {
    const auto copies_of = [](const net::Partition& one) { return one.owners.size(); };
    const size_t copies = copies_of(*std::ranges::min_element(ring.partitions, {}, copies_of));
    return LeavePlan{0, {}, copies, copies};
  }
  const Result<net::Ring> next =
      IsLeavingAlready(ring, node) ? ring : net::BeginLeave(Settled(ring, node), node, away);
  if (!next.ok()) return next.status();
  const net::NodeNumber number = next->Find(node)->number;
  LeavePlan plan;
  plan.copies_before = plan.copies_after = net::kCopiesMax;
  std::map<net::NodeNumber, size_t> moves;
  for (const net::Partition& partition : next->partitions) {
    const auto& after = partition.targets.empty() ? partition.owners : partition.targets;
    plan.partitions += net::Contains(partition.owners, number);
    plan.copies_before = std::min(plan.copies_before, partition.owners.size());
    plan.copies_after = std::min(plan.copies_after, after.size());
    for (const net::NodeNumber target : partition.targets) {
      if (!net::Contains(partition.owners, target)) ++moves[target];
    }
  }
  for (const auto& [target, partitions] : moves) {
    plan.moves.emplace_back(next->Find(target)->address, partitions);
  }
  return plan;
}

Status CheckDecommission(const ClusterSnapshot& cluster, const NodeSnapshot& node) {
  if (IsLeavingAlready(*cluster.ring, node.member.id)) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(CheckNotGivenUp(cluster));
  if (node.member.is_search_node()) {
    if (node.answers()) return CheckMajority(cluster);
    return Refused(StrCat("search node ", node.member.address,
                          " is not responding; use 'trifecta cluster remove', or let it leave by "
                          "itself after an hour"));
  }
  if (node.member.state == net::MemberState::kJoining) {
    return Refused(StrCat("node ", node.member.address,
                          " is joining; wait until it has joined, or stop it and remove it"));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckIdle(cluster));
  if (!node.answers() && net::IsLive(node.liveness)) {
    return Refused(StrCat("node ", node.member.address,
                          " is not responding but is not yet marked down; retry in a few seconds"));
  }
  if (!node.answers()) {
    return Refused(StrCat("node ", node.member.address, " is ", StateOf(node),
                          " and cannot hand over its data; start it, or rebuild its replicas from "
                          "the other nodes with 'trifecta cluster remove'"));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckOthers(cluster, node));
  const ClusterHealth health = HealthOf(cluster);
  if (!health.reads || !health.writes) {
    return Refused(
        "some words cannot currently be read or written; 'trifecta cluster-status' shows what to "
        "fix first");
  }
  // The leave would wait for it, and with fewer nodes so might every write.
  for (const NodeSnapshot& other : cluster.nodes) {
    if (other.member.is_search_node()) continue;
    if (other.member.id == node.member.id || !other.status || other.status->writes) continue;
    return Refused(StrCat("the disk of node ", other.member.address,
                          " is full, and it may need to receive replicas; free some space first"));
  }
  return Status::Ok();
}

Status CheckRemove(const ClusterSnapshot& cluster, const NodeSnapshot& node) {
  if (IsLeavingAlready(*cluster.ring, node.member.id)) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(CheckNotGivenUp(cluster));
  if (node.answers()) {
    return Refused(StrCat("node ", node.member.address,
                          " is up; use 'trifecta cluster decommission'",
                          node.member.is_search_node() ? "" : " to hand over its data"));
  }
  // Where another node runs in its place, this one is gone.
  if (node.fault != PeerFault::kNone && node.fault != PeerFault::kOtherNode) {
    return Refused(
        StrCat("node ", node.member.address, " is running, but ", FaultText(node.fault)));
  }
  if (net::IsLive(node.liveness)) {
    return Refused(StrCat("node ", node.member.address,
                          " is not responding but is not yet marked down; retry in a few seconds"));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckMajority(cluster));
  if (node.member.is_search_node()) return Status::Ok();
  const size_t unreadable = HealthOf(cluster).partitions_without_reads;
  // Last, since a change that waits for the same nodes never ends. The node's own join is given up.
  if (unreadable == 0) {
    return node.member.state == net::MemberState::kJoining ? Status::Ok() : CheckIdle(cluster);
  }
  return Refused(
      StrCat(unreadable, " of ", cluster.ring->partitions.size(),
             " partitions have too few live replicas for reads, so words might be lost; ",
             kStartOrRecover));
}

bool WaitsForChange(LeaveCheck check, const ClusterSnapshot& cluster, const NodeSnapshot& node) {
  if (!cluster.ring->change || check(cluster, node).ok()) return false;
  net::Ring idle = *cluster.ring;
  idle.change.reset();
  ClusterSnapshot without = cluster;
  without.ring = std::make_shared<const net::Ring>(std::move(idle));
  return check(without, node).ok();
}

}  // namespace trifecta::daemon
