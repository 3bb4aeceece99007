// Ring changes that an operator requests. Turns each request into a proposal and reports its
// outcome; MemberMoves then drives the change to its end.
//
// Pure; one caller at a time.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "daemon/topology/member_directory.h"
#include "daemon/topology/member_moves.h"
#include "net/ring/ring_change.h"
#include "net/ring/ring_register.h"

namespace trifecta::replication {

// A member, up or down, hands over its partitions and leaves.
struct LeaveRequest {
  NodeId node;
};
// The next node that joins takes the place of `node`, which is down.
struct ReplaceRequest {
  NodeId node;
};
// All members but `lost` continue as the new cluster `cluster` (net::RingRegister::Recover).
struct RecoverRequest {
  NodeId cluster;
  std::vector<NodeId> lost;
};
using OperatorRequest =
    std::variant<LeaveRequest, ReplaceRequest, RecoverRequest, net::SettingChange>;

// Whether `ring` already reflects the request, so that repeating it is a no-op.
bool IsInEffect(const OperatorRequest& request, const net::Ring& ring);

class OperatorRequests {
 public:
  // All arguments outlive the object.
  OperatorRequests(const MemberDirectory* directory, net::RingRegister* ring_register,
                   MemberMoves* moves)
      : directory_(*directory), register_(*ring_register), moves_(*moves) {}

  // Proposes the request as the successor of `ring`, the ring in force. Fails with:
  //   kUnavailable      retry: a vote is in progress, a join or a rebalancing is being aborted
  //                     first, or a member's liveness is not known yet
  //   kAlreadyInUse     another change is in progress, or a node said to be lost is alive
  //   kNotFound         the node is not a member, or has left
  //   kInvalidArgument  the ring does not allow it
  Status Propose(const OperatorRequest& request, const net::Ring& ring, Millis now);
  // Takes the result of any proposal of this node; returns the outcome if it was an operator's.
  std::optional<Status> OnResult(const net::ProposalResult& result);

 private:
  Status Begin(const LeaveRequest& leave, const net::Ring& ring, Millis now);
  Status Begin(const ReplaceRequest& replace, const net::Ring& ring, Millis now);
  Status Begin(const RecoverRequest& recover, const net::Ring& ring, Millis now);
  Status Begin(const net::SettingChange& change, const net::Ring& ring, Millis now);
  Status ProposeNext(const net::Ring& ring, const Result<net::Ring>& next, Millis now);

  const MemberDirectory& directory_;
  net::RingRegister& register_;
  MemberMoves& moves_;
  bool pending_ = false;  // the proposal in progress is an operator's
};

}  // namespace trifecta::replication
