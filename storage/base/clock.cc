#include "storage/base/clock.h"

#include <ctime>

namespace trifecta {
namespace {

class RealClock : public Clock {
 public:
  uint64_t WallMilliseconds() override {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  }
  std::chrono::steady_clock::time_point Monotonic() override {
    return std::chrono::steady_clock::now();
  }
  uint64_t BootMilliseconds() override {
    timespec now{};
    clock_gettime(CLOCK_BOOTTIME, &now);
    return static_cast<uint64_t>(now.tv_sec) * 1'000 +
           static_cast<uint64_t>(now.tv_nsec) / 1'000'000;
  }
};

}  // namespace

Clock* SystemClock() {
  static RealClock clock;
  return &clock;
}

}  // namespace trifecta
