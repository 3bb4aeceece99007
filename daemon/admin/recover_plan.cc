#include "daemon/admin/recover_plan.h"

#include <algorithm>
#include <span>

#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

Status NoRecovery(std::string text) { return {StatusCode::kAlreadyInUse, std::move(text)}; }

}  // namespace

RecoverPlan PlanRecover(const ClusterSnapshot& cluster) {
  RecoverPlan plan;
  // A survivor that is still fetching what it has lost may have less than it has acknowledged.
  std::vector<net::NodeNumber> left, whole;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.member.is_search_node()) continue;
    (node.answers() ? plan.survivors : plan.lost).push_back(node.member);
    if (!node.answers()) continue;
    left.push_back(node.member.number);
    if (!node.status || node.status->reads) whole.push_back(node.member.number);
  }
  const auto count = [](std::span<const net::NodeNumber> nodes, const auto& among) {
    return static_cast<size_t>(std::ranges::count_if(
        nodes, [&among](net::NodeNumber node) { return net::Contains(among, node); }));
  };
  for (const net::Partition& partition : cluster.ring->partitions) {
    const std::span<const net::NodeNumber> read = net::OwnersFor(partition).read;
    if (count(read, whole) >= net::QuorumsOf(*cluster.ring, read.size()).reads) continue;
    const bool gone = count(partition.owners, left) + count(partition.targets, left) == 0;
    ++(gone ? plan.partitions_lost : plan.partitions_incomplete);
  }
  return plan;
}

Status CheckRecover(const ClusterSnapshot& cluster) {
  const auto self = std::ranges::find_if(cluster.nodes, &NodeSnapshot::self);
  if (self != cluster.nodes.end() && self->member.is_search_node()) {
    return NoRecovery(
        "a search node cannot recover a cluster; send the request to a surviving replica, with "
        "--node");
  }
  size_t silent = 0;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.member.is_search_node()) continue;
    silent += !node.answers();
    if (!node.answers() && node.fault != PeerFault::kNone) {
      return NoRecovery(StrCat("node ", node.member.address, " cannot be considered lost: it ",
                               FaultText(node.fault),
                               "; if its data is permanently lost, stop trifectad there first"));
    }
    if (node.answers() || !net::IsLive(node.liveness)) continue;
    return NoRecovery(
        StrCat("node ", node.member.address,
               " is not responding but is not yet marked down; retry in a few seconds"));
  }
  if (silent == 0) return NoRecovery("nothing to recover: every node is responding");
  const VoteCount votes = CountVotes(cluster, &NodeSnapshot::answers);
  if (!votes.is_majority() || !cluster.given_up.empty() ||
      HealthOf(cluster).partitions_without_reads > 0) {
    return Status::Ok();
  }
  return NoRecovery(
      StrCat(votes.present, " of ", votes.all,
             " nodes are responding, which is a majority, and all data can be read; use "
             "'trifecta cluster remove' to remove the others without losing data"));
}

}  // namespace trifecta::daemon
