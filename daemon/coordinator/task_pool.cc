#include "daemon/coordinator/task_pool.h"

#include <pthread.h>

#include <exception>
#include <utility>

namespace trifecta::daemon {

TaskPool::TaskPool(const char* name, size_t threads_max) : name_(name), threads_max_(threads_max) {
  MutexLock lock(&mutex_);
  threads_.emplace_back(&TaskPool::Run, this);
}

TaskPool::~TaskPool() {
  MutexLock lock(&mutex_);
  stopping_ = true;
  posted_.NotifyAll();
  std::vector<std::thread> threads = std::move(threads_);
  lock.Unlock();
  for (std::thread& thread : threads) thread.join();
}

void TaskPool::Post(std::function<void()> task) {
  MutexLock lock(&mutex_);
  tasks_.push_back(std::move(task));
  // Under the lock: the task may complete the last request, after which the pool may be destroyed.
  posted_.NotifyOne();
  const bool has_idle_thread = busy_ + tasks_.size() <= threads_.size();
  if (has_idle_thread || threads_.size() == threads_max_ || stopping_) return;
  try {
    threads_.emplace_back(&TaskPool::Run, this);
  } catch (const std::exception&) {
    // The system refuses another thread, so the task waits for an existing one.
  }
}

void TaskPool::Run() {
  pthread_setname_np(pthread_self(), name_);
  MutexLock lock(&mutex_);
  while (true) {
    while (tasks_.empty() && !stopping_) posted_.Wait(&mutex_);
    if (tasks_.empty()) return;
    std::function<void()> task = std::move(tasks_.front());
    tasks_.pop_front();
    ++busy_;
    lock.Unlock();
    std::exchange(task, nullptr)();
    lock.Lock();
    --busy_;
  }
}

}  // namespace trifecta::daemon
