// Tells a client that is too slow from one that waits for us: only the time that we waited for the
// client counts. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace trifecta::net {

class RateGuard {
 public:
  using Duration = std::chrono::steady_clock::duration;

  // `bytes_per_second` is asked over each `window` of waiting. Who moves nothing for `silence_max`
  // is too slow however much he moved before.
  RateGuard(size_t bytes_per_second, Duration window, Duration silence_max = Duration::max())
      : least_(static_cast<double>(bytes_per_second) *
               std::chrono::duration<double>(window).count()),
        window_(window),
        silence_max_(silence_max) {}

  // How long the next wait may last.
  Duration Patience() const { return std::min(window_ - waited_, silence_max_ - silent_); }

  // How long we have waited since the client last moved a byte.
  Duration silent() const { return silent_; }

  // We waited for the client. True when it is too slow.
  bool Waited(Duration duration) {
    waited_ += duration;
    silent_ += duration;
    if (silent_ >= silence_max_) return true;
    if (waited_ < window_) return false;
    const bool slow = static_cast<double>(moved_) < least_;
    waited_ = Duration::zero();
    moved_ = 0;
    return slow;
  }

  // The client took or gave this many bytes.
  void Moved(size_t bytes) {
    moved_ += bytes;
    if (bytes > 0) silent_ = Duration::zero();
  }

 private:
  double least_;
  Duration window_;
  Duration silence_max_;
  Duration waited_{};
  Duration silent_{};  // waited since the last byte
  size_t moved_ = 0;
};

}  // namespace trifecta::net
