#include "daemon/admin/cluster_snapshot.h"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "daemon/replication/stamper.h"
#include "daemon/topology/cluster_time.h"
#include "net/endpoint.h"
#include "net/ring/ring_change.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::Partition;

// Which nodes can be read and written, by number.
struct Working {
  std::vector<bool> reads, writes;

  size_t Count(std::span<const net::NodeNumber> owners, const std::vector<bool>& which) const {
    return std::count_if(owners.begin(), owners.end(), [&](net::NodeNumber owner) {
      return owner < which.size() && which[owner];
    });
  }
};

// `without`: a zone that counts as down; null: none does.
Working WorkingIn(const ClusterSnapshot& cluster, const net::Zone* without = nullptr) {
  Working working;
  const size_t numbers = cluster.nodes.empty() ? 0 : cluster.nodes.back().member.number + 1;
  working.reads.resize(numbers);
  working.writes.resize(numbers);
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!node.answers() || (without != nullptr && node.member.zone == *without)) continue;
    working.reads[node.member.number] = !node.status || node.status->reads;
    working.writes[node.member.number] = !node.status || node.status->writes;
  }
  return working;
}

// How many of the partition's owners may fail before too few are left to read it; negative: they
// are too few already.
ptrdiff_t SpareReaders(const net::Ring& ring, const Partition& partition, const Working& working) {
  const net::OwnerSets owners = net::OwnersFor(partition);
  return static_cast<ptrdiff_t>(working.Count(owners.read, working.reads)) -
         static_cast<ptrdiff_t>(net::QuorumsOf(ring, owners.read.size()).reads);
}

// The same for writes.
ptrdiff_t SpareWriters(const net::Ring& ring, const Partition& partition, const Working& working) {
  const net::OwnerSets owners = net::OwnersFor(partition);
  const auto spare = [&](std::span<const net::NodeNumber> list) {
    return static_cast<ptrdiff_t>(working.Count(list, working.writes)) -
           static_cast<ptrdiff_t>(net::QuorumsOf(ring, list.size()).writes);
  };
  return owners.also_write.empty() ? spare(owners.write)
                                   : std::min(spare(owners.write), spare(owners.also_write));
}

// The addresses of the members that `concerns` names; "" where there are none.
template <typename Concerns>
std::string NodesThat(const ClusterSnapshot& cluster, const Concerns& concerns) {
  std::string addresses;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!concerns(node)) continue;
    addresses += StrCat(addresses.empty() ? "" : ", ", node.member.address);
  }
  return addresses;
}

// Those that are to get copies and take no writes.
std::string NodesWithoutRoom(const ClusterSnapshot& cluster) {
  const net::Ring& ring = *cluster.ring;
  return NodesThat(cluster, [&ring](const NodeSnapshot& node) {
    return node.status && !node.status->writes &&
           std::ranges::any_of(ring.partitions, [&](const Partition& one) {
             return IsToMove(one) &&
                    net::Fetches(one, node.member.number, net::QuorumsOf(ring, one.owners.size()),
                                 net::QuorumsOf(ring, one.targets.size()));
           });
  });
}

// "about 2 min": no estimate is better than that.
std::string Roughly(net::Millis time) {
  const net::Millis seconds = time / 1000 + 1, minutes = (seconds + 30) / 60;
  if (seconds < 100) return StrCat("about ", seconds, " s");
  return minutes < 100 ? StrCat("about ", minutes, " min") : StrCat("about ", minutes / 60, " h");
}

void JudgePartitions(const ClusterSnapshot& cluster, ClusterHealth* health) {
  const net::Ring& ring = *cluster.ring;
  const Working working = WorkingIn(cluster);
  health->copies = std::numeric_limits<size_t>::max();
  ptrdiff_t spare = std::numeric_limits<ptrdiff_t>::max();
  for (const Partition& partition : ring.partitions) {
    health->copies = std::min(health->copies, net::OwnersFor(partition).read.size());
    const ptrdiff_t readers = SpareReaders(ring, partition, working);
    const ptrdiff_t writers = SpareWriters(ring, partition, working);
    health->partitions_without_reads += readers < 0;
    health->partitions_without_writes += writers < 0;
    spare = std::min({spare, readers, writers});
  }
  health->reads = health->partitions_without_reads == 0;
  health->writes = health->partitions_without_writes == 0;
  if (spare < 0) return;
  health->nodes_may_fail = static_cast<size_t>(spare);

  std::set<net::Zone> zones;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.answers() && !node.member.zone.empty()) zones.insert(node.member.zone);
  }
  for (const net::Zone& zone : zones) {
    const Working others = WorkingIn(cluster, &zone);
    if (std::all_of(ring.partitions.begin(), ring.partitions.end(), [&](const Partition& one) {
          return SpareReaders(ring, one, others) >= 0 && SpareWriters(ring, one, others) >= 0;
        })) {
      health->zones_may_fail.push_back(zone);
    }
  }
}

void JudgeNodes(const ClusterSnapshot& cluster, ClusterHealth* health) {
  for (const NodeSnapshot& node : cluster.nodes) {
    const bool well = node.status && node.status->reads && node.status->writes &&
                      (node.status->message.empty() || node.status->message == "up");
    if (node.answers() && (well || !node.status)) continue;
    health->healthy = false;
    if (node.fault != PeerFault::kNone && !node.answers()) {
      health->notes.push_back(StrCat("node ", node.member.address, " ", FaultText(node.fault)));
    } else if (node.status) {
      health->notes.push_back(StrCat("node ", node.member.address, ": ", node.status->message));
    } else if (StateOf(node) == "suspect") {
      health->notes.push_back(
          StrCat("node ", node.member.address,
                 " is not responding and will be marked down if this continues"));
    }
  }
}

// The cluster is healthy whatever they do.
void NoteSearchNodes(const ClusterSnapshot& cluster, std::vector<std::string>* notes) {
  std::vector<std::string> silent;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!node.member.is_search_node()) continue;
    const std::string name = StrCat("search node ", node.member.address);
    if (node.status && !(node.status->reads && node.status->writes)) {
      notes->push_back(StrCat(name, ": ", node.status->message));
    } else if (!node.answers() && node.fault != PeerFault::kNone &&
               node.fault != PeerFault::kOtherNode) {
      notes->push_back(StrCat(name, " ", FaultText(node.fault)));
    } else if (!node.answers()) {
      silent.push_back(node.member.address);
    }
  }
  if (silent.empty()) return;
  notes->push_back(
      StrCat("search nodes that are not responding: ", StrJoin(silent, ", "),
             "; each leaves the cluster after an hour, and joins again if it returns"));
}

// The document that this node has may be out of date: by a later one there may be more copies to
// make.
void JudgeRing(const ClusterSnapshot& cluster, ClusterHealth* health) {
  const bool is_behind =
      std::any_of(cluster.nodes.begin(), cluster.nodes.end(), [&cluster](const NodeSnapshot& node) {
        return !node.self && node.status && node.status->ring_epoch > cluster.ring->epoch;
      });
  if (!is_behind) return;
  health->healthy = false;
  health->notes.emplace_back(
      "this node has not received the latest topology change yet; check again shortly");
}

// Differences are there for hours at most, while nodes are upgraded one after the other.
void JudgeVersions(const ClusterSnapshot& cluster, ClusterHealth* health) {
  if (cluster.ring->protocol < net::kProtocolFloor) {
    health->healthy = false;
    health->notes.emplace_back(
        "writes are refused while the cluster uses the protocol of an older release; it switches "
        "once a majority is up and upgraded");
  }
  std::map<std::pair<net::ProtocolVersion, std::string>, size_t> releases;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.protocol != 0) ++releases[{node.protocol, node.version}];
  }
  if (releases.size() < 2) return;
  std::string list;
  for (const auto& [release, nodes] : releases) {
    list += StrCat(list.empty() ? "" : ", ", release.second, " (protocol ", release.first, ") on ",
                   nodes, nodes == 1 ? " node" : " nodes");
  }
  health->notes.push_back(StrCat("the nodes run different versions of Trifecta: ", list,
                                 "; new features are enabled once all nodes are upgraded"));
}

// "3 min": for people who set a clock.
std::string RoughTime(uint64_t ms) {
  constexpr std::pair<uint64_t, std::string_view> kUnits[] = {
      {86'400'000, " days"}, {3'600'000, " h"}, {60'000, " min"}};
  for (const auto& [unit, name] : kUnits) {
    if (ms >= 2 * unit) return StrCat(ms / unit, name);
  }
  return StrCat(ms / 1'000, " s");
}

// Names nodes whose clocks are wrong, where there are enough clocks to tell whose it is. Words do
// not suffer (topology/cluster_time.h), but logs and certificates do. A busy machine reads the
// others' clocks wrong by up to a second, so nothing is said of less than this.
constexpr uint64_t kClockErrorMin = 5'000;  // milliseconds
void JudgeClocks(const ClusterSnapshot& cluster, ClusterHealth* health) {
  std::vector<std::pair<int64_t, const NodeSnapshot*>> clocks;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.answers() && (node.self || node.clock_offset_ms)) {
      clocks.emplace_back(node.self ? 0 : *node.clock_offset_ms, &node);
    }
  }
  std::sort(clocks.begin(), clocks.end());
  const bool has_majority = clocks.size() >= replication::kClocksMin;
  const int64_t median =
      has_majority ? clocks[clocks.size() / 2].first : -cluster.clocks.machine_ahead;
  for (const auto& [offset, node] : clocks) {
    const auto off = static_cast<uint64_t>(std::abs(offset - median));
    if (off < kClockErrorMin || !(has_majority || node->self)) continue;
    health->notes.push_back(StrCat("the clock of node ", node->member.address, " is ",
                                   RoughTime(off), offset < median ? " behind" : " ahead of",
                                   has_majority ? " the others" : " the cluster time",
                                   "; set it and keep it synchronized with NTP"));
  }
  replication::ClockReport worst = cluster.clocks;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!node.status || !node.status->clocks) continue;
    worst.versions_ahead = std::max(worst.versions_ahead, node.status->clocks->versions_ahead);
    worst.expiry_hold = std::max(worst.expiry_hold, node.status->clocks->expiry_hold);
  }
  if (worst.versions_ahead > replication::kVersionWaitMax) {
    health->notes.push_back(
        StrCat("versions are ", RoughTime(worst.versions_ahead),
               " ahead of the cluster time, because a clock was wrong or a node was restored from "
               "a snapshot; until the time catches up, a failed write can replace later ones"));
  }
  if (worst.expiry_hold != 0) {
    health->notes.push_back(
        StrCat("expiry is suspended for ", RoughTime(worst.expiry_hold), replication::kHoldAdvice));
  }
}

}  // namespace

const NodeSnapshot* ClusterSnapshot::Find(net::NodeNumber number) const {
  for (const NodeSnapshot& node : nodes) {
    if (node.member.number == number) return &node;
  }
  return nullptr;
}

std::string CopiesWaitFor(const ClusterSnapshot& cluster) {
  const std::string away = NodesThat(cluster, [](const NodeSnapshot& node) {
    return node.member.is_replica() && !node.answers();
  });
  if (away.empty()) return "";
  return StrCat("replicas on ", away,
                " will be created when it responds again, or elsewhere once it is removed");
}

ClusterSnapshot WithoutSearchNodes(ClusterSnapshot cluster) {
  std::erase_if(cluster.nodes,
                [](const NodeSnapshot& node) { return node.member.is_search_node(); });
  return cluster;
}

ClusterHealth HealthOf(const ClusterSnapshot& cluster) {
  const ClusterSnapshot replicas = WithoutSearchNodes(cluster);
  ClusterHealth health;
  JudgePartitions(replicas, &health);
  JudgeNodes(replicas, &health);
  JudgeRing(replicas, &health);
  JudgeVersions(cluster, &health);
  JudgeClocks(replicas, &health);
  health.healthy = health.healthy && health.reads && health.writes && cluster.given_up.empty();
  if (!cluster.given_up.empty()) health.notes.push_back(cluster.given_up);
  if (!cluster.stranded.empty()) {
    health.healthy = false;
    health.writes &= cluster.nodes.size() > 1;
  }
  if (!cluster.refused_peer.empty()) {
    health.notes.push_back(StrCat(
        "this node has rejected the node at ", cluster.refused_peer,
        ", whose token is not in this node's peer_token_file (or token_file, if that is unset)"));
  }
  const net::Ring& ring = *cluster.ring;
  if (health.copies < ring.replication_factor) {
    const std::string kept = StrCat("each word is stored ",
                                    health.copies == 1 ? "once" : StrCat(health.copies, " times"));
    if (health.copies < replicas.nodes.size()) {
      // Whoever waits for a healthy cluster before he stops a node must wait for them, too.
      health.healthy = false;
      const std::string lacking = CopiesWaitFor(cluster);
      health.notes.push_back(StrCat("some words are under-replicated: ", kept,
                                    " at least, instead of ", ring.replication_factor, " times; ",
                                    ring.change       ? "replicas are being created"
                                    : lacking.empty() ? "replicas will be created shortly"
                                                      : lacking));
    } else {
      health.notes.push_back(StrCat(replicas.nodes.size(),
                                    replicas.nodes.size() == 1 ? " node" : " nodes",
                                    " for replication_factor ", ring.replication_factor, ": ", kept,
                                    "; more replicas are created as nodes join"));
    }
  }
  // During a recovery, reads need every replica, so no node may be stopped.
  if (ring.change && ring.change->kind == net::RingChangeKind::kRecover) health.healthy = false;
  if (ring.change) health.notes.push_back(OperationNote(cluster));
  if (!cluster.newcomers.empty()) {
    std::string waiting;
    for (const Newcomer& node : cluster.newcomers) {
      waiting += StrCat(waiting.empty() ? "" : ", ", node.address);
    }
    health.notes.push_back(StrCat("waiting to join: ", waiting));
  }
  if (const net::Member* member = ring.Find(ring.to_replace)) {
    health.notes.push_back(StrCat("the next node that joins will replace node ", member->address));
  }
  NoteSearchNodes(cluster, &health.notes);
  return health;
}

std::vector<net::NodeNumber> DownIn(const ClusterSnapshot& cluster) {
  std::vector<net::NodeNumber> down;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.member.is_search_node()) continue;
    if (!node.answers() && !net::IsLive(node.liveness)) down.push_back(node.member.number);
  }
  return down;
}

std::optional<net::Millis> TimeLeft(const ClusterSnapshot& cluster) {
  if (!cluster.progress || !NodesWithoutRoom(cluster).empty()) return std::nullopt;
  return cluster.progress->left;
}

std::string OperationNote(const ClusterSnapshot& cluster) {
  const net::Ring& ring = *cluster.ring;
  const net::Member* member = ring.Find(ring.change->node);
  std::string note = StrCat(
      net::DescribeChange(ring, member == nullptr ? "" : member->address, "a dead node"), ": ",
      PartitionsToMove(ring), " of ", ring.partitions.size(), " partitions remain to be moved");
  if (const auto left = TimeLeft(cluster)) note += StrCat(", ", Roughly(*left), " left");
  if (const std::string full = NodesWithoutRoom(cluster); !full.empty()) {
    note += StrCat("; waiting for free disk space on ", full);
  }
  const std::string away = NodesThat(cluster, [&ring](const NodeSnapshot& node) {
    const net::NodeNumber number = node.member.number;
    return !node.answers() && std::any_of(ring.partitions.begin(), ring.partitions.end(),
                                          [number](const Partition& one) {
                                            return one.step != net::MoveStep::kNone &&
                                                   net::IsConcerned(one, number);
                                          });
  });
  if (!away.empty()) {
    note += StrCat("; this may have to wait for ", away, ", which is not responding");
  }
  return note;
}

size_t PartitionsToMove(const net::Ring& ring) {
  return static_cast<size_t>(
      std::count_if(ring.partitions.begin(), ring.partitions.end(), IsToMove));
}

VoteCount CountVotes(const ClusterSnapshot& cluster,
                     const std::function<bool(const NodeSnapshot&)>& is_present) {
  VoteCount votes;
  for (const NodeSnapshot& node : cluster.nodes) {
    votes.all += net::Votes(node.member);
    votes.present += net::Votes(node.member) && is_present(node);
  }
  return votes;
}

std::vector<const NodeSnapshot*> NodesAt(const ClusterSnapshot& cluster, std::string_view address) {
  std::vector<const NodeSnapshot*> nodes;
  const std::string with_port = StrCat(address, ":", net::kDefaultPort);
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.member.address == address || node.member.address == with_port) nodes.push_back(&node);
  }
  return nodes;
}

const NodeSnapshot* FindNode(const ClusterSnapshot& cluster, std::string_view name) {
  const std::vector<const NodeSnapshot*> there = NodesAt(cluster, name);
  if (!there.empty()) return there.size() == 1 ? there.front() : nullptr;
  const NodeSnapshot* found = nullptr;
  for (const NodeSnapshot& node : cluster.nodes) {
    const std::string id = node.member.id.ToString();
    if (name == id) return &node;
    if (name.size() < kShortIdBytes || !id.starts_with(name)) continue;
    if (found != nullptr) return nullptr;
    found = &node;
  }
  return found;
}

double ShareOf(const net::Ring& ring, net::NodeNumber node) {
  // One byte more for each partition, so that the nodes of an empty cluster have shares too.
  double held = 0, all = 0;
  for (const Partition& partition : ring.partitions) {
    const auto bytes = static_cast<double>(partition.bytes + 1);
    all += bytes;
    if (net::Holds(partition, node)) held += bytes;
  }
  return held / all;
}

std::string_view FaultText(PeerFault fault) {
  switch (fault) {
    case PeerFault::kNone:
      break;
    case PeerFault::kToken:
      return "rejects this node's token: give both nodes the same peer_token_file (or token_file, "
             "if that is unset)";
    case PeerFault::kOtherNode:
      return "has a different node ID or cluster ID: start it with its original data directory "
             "(check that the disk is mounted) and with its own address as `advertise`";
    case PeerFault::kTls:
      return "cannot establish TLS with this node: set tls_cert_file on both, with certificates "
             "signed by a CA that the other trusts";
    case PeerFault::kTooOld:
      return "runs a release that is too old for this cluster: upgrade it";
  }
  return "";
}

std::string StateOf(const NodeSnapshot& node) {
  if (!node.answers()) {
    if (node.fault != PeerFault::kNone) return "refusing";
    if (net::IsLive(node.liveness)) return "suspect";
    return node.liveness == net::Liveness::kLeft ? "drained" : "down";
  }
  if (node.member.state == net::MemberState::kJoining) return "joining";
  if (node.member.state == net::MemberState::kLeaving) return "leaving";
  return "up";
}

}  // namespace trifecta::daemon
