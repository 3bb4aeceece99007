// The liveness and address of each ring member. Joins the ring, which says who is a member, with
// the failure detector's table, which says who responds, and builds the ClusterView from both.
//
// Pure; one caller at a time.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "daemon/topology/topology_options.h"
#include "net/membership/membership.h"

namespace trifecta::replication {

// The replicas of `ring` that have not left, except `self`. Valid as long as the ring.
std::vector<const net::Member*> PeersIn(const net::Ring& ring, const NodeId& self);

class MemberDirectory {
 public:
  // Both arguments outlive the directory.
  MemberDirectory(const TopologyOptions* options, const net::Membership* gossip)
      : options_(*options), gossip_(*gossip) {}

  // A ring is in force. Its new members are presumed live for a few intervals.
  void OnRing(net::RingPtr ring, Millis now);
  void Tick(Millis now);
  // Records where a former member was heard from: rings keep no address for it.
  void NoteFormerMember(const NodeId& node, const Address& address) { former_[node] = address; }

  // Alive, suspect or presumed live, and not too old.
  bool IsLive(const NodeId& node) const;
  // Live only because nothing is known about it yet.
  bool IsPresumedLive(const NodeId& node) const;
  // Falls back on `ring`, which may be null, if gossip does not know the node. Empty if unknown.
  Address AddressOf(const NodeId& node, const net::RingPtr& ring) const;
  // Null unless a ring that names this node is in force.
  ViewPtr View(std::string given_up, std::string stranded = {}) const;

  // The methods below need a ring in force.

  // Of the replicas: nothing waits for a search node.
  std::vector<NodeNumber> Down() const;
  // The suspect members if there are any, otherwise all replicas that are not known to be alive.
  std::vector<NodeId> Unresponsive() const;
  // Whether a majority of the voters is known to be alive.
  bool HasMajority() const;
  // Whether View should be published again: a presumption has expired or the round-trip times are
  // old. Returns true once for each such change.
  bool TakeRefresh(Millis now);

 private:
  bool IsAlive(const NodeId& node) const;

  const TopologyOptions& options_;
  const net::Membership& gossip_;
  net::RingPtr ring_;
  std::map<NodeId, Address> former_;
  std::set<NodeId> presumed_;
  Millis presumed_until_ = 0;
  Millis refresh_due_ = 0;
};

}  // namespace trifecta::replication
