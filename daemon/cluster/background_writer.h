// Writes a small file on a thread of its own, for a caller that must not wait for the disk: two
// syncs take seconds where the disk is busy, and a node that answers no probe for that long is
// taken for dead.
//
// One thread calls the methods.
#pragma once

#include <functional>
#include <thread>

#include "storage/base/mutex.h"

namespace trifecta::daemon {

class BackgroundWriter {
 public:
  BackgroundWriter() : thread_(&BackgroundWriter::Loop, this) {}
  // Waits for the write that is under way.
  ~BackgroundWriter();
  BackgroundWriter(const BackgroundWriter&) = delete;
  BackgroundWriter& operator=(const BackgroundWriter&) = delete;

  // Has the thread call `write`. Waits only until the write before has ended.
  void Begin(std::function<void()> write);
  // Returns once no write is under way.
  void Wait();

 private:
  void Loop();

  Mutex mutex_;
  Condition changed_;
  std::function<void()> write_ TRIFECTA_GUARDED_BY(mutex_);  // empty: none is under way
  bool stop_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace trifecta::daemon
