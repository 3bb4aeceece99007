#include "tests/sim/topology_world.h"

#include <algorithm>
#include <cassert>
#include <cstdlib>
#include <string>
#include <utility>

#include "net/membership/incarnation.h"
#include "storage/base/text.h"

namespace trifecta::sim {

using net::NodeId;
using net::RingPtr;
using replication::Topology;
using replication::TopologyEvent;

namespace {

constexpr uint64_t kUnixMillis = 400ull * 24 * 3600 * 1000;
constexpr Millis kPersistMost = 20;
constexpr Millis kDrainMost = 50;
// Beside the files of a node: how long its log is.
constexpr std::string_view kFramesName = "frames";

bool Contains(const std::vector<net::NodeNumber>& nodes, net::NodeNumber node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

TopologyWorld::TopologyWorld(uint64_t seed, const Options& options)
    : options_(options), network_(seed) {}

net::Address TopologyWorld::AddressOf(NodeIndex node) {
  return StrCat("10.0.0.", node + 1, ":8000");
}

NodeIndex TopologyWorld::Add(const std::vector<NodeIndex>& seeds, const std::string& cluster_name) {
  const NodeIndex node = nodes_.size();
  nodes_.emplace_back();
  nodes_.back().id = RandomId(network_.random());
  nodes_.back().seeds = seeds;
  nodes_.back().cluster_name = cluster_name;
  network_.AddNode(AddressOf(node), [this, node](const SimMessage& message) {
    topology(node).Receive(message.kind, id(message.from), message.bytes, network_.now());
    Pump(node);
  });
  network_.Crash(node);
  return node;
}

NodeIndex TopologyWorld::AddCopy(NodeIndex original, const std::vector<NodeIndex>& seeds) {
  const NodeIndex copy = Add(seeds, nodes_[original].cluster_name);
  nodes_[copy].id = nodes_[original].id;
  nodes_[copy].disk = nodes_[original].disk;
  nodes_[copy].streamed = nodes_[original].streamed;
  return copy;
}

void TopologyWorld::AddStarted(size_t count) {
  const NodeIndex first = size();
  for (size_t i = 0; i < count; ++i) Add({first, first + 1, first + 2});
  for (size_t i = 0; i < count; ++i) Start(first + i);
}

void TopologyWorld::Start(NodeIndex index) {
  Node& node = nodes_[index];
  network_.Restart(index);
  node.outbox = {};
  node.wake_at = net::FailureDetector::kNever;
  node.persisted.clear();
  node.ready = node.left = false;
  node.fatal.clear();
  replication::TopologyOptions options;
  options.self = node.id;
  options.process = network_.random()->Next() | 1;
  options.address = AddressOf(index);
  options.zone = StrCat("zone-", index % 3);
  options.version = StrCat("0.", node.protocol, ".0");
  options.role = node.role;
  options.search_node_patience = options_.search_node_patience;
  options.protocol = node.protocol;
  for (const NodeIndex seed : node.seeds) options.seeds.push_back(AddressOf(seed));
  options.constants = {node.cluster_name, {}, options_.partitions, options_.copies, 2};
  node.topology = std::make_unique<Topology>(options, network_.random()->Next(), &node.outbox);
  node.streams = std::make_unique<replication::PartitionStreams>(replication::StreamParts{},
                                                                 options_.partitions);
  const auto file = [&node](std::string_view name) { return node.disk[std::string(name)]; };
  const uint64_t frames = std::strtoull(file(kFramesName).c_str(), nullptr, 10);
  const Status started =
      node.topology->Start({file(net::kIncarnationFileName), file(net::RingRegister::kFileName),
                            file(replication::PeerMarks::kFileName), node.has_words, frames},
                           kUnixMillis + network_.now(), network_.now());
  if (!started.ok()) node.fatal = started.message();
  Pump(index);
}

void TopologyWorld::SetLogFrames(NodeIndex node, uint64_t frames) {
  nodes_[node].disk[std::string(kFramesName)] = std::to_string(frames);
  topology(node).SetLogFrames(frames, network_.now());
  Pump(node);
}

void TopologyWorld::Crash(NodeIndex node) {
  network_.Crash(node);
  nodes_[node].topology.reset();
  nodes_[node].ready = false;
}

void TopologyWorld::Wipe(NodeIndex node) {
  nodes_[node].id = RandomId(network_.random());
  nodes_[node].disk.clear();
  nodes_[node].streamed.clear();
  nodes_[node].purged.clear();
}

void TopologyWorld::LoseFile(NodeIndex node, std::string_view name) {
  nodes_[node].disk.erase(std::string(name));
}

void TopologyWorld::Pump(NodeIndex index) {
  Node& node = nodes_[index];
  for (const TopologyEvent& event : node.topology->TakeEvents()) Take(index, event);
  net::Outbox outbox = std::exchange(node.outbox, {});
  for (net::OutgoingMessage& message : outbox.messages) Send(index, std::move(message));
  for (const net::PersistRequest& request : outbox.persists) Persist(index, request);
  for (const net::LogLine& line : outbox.log) {
    if (line.level == LogLevel::kError) Break(line.text);
    if (line.level == LogLevel::kWarning) node.warnings.push_back(line.text);
  }
  ScheduleWake(index);
}

void TopologyWorld::Send(NodeIndex node, net::OutgoingMessage message) {
  const bool to_seed = message.to.is_zero();
  for (NodeIndex target = 0; to_seed && target < size(); ++target) {
    if (message.address != AddressOf(target) || network_.running(target)) continue;
    network_.After(node, 1, [this, node, address = message.address] {
      topology(node).OnRefused(address, network_.now());
      Pump(node);
    });
  }
  network_.Send(node, message.address, message.kind, std::move(message.bytes));
}

void TopologyWorld::Persist(NodeIndex node, const net::PersistRequest& request) {
  const Millis delay = 1 + network_.random()->Below(kPersistMost);
  network_.After(node, delay, [this, node, request] {
    // A later request of the same name may have been faster.
    uint64_t& persisted = nodes_[node].persisted[request.name];
    if (persisted < request.token) {
      persisted = request.token;
      nodes_[node].disk[request.name] = request.bytes;
    }
    topology(node).OnPersisted(request.name, request.token, network_.now());
    Pump(node);
  });
}

void TopologyWorld::ScheduleWake(NodeIndex index) {
  Node& node = nodes_[index];
  const Millis due = node.topology->next_due();
  if (due >= node.wake_at) return;
  node.wake_at = due;
  const Millis delay = due > network_.now() ? due - network_.now() : 0;
  network_.After(index, delay, [this, index, due] {
    if (nodes_[index].wake_at == due) Wake(index);
  });
}

void TopologyWorld::Wake(NodeIndex node) {
  nodes_[node].wake_at = net::FailureDetector::kNever;
  topology(node).SetClock(kUnixMillis + network_.now(), network_.now());
  topology(node).Tick(network_.now());
  Pump(node);
}

void TopologyWorld::Take(NodeIndex index, const TopologyEvent& event) {
  Node& node = nodes_[index];
  using Kind = TopologyEvent::Kind;
  switch (event.kind) {
    case Kind::kRing:
      CheckRing(event.ring);
      network_.After(index, network_.random()->Below(kDrainMost), [this, index, event] {
        topology(index).RingInUse(event.ring->epoch, network_.now());
        Pump(index);
      });
      return Stream(index);
    case Kind::kView:
      return Stream(index);
    case Kind::kReady:
      node.ready = true;
      return;
    case Kind::kPurge:
      for (uint32_t partition = 0; partition < event.ring->partitions.size(); ++partition) {
        const net::NodeNumber self = event.ring->Find(node.id)->number;
        if (net::Holds(event.ring->partitions[partition], self)) continue;
        node.purged.insert(partition);
        node.streamed.erase(partition);
      }
      return;
    case Kind::kFatal:
      node.fatal = event.status.message();
      return;
    case Kind::kLeft:
      node.left = true;
      node.left_status = event.status;
      return;
    case Kind::kYield:
      network_.After(index, 1, [this, index, event] { Yield(index, event.address); });
      return;
    case Kind::kOutcome:
      node.outcomes.push_back(event.status);
      return;
    case Kind::kDrain:
      node.asked_to_drain = true;
      return;
    case Kind::kOlderCopy:
      ++node.older_copies;
      node.older_copy_ring = event.ring;
      return;
  }
}

// What the daemon does: the folder is set aside, and another node begins there.
void TopologyWorld::Yield(NodeIndex node, const net::Address& contact) {
  if (nodes_[node].role == net::Role::kReplica) histories_.erase(topology(node).ring()->cluster_id);
  ++nodes_[node].yields;
  Crash(node);
  Wipe(node);
  std::vector<NodeIndex>& seeds = nodes_[node].seeds;
  for (NodeIndex other = 0; other < size(); ++other) {
    const bool is_seed = std::find(seeds.begin(), seeds.end(), other) != seeds.end();
    if (AddressOf(other) == contact && !is_seed) seeds.push_back(other);
  }
  Start(node);
}

bool TopologyWorld::Warned(NodeIndex node, std::string_view text) const {
  const std::vector<std::string>& warnings = nodes_[node].warnings;
  return std::any_of(warnings.begin(), warnings.end(), [text](const std::string& warning) {
    return warning.find(text) != std::string::npos;
  });
}

// Streams are begun but never started, so that each counts as a success when its time has passed.
void TopologyWorld::Stream(NodeIndex index) {
  const replication::ViewPtr view = topology(index).View();
  if (view == nullptr) return;
  replication::PartitionStreams* const streams = nodes_[index].streams.get();
  streams->OnView(view);
  while (const auto stream = streams->Next(network_.now())) {
    const Millis delay = 1 + network_.random()->Below(options_.stream_most);
    network_.After(index, delay, [this, index, stream] {
      Node& node = nodes_[index];
      node.streams->OnEnded(*stream, network_.now());
      const std::vector<uint32_t> fetched = node.streams->fetched();
      for (const uint32_t partition : fetched) {
        node.purged.erase(partition);
        node.streamed[partition] = node.streams->session();
      }
      topology(index).StreamDone(node.streams->session(), fetched, network_.now());
      Pump(index);
    });
  }
}

bool TopologyWorld::Recover(NodeIndex node, const std::set<NodeIndex>& lost, Millis limit) {
  recovered_ = RandomId(network_.random());
  std::vector<NodeId> ids;
  for (const NodeIndex one : lost) ids.push_back(id(one));
  return network_.RunUntilHolds(limit, 100, [&] {
    if (topology(node).cluster() == recovered_) return true;
    const size_t told = nodes_[node].outcomes.size();
    if (!topology(node).Propose(replication::RecoverRequest{recovered_, ids}, network_.now()).ok())
      return false;
    Pump(node);
    network_.RunUntilHolds(20'000, 10, [&] { return nodes_[node].outcomes.size() > told; });
    return topology(node).cluster() == recovered_;
  });
}

RingPtr TopologyWorld::Newest() const {
  if (const auto last = histories_.find(recovered_); last != histories_.end()) {
    return last->second.rbegin()->second;
  }
  RingPtr newest;
  for (const auto& [cluster, history] : histories_) {
    const RingPtr& last = history.rbegin()->second;
    if (newest == nullptr || newest->epoch < last->epoch) newest = last;
  }
  return newest;
}

bool TopologyWorld::Settled(const std::set<NodeIndex>& members) const {
  const RingPtr newest = Newest();
  if (!newest || newest->change) return false;
  std::set<NodeId> active;
  for (const net::Member& member : newest->members) {
    if (member.state != net::MemberState::kLeft) active.insert(member.id);
  }
  std::set<NodeId> wanted;
  for (const NodeIndex node : members) wanted.insert(nodes_[node].id);
  if (active != wanted) return false;
  return std::all_of(members.begin(), members.end(), [&](NodeIndex index) {
    const Node& node = nodes_[index];
    return !node.topology || (node.ready && *node.topology->ring() == *newest);
  });
}

bool TopologyWorld::RunUntilSettled(const std::set<NodeIndex>& members, Millis limit) {
  return network_.RunUntilHolds(limit, 100, [&] { return !broken_.empty() || Settled(members); }) &&
         broken_.empty();
}

void TopologyWorld::CheckRing(const RingPtr& ring) {
  const auto [found, is_new] = histories_[ring->cluster_id].emplace(ring->epoch, ring);
  if (!is_new) {
    if (*found->second != *ring) Break(StrCat("two rings of epoch ", ring->epoch));
    return;
  }
  if (histories_.size() > 1 && recovered_.is_zero() && !options_.several_clusters)
    Break("two clusters");
  CheckStreams(*ring);
}

// Who is read has everything that was there before.
void TopologyWorld::CheckStreams(const net::Ring& ring) {
  for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
    const net::Partition& partition = ring.partitions[i];
    if (partition.step != net::MoveStep::kWriteBothReadNew) continue;
    if (partition.changed != ring.epoch) continue;  // seen when it came to that step
    for (const Node& node : nodes_) {
      const net::Member* member = ring.Find(node.id);
      if (member == nullptr || !Contains(partition.targets, member->number)) continue;
      const auto streamed = node.streamed.find(i);
      const bool has =
          !net::HasToFetch(partition, member->number, net::QuorumsOf(ring, partition.owners.size()),
                           net::QuorumsOf(ring, partition.targets.size())) ||
          (streamed != node.streamed.end() && streamed->second == ring.change->session);
      if (!has) Break(StrCat("node ", member->number, " is read without having partition ", i));
    }
  }
}

void TopologyWorld::Break(std::string text) {
  if (broken_.empty()) broken_ = StrCat("at ", network_.now(), " ms: ", text);
}

}  // namespace trifecta::sim
