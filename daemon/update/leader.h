// Applies the updates of one replica set on this node, in rounds:
//
//   1. Unless it has a valid ballot, it probes a quorum. It redirects to another live leader that
//      the request does not suspect, or else has a quorum promise a higher ballot.
//   2. It reads the keys from a quorum, under the ballot.
//   3. It applies the updates whose clients still wait in order, and writes the results to a
//   quorum, under the ballot.
//
// Quorums intersect, so the write of a deposed leader is either refused or read by its successor.
// The leader keeps no entries between rounds, and need not be a replica.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "daemon/update/update_messages.h"
#include "daemon/update/update_runtime.h"

namespace trifecta::replication {

struct UpdateJob {
  const UpdateRequest* request = nullptr;
  Millis deadline = 0;
  uint64_t valid_until = kNever;     // that of the request, on the boot clock
  uint64_t repeated_after = kNever;  // on that clock, from when on its clients may have repeated it
  UpdateReply reply{};
};

// Has the coordinator send the request again, with a new time and range of ballots.
UpdateReply RefuseAsLate(NodeNumber leader);

// One caller at a time.
class Leader {
 public:
  using Jobs = std::span<UpdateJob* const>;

  Leader(const UpdateRuntime* runtime, QuorumSet set) : runtime_(*runtime), set_(std::move(set)) {}

  // Blocks, and fills in the replies.
  void Run(Jobs jobs);

 private:
  struct Round;

  Status Attempt(Round* round);
  // Ensures a ballot that covers the keys of the round.
  Status Lead(Round* round);
  Status TakeOver(const ViewPtr& view, Round* round);
  // The ballot that the clock suggests.
  uint64_t TimelyBallot() const;
  // Reads as many of the keys as fit one message.
  Status Read(std::span<const std::string_view> keys, const Round& round,
              std::vector<Lookup>* states, std::vector<uint32_t>* unsettled);
  Status Write(std::span<Entry> entries, Round* round);
  // Completes a write that may have reached some replicas, under a new ballot.
  Status Rewrite(std::span<Entry> entries, Round* round);
  UpdateStamp NextStamp() { return UpdateStamp::Of(ballot_.number, ++sequence_); }

  const UpdateRuntime& runtime_;
  const QuorumSet set_;
  Ballot ballot_;
  uint64_t ballot_since_ = 0;  // on the boot clock
  uint64_t took_over_at_ = 0;  // the same; from another leader
  uint32_t sequence_ = 0;
  uint64_t highest_read_ = 0;  // ballot in any stamp
};

}  // namespace trifecta::replication
