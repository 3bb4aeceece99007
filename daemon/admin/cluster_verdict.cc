#include "daemon/admin/cluster_verdict.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kWithoutData = "without data", kInWarmUp = "catching up";

// As StateOf has it; but kWithoutData where trifectad runs at the address of a member that is gone,
// as a node that the cluster does not know: the data folder that made it this member is lost, or
// its disk is not mounted. kInWarmUp for a replica that is catching up.
std::string StateAt(const ClusterSnapshot& cluster, const NodeSnapshot& node) {
  if (node.is_catching_up()) return std::string(kInWarmUp);
  const bool runs_anew =
      !node.answers() && !net::IsLive(node.liveness) &&
      std::any_of(cluster.newcomers.begin(), cluster.newcomers.end(),
                  [&node](const Newcomer& one) { return one.address == node.member.address; });
  return runs_anew ? std::string(kWithoutData) : StateOf(node);
}

// The addresses of the nodes in one state.
std::vector<std::string> AddressesIn(const ClusterSnapshot& cluster, std::string_view state) {
  std::vector<std::string> addresses;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (StateAt(cluster, node) == state) addresses.push_back(node.member.address);
  }
  return addresses;
}

std::string_view WhatWorks(const ClusterSnapshot& cluster, const ClusterHealth& health) {
  if (std::min(health.partitions_without_reads, health.partitions_without_writes) ==
      cluster.ring->partitions.size()) {
    return "no data can be read or written at quorum";
  }
  // An update needs both quorums, and one of them is the majority that a takeover needs.
  if (!health.reads) {
    return health.writes ? "some data cannot be read, incremented or updated"
                         : "some data can be neither read nor written";
  }
  if (!health.writes) {
    return health.partitions_without_writes < cluster.ring->partitions.size()
               ? "reads work, some writes are refused"
               : "reads work, writes are refused";
  }
  return cluster.ring->protocol < net::kProtocolFloor ? "reads work, writes are refused"
                                                      : "all data can be read and written";
}

std::string StateSentence(const ClusterSnapshot& cluster, const ClusterHealth& health) {
  if (health.healthy) return "healthy: all data can be read and written";
  std::string text = "degraded";
  std::string_view separator = ": ";
  constexpr std::string_view kStates[] = {"down",    kWithoutData, "refusing",
                                          "drained", "suspect",    kInWarmUp};
  for (const std::string_view state : kStates) {
    const size_t count = AddressesIn(cluster, state).size();
    if (count == 0) continue;
    text += StrCat(std::exchange(separator, ", "), count, " of ", cluster.nodes.size(), " nodes ",
                   state);
  }
  return StrCat(text, "; ", WhatWorks(cluster, health));
}

// The addresses where trifectad is to be started. Before anybody gives up a machine for words that
// cannot be read, that is also where a node was only stopped.
std::vector<std::string> ToStart(const ClusterSnapshot& cluster, const ClusterHealth& health) {
  std::vector<std::string> down = AddressesIn(cluster, "down");
  const std::vector<std::string> stopped = AddressesIn(cluster, "drained");
  if (!health.reads) down.insert(down.end(), stopped.begin(), stopped.end());
  return down;
}

// What to do where the nodes at `emptied`, one or more, run without the data that they had.
std::string StepForEmptied(const ClusterSnapshot& cluster, const ClusterHealth& health,
                           const std::vector<std::string>& emptied) {
  const std::vector<std::string> down = ToStart(cluster, health);
  const std::string start =
      down.empty() ? "" : StrCat("; start trifectad on ", StrJoin(down, ", "));
  const size_t left = cluster.nodes.size() - emptied.size() - down.size();
  if (left > emptied.size() + down.size() && health.reads) {
    return StrCat("wait until ", StrJoin(emptied, ", "),
                  ", whose data directory is now empty, has been rebuilt from the other nodes",
                  start);
  }
  return StrCat("trifectad is running on ", StrJoin(emptied, ", "),
                ", but with an empty data directory: restart it with its original directory", start,
                "; if that directory is permanently lost, stop trifectad there and run 'trifecta "
                "cluster recover'");
}

// What to do where the nodes at `down`, one or more, do not run.
std::string StepForDown(const ClusterSnapshot& cluster, const ClusterHealth& health,
                        std::vector<std::string> down) {
  const net::Ring& ring = *cluster.ring;
  const size_t left = cluster.nodes.size() - down.size();
  const VoteCount votes = CountVotes(cluster, [&down](const NodeSnapshot& node) {
    return node.answers() || std::ranges::count(down, node.member.address) == 0;
  });
  const bool minority = !votes.is_majority() || !health.reads;
  const net::Member* replaced = ring.Find(ring.to_replace);
  if (!minority && replaced != nullptr && std::erase(down, replaced->address) > 0) {
    // An operator has given that one up: no advice may undo this.
    return StrCat("start a new node with an empty data directory: it will replace ",
                  replaced->address, down.empty() ? "" : "; start trifectad on ",
                  StrJoin(down, ", "));
  }
  const bool one = down.size() == 1;
  std::string node = one ? down[0] : "NODE";
  std::string start = StrCat("start trifectad on ", StrJoin(down, ", "));
  // An address that two members have names neither.
  if (const auto there = NodesAt(cluster, down[0]); one && there.size() > 1) {
    node = there[there[0]->answers() ? 1 : 0]->member.id.ToString().substr(0, kShortIdBytes);
    start = StrCat("start node ", node, " again, at an address other than ", down[0]);
  }
  // A recovery evicts every node that is down.
  const std::string_view lost = one        ? "that machine is"
                                : minority ? "all of them are"
                                           : "a machine is";
  const std::string step = StrCat(start, "; if ", lost, " permanently lost, run ");
  if (minority) {
    return step +
           "'trifecta cluster recover'; if the nodes have moved to other addresses, add those to "
           "`seeds`";
  }
  if (left >= ring.replication_factor) return StrCat(step, "'trifecta cluster remove ", node, "'");
  return StrCat(step, "'trifecta cluster replace ", node, "' and start a new one, or 'trifecta ",
                "cluster remove ", node, "' to continue with fewer replicas");
}

// A search node cannot tell lost replicas from its own isolation, so it never advises giving one
// up.
std::string StepOnSearchNode(const ClusterSnapshot& replicas) {
  std::vector<std::string> silent;
  for (const NodeSnapshot& node : replicas.nodes) {
    if (!node.answers()) silent.push_back(node.member.address);
  }
  return StrCat("this search node may be cut off from a healthy cluster: check the network to ",
                StrJoin(silent, ", "),
                " and that trifectad runs there; run 'trifecta cluster-status' on a replica before "
                "you change the cluster");
}

// What to do where nodes refuse what the one that answered sends: all that do so for one reason.
std::string StepForRefusing(const ClusterSnapshot& cluster, PeerFault fault) {
  std::vector<std::string> refusing;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (StateAt(cluster, node) == "refusing" && node.fault == fault) {
      refusing.push_back(node.member.address);
    }
  }
  const std::string nodes = StrJoin(refusing, ", ");
  if (fault == PeerFault::kTooOld) return StrCat("upgrade trifectad on ", nodes);
  if (fault == PeerFault::kOtherNode) {
    const bool all_others = refusing.size() > 1 && refusing.size() + 1 == cluster.nodes.size();
    return StrCat(all_others ? "if the data directory of the queried node predates a recovery, "
                               "start it with an empty one; otherwise "
                             : "",
                  "a different node is running at ", nodes,
                  ": start trifectad there with its original data directory and its own address as "
                  "`advertise`; if that directory is permanently lost, stop trifectad there and "
                  "run 'trifecta cluster-status' again");
  }
  return StrCat("give ", nodes, " and the queried node ",
                fault == PeerFault::kTls ? "TLS certificates from the same CA" : "the same tokens");
}

std::string NextStep(const ClusterSnapshot& cluster, const ClusterHealth& health,
                     bool is_on_search_node) {
  if (health.healthy) return "";
  if (!cluster.stranded.empty()) return cluster.stranded;
  if (!cluster.given_up.empty()) {
    return "use the nodes of the recovered cluster; save any words that only the evicted nodes "
           "have, then start them with empty data directories";
  }
  for (const NodeSnapshot& node : cluster.nodes) {
    if (StateAt(cluster, node) == "refusing") return StepForRefusing(cluster, node.fault);
  }
  const std::vector<std::string> emptied = AddressesIn(cluster, kWithoutData);
  if (!emptied.empty() || !AddressesIn(cluster, "down").empty()) {
    if (is_on_search_node) return StepOnSearchNode(cluster);
    return emptied.empty() ? StepForDown(cluster, health, ToStart(cluster, health))
                           : StepForEmptied(cluster, health, emptied);
  }
  if (const auto drained = AddressesIn(cluster, "drained"); !drained.empty()) {
    // A node that ended since its disk failed has said goodbye, too.
    return StrCat("when maintenance on ", StrJoin(drained, ", "),
                  " is finished, restart trifectad there; if it is not under maintenance, its log "
                  "shows why it stopped");
  }
  if (!AddressesIn(cluster, "suspect").empty()) return "check again in a few seconds";
  if (!health.reads) {
    return "check the node's log; stop the node and run 'trifecta check DIR' there";
  }
  std::vector<std::string> full;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.status && node.status->reads && !node.status->writes) {
      full.push_back(node.member.address);
    }
  }
  if (!full.empty()) {
    return StrCat("free space on the disk", full.size() == 1 ? " of " : "s of ",
                  StrJoin(full, ", "), "; writes then resume automatically");
  }
  if (const auto behind = AddressesIn(cluster, kInWarmUp); !behind.empty()) {
    return StrCat("stop no other node until ", StrJoin(behind, ", "),
                  behind.size() == 1 ? " has" : " have",
                  " caught up; 'trifecta health --wait 10m' waits for that");
  }
  return "see the notes";
}

std::string SpareSentence(const ClusterHealth& health) {
  if (!health.reads || !health.writes) return "";
  const size_t nodes = health.nodes_may_fail;
  const std::string zones = StrJoin(health.zones_may_fail, ", ");
  if (nodes == 0 && zones.empty()) return "tolerates no node failure";
  const std::string zone =
      health.zones_may_fail.size() == 1 ? StrCat("zone ", zones) : StrCat("one zone (", zones, ")");
  if (nodes == 0) return StrCat("tolerates failures only within ", zone);
  return StrCat("tolerates the failure of ", nodes, nodes == 1 ? " node" : " nodes",
                zones.empty() ? "" : StrCat(", or of ", zone));
}

}  // namespace

ClusterVerdict VerdictOn(const ClusterSnapshot& cluster, const ClusterHealth& health) {
  const ClusterSnapshot replicas = WithoutSearchNodes(cluster);
  const bool is_on_search_node = std::ranges::any_of(cluster.nodes, [](const NodeSnapshot& node) {
    return node.self && node.member.is_search_node();
  });
  return {StateSentence(replicas, health), NextStep(replicas, health, is_on_search_node),
          SpareSentence(health)};
}

}  // namespace trifecta::daemon
