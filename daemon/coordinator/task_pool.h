// A thread pool for tasks that may block. It starts with one thread and adds one whenever a task
// finds none idle, up to a limit.
//
// As in net/http/worker_lane.h, one thread is woken at a time, and wakes the next if tasks remain.
// So a burst of short tasks runs on few warm threads.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <thread>
#include <vector>

#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Thread-safe.
class TaskPool {
 public:
  // `name` is a literal of at most 15 characters that names the threads.
  TaskPool(const char* name, size_t threads_max);
  ~TaskPool() { Drain(); }
  TaskPool(const TaskPool&) = delete;
  TaskPool& operator=(const TaskPool&) = delete;

  // Does not wait for the task, which must not throw.
  void Post(std::function<void()> task);
  // Runs the remaining tasks, and keeps no idle thread from then on. One caller at a time.
  void Drain();

 private:
  struct Sleeper {
    Condition wanted;
    bool is_woken = false;
  };

  void Run();
  void WakeOne() TRIFECTA_REQUIRES(mutex_);

  const char* const name_;
  const size_t threads_max_;
  Mutex mutex_;
  std::deque<std::function<void()>> tasks_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<std::thread> threads_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<Sleeper*> idle_ TRIFECTA_GUARDED_BY(mutex_);
  bool is_waking_ TRIFECTA_GUARDED_BY(mutex_) = true;  // a thread is about to look for a task
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
};

}  // namespace trifecta::daemon
