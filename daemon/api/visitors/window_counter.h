// Counts events per key in bounded memory. A key's window begins with its first event.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>

namespace trifecta::daemon {

// Not thread-safe. Time must not go back.
class WindowCounter {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  struct Window {
    TimePoint end;
    size_t count = 0;
  };

  WindowCounter(std::chrono::seconds length, size_t keys_max)
      : length_(length), keys_max_(keys_max) {}

  // The key's current window, valid until the next call. Null if the table has no room for it.
  Window* Find(uint64_t key, TimePoint now) {
    while (!by_age_.empty() && oldest_end() <= now) {
      windows_.erase(by_age_.front());
      by_age_.pop_front();
    }
    if (const auto found = windows_.find(key); found != windows_.end()) return &found->second;
    if (windows_.size() == keys_max_) return nullptr;
    return &by_age_.emplace_back(windows_.emplace(key, Window{now + length_}).first)->second;
  }

  // When a full table has room again.
  TimePoint oldest_end() const { return by_age_.front()->second.end; }

 private:
  using Windows = std::map<uint64_t, Window>;  // clients choose the keys, so it is no hash table

  const std::chrono::seconds length_;
  const size_t keys_max_;
  Windows windows_;
  std::deque<Windows::iterator> by_age_;
};

}  // namespace trifecta::daemon
