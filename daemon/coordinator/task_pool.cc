#include "daemon/coordinator/task_pool.h"

#include <pthread.h>

#include <exception>
#include <utility>

namespace trifecta::daemon {

TaskPool::TaskPool(const char* name, size_t threads_max) : name_(name), threads_max_(threads_max) {
  MutexLock lock(&mutex_);
  idle_.reserve(threads_max);
  threads_.emplace_back(&TaskPool::Run, this);
}

void TaskPool::Drain() {
  MutexLock lock(&mutex_);
  stopping_ = true;
  for (Sleeper* const sleeper : std::exchange(idle_, {})) sleeper->wanted.NotifyOne();
  // The tasks may wait for each other, so the pool can still grow.
  for (size_t joined = 0; joined < threads_.size();) {
    std::thread thread = std::move(threads_[joined++]);
    lock.Unlock();
    thread.join();
    lock.Lock();
  }
  threads_.clear();
}

void TaskPool::Post(std::function<void()> task) {
  MutexLock lock(&mutex_);
  tasks_.push_back(std::move(task));
  // Under the lock: the task may complete the last request, after which the pool may be destroyed.
  WakeOne();
}

void TaskPool::WakeOne() {
  if (is_waking_) return;
  if (!idle_.empty()) {
    is_waking_ = idle_.back()->is_woken = true;
    idle_.back()->wanted.NotifyOne();
    return idle_.pop_back();
  }
  if (threads_.size() == threads_max_) return;
  try {
    threads_.emplace_back(&TaskPool::Run, this);
    is_waking_ = true;
  } catch (const std::exception&) {
    // The system refuses another thread, so the task waits for an existing one.
  }
}

void TaskPool::Run() {
  pthread_setname_np(pthread_self(), name_);
  MutexLock lock(&mutex_);
  Sleeper self;
  is_waking_ = false;
  while (true) {
    while (tasks_.empty() && !stopping_) {
      idle_.push_back(&self);
      while (!self.is_woken && !stopping_) self.wanted.Wait(&mutex_);
      is_waking_ = self.is_woken = false;
    }
    if (tasks_.empty()) return;
    std::function<void()> task = std::move(tasks_.front());
    tasks_.pop_front();
    if (!tasks_.empty()) WakeOne();
    lock.Unlock();
    std::exchange(task, nullptr)();
    lock.Lock();
  }
}

}  // namespace trifecta::daemon
