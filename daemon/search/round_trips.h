// How long a peer has recently taken to reply.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>

#include "daemon/replication/read_context.h"

namespace trifecta::replication {

// One caller at a time.
class RoundTrips {
 public:
  void Note(Millis time) {
    if (count_ == 0) times_.fill(time);
    times_[count_++ % kKept] = time;
    std::array<Millis, kKept> sorted = times_;
    std::ranges::sort(sorted);
    shortest_ = sorted.front();
    usual_ = sorted[kKept * 3 / 4];
  }

  bool empty() const { return count_ == 0; }
  // Tells the peer's distance, since load adds little to it.
  Millis shortest() const { return shortest_; }
  // A reply is late after this time. It grows with load, so that load causes no hedges.
  Millis patience() const { return kHedgeDefault + 2 * usual_; }

 private:
  static constexpr size_t kKept = 16;

  std::array<Millis, kKept> times_{};
  size_t count_ = 0;
  Millis shortest_ = 0, usual_ = 0;
};

}  // namespace trifecta::replication
