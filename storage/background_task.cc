#include "storage/background_task.h"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <utility>

namespace trifecta::storage {

BackgroundTask::BackgroundTask(std::function<bool()> run, Priority priority)
    : run_(std::move(run)), thread_([this, priority] { Loop(priority); }) {}

BackgroundTask::~BackgroundTask() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
  }
  changed_.NotifyAll();
  thread_.join();
}

void BackgroundTask::Request() {
  MutexLock lock(&mutex_);
  if (requested_) return;
  requested_ = true;
  changed_.NotifyAll();
}

void BackgroundTask::Loop(Priority priority) {
  constexpr int kNice = 5;
  constexpr std::chrono::seconds kRetryAfter{1};
  pthread_setname_np(pthread_self(), "storage");
  if (priority == Priority::kLow)
    (void)setpriority(PRIO_PROCESS, static_cast<id_t>(syscall(SYS_gettid)), kNice);
  MutexLock lock(&mutex_);
  while (!stopping_) {
    if (!requested_) {
      changed_.Wait(&mutex_);
      continue;
    }
    requested_ = false;
    lock.Unlock();
    const bool done = run_();
    lock.Lock();
    if (done) continue;
    requested_ = true;
    const auto retry_at = std::chrono::steady_clock::now() + kRetryAfter;
    while (!stopping_ && changed_.WaitUntil(&mutex_, retry_at)) {
    }
  }
}

}  // namespace trifecta::storage
