// Calls a function at the earliest of the times that were set since its last call.
#pragma once

#include <pthread.h>

#include <functional>
#include <thread>
#include <utility>

#include "daemon/coordinator/operation_runner.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread may call Set.
class Alarm {
 public:
  explicit Alarm(std::function<void()> ring) : ring_(std::move(ring)) {}
  ~Alarm() { Stop(); }
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  // It does not ring before the first call.
  void Start() {
    if (!thread_.joinable()) thread_ = std::thread(&Alarm::Run, this);
  }

  // `time` is on the clock of NowMillis.
  void Set(replication::Millis time) {
    const MutexLock lock(&mutex_);
    if (time >= due_) return;
    due_ = time;
    changed_.NotifyOne();
  }

  // No call is in progress or follows when it returns.
  void Stop() {
    MutexLock lock(&mutex_);
    is_stopped_ = true;
    changed_.NotifyOne();
    lock.Unlock();
    if (thread_.joinable()) thread_.join();
  }

 private:
  void Run() {
    pthread_setname_np(pthread_self(), "alarm");
    MutexLock lock(&mutex_);
    while (!is_stopped_) {
      if (NowMillis() < due_) {
        changed_.WaitUntil(&mutex_, TimePointOf(due_));
        continue;
      }
      due_ = replication::kNever;
      lock.Unlock();
      ring_();
      lock.Lock();
    }
  }

  const std::function<void()> ring_;
  Mutex mutex_;
  Condition changed_;
  replication::Millis due_ TRIFECTA_GUARDED_BY(mutex_) = replication::kNever;
  bool is_stopped_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace trifecta::daemon
