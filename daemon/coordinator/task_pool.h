// A thread pool for tasks that may block. It starts with one thread and adds one whenever a task
// finds none idle, up to a limit.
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
  // Runs the remaining tasks first.
  ~TaskPool();
  TaskPool(const TaskPool&) = delete;
  TaskPool& operator=(const TaskPool&) = delete;

  // Does not wait for the task, which must not throw.
  void Post(std::function<void()> task);

 private:
  void Run();

  const char* const name_;
  const size_t threads_max_;
  Mutex mutex_;
  Condition posted_;
  std::deque<std::function<void()>> tasks_ TRIFECTA_GUARDED_BY(mutex_);
  std::vector<std::thread> threads_ TRIFECTA_GUARDED_BY(mutex_);
  size_t busy_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
};

}  // namespace trifecta::daemon
