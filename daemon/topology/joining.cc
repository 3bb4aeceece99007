#include "daemon/topology/joining.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Questions to members in an interval: a node that waits for its turn takes it soon after it comes.
// Seeds are asked as often where there is something new to tell them.
constexpr Millis kAsksToJoin = 4;

// A UUID of version 7 (RFC 9562): it begins with the time, so that of two clusters the older one
// has the lower id (daemon/topology/other_clusters.h).
NodeId TimedUuid(uint64_t unix_milliseconds, Random* random) {
  std::array<uint8_t, NodeId::kBytes> bytes;
  for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random->Next());
  for (int i = 0; i < 6; ++i) bytes[i] = static_cast<uint8_t>(unix_milliseconds >> (40 - 8 * i));
  bytes[6] = (bytes[6] & 0x0f) | 0x70;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return NodeId(bytes);
}

}  // namespace

Joining::Joining(const Parts& parts) : parts_(parts), search_(parts.options) {}

void Joining::Tick(Millis now) {
  if (!failure_.empty()) return;
  if (now >= search_due_) AskSeeds(now);
  if (now >= join_due_) AskMember(now);
}

Millis Joining::next_due() const {
  return failure_.empty() ? std::min(search_due_, join_due_) : net::FailureDetector::kNever;
}

void Joining::AskSeeds(Millis now) {
  const TopologyOptions& options = *parts_.options;
  search_due_ = now + options.interval;
  told_group_ = search_.Group(now);
  std::vector<Address> places =
      cluster().is_zero() ? options.SeedPlaces() : options.SomeSeedPlaces(turn_++);
  for (const Address& seed : places) {
    TopologyMessage hello = HelloOf(options, TopologyKind::kHello, seed);
    hello.cluster = cluster();
    hello.group = told_group_;
    SendTopologyMessage(hello, NodeId(), seed, parts_.outbox);
  }
  Judge(now);
}

void Joining::Judge(Millis now) {
  if (founding_ || !failure_.empty()) return;
  // A ring that is on its way to the disk makes this node a member, whoever is alive.
  if (!search_.cluster().is_zero() && !HasLiveMember() && !parts_.ring_register->is_learning()) {
    search_.OnNobodyAlive(now);
    if (search_.cluster().is_zero()) {
      parts_.outbox->Log(
          LogLevel::kWarning,
          "all members of the cluster that this node was joining are down; restarting discovery");
      last_answer_.clear();
      join_due_ = net::FailureDetector::kNever;
    }
  }
  switch (search_.Judge(now)) {
    case ClusterSearch::Verdict::kGoOn:
      return;
    case ClusterSearch::Verdict::kFound:
      return FoundCluster();
    case ClusterSearch::Verdict::kJoin:
      join_due_ = std::min(join_due_, now);
      return;
    case ClusterSearch::Verdict::kFailed:
      failure_ = search_.reason();
      return;
  }
}

void Joining::FoundCluster() {
  const TopologyOptions& options = *parts_.options;
  founding_ = true;
  net::RingConstants constants = options.constants;
  constants.protocol = options.protocol;
  constants.cluster_id = TimedUuid(*parts_.unix_milliseconds, parts_.random);
  const Result<net::Ring> ring =
      net::FoundRing(constants, {options.self, options.address, options.zone});
  if (!ring.ok()) {
    failure_ = ring.status().message();
    return;
  }
  parts_.outbox->Log(
      LogLevel::kInfo,
      StrCat("bootstrapping cluster '", ring->cluster_name, "', ID ", ring->cluster_id.ToString(),
             ": the data directory is new and no seed belongs to a cluster; if this node was a "
             "cluster member before, check that its disk is mounted"));
  failure_ = parts_.ring_register->Install(*ring).message();
}

bool Joining::HasLiveMember() const {
  const auto nodes = parts_.members->nodes();
  return std::any_of(nodes.begin(), nodes.end(), [this](const net::KnownNode& node) {
    return IsMember(node) && net::IsLive(node.record.liveness);
  });
}

bool Joining::IsMember(const net::KnownNode& node) const {
  return node.record.vitals.ring_epoch > 0 && node.record.id != parts_.options->self;
}

// The members by turns: one that is down costs a moment.
void Joining::AskMember(Millis now) {
  const TopologyOptions& options = *parts_.options;
  if (search_.Judge(now) != ClusterSearch::Verdict::kJoin) {
    join_due_ = net::FailureDetector::kNever;
    return;
  }
  join_due_ = now + std::max<Millis>(1, options.interval / kAsksToJoin);
  // The nodes that answered a hello, but for the dead, and those of which the membership has told.
  std::map<NodeId, Address> askable = search_.contacts();
  for (const net::KnownNode& node : parts_.members->nodes()) {
    if (!net::IsLive(node.record.liveness)) {
      askable.erase(node.record.id);
    } else if (IsMember(node)) {
      askable[node.record.id] = node.record.address;
    }
  }
  if (askable.empty()) return;
  const auto chosen =
      std::next(askable.begin(), static_cast<ptrdiff_t>(next_member_++ % askable.size()));
  SendTopologyMessage(JoinRequestOf(options, cluster()), chosen->first, chosen->second,
                      parts_.outbox);
}

void Joining::OnHello(const NodeId& from, const TopologyMessage& message, Millis now) {
  search_.OnHello(from, message, now);
  // The others wait for what this node has just learned of its group.
  if (search_.Group(now) != told_group_) {
    search_due_ = std::min(search_due_, now + parts_.options->interval / kAsksToJoin);
  }
  Judge(now);
}

void Joining::OnJoinReply(const NodeId& from, const TopologyMessage& message) {
  if (message.cluster != cluster()) return;
  switch (message.answer) {
    case JoinAnswer::kWait:
      last_answer_ = message.text;
      return;
    case JoinAnswer::kMember:
      return parts_.ring_register->Pull(from);
    case JoinAnswer::kRefused:
      failure_ = message.text;
      return;
  }
}

Address Joining::AddressOf(const NodeId& node) const {
  const auto contact = search_.contacts().find(node);
  return contact == search_.contacts().end() ? "" : contact->second;
}

std::string Joining::Waiting() const {
  if (founding_) return "bootstrapping the cluster";
  if (join_due_ == net::FailureDetector::kNever) return search_.reason();
  return StrCat("joining the cluster: ",
                last_answer_.empty() ? "contacting its members" : last_answer_);
}

}  // namespace trifecta::replication
