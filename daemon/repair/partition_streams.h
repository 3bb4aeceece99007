// The streams that a node has to run while partitions move to it: which are left, which are done,
// and when one that failed is tried again. What there is to do follows from the ring document in
// force, so a node that was restarted begins with all of its session again, which is cheap
// (daemon/repair/partition_stream.h).
//
// Pure; one caller at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "daemon/repair/partition_stream.h"
#include "daemon/replication/operation.h"

namespace trifecta::replication {

// A failed stream is tried again after a moment, doubled with each failure in a row.
inline constexpr Millis kStreamRetryFirst = 500;
inline constexpr Millis kStreamRetryLast = 15'000;

class PartitionStreams {
 public:
  // `at_once`: streams side by side. Two keep the network busy while one begins or ends.
  explicit PartitionStreams(StreamParts parts, size_t at_once = 2)
      : parts_(parts), at_once_(at_once) {}

  // A ring document is in force. Streams of one before that is over end by themselves.
  void OnView(const ViewPtr& view);

  // A stream to run now; null when there is none to begin, or enough run.
  std::shared_ptr<PartitionStream> Next(Millis now);
  // A stream that Next gave is over.
  void OnEnded(const PartitionStream& stream, Millis now);
  // When Next may have one; kNever when that takes a view or the end of a stream.
  Millis next_due() const;

  // The change of members under way; 0: none.
  net::Epoch session() const { return session_; }
  // Ascending: the partitions that are at the step for streams, and that this node had all of by
  // the time `until`.
  std::vector<uint32_t> fetched(Millis until = kNever) const;
  // How many partitions this node has still to fetch, those of running streams included.
  size_t left() const;

 private:
  struct Move {
    std::shared_ptr<PartitionStream> running;
    bool fetched = false;
    Millis ended_at = 0;    // of its last stream
    unsigned failures = 0;  // in a row
    Millis not_before = 0;
  };
  size_t running() const;

  const StreamParts parts_;
  const size_t at_once_;
  net::Epoch session_ = 0;
  std::map<uint32_t, Move> moves_;  // by partition
};

}  // namespace trifecta::replication
