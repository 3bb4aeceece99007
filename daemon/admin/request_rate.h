// How many requests a node answers, for cluster-status: whether the load lies evenly.
#pragma once

#include <cstdint>

#include "net/node.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread may call any method, with times of one clock.
class RequestRate {
 public:
  // Requests are counted for so long, and that count is the rate for as long again: whoever looks
  // twice within seconds sees the same.
  static constexpr net::Millis kWindow = 10'000;

  void Count(uint64_t requests, net::Millis now) {
    MutexLock lock(&mutex_);
    Advance(now);
    counted_ += requests;
  }

  // In the last whole window.
  uint64_t PerSecond(net::Millis now) {
    MutexLock lock(&mutex_);
    Advance(now);
    return before_ * 1'000 / kWindow;
  }

 private:
  void Advance(net::Millis now) TRIFECTA_REQUIRES(mutex_) {
    const uint64_t window = now / kWindow;
    if (window <= window_) return;
    before_ = window == window_ + 1 ? counted_ : 0;
    counted_ = 0;
    window_ = window;
  }

  Mutex mutex_;
  uint64_t window_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  uint64_t counted_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // in it
  uint64_t before_ TRIFECTA_GUARDED_BY(mutex_) = 0;   // in the one before
};

}  // namespace trifecta::daemon
