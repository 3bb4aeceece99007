// The cluster as one node sees it at one instant: the ring, who answers, and what each node that
// answered said of itself. What cluster-status and the status page show.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/admin/change_pace.h"
#include "daemon/admin/cluster_stats.h"
#include "daemon/coordinator/lexicon.h"
#include "daemon/replication/clock_report.h"
#include "daemon/replication/messages.h"
#include "daemon/topology/cluster_view.h"
#include "net/membership/membership.h"
#include "net/protocol_version.h"
#include "net/ring/preference.h"

namespace trifecta::daemon {

// Why a node takes nothing that this one sends, though something listens at its address.
enum class PeerFault {
  kNone,
  kToken,      // it does not know the token of this node
  kOtherNode,  // another node listens there, or one of another cluster
  kTls,        // the two cannot agree on TLS
  kTooOld,     // it cannot read the ring, whose protocol rose while it was cut off
};
// What the node does and what mends that, without its subject: "refuses the token of this node:
// ...".
std::string_view FaultText(PeerFault fault);

// What a node says of itself during its warm-up.
inline constexpr std::string_view kCatchingUp =
    "catching up: fetching missed writes and indexing them";

// A member that has not left.
struct NodeSnapshot {
  net::Member member;
  net::Liveness liveness = net::Liveness::kDead;
  bool self = false;
  std::optional<uint64_t> heard_ms_ago;  // its last message; nothing: none yet
  std::optional<int64_t> clock_offset_ms;
  std::optional<replication::StatusReply> status;  // nothing: it did not answer
  PeerFault fault = PeerFault::kNone;
  // What the node runs, also while it is away; "" and 0: nobody has told.
  std::string version = {};
  net::ProtocolVersion protocol = 0;

  bool answers() const { return self || status.has_value(); }
  bool is_catching_up() const { return status && status->catching_up; }
};

// A node that is alive and asks to join.
struct Newcomer {
  net::NodeId id;
  net::Address address;
  net::Zone zone;
  std::string version;
};

struct ClusterSnapshot {
  net::RingPtr ring;                     // never null
  std::vector<NodeSnapshot> nodes;       // by ascending number
  std::vector<Newcomer> newcomers = {};  // by id
  // The address of a node that this one has refused in the last minute, for its token; "": none.
  std::string refused_peer = {};
  std::string given_up = {};                    // OtherClusters::GivenUp
  std::string stranded = {};                    // OtherClusters::Stranded
  std::optional<ChangeProgress> progress = {};  // of the change of owners under way
  replication::ClockReport clocks = {};         // of this node

  const NodeSnapshot* Find(net::NodeNumber number) const;
};

// Health, advice and plans go by the replicas alone.
ClusterSnapshot WithoutSearchNodes(ClusterSnapshot cluster);

// What works now, by the nodes that answer.
struct ClusterHealth {
  size_t copies = 1;  // of each word; the fewest
  bool reads = true;  // of every word, with quorum
  bool writes = true;
  size_t partitions_without_reads = 0;
  size_t partitions_without_writes = 0;
  // What may fail from now on before a read or write of some word, with quorum, does: any so many
  // of the nodes, or one of these zones as a whole.
  size_t nodes_may_fail = 0;
  std::vector<net::Zone> zones_may_fail;
  std::vector<std::string> notes;  // sentences for people
  bool healthy = true;             // nothing has to be done by anybody
};
ClusterHealth HealthOf(const ClusterSnapshot& cluster);

// The members that vote on ring documents, which one that joins does not.
struct VoteCount {
  size_t all = 0;
  size_t present = 0;

  bool is_majority() const { return present >= net::Majority(all); }
};
VoteCount CountVotes(const ClusterSnapshot& cluster,
                     const std::function<bool(const NodeSnapshot&)>& is_present);

// Why copies that are missing cannot be made now: a sentence that names the nodes that do not
// answer; "" where all do.
std::string CopiesWaitFor(const ClusterSnapshot& cluster);

// The nodes of that address (without a port: the default one). Two where a machine was given an
// empty data folder before its former node was removed.
std::vector<const NodeSnapshot*> NodesAt(const ClusterSnapshot& cluster, std::string_view address);

// The node of that id, or the only one of that address, or whose id alone begins with `name`, of
// kShortIdBytes at least: what cluster-status shows. Null when there is none; valid as long as the
// snapshot.
inline constexpr size_t kShortIdBytes = 8;
const NodeSnapshot* FindNode(const ClusterSnapshot& cluster, std::string_view name);

// The members that do not answer and are known to be down: no copies are made there.
std::vector<net::NodeNumber> DownIn(const ClusterSnapshot& cluster);

// How many partitions still have to move for the change of members under way.
size_t PartitionsToMove(const net::Ring& ring);
// For how long the change still takes; nothing where that cannot be told, since too little has
// moved or a node that is to get copies has no room for them.
std::optional<net::Millis> TimeLeft(const ClusterSnapshot& cluster);
// What that change is, how much of it is left, and for how long, in a sentence. There is one.
std::string OperationNote(const ClusterSnapshot& cluster);

// How much of all bytes the node has a copy of, by what the ring's document says of each partition:
// 1 when it has one of everything.
double ShareOf(const net::Ring& ring, net::NodeNumber node);
// "up", "suspect" (it does not answer, and is not known to be gone), "down", "drained" (it said
// that it takes no more requests, and may have stopped since), "refusing" (it does not know this
// node's token), "joining", "leaving"
std::string StateOf(const NodeSnapshot& node);

// Where snapshots come from. Any thread may call it.
class ClusterSource {
 public:
  virtual ~ClusterSource() = default;
  // Asks the others; takes no longer than until `deadline`.
  virtual ClusterSnapshot Snapshot(std::chrono::steady_clock::time_point deadline) = 0;
  // What is known here, at once: no `status` but this node's own.
  virtual ClusterSnapshot LocalSnapshot() = 0;
  // The same for numbers; waits for nobody.
  virtual ClusterStats LocalStats() const = 0;
  // The characters that words added now may have, by the document in force. Never null.
  virtual std::shared_ptr<const Lexicon> lexicon() const = 0;
  // Not empty: the cluster goes on without this node, which does not know that from its own ring
  // (replication::OtherClusters::GivenUp). A sentence. At once.
  virtual std::string GivenUp() const { return ""; }
  // Whether updates are refused only until a protocol switch that is in progress. At once.
  virtual bool IsSwitching() const { return false; }
  // Whether the node is not ready yet because it is catching up (daemon/search/warm_up.h). At once.
  virtual bool IsWarmingUp() const { return false; }
  // Has every live member end its suspension of expiry, and waits for them until `deadline`.
  virtual void ResumeExpiry(std::chrono::steady_clock::time_point /*deadline*/) {}
  // Nothing on a replica. At once.
  virtual std::optional<replication::MirrorStats> Mirrors() const { return std::nullopt; }
};

}  // namespace trifecta::daemon
