// How many lines a bulk request may have. There is no limit until a request times out. The limit
// then falls with each timeout, and rises slowly while requests are quick.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace trifecta::cmd {

// Thread-safe.
class RequestSize {
 public:
  uint64_t lines_max() const { return lines_max_; }

  // A request of so many lines has timed out. False if no smaller one would be quicker.
  bool TimedOut(uint64_t lines) {
    lines_max_ = std::min(lines_max(), std::max(kLinesMin, lines / 4));
    return lines > kLinesMin;
  }

  // A request has taken only a small part of its time.
  void WasQuick() {
    if (uint64_t limit = lines_max(); limit < kUnlimited)
      lines_max_.compare_exchange_strong(limit, limit + limit / 8);
  }

 private:
  static constexpr uint64_t kLinesMin = 50, kUnlimited = UINT32_MAX;

  std::atomic<uint64_t> lines_max_ = kUnlimited;
};

}  // namespace trifecta::cmd
