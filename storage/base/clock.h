// Time, passed in: tests and simulations step a clock of their own (tests/support/manual_clock.h).
#pragma once

#include <chrono>
#include <cstdint>

namespace trifecta {

class Clock {
 public:
  virtual ~Clock() = default;
  // Milliseconds since 1970; may jump either way.
  virtual uint64_t WallMilliseconds() = 0;
  // A time that has certainly come, for deleting what has expired. It stays behind
  // WallMilliseconds, even at 0, while that is in doubt.
  virtual uint64_t ReachedMilliseconds() { return WallMilliseconds(); }
  // Never goes back. Only differences mean something.
  virtual std::chrono::steady_clock::time_point Monotonic() = 0;
  // Like Monotonic, but it keeps running while the machine is suspended.
  virtual uint64_t BootMilliseconds() {
    return Monotonic().time_since_epoch() / std::chrono::milliseconds(1);
  }
};

// The system's clock. Any thread.
Clock* SystemClock();

}  // namespace trifecta
