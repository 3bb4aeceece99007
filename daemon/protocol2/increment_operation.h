// Adds to the weights of words at one of their owners each: the first live one in the ring's order,
// so that all nodes that agree on who is alive ask the same, and increments of a word wait for each
// other there (incrementer.h). In order:
//
//   1. Start groups the words by that owner, and sends it one request (up to kWriteCallBytes).
//   2. OnReply takes the states that have come of it. That owner alone has them, on its disk or in
//      its memory: the caller has all store them next (WriteOperation, with holders()), before the
//      client has its answer.
//
// An owner whose disk is full passes the words on: the next one is asked, and told what the full
// one holds. All of that, and the caller's write, has to be over by deadline().
//
// An owner that is behind with the ring, or knows a later one, has added nothing: it is asked
// again. An owner that cannot be reached has added nothing either. But no other may add in its
// place until all nodes take it for dead, so the operation leaves its words undone after a moment,
// and its caller begins anew with them. Where an owner that was asked is taken for dead, the
// operation ends. Every other failure ends the operation: what was sent may have been counted, and
// is never sent twice.
//
// Conditional inserts (inserts.h) use it too, but go to the first owner alone.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/protocol2/incrementer.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/write_groups.h"

namespace trifecta::replication {

// The owner that adds to the words of a partition, where some have passed them on; kNoNodeNumber:
// none is up.
NodeNumber AdderOf(const ClusterView& view, const net::Partition& partition,
                   std::span<const NodeNumber> passed_by = {});

class IncrementOperation : public Operation {
 public:
  // The words are valid, distinct and copied, at most kWriteEntriesMax. `deadline` is absolute.
  // What is known of the words was read at `read_at` or later.
  IncrementOperation(std::span<const WordIncrement> words, bool existing, Millis deadline,
                     Millis read_at = 0);

  // Once answered. kDiskFull, and what has nothing_done(): nothing was counted. Other errors: some
  // words may have been.
  const Status& status() const { return status_; }
  // By word, in the order given. For a word that was left out both are the same.
  const std::vector<Lookup>& before() const { return before_; }
  const std::vector<Lookup>& after() const { return after_; }
  // Words that got to no owner, by their place:
  // nothing was counted.
  const std::vector<uint32_t>& undone() const { return undone_; }
  // An owner could not be reached.
  bool met_unreachable() const { return pause_end_ != kNever; }
  // The one given, or the end of that owner's lease.
  Millis deadline() const { return deadline_; }
  // Which owner has the state after; by partition.
  const std::vector<GroupHolder>& holders() const { return holders_; }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnView(ViewPtr view, Millis now, Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool answered() const override { return answered_; }
  bool done() const override { return answered_; }

 private:
  struct Call {
    NodeNumber to = net::kNoNodeNumber;
    std::vector<uint32_t> words;
    std::vector<NodeNumber> passed_by;
    Millis sent = 0;
  };

  // Sends these words, by the view in force.
  void Send(std::span<const uint32_t> words, const std::vector<NodeNumber>& passed_by, Millis now,
            Actions* actions);
  void PassOn(Call call, std::span<const Lookup> held, Millis now, Actions* actions);
  void LeaveUndone(const Call& call, Millis until);
  // Answers where nothing is to be waited for any more.
  void AnswerIfDone(Millis now);
  void Answer(Status status);
  bool inserts() const { return !words_.empty() && words_.front().insert.known; }
  Status MayBeCounted(std::string_view why) const;
  // Answers without the words that are left. `code` stands where no word can have been counted.
  void Fail(std::string why, StatusCode code = StatusCode::kUnavailable);

  const bool existing_;
  Millis deadline_;
  const Millis read_at_;
  std::string bytes_;  // of the words
  std::vector<WordIncrement> words_;
  std::vector<Lookup> before_, after_;
  std::vector<GroupHolder> holders_;
  std::vector<uint32_t> undone_;

  ViewPtr view_;
  std::vector<Call> calls_;  // by id
  size_t under_way_ = 0;
  std::vector<uint32_t> again_;  // to be sent at again_at_, or by a later ring
  Millis again_at_ = kNever;
  net::Epoch wanted_epoch_ = 0;  // not 0: again_ waits for this ring document
  unsigned tries_ = 0;
  Millis pause_end_ = kNever;  // an owner was away: nothing is answered before
  Status status_;
  bool answered_ = false;
};

}  // namespace trifecta::replication
