// Fetches what was there before of one partition that moves to this node: the merge of what as many
// of its old owners have as make a read. One old owner would not do: an acknowledged word is on W
// of them, and only R of them together are sure to have it.
//
// The owners' digests of the partition are compared first. Where they agree it is fetched from one
// of them, and not at all where this node's own digest is the same: so a stream that begins again
// after a crash costs little. Else it is read from all of them, page by page, and the newest entry
// of each word is written here with the version that it has, if nothing newer is. Where an owner is
// lost, the stream goes on behind the last word that was written.
//
// Owners whose requests wait for processors say so with each page. Then the stream rests before the
// next one, so that searches stay about as fast as they are: with 4 clients, and 4 nodes on 2
// cores, the p99 of searches is 1.8 times the quiet one while a node joins, and a million words
// take 12 s. Without rests they took 1.3 s, and the p99 was 7 times the quiet one.
//
// Writes that come while it runs need no care: they go to the targets as well (net/ring/ring.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/repair/entry_merge.h"
#include "daemon/repair/stream_sources.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/pending_calls.h"
#include "daemon/replication/promises.h"
#include "storage/store.h"

namespace trifecta::replication {

// What a stream works with; all of it outlives the stream.
struct StreamParts {
  storage::Store* store = nullptr;
  const DigestTable* digests = nullptr;  // of `store`
  // When as many owners as are needed have told nothing for this long it gives up: they are down,
  // or the network is.
  Millis patience = 30'000;
  Promises* promises = nullptr;  // they inherit those of the sources; may be null
};

class PartitionStream : public Operation {
 public:
  // `session`: the change of members that moves the partition.
  PartitionStream(uint32_t partition, net::Epoch session, StreamParts parts)
      : partition_(partition), session_(session), parts_(parts) {}

  uint32_t partition() const { return partition_; }
  net::Epoch session() const { return session_; }

  // Once done: ok when this node has all of the partition. kCancelled when the change is not
  // under way any more, or the partition is not at the step kStreaming; kUnavailable when
  // too few owners answered; or an error of the store. All but kCancelled is worth another stream.
  const Status& status() const { return result_; }

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnView(ViewPtr view, Millis now, Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool done() const override { return phase_ == Phase::kEnded; }

 private:
  enum class Phase {
    kWaiting,    // for owners to rest, or for a view
    kComparing,  // the sources' digests
    kFetching,   // entries
    kEnded,
  };

  struct Source {
    NodeNumber node = net::kNoNodeNumber;
    bool asked = false;
    bool compared = false;         // it has told its digest, or that it has none
    std::optional<Digest> digest;  // of the partition
  };

  // A node that is catching up with the ring is asked again after a moment, a few times.
  struct Behind {
    unsigned times = 0;
    Millis until = 0;
  };

  const net::Partition& moving() const { return view_->partition(partition_); }
  PartitionFence fence() const { return {partition_, moving().changed}; }

  bool CheckSession();
  void BeginAgain(Millis now, Actions* actions);
  void WaitForView(NodeNumber node, net::Epoch epoch, Millis now, Actions* actions);
  void RefreshView(Millis now, Actions* actions);
  void SourceFailed(NodeNumber node, std::string_view why, Millis now, Actions* actions);
  void Refused(size_t source, const ReplyHead& head, Millis now, Actions* actions);
  void End(Status status);

  void Pump(Millis now, Actions* actions);
  bool MaySend(NodeNumber node, Millis now);
  void Ask(Millis now, Actions* actions);
  void OnCompared();
  Status OnPage(size_t source, ScanReply reply, Millis now);

  const uint32_t partition_;
  const net::Epoch session_;
  const StreamParts parts_;

  ViewPtr view_;
  Phase phase_ = Phase::kWaiting;
  Status result_;
  StreamSources sources_;
  PendingCalls<size_t> calls_;  // by source

  std::vector<Source> from_;
  std::optional<EntryMerge> merge_;  // of what is behind written_to_
  std::string written_to_;           // up to here all is written here or in pulled_; "": nothing
  storage::Page pulled_;             // entries to be written

  std::map<NodeNumber, Behind> behind_;
  NodeNumber pull_from_ = net::kNoNodeNumber;  // not none: a view of pull_epoch_ is waited for
  net::Epoch pull_epoch_ = 0;
  Millis got_on_at_ = 0;  // the last time that all sources had told something
  Millis due_ = kNever;   // when to look again, besides overdue calls
  std::string last_failure_;

  bool busy_ = false;      // the owner that the last page came from
  Millis page_begun_ = 0;  // when the last page was asked for
  Millis rests_until_ = 0;
};

}  // namespace trifecta::replication
