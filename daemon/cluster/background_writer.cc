#include "daemon/cluster/background_writer.h"

#include <utility>

namespace trifecta::daemon {

BackgroundWriter::~BackgroundWriter() {
  {
    MutexLock lock(&mutex_);
    stop_ = true;
    changed_.NotifyAll();
  }
  thread_.join();
}

void BackgroundWriter::Begin(std::function<void()> write) {
  Wait();
  MutexLock lock(&mutex_);
  write_ = std::move(write);
  changed_.NotifyAll();
}

void BackgroundWriter::Wait() {
  MutexLock lock(&mutex_);
  while (write_) changed_.Wait(&mutex_);
}

void BackgroundWriter::Loop() {
  MutexLock lock(&mutex_);
  while (write_ || !stop_) {
    if (!write_) {
      changed_.Wait(&mutex_);
      continue;
    }
    const std::function<void()> write = write_;
    lock.Unlock();
    write();
    lock.Lock();
    write_ = nullptr;
    changed_.NotifyAll();
  }
}

}  // namespace trifecta::daemon
