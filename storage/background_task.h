// A task of a store that runs in a thread of its own when it is asked for: a checkpoint, the making
// of a log segment.
#pragma once

#include <functional>
#include <thread>

#include "storage/base/mutex.h"

namespace trifecta::storage {

class BackgroundTask {
 public:
  // A task for which requests wait keeps their priority. With a lower one, other programs could
  // starve it, and so stall those requests.
  enum class Priority { kOfRequests, kLow };

  // `run` is called in the task's thread. When it gives false (a full disk, mostly), it is called
  // again a second later.
  explicit BackgroundTask(std::function<bool()> run, Priority priority = Priority::kOfRequests);
  // Waits for a run under way; another one that was asked for does not begin.
  ~BackgroundTask();
  BackgroundTask(const BackgroundTask&) = delete;
  BackgroundTask& operator=(const BackgroundTask&) = delete;

  // Has `run` called once more from now on, after a run under way. Any thread.
  void Request();

 private:
  void Loop(Priority priority);

  const std::function<bool()> run_;
  Mutex mutex_;
  Condition changed_;
  bool requested_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::thread thread_;  // last: it uses the others
};

}  // namespace trifecta::storage
