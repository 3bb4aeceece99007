// The slow log: a line for each request that took longer than `slow_request`, with where the time
// went, so that "why was it slow?" has an answer later. For instance:
//
//   slow request 7f3a01c2d4e5: GET /search?q=tri, 200 after 812 ms for 10.0.0.9:51034; queue 0 ms,
//   local store 2 ms, 10.0.0.2:8000 3 ms (ok), 10.0.0.3:8000 811 ms (ok)
//
// The node that was asked for a slow part has a line with the same id if the part alone was slow.
//
// A node that is slow for everybody must not be made slower by its log, nor fill the disk: in each
// period it writes the first lines only, and then how many it left out.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "net/http/http_server.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread may call any method.
class SlowLog {
 public:
  using Duration = std::chrono::nanoseconds;
  using TimePoint = std::chrono::steady_clock::time_point;

  // Lines in a period: enough to see a pattern, some 3 KB.
  static constexpr size_t kLinesMax = 10;
  static constexpr std::chrono::seconds kPeriod{10};

  // `logger` outlives the slow log, which says nothing before SetThreshold.
  explicit SlowLog(Logger* logger) : logger_(logger) {}

  // What takes at least so long is slow; 0: nothing is.
  void SetThreshold(std::chrono::milliseconds threshold) { threshold_ = threshold; }
  bool IsSlow(Duration duration) const {
    const Duration threshold = threshold_.load(std::memory_order_relaxed);
    return duration >= threshold && threshold != Duration(0);
  }

  // One answered request: for HttpServerOptions::on_request. Uploads and exports take as long as
  // their clients and their words make them, and are not judged; a request of another node is only
  // where it is for a client.
  void Observe(const net::AccessRecord& record);
  // Call it now and then, so that what was left out is told even when nothing is slow any more.
  void Tick(TimePoint now);

  // Since the start, written or not: of clients, and parts of requests that other nodes asked for.
  struct Counts {
    uint64_t client = 0, peer = 0;
  };
  Counts counts() const { return {client_, peer_}; }

 private:
  // Tells what was left out if the period is over, and begins another one.
  void EndPeriod(TimePoint now) TRIFECTA_REQUIRES(mutex_);

  Logger* const logger_;
  std::atomic<Duration> threshold_{Duration(0)};
  std::atomic<uint64_t> client_{0}, peer_{0};

  Mutex mutex_;
  TimePoint period_end_ TRIFECTA_GUARDED_BY(mutex_){};
  size_t written_ TRIFECTA_GUARDED_BY(mutex_) = 0;   // in this period
  size_t left_out_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // in this period
  Duration longest_ TRIFECTA_GUARDED_BY(mutex_){0};  // of those left out
};

}  // namespace trifecta::daemon
