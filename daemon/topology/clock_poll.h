// Asks a few members for their clocks, and passes the responses to ClusterTime.
//
// All nodes poll the same members, the *timekeepers*, and so find the same median. Only responses
// to one poll count together: two clocks that were wrong one after the other are no majority.
#pragma once

#include <set>
#include <vector>

#include "daemon/topology/cluster_time.h"
#include "daemon/topology/member_directory.h"
#include "daemon/topology/topology_messages.h"

namespace trifecta::replication {

// One caller at a time. It does nothing if the options have no `time`.
class ClockPoll {
 public:
  // All arguments outlive it.
  ClockPoll(const TopologyOptions* options, const MemberDirectory* directory,
            const net::Membership* gossip, net::Outbox* outbox)
      : options_(*options), directory_(*directory), gossip_(*gossip), outbox_(outbox) {}

  void OnRing(net::RingPtr ring, Millis now);
  // Takes a kClock or kClockReply.
  void Receive(const NodeId& from, const TopologyMessage& message, Millis now);
  void Tick(Millis now);
  Millis next_due() const { return due_; }

  // Whether a node that has just started should not serve yet.
  bool awaits_first(Millis now) const;

 private:
  std::vector<const net::Member*> Timekeepers() const;
  void Begin(Millis now);
  void CountVotes();
  void Ask(const net::Member& member);

  const TopologyOptions& options_;
  const MemberDirectory& directory_;
  const net::Membership& gossip_;
  net::Outbox* const outbox_;
  net::RingPtr ring_;
  NodeNumber self_ = net::kNoNodeNumber;
  Millis due_ = UINT64_MAX, first_ends_ = 0;
  std::set<NodeNumber> greeted_;  // whose polls have caused one here, since the last regular one

  // Of the latest poll.
  uint64_t began_ = 0;  // on the boot clock
  OffsetRange machine_;
  size_t polled_ = 0;
  std::vector<NodeNumber> silent_;
  std::vector<ClockVote> votes_;
};

}  // namespace trifecta::replication
