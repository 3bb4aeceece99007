// A cluster of which membership, ring and topology are simulated, without words: real Topology
// objects on a SimNetwork, each with a disk that holds what was persisted. What the daemon does for
// a topology is played here: rings are in use a little later than in force. What there is to stream
// is decided by the daemon's own PartitionStreams; a stream only takes its time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/repair/partition_streams.h"
#include "daemon/topology/topology.h"
#include "tests/sim/sim_network.h"

namespace trifecta::sim {

class TopologyWorld {
 public:
  struct Options {
    unsigned partitions = 16;
    unsigned copies = 3;
    Millis stream_most = 3'000;
    bool several_clusters = false;  // more than one may be founded
    Millis search_node_patience = 60'000;
  };

  TopologyWorld(uint64_t seed, const Options& options);

  SimNetwork& network() { return network_; }
  size_t size() const { return nodes_.size(); }

  // A node with this list of seeds, which may name nodes that are added later; not started yet.
  NodeIndex Add(const std::vector<NodeIndex>& seeds, const std::string& cluster_name = "sample");
  // A node with the id and a copy of the disk of another one, and an address of its own.
  NodeIndex AddCopy(NodeIndex original, const std::vector<NodeIndex>& seeds);
  static net::Address AddressOf(NodeIndex node);
  // Adds `count` nodes, all with the first three of them as seeds, and starts them.
  void AddStarted(size_t count);
  // With what is on its disk.
  void Start(NodeIndex node);
  void Crash(NodeIndex node);
  // Empties the folder of a node that does not run, which will start as another node.
  void Wipe(NodeIndex node);
  // Removes a file of a node that does not run.
  void LoseFile(NodeIndex node, std::string_view name);
  // Its log has so many frames, as its disk says from now on.
  void SetLogFrames(NodeIndex node, uint64_t frames);
  // From its next start on.
  void SetSeeds(NodeIndex node, std::vector<NodeIndex> seeds) { nodes_[node].seeds = seeds; }
  // The release that it runs from its next start on.
  void SetProtocol(NodeIndex node, net::ProtocolVersion protocol) {
    nodes_[node].protocol = protocol;
  }
  void SetRole(NodeIndex node, net::Role role) { nodes_[node].role = role; }
  void SetHasWords(NodeIndex node) { nodes_[node].has_words = true; }

  replication::Topology& topology(NodeIndex node) { return *nodes_[node].topology; }
  bool runs(NodeIndex node) const { return nodes_[node].topology != nullptr; }
  const net::NodeId& id(NodeIndex node) const { return nodes_[node].id; }
  // Lets a call to a topology take effect.
  void Pump(NodeIndex node);

  // What the node told since it was started last.
  bool ready(NodeIndex node) const { return nodes_[node].ready; }
  bool left(NodeIndex node) const { return nodes_[node].left; }
  bool asked_to_drain(NodeIndex node) const { return nodes_[node].asked_to_drain; }
  // Ok where it has handed over what it had.
  const Status& left_status(NodeIndex node) const { return nodes_[node].left_status; }
  const std::string& fatal(NodeIndex node) const { return nodes_[node].fatal; }
  const std::vector<Status>& outcomes(NodeIndex node) const { return nodes_[node].outcomes; }
  // The partitions that the node was told to purge and has not been given since.
  const std::set<uint32_t>& purged(NodeIndex node) const { return nodes_[node].purged; }

  // Has the nodes that are left go on without `lost`, as another cluster; from now on Newest and
  // Settled are about that one. False when that was not begun within the time.
  bool Recover(NodeIndex node, const std::set<NodeIndex>& lost, Millis limit = 60'000);
  // How often it found that its disk was an older copy, over all its lives.
  unsigned older_copies(NodeIndex node) const { return nodes_[node].older_copies; }
  // By which ring it found that last.
  const net::RingPtr& older_copy_ring(NodeIndex node) const { return nodes_[node].older_copy_ring; }
  // What is on its disk, and back again while it does not run.
  using Disk = std::map<std::string, std::string>;
  const Disk& disk(NodeIndex node) const { return nodes_[node].disk; }
  void PutBack(NodeIndex node, Disk copy) { nodes_[node].disk = std::move(copy); }
  // How often it gave way to another cluster, over all its lives.
  unsigned yields(NodeIndex node) const { return nodes_[node].yields; }
  // Whether its log has a warning with this text.
  bool Warned(NodeIndex node, std::string_view text) const;

  // The newest ring in force anywhere; null before there is one.
  net::RingPtr Newest() const;
  // True when the running nodes have the same ring, no operation is under way, and its active
  // members are exactly `members`.
  bool Settled(const std::set<NodeIndex>& members) const;
  bool RunUntilSettled(const std::set<NodeIndex>& members, Millis limit = 120'000);

  // The first promise that was broken, empty while none was: two rings of one epoch or of two
  // clusters, a step that was taken too early.
  const std::string& broken() const { return broken_; }

 private:
  struct Node {
    net::NodeId id;
    std::string cluster_name;
    std::vector<NodeIndex> seeds;
    net::ProtocolVersion protocol = net::kProtocolVersion;
    std::map<std::string, std::string> disk;
    std::map<std::string, uint64_t> persisted;  // the newest token of each file
    net::Role role = net::Role::kReplica;
    bool has_words = false;
    net::Outbox outbox;
    std::unique_ptr<replication::Topology> topology;
    std::unique_ptr<replication::PartitionStreams> streams;
    Millis wake_at = net::FailureDetector::kNever;
    bool ready = false;
    bool left = false;
    Status left_status;
    bool asked_to_drain = false;
    unsigned older_copies = 0;
    net::RingPtr older_copy_ring;
    std::string fatal;
    std::vector<Status> outcomes;
    unsigned yields = 0;
    std::vector<std::string> warnings;
    std::set<uint32_t> purged;
    // What it has in full: by partition, the session it was streamed in. Survives crashes.
    std::map<uint32_t, net::Epoch> streamed;
  };

  void Wake(NodeIndex node);
  void ScheduleWake(NodeIndex node);
  void Send(NodeIndex node, net::OutgoingMessage message);
  void Persist(NodeIndex node, const net::PersistRequest& request);
  void Yield(NodeIndex node, const net::Address& contact);
  void Take(NodeIndex node, const replication::TopologyEvent& event);
  void Stream(NodeIndex node);
  void CheckRing(const net::RingPtr& ring);
  void CheckStreams(const net::Ring& ring);
  void Break(std::string text);

  const Options options_;
  SimNetwork network_;
  std::deque<Node> nodes_;  // their outboxes stay where they are
  std::map<net::NodeId, std::map<net::Epoch, net::RingPtr>> histories_;  // by cluster
  net::NodeId recovered_;  // the cluster of the last recovery; zero: there was none
  std::string broken_;
};

}  // namespace trifecta::sim
