// When each collection of items was last searched on this node. Writes to a collection that has
// visitors keep its index up to date, and other loads are indexed once, at their end.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string_view>

#include "storage/base/hash.h"

namespace trifecta::storage {

// Thread-safe. Collections may share an entry, which only makes their loads cost more.
class SearchedLeads {
 public:
  using Time = std::chrono::steady_clock::time_point;

  void Note(std::string_view lead, Time now) {
    // Most searches store nothing, so their threads share the cache lines.
    for (std::atomic<uint32_t>* second : {&seconds_[HashBytes(lead) % seconds_.size()], &latest_}) {
      if (second->load(std::memory_order_relaxed) < SecondOf(now))
        second->store(SecondOf(now), std::memory_order_relaxed);
    }
  }
  // Returns whether any collection has been searched since `time`, to the second.
  bool HasAnySince(Time time) const {
    return latest_.load(std::memory_order_relaxed) >= SecondOf(time);
  }
  // Returns whether the collection has been searched since `time`, to the second.
  bool HasSince(std::string_view lead, Time time) const {
    return seconds_[HashBytes(lead) % seconds_.size()].load(std::memory_order_relaxed) >=
           SecondOf(time);
  }

 private:
  // Never 0, which stands for no search.
  static uint32_t SecondOf(Time time) {
    return time < Time() ? 1 : 1 + time.time_since_epoch() / std::chrono::seconds(1);
  }

  std::array<std::atomic<uint32_t>, 16'384> seconds_{};  // by the hash of the lead
  std::atomic<uint32_t> latest_ = 0;
};

}  // namespace trifecta::storage
