// Whether this node takes requests, and if not why: set by the daemon's life cycle, read by /ready,
// by the gate in front of every client route, and by the status line for systemd.
//
// A node starts kRecovering, becomes kReady once, and ends kDraining, kDrained or kFailed, perhaps
// by way of kLeaving; it never goes back.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

enum class Phase {
  kRecovering,  // listening; the store is being opened
  kReady,
  kLeaving,   // about to drain or to stop: /ready says so to load balancers, the rest is served
  kDraining,  // asked to stop or to drain: requests under way finish, new ones are refused
  kDrained,   // none is under way any more, and the process stays until it is stopped
  kFailed,    // the log failed: the process is about to end with 74
};

// Any thread may call any method.
class Readiness {
 public:
  // Moves on to `phase`; `reason` is a sentence for people. A move back is ignored, so that a late
  // "ready" never hides that the node is stopping.
  void Set(Phase phase, std::string_view reason);

  Phase phase() const { return phase_.load(std::memory_order_acquire); }
  // What /ready answers.
  bool ready() const { return phase() == Phase::kReady; }
  // Whether clients' requests are answered: a while longer than it is ready.
  bool serves() const { return ready() || phase() == Phase::kLeaving; }

  // The sentences that say why the node is not ready; empty when it is.
  std::vector<std::string> Reasons() const;
  // Ok while it serves; else kUnavailable with the reason: what a refused request is told.
  Status Check() const;

 private:
  std::atomic<Phase> phase_ = Phase::kRecovering;
  mutable Mutex mutex_;
  std::string reason_ TRIFECTA_GUARDED_BY(mutex_) = "recovering: opening the data directory";
};

}  // namespace trifecta::daemon
