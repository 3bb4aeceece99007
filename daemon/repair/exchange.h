// One exchange of anti-entropy: compares what this node and one peer hold of the partitions that
// both own, and merges what differs, both ways.
//
// The digests of the partitions are compared first, in one request; of those that are to be
// repaired (daemon/repair/divergence.h), the digests of ranges and then the entries
// (daemon/repair/range_repair.h). What is newer at the
// peer is written here, what is newer here is sent to it, with the versions they have. An exchange
// does a bounded part of the work, and remembers where the next one is to go on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "daemon/repair/divergence.h"
#include "daemon/repair/range_repair.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/pending_calls.h"
#include "daemon/replication/promises.h"
#include "storage/store.h"

namespace trifecta::replication {

// How much one exchange does, at most. The defaults keep one exchange a second below a tenth of a
// core on either side.
struct ExchangeBudget {
  // Partitions that are repaired; each costs a request or two at least.
  size_t partitions = 1'024;
  // Entries fetched or sent, 20 bytes or so each: 1.3 MB. Where differences lie close together,
  // that many words a second are repaired; where they are far from each other, one for each 256.
  size_t entries = 65'536;
  // Entries read here to be compared, and about as many there: 50 ms.
  size_t scanned = 524'288;
  // Of the entries that are copied, where those are large.
  size_t bytes = 16 * kPageBytesMax;

  static ExchangeBudget Unlimited() { return {SIZE_MAX, SIZE_MAX, SIZE_MAX, SIZE_MAX}; }
};

struct ExchangeOptions {
  ExchangeBudget budget;
  // Repair every difference at once, not only those that the last exchange found too: for an
  // operator who asked for a repair and waits for it.
  bool at_once = false;
  // Partitions that move, too, among the nodes that are read.
  bool moving = false;
  // The peer has lost words, too: take what it has, and give it nothing, which it would refuse.
  bool though_lost = false;
  // This node's store was put back from an older copy (MissingRule).
  bool older_copy = false;
  // Only partitions that hold words that begin with it, or could.
  std::string prefix;
};

// All of it outlives the exchange. `digests` is ready.
struct ExchangeParts {
  storage::Store* store = nullptr;
  const DigestTable* digests = nullptr;
  const DeadRanges* dead = nullptr;  // entries there are not copied; may be null
  Promises* promises = nullptr;      // of a node that is being rebuilt: they recall the peer's
};

// What an exchange found and did.
struct ExchangeResult {
  size_t partitions = 0;  // compared
  size_t differing = 0;   // of them
  size_t repaired = 0;    // of those
  uint64_t pulled = 0;    // entries written here
  uint64_t pushed = 0;    // entries that the peer has stored
  // All partitions were compared and every one that differs was looked at: nothing was put off for
  // want of budget, refused or left out.
  bool whole = false;
  // Besides, no difference is left that has to show once more before it is repaired.
  bool settled = false;
  bool peer_lost = false;  // the peer has refused a call since it has lost words
};

// The members that own a partition together with this node that does not move, ascending; those
// alone that live when `live`. With `moving`, also those that are read together with it.
std::vector<NodeNumber> PeersOf(const ClusterView& view, bool live, bool moving = false);

class Exchange : public Operation {
 public:
  // `divergence`: what is remembered of this peer; no other exchange uses it meanwhile.
  Exchange(NodeNumber peer, ExchangeParts parts, std::shared_ptr<Divergence> divergence,
           ExchangeOptions options)
      : peer_(peer),
        parts_(parts),
        divergence_(std::move(divergence)),
        options_(std::move(options)) {}

  NodeNumber peer() const { return peer_; }
  // When it was started.
  Millis started() const { return started_; }

  // Once done: ok, or why it ended early (the peer cannot be reached or is not ready, the ring
  // changed, the store failed). What was found to be newer there until then has been written.
  const Status& status() const { return ended_with_; }
  const ExchangeResult& result() const { return result_; }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool done() const override { return done_; }

 private:
  enum class JobKind { kDigests, kRepair, kPush };

  // A partition to be repaired.
  struct Differing {
    PartitionFence fence;
    WordRange range;
    Digest own, theirs;
  };

  // What a call is for; kept so that a lost one can be sent again.
  struct Job {
    JobKind kind = JobKind::kDigests;
    std::string request;
    unsigned attempts = 0;
    std::shared_ptr<RangeRepair> repair;
    size_t pushed = 0;
  };
  struct Retry {
    Millis at = 0;
    Job job;
  };

  void Send(Job job, Millis now, Actions* actions);
  void Pump(Millis now, Actions* actions);
  bool BeginRepair(Millis now, Actions* actions);
  void GoOnRepairing(std::shared_ptr<RangeRepair> repair, Millis now, Actions* actions);
  void PutOff(const RangeRepair& repair);
  bool WithinBudget() const;

  void TryAgain(Job job, std::string_view why, Millis now, Actions* actions);
  void OnRefusal(Job job, const ReplyHead& head, Millis now, Actions* actions);
  void OnDigests(Job job, std::string_view bytes, Millis now, Actions* actions);
  void OnRepair(Job job, std::string_view bytes, Millis now, Actions* actions);
  void OnPushed(Job job, std::string_view bytes, Millis now, Actions* actions);

  void ChooseFences();

  Status WritePulled();
  void SendPushes(Millis now, Actions* actions);
  void End(Millis now, Actions* actions);
  void End(Status status);

  const NodeNumber peer_;
  const ExchangeParts parts_;
  const std::shared_ptr<Divergence> divergence_;
  const ExchangeOptions options_;

  ViewPtr view_;
  Millis started_ = 0;
  bool done_ = false;
  Status ended_with_;
  ExchangeResult result_;

  std::vector<PartitionFence> fences_;
  std::deque<Differing> to_repair_;
  size_t begun_ = 0;     // repairs
  size_t put_off_ = 0;   // partitions to be repaired that are not
  size_t unripe_ = 0;    // partitions that differ and have to show it once more
  size_t left_out_ = 0;  // partitions or entries that one side could not read or store
  uint64_t fetched_ = 0;
  size_t copied_bytes_ = 0;
  uint64_t scanned_ = 0;
  storage::Page pull_;  // to be written here
  storage::Page push_;  // to be sent
  PendingCalls<Job> calls_;
  std::deque<Retry> retries_;
};

}  // namespace trifecta::replication
