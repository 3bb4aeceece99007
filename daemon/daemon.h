// The daemon: builds the parts of a node, starts them and stops them in order.
//
//   listen -> answer /live, /ready 503 -> open the data folder, recover -> found the cluster, or
//   join it -> ready -> ... -> a signal to stop -> /ready 503, all else is served for `drain_wait`
//   -> new requests refused, the cluster is told -> requests under way end -> the port is closed ->
//   checkpoint -> 0
//
// A node that has left its cluster, after it has handed over all that it had, stops in the same way
// by itself, `drain_wait` included: it answers clients by asking the others. One that is alone and
// gives way to another cluster ends its life, too, and program.cc begins another one, in which it
// joins that cluster.
//
// It listens first, so that a second daemon on the port ends at once instead of after a recovery,
// and so that probes tell a node that recovers from one that is gone.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/api.h"
#include "daemon/api/bulk_window.h"
#include "daemon/api/in_flight.h"
#include "daemon/api/metrics.h"
#include "daemon/api/readiness.h"
#include "daemon/api/slow_log.h"
#include "daemon/api/visitors/query_log.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/time_file.h"
#include "daemon/config/config.h"
#include "daemon/config/exit_status.h"
#include "daemon/credentials.h"
#include "daemon/drain.h"
#include "daemon/exit_deadline.h"
#include "daemon/heap.h"
#include "daemon/local_node.h"
#include "daemon/log.h"
#include "daemon/signals.h"
#include "net/http/http_server.h"
#include "net/protocol_version.h"
#include "storage/base/memory_pool.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// A stop takes less than 10 s whatever happens.
struct StopTimes {
  // For requests under way, then for answers on their way out; what is left is for the checkpoint.
  std::chrono::milliseconds drain{4'000};
  std::chrono::milliseconds hang_up{1'000};
  // After it the process ends however far the checkpoint is.
  std::chrono::milliseconds total{9'500};
  // After a failed sync: only requests under way still get an answer, an error.
  std::chrono::milliseconds failure{3'000};
};

// What the daemon is connected to; all of it outlives the daemon.
struct DaemonParts {
  LogWriter* log = nullptr;
  EventSource* events = nullptr;
  net::ProtocolVersion protocol = net::kProtocolVersion;  // of this node
  OpenStore open_store = storage::Store::Open;
  std::function<Effective()> reload;  // reads the configuration again
  // What the system has room for: connections of clients and nodes to this one, and from this one
  // to others.
  size_t connections_max = SIZE_MAX;
  size_t peer_connections_max = net::PeerTransportOptions().connections_max;
  StopTimes times = {};
};

// One thread uses it, start to end.
class Daemon {
 public:
  Daemon(Config config, DaemonParts parts);
  ~Daemon();
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;

  // Reads tokens and certificates and binds the port. Failures are in the log.
  ExitStatus Listen();
  uint16_t port() const { return server_->port(); }

  // After Listen: the whole life until a signal or a failure ends it, or until the node gives way.
  ExitStatus Run();
  // After Run: the configuration of the next life, which begins at once; nothing when there is
  // none.
  const std::optional<Config>& next_life() const { return next_life_; }

 private:
  // Opens the data directory while handling signals. Any result but kExitClean stops the node.
  ExitStatus Open();
  // Joins the cluster while handling signals. The result is as for Open.
  ExitStatus Join();
  void TellWaiting();
  // Waits for an event and handles it. Without one, reports `activity` to systemd.
  Event HandleStartupEvent(std::chrono::milliseconds timeout, std::string_view activity);
  void BecomeReady();
  // Tells the log and systemd, once, as soon as the node has caught up.
  void ReportReady();
  // Serves events until it is time to stop.
  void Serve();
  // /ready turns 503; from `refuse_from_` on requests are refused.
  void BeginLeaving();
  // The node turns to draining; Stop then does the work. `why` is a sentence for /ready.
  void BeginStop(std::string_view why);
  void BeginStopAsLeft();
  void AwaitRequests();
  ExitStatus Stop();
  ExitStatus Close();
  ExitStatus GiveWay();

  void Reload();
  void TakeConfig(const Effective& fresh);
  // Between events: a ping for the watchdog if the node answers, the status line, and a line in the
  // log when the disk has become full or has room again.
  void Beat();
  void WatchDisk();
  void Fail(const Status& status);
  // This node has no place in its cluster (any more).
  void FailCluster(const Status& status);
  void EndWith(const Status& status, ExitStatus exit_status);
  bool failed() { return FailureExit() != kExitClean; }
  ExitStatus FailureExit();
  std::string Summary() const;

  Config config_;
  const DaemonParts parts_;
  Logger* const log_;

  // Before what may take long to end, or may fail while it ends.
  std::optional<ExitDeadline> stop_deadline_;
  Mutex failure_mutex_;
  ExitStatus failure_exit_ TRIFECTA_GUARDED_BY(failure_mutex_) = kExitClean;
  std::optional<ExitDeadline> failure_deadline_ TRIFECTA_GUARDED_BY(failure_mutex_);

  Readiness readiness_;
  Credentials credentials_;
  HeapTrimmer heap_trimmer_;
  Metrics metrics_;
  SlowLog slow_log_;
  InFlight in_flight_;
  VisitorLimits visitors_{SystemClock(), log_};
  MemoryPool memory_{config_.budget.request_bytes};
  BulkWindow bulk_window_{config_.budget.window_words};
  replication::ClusterTime time_{SystemClock()};
  std::optional<TimeFile> time_file_;  // once the data directory is open
  ApiContext context_;
  QueryLog query_log_{&context_, SystemClock()};  // stopped before the cluster
  std::unique_ptr<net::HttpServer> server_;
  Endpoint bound_;  // config_.listen with the real port
  std::unique_ptr<LocalNode> node_;
  std::optional<Drain> drain_;  // from the cluster's start on, whose threads use it
  std::unique_ptr<Cluster> cluster_;
  bool stop_asked_ = false;  // by a signal, while the node served
  // Set once the node is to stop or to drain: until then it serves everything but /ready.
  std::optional<std::chrono::steady_clock::time_point> refuse_from_;
  std::atomic<bool> left_ = false;    // it has handed over all that it had
  std::atomic<bool> yields_ = false;  // to the cluster of contact_, which is set before
  net::Address contact_;
  std::optional<Config> next_life_;
  std::string waiting_;     // for what, as the log has it
  bool disk_full_ = false;  // as the log has it
  bool reported_ready_ = false;
};

}  // namespace trifecta::daemon
