// Decides when a node that has started, or has been away, can take over the searches of another.
//
// It first needs one successful round for each of its partitions, and then an index of all that it
// had stored by then. Later writes prolong neither step. The node serves requests meanwhile. See
// docs/internals/replication.md, "Warm-up".
#pragma once

#include <atomic>
#include <functional>

#include "daemon/search/catch_up.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/logger.h"

namespace trifecta::replication {

// After these times, a node that has not caught up is ready, and no longer reported, respectively.
inline constexpr Millis kUnreadyTimeMax = 120'000, kWarmUpTimeMax = 600'000;
// A bulk load can make every round fail. After this time, anti-entropy may vouch for the node.
inline constexpr Millis kRoundsOnlyTime = 15'000;
// A node whose steps are so far apart has been paused, and has missed writes.
inline constexpr Millis kPausedTime = 5'000;

// One thread calls Step, at least once per second. Any thread may call the rest.
class WarmUp {
 public:
  // All of it must outlive this object.
  struct Parts {
    CatchUp* catch_up = nullptr;
    std::function<ViewPtr()> view;
    // IndexStats::lag_ms.
    std::function<Millis()> index_lag;
    // How long ago anti-entropy last knew that this node lacked nothing; kNever if it never did.
    std::function<Millis()> repair_lag;
    // GenerationSweeper::IsSettled.
    std::function<bool()> is_swept;
    Logger* logger = NullLogger();
  };
  // A node that is joining in its `first` view needs no warm-up: the join includes one. Nor does
  // the only node of a cluster, whose store has indexed its log.
  WarmUp(Parts parts, const ClusterView& first);

  // Returns when the next call is due.
  Millis Step();

  // Whether load balancers may send requests. It never turns false again.
  bool is_ready() const { return is_ready_; }
  // Whether other replicas should stay up for this one. False for a search node, and for a replica
  // that has no quorum to catch up with.
  bool IsCatchingUp() const;

 private:
  void Begin(Millis now);
  bool WasPaused() const;
  // Starts a round unless the node has what was acknowledged before the warm-up began.
  bool Fetch(const ViewPtr& view, Millis now);

  const Parts parts_;
  CatchUp& catch_up_;
  Millis began_at_ = 0, fetched_at_ = kNever;
  Moment since_ = 0;
  std::atomic<Millis> stepped_at_ = kNever;
  std::atomic<bool> is_ready_, is_warm_;
};

}  // namespace trifecta::replication
