// The operations that updates need besides quorum reads and writes. None of them retries or follows
// a change of the ring; their callers start over.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "daemon/replication/timed_operation.h"
#include "daemon/update/update_messages.h"

namespace trifecta::replication {

// Sends a probe or a ballot to the replicas of a set. It needs enough of each list to intersect
// every write quorum, and every other takeover.
class BallotOperation : public TimedOperation {
 public:
  // The request's fences are those of `view`.
  BallotOperation(ViewPtr view, BallotRequest request, Millis deadline);

  // The latest promise for the set, and the highest number that any of the quorum knows at all.
  const Ballot& latest() const { return latest_; }
  uint64_t highest() const { return highest_; }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;

 private:
  const net::Partition& partition() const { return view_->partition(request_.fences[0].partition); }
  bool IsQuorum(const std::vector<NodeNumber>& nodes) const;
  void Judge(std::string_view last_failure);

  const ViewPtr view_;
  const BallotRequest request_;
  std::vector<NodeNumber> granted_, not_failed_;
  Ballot latest_;
  uint64_t highest_ = 0;
};

// A leader that takes this long is pinged, and given up if the ping takes kLeaderPatience. So a
// paused leader is replaced in seconds, and one that waits for disks is not.
inline constexpr Millis kLeaderPingDelay = 400;
inline constexpr Millis kLeaderPatience = 1'500;

// Sends updates to their leader, once.
class ForwardOperation : public TimedOperation {
 public:
  ForwardOperation(NodeNumber leader, const UpdateRequest& request, Millis deadline)
      : TimedOperation(deadline),
        leader_(leader),
        count_(request.updates.size()),
        count_min_(request.stops || request.with_values ? 1 : count_),
        request_(Encode(request)) {}

  // If status() is ok. Otherwise the leader has not replied.
  UpdateReply TakeReply() { return std::move(reply_); }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override { return done() ? kNever : std::min(end(), ping_at_); }

 private:
  const NodeNumber leader_;
  const size_t count_, count_min_;  // of results
  std::string request_, address_;
  net::Epoch epoch_ = 0;
  Millis ping_at_ = kNever;
  uint32_t pings_ = 0;  // their IDs count from 1
  UpdateReply reply_;
};

}  // namespace trifecta::replication
