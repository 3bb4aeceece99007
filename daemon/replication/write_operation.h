// Stores words, or deletes them. In order:
//
//   1. Start groups the words by partition, each group with the owners that have to store it and
//      the quorum W that they make (WriteGroups, WriteQuorum). If too few are live, it ends here.
//   2. BeginRound takes one version for all words, from this node's clock (Stamper), and then drops
//      the words whose clients have gone. So what a client writes after leaving is newer.
//   3. Send sends every owner all of its groups at once, in calls of up to 4 MiB.
//   4. OnReply notes who has stored a group, and what was there before (WriteFindings). An owner
//      that is behind with the ring is asked again; if this node is behind, OnView sends the groups
//      that lack their quorum to the owners that the later ring names.
//   5. Judge ends the round once W owners have each group on disk, and so has each owner whose read
//      lease is running. Words of which an owner holds a newer entry go through 2 to 4 once more,
//      as the second round, with a version above it.
//   6. Answer gives the client its result; End, once the last owner has answered or its patience is
//      over, leaves hints for the owners that lack a word.
//
// Why a second round: a write that was acknowledged before this one began is older than it, even
// when this node's clock is behind. W owners of a word include one that holds the other entry, and
// says so. A newer entry that is met in the second round belongs to a concurrent write.
//
// A version below the floor of a replica's promises (daemon/replication/ballot.h) also takes the
// second round: an update that has not seen the write would supersede it.
//
// So does a word that is not meant to lift a block, if a replica has one. If the newest entry was
// that block, the second round stores it again, above the word on the replicas that had missed it.
//
// A write that fails is not taken back: it may take effect later, and its status says so. The
// failure is reported only once the cluster time has passed its version on every node. So the
// client's next attempt gets a greater version, wherever it goes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/read_leases.h"
#include "daemon/replication/stamper.h"
#include "daemon/replication/write_findings.h"
#include "daemon/replication/write_groups.h"

namespace trifecta::replication {

// A replica that is behind with the ring document fetches it within some milliseconds; it is asked
// again after 50, 100, 200, 400 and 800.
inline constexpr Millis kBehindDelay = 50;
inline constexpr unsigned kBehindTriesMax = 5;
// After the answer an owner has this long to say that it has the words too, before it gets a hint:
// longer than any sync but a broken disk's.
inline constexpr Millis kLastOwnersPatience = 5'000;
// So long the answer waits for replies that it does not depend on, but that say more. When the ring
// changes during a write, some words are sent twice, and only the replies to the first sending tell
// what was there before. An owner that heard of the write from others before it came may not know
// that any more, but the other owners do. When the disks of too many owners are full, the last ones
// tell whether the write had an effect. Replies overtake each other by milliseconds; one that is
// lost must not hold the client up.
inline constexpr Millis kRepliesPatience = 200;
// Later ring documents that one write follows. A change of the members makes some ten documents,
// seconds apart.
inline constexpr unsigned kRingsMax = 16;
// A write takes no longer than this, whatever its deadline: an owner that hangs must not hold a
// write without a deadline for ever.
inline constexpr Millis kWriteTimeMax = 60'000;

class WriteOperation : public Operation {
 public:
  // At most kWriteEntriesMax mutations as for a WordBatch, which copies them. `deadline` is
  // absolute, or kNever. `stamper` is this node's and outlives the operation.
  WriteOperation(Mutations mutations, Consistency consistency, Millis deadline, Stamper* stamper);

  // Stores these entries as they are, copied, in one round. The words are distinct, at least one.
  WriteOperation(std::span<const Entry> entries, Consistency consistency, Millis deadline,
                 Stamper* stamper);

  // Stores the results of updates at a quorum, as they are.
  WriteOperation(std::span<const Entry> entries, const Ballot& ballot, Millis deadline,
                 Stamper* stamper)
      : WriteOperation(entries, Consistency::kQuorum, deadline, stamper) {
    ballot_ = ballot;
  }

  // Once answered these do not change any more.
  // - kUnavailable: too few owners are up (then nothing was sent), or too few of them have stored
  //   it; or no clock gives a version.
  // - kDiskFull, kDataDamaged: an owner gave this as the reason, and none has stored anything or
  //   will.
  // - kTimeout: only this node's own part was not done by the deadline, or a read lease had not
  //   ended. Other owners that are silent until then are kUnavailable.
  // - What the stamper says.
  const Status& status() const { return status_; }
  // Whether it is certain that no replica has stored any of it, or will.
  bool stored_nothing() const { return stored_nothing_; }
  // Whether each of the words given was live before, by the newest entry that an owner which
  // answered had. A word given again counts as the first time made it: live when adding. An owner
  // that a reader or a repair has told of the entry before the write itself arrived says what it
  // had before that (RecentWrites). Where it does not know it any more, and the others are silent
  // for kRepliesPatience, an older entry counts, or none.
  const std::vector<bool>& existed() const { return existed_; }
  // MutationResult::is_abandoned of each mutation, or empty if none is.
  const std::vector<bool>& abandoned() const { return abandoned_; }
  // See WordBatch::MetBlocks.
  std::vector<bool> MetBlocks() const { return groups_.batch().MetBlocks(); }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnView(ViewPtr view, Millis now, Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool answered() const override { return answered_ && report_at_ == kNever; }
  bool done() const override { return done_ && report_at_ == kNever; }

 private:
  struct Sent {
    NodeNumber to = net::kNoNodeNumber;
    std::vector<uint32_t> groups;
    unsigned tries = 0;
    bool under_way = true;
  };
  struct Retry {
    Millis due;
    Sent call;
  };

  void BeginRound(std::vector<uint32_t> words, Millis now, Actions* actions);
  Status Stamp(Millis now);
  void SendRound(Actions* actions);
  void Send(const std::vector<uint32_t>& groups, Actions* actions);
  void SendCall(Sent call, std::string request, Actions* actions);

  void TakeOutcomes(const Sent& call, uint64_t promised);
  void Fail(const Sent& call, bool may_be_stored, std::string_view why);
  void Stale(const Sent& call, const ReplyHead& head, Actions* actions);
  // The group, if replies to it count still; else null.
  WriteGroup* Current(uint32_t index);

  void Judge(Millis now, Actions* actions);
  // Whether an owner that lacks a word of this round may still search without it.
  bool AwaitsHolder(Millis now, Actions* actions);
  // Has the group's other owners refuse the holder further leases, once.
  void Revoke(NodeNumber holder, const WriteGroup& group, Millis now, Actions* actions);
  // Whether kRepliesPatience lasts, which begins with the first call in a round and by a ring.
  bool MayWaitForReplies(Millis now);
  // Whether an owner may have stored words of this write already.
  bool IsPartStored() const;
  // Whether an owner may yet store some: it was asked and is silent, or will be asked again.
  bool MoreToCome() const { return under_way_ > 0 || !retries_.empty(); }
  void Answer(Status status, Millis now);
  void End(Actions* actions);
  // A group of this round for which `is` holds, and that was not replaced; null when there is none.
  template <typename Is>
  const WriteGroup* FindInRound(const Is& is) const;
  // Why the write fails for lack of owners that store `group`.
  Status TooFew(const WriteGroup& group, Millis now) const;

  Millis deadline_;
  Stamper* const stamper_;

  Ballot ballot_;
  ViewPtr view_;
  WriteGroups groups_;  // of the first round, then of the second
  WriteFindings findings_;
  unsigned round_ = 0;
  Version versions_[2];        // by round
  size_t first_of_round_ = 0;  // in groups_
  bool is_sent_ = false;       // this round

  std::vector<Sent> calls_;  // by id, which begin with 1
  size_t under_way_ = 0;
  std::vector<Retry> retries_;
  net::Epoch wanted_epoch_ = 0;  // not 0: of a ring document that was asked for
  unsigned rings_ = 0;
  WriteReply reply_;  // reused
  NamedLeases leases_;
  Millis leases_end_ = kNever;                              // while they are waited for
  std::vector<std::pair<NodeNumber, NodeNumber>> revoked_;  // holders and grantors

  bool disk_full_ = false, damaged_ = false;  // owners said so
  std::string last_failure_;                  // a sentence; empty: none
  Status status_;
  std::vector<bool> existed_, abandoned_;
  bool stored_nothing_ = false;
  bool answered_ = false, done_ = false;
  Millis report_at_ = kNever;     // of a failure that is held back
  Millis replies_end_ = kNever;   // kRepliesPatience, once it has begun
  Millis patience_end_ = kNever;  // kLastOwnersPatience, once the client has its answer
};

}  // namespace trifecta::replication
