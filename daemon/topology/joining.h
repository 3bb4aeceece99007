// How a node without a ring document gets one: it searches its cluster (ClusterSearch), and then
// founds one, or asks the members by turns to be let in until one of them has a ring with this node
// in it. Whichever way, it ends with a ring in the register; then the object can go.
//
// Pure; one caller at a time.
#pragma once

#include <cstddef>
#include <string>

#include "daemon/topology/cluster_search.h"
#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/membership/failure_detector.h"
#include "net/membership/membership.h"
#include "net/outbox.h"
#include "net/ring/ring_register.h"
#include "storage/base/random.h"

namespace trifecta::replication {

class Joining {
 public:
  // All of it outlives the object.
  struct Parts {
    const TopologyOptions* options = nullptr;
    const net::Membership* members = nullptr;    // filled once the caller has joined cluster()
    net::RingRegister* ring_register = nullptr;  // gets the first ring
    // For the id of a cluster that is founded; the time as it was told last.
    const uint64_t* unix_milliseconds = nullptr;
    Random* random = nullptr;
    net::Outbox* outbox = nullptr;
  };
  explicit Joining(const Parts& parts);

  // Asks seeds and members when it is time for that.
  void Tick(Millis now);
  Millis next_due() const;
  // A hello, or the reply to one.
  void OnHello(const NodeId& from, const TopologyMessage& message, Millis now);
  void OnUnknownName(const Address& seed, Millis now) { search_.OnUnknownName(seed, now); }
  // TopologyOptions::resolved has changed.
  void OnResolved(Millis now) { search_due_ = now; }
  void OnJoinReply(const NodeId& from, const TopologyMessage& message);

  // The cluster to join, whose membership this node is to take part in from now on; zero before it
  // is found, and where one is founded here.
  NodeId cluster() const { return founding_ ? NodeId() : search_.cluster(); }
  // A ring of this node's own is on its way to the disk.
  bool founding() const { return founding_; }
  // What a hello or its reply tells of this node's search.
  uint64_t Group(Millis now) const { return search_.Group(now); }
  // Where a member listens that has answered; empty for others.
  Address AddressOf(const NodeId& node) const;
  // A sentence: why this cannot succeed, and what to do. Empty while it can.
  const std::string& failure() const { return failure_; }
  // A sentence: what this node waits for.
  std::string Waiting() const;

 private:
  void AskSeeds(Millis now);
  void AskMember(Millis now);
  // Acts on what the search has found.
  void Judge(Millis now);
  void FoundCluster();
  bool HasLiveMember() const;
  bool IsMember(const net::KnownNode& node) const;  // another node, which has a ring

  const Parts parts_;
  ClusterSearch search_;
  Millis search_due_ = 0;
  uint64_t told_group_ = 0;
  Millis join_due_ = net::FailureDetector::kNever;  // not before a member is known
  size_t next_member_ = 0;
  size_t turn_ = 0;
  std::string last_answer_;  // of the last member that was asked
  bool founding_ = false;
  std::string failure_;
};

}  // namespace trifecta::replication
