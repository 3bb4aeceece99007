// Finds out whether another process has the id of this node: then one of the two data folders is a
// copy, and each word that both count as stored has one replica less than its writer was told.
//
// A node asks before it takes part, and again whenever the others know its id in a later life at
// another address. It asks at that address, or the one that the ring has for it, and asks all
// members, which say from where they hear the id. (They also say how far its data folder was, which
// is not judged here: daemon/topology/peer_marks.h.) Only an answer keeps the node out:
// "I am this node" by another process, told from this one by a random number, or the word of a
// member that has heard the id from elsewhere since the question was put. Silence does not, since a
// disk may have been moved to a new machine, and neither does an answer of this process itself,
// which a router may lead back. Nor does a member's word about a place where nobody listens any
// more, or another node: the member may have read late what a process sent before it was killed.
//
// A node that starts where it was before is hardly a copy, and is needed: it waits for the answer
// of one member that takes part in the cluster, and for those of the others only an interval.
//
// Members that have just started themselves do not count for that: all their data folders may be
// old copies, and the cluster may have other members by now. Where not all members of the ring
// answer, and none of those that do takes part, the node waits for five intervals, in which such
// others say hello to it (Topology::AskAbsent).
//
// The process with the lower incarnation has to end. A process that starts has none yet.
//
// Pure; one caller at a time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemon/topology/topology_messages.h"
#include "daemon/topology/topology_options.h"
#include "net/outbox.h"

namespace trifecta::replication {

class IdentityCheck {
 public:
  // The members of the ring that the node has, without the node itself.
  struct Members {
    NodeId cluster;
    std::set<NodeId> ids;
  };

  // `places`: where the id may be, and where the other members are. `moved`: the id was last heard
  // of at another address. Options and outbox outlive it.
  IdentityCheck(const TopologyOptions* options, const std::vector<Address>& places, Members members,
                bool moved, net::Outbox* outbox, Millis now);

  // Asks when it is time for that.
  void Tick(Millis now);
  Millis next_due() const;
  // Nobody listens at this address, or there is no such name.
  void OnRefused(const Address& place);
  // A reply to a hello. `incarnation` is this node's own; 0 before it takes part.
  void OnReply(const NodeId& from, const TopologyMessage& reply, uint64_t incarnation, Millis now);

  enum class Verdict {
    kGoOn,   // ask again
    kAlone,  // no other process was found
    kCopy,   // another one has the id, and this one has to end: reason() says so
  };
  Verdict Judge(Millis now) const;
  // A sentence: what is waited for, or why this node has to end.
  std::string reason() const;

 private:
  const TopologyOptions& options_;
  net::Outbox* const outbox_;
  const bool moved_;
  const Millis began_;
  Millis ends_;  // silence counts as an answer from then on
  Millis ask_due_;
  Millis ticked_ = 0;
  std::map<Address, bool> places_;  // true: it is known who listens there, or that nobody does
  std::set<Address> cleared_;       // of these: nobody did when last asked, or another node
  const NodeId cluster_;
  std::set<NodeId> silent_;  // members, until one answers that takes part
  Address found_;            // where the other process is
};

}  // namespace trifecta::replication
