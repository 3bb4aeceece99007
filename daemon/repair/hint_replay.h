// Sends the hints for one node to it, batch by batch, with the versions that they have; words that
// it does not own any more go to those that do. Ends when there are no more, or when something
// fails: what was not taken stays, and is sent by a later replay.
//
// An entry that arrives twice, or long after a newer one, changes nothing, so hints need no order.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "daemon/repair/hint_store.h"
#include "daemon/repair/throttle.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/pending_calls.h"
#include "storage/base/clock.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// One batch: a write of it takes a replica some milliseconds, sync included.
inline constexpr size_t kHintBatchEntries = 4'096;
inline constexpr size_t kHintBatchBytes = size_t{256} << 10;
// Where requests wait for processors, the replay rests so many times as long as a batch took, but
// never for longer than kHintRestMax: 4,096 words a second arrive however busy a machine is. Hints
// for 676,000 words took half of two cores while they were sent.
inline constexpr Millis kHintRestFactor = 4;
inline constexpr Millis kHintRestMax = 1'000;
// A replica that is slower than this has no time for hints now.
inline constexpr Millis kHintPatience = 10'000;
// Times that a batch is sent again, because a replica was behind with the ring or had a later one.
inline constexpr unsigned kHintTriesMax = 10;

class HintReplay : public Operation {
 public:
  // All of it outlives the replay.
  struct Parts {
    HintStore* store = nullptr;
    Clock* clock = nullptr;
    Throttle* throttle = nullptr;  // null: as fast as it goes
    uint64_t window = 0;           // milliseconds; older hints are not sent
    // Whether requests wait for processors on this machine; null: never.
    bool (*is_busy)() = nullptr;
  };
  HintReplay(NodeNumber target, const Parts& parts) : target_(target), parts_(parts) {}

  // Ok when no hints are left. Else why it ended.
  const Status& status() const { return status_; }
  // Hints that their nodes have now.
  uint64_t replayed() const { return replayed_; }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnView(ViewPtr view, Millis now, Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool done() const override { return done_; }

 private:
  struct Nothing {};

  // Takes the next batch, if it is time for it.
  void Next(Millis now, Actions* actions);
  void SendBatch(Millis now, Actions* actions);
  // Which node gets which hints, by the ring in force; false when a word has no owner that is up.
  bool Divide(std::map<NodeNumber, WriteRequest>* shares) const;
  std::vector<NodeNumber> ReceiversOf(uint32_t partition) const;
  // The batch is sent anew at `due`, or with a later view.
  void Retry(Millis due, Status why);
  void End(Status status);

  const NodeNumber target_;
  const Parts parts_;
  ViewPtr view_;
  HintBatch batch_;
  PendingCalls<Nothing> calls_;
  unsigned tries_ = 0;       // of this batch
  Millis sent_at_ = 0;       // of this batch
  Millis due_ = kNever;      // when to go on, with nothing under way
  bool wants_view_ = false;  // goes on with a later view; due_ is then when it is too late
  uint64_t replayed_ = 0;
  Status status_;
  bool done_ = false;
};

}  // namespace trifecta::replication
