// Starts searches that wait for other nodes in groups, at the pace of group commit (write_pace.h).
//
// A request between nodes costs more CPU than a search. A group shares one round, and one request
// to each searcher. While few searches are in
// progress, each starts at once.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "daemon/coordinator/task_pool.h"
#include "daemon/coordinator/write_pace.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Thread-safe.
class SearchGroups {
 public:
  // A group of this size waits for nothing, so that groups never limit throughput.
  static constexpr size_t kFullGroup = 32;

  struct Group {
    size_t size, left;
  };
  using GroupPtr = std::shared_ptr<Group>;
  // Must not block or throw.
  using Start = std::function<void(GroupPtr group)>;
  using Now = std::function<WritePace::Clock::time_point()>;

  explicit SearchGroups(Now now = WritePace::Clock::now) : now_(std::move(now)) {}

  // Calls `start` once, on any thread, perhaps before it returns.
  void Join(Start start);
  // Once for each member, when it needs no more replies. Ignores null.
  void Leave(const GroupPtr& group);

 private:
  // Starts the waiting searches when the caller's SendBurst ends. False if they have to wait
  // longer.
  bool StartIfDue() TRIFECTA_REQUIRES(mutex_);
  void StartWhenDue();

  const Now now_;
  Mutex mutex_;
  Condition changed_;
  WritePace pace_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Start> waiting_ TRIFECTA_GUARDED_BY(mutex_);
  bool timer_runs_ TRIFECTA_GUARDED_BY(mutex_) = false;
  TaskPool timer_{"search-group", 1};
};

}  // namespace trifecta::daemon
