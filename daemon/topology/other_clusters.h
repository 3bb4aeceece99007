// A member looks for other clusters of its cluster's name, and finds out which of two gives way.
//
// Two clusters of one name come to be where a node was told of the others too late, or founded one
// while it could not see them. A cluster of one node ends that if it is empty: the node joins the
// other one. If it holds entries, it is stranded until an operator has moved them. A cluster of
// several nodes never stops for another one; where both have several, their logs say so.
//
// Which of two gives way has to look the same from both sides, or both might. So it follows from
// what each tells of itself: a node alone that was told of others (its configuration has `seeds`)
// gives way to any other cluster but a younger one of the same kind. The id of a cluster begins
// with the time of its founding.
//
// An operator may have nodes go on where others are given up for lost (net::RingRegister::Recover).
// That is final, be it one node that goes on or several: what the lost ones do later cannot take it
// back, or a machine that returns for some seconds could take the words of the last one with it. If
// lost nodes are back after all, they are a cluster of their own, which may have a majority by its
// old ring, and takes writes that the other one never sees. They find out: a member of their ring
// is of another cluster by now, with a later ring. The nodes that go on do not have the lost ones
// as members, so they never take themselves for given up.
//
// A member asks its seeds: once an interval while it is alone, else every tenth.
//
// Pure; one caller at a time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "daemon/topology/successor.h"
#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/outbox.h"
#include "net/ring/ring.h"

namespace trifecta::replication {

// Whether the first of two clusters is the one that stays where the other one can give way.
bool Outranks(Standing standing, const NodeId& cluster, Standing other, const NodeId& other_id);

class OtherClusters {
 public:
  // Options and outbox outlive it.
  OtherClusters(const TopologyOptions* options, net::Outbox* outbox)
      : options_(*options), outbox_(outbox) {}

  // A ring is in force.
  void OnRing(const net::Ring& ring);
  // Whether most of the members that agree on rings answer, as far as this node knows.
  void SetMajority(bool answers) { majority_answers_ = answers; }
  // What this node tells others; kNone before there is a ring.
  Standing standing() const {
    if (IsGivenUp()) return Standing::kGivenUp;
    return standing_ == Standing::kSeveral && !majority_answers_ ? Standing::kStuck : standing_;
  }

  // Asks the seeds when it is time for that; there is a ring.
  void Tick(Millis now);
  Millis next_due() const { return ask_due_; }
  // Asks at this address, too.
  void Ask(const Address& place) const;
  // A hello of `from`, or the reply to one.
  void OnHello(const NodeId& from, const TopologyMessage& hello);
  // The same for a node whose ring on disk, `saved`, may be null or not in force yet. Fails with
  // kExcluded if the data directory predates a recovery of its cluster.
  Status OnPeer(const net::RingPtr& saved, const NodeId& from, const TopologyMessage& hello);

  // A node of the cluster that this one gives way to; nothing while there is none.
  struct Other {
    NodeId cluster;
    Address address;
  };
  const std::optional<Other>& stronger() const { return stronger_; }

  // This node does not give way, because it holds entries.
  void Strand();
  // Why this node rejects writes although it was not given up, and what to do; "" if it does not.
  std::string Stranded() const;
  bool is_stranded() const { return is_stranded_ && stronger_; }

  // Whether members of this node's ring go on without it as another cluster.
  bool IsGivenUp() const { return successor_.has_value(); }
  // To be kept on the disk, and given back before the first ring as the node starts: the members
  // that go on may be away then, and those that were given up a majority without them.
  const std::optional<Successor>& successor() const { return successor_; }
  void Restore(std::optional<Successor> successor) { successor_ = std::move(successor); }
  // The same as a sentence that says what to do; "" where that is not so.
  std::string GivenUp() const;

 private:
  void NoteSuccessor(const NodeId& from, const TopologyMessage& hello);
  void TellOnce(const NodeId& from, const TopologyMessage& hello);

  const TopologyOptions& options_;
  net::Outbox* const outbox_;
  NodeId cluster_;
  net::Epoch epoch_ = 0;
  net::ProtocolVersion protocol_ = 0;    // of the ring
  Standing standing_ = Standing::kNone;  // kSeveral with or without a majority
  bool majority_answers_ = false, is_stranded_ = false;
  std::set<NodeId> members_;
  std::set<NodeId> former_;  // members that have left, or were given up for lost
  std::optional<Successor> successor_;
  Millis ask_due_ = 0;
  size_t turn_ = 0;
  std::optional<Other> stronger_;
  std::map<NodeId, TopologyMessage> early_hellos_;  // of members, before the first ring
  std::set<NodeId> told_;                           // clusters that the log names
};

}  // namespace trifecta::replication
