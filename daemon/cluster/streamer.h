// Fetches the partitions that move to this node, and reports the finished ones to the topology.
// Searches follow that report, so it waits until their items are indexed.
#pragma once

#include <algorithm>
#include <vector>

#include "daemon/cluster/maintenance_parts.h"
#include "daemon/cluster/protocol_thread.h"
#include "daemon/repair/partition_streams.h"

namespace trifecta::daemon {

// Thread-safe.
class Streamer {
 public:
  // Concurrent streams; as many threads call Step.
  static constexpr size_t kStreams = 2;

  Streamer(const MaintenanceParts& parts, ProtocolThread* protocol)
      : store_(parts.store),
        runner_(parts.runner),
        protocol_(protocol),
        streams_({.store = parts.store, .digests = parts.digests, .promises = parts.promises},
                 kStreams) {}

  void OnView(const replication::ViewPtr& view) {
    MutexLock lock(&mutex_);
    streams_.OnView(view);
  }

  // Runs at most one stream, and returns when the next is due.
  net::Millis Step() {
    MutexLock lock(&mutex_);
    if (const auto stream = streams_.Next(NowMillis())) {
      lock.Unlock();
      runner_->RunToEnd(stream);
      if (!stream->done()) return replication::kNever;  // the runner has stopped
      lock.Lock();
      streams_.OnEnded(*stream, NowMillis());
    }
    const size_t fetched = streams_.fetched().size();
    if (fetched == 0) return streams_.next_due();
    const net::Millis now = NowMillis();
    const std::vector<uint32_t> indexed =
        streams_.fetched(now - std::min({now, store_->Stats().index.lag_ms, kIndexWaitMax}));
    // Repeated as long as the step of the move lasts, because a report may be lost.
    protocol_->Post([session = streams_.session(), indexed](auto* topology, net::Millis at) {
      topology->StreamDone(session, indexed, at);
    });
    return std::min(streams_.next_due(),
                    indexed.size() < fetched ? now + kIndexPoll : replication::kNever);
  }

  // Partitions that are still to be fetched.
  size_t left() const {
    MutexLock lock(&mutex_);
    return streams_.left();
  }

 private:
  static constexpr net::Millis kIndexWaitMax = 60'000, kIndexPoll = 50;

  const storage::Store* const store_;
  OperationRunner* const runner_;
  ProtocolThread* const protocol_;
  mutable Mutex mutex_;  // not held while a stream runs
  replication::PartitionStreams streams_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
