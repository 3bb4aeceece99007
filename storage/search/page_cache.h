// A cache of ranked pages with their values, for words and items.
//
// A page is valid while ResultCache::ChangesOf its prefix stays the same, so any write to a
// collection of items invalidates all of its pages. A search is admitted when it is seen a second
// time, which keeps typos and other rare queries from displacing the first keystrokes.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "storage/base/page.h"

namespace trifecta::storage {

// Any thread. A thread that finds a slot in use does not wait for it.
class PageCache {
 public:
  explicit PageCache(size_t bytes, size_t page_bytes_max = 4096);

  bool Find(const std::string& key, uint64_t changes, Page* page);
  // `changes` was read before the search began.
  void Keep(std::string key, uint64_t changes, const Page& page);

 private:
  static constexpr size_t kBytesMax = 32u << 20;

  struct Cached {
    std::string key;
    uint64_t changes;
    Page page;
  };
  struct Slot {
    std::mutex mutex;
    std::shared_ptr<const Cached> cached;
    std::array<std::atomic<uint16_t>, 4> seen{};  // bits of the hashes of recent misses
  };

  Slot& SlotOf(uint64_t hash);

  const size_t page_bytes_max_;
  const size_t slot_count_;  // a power of two
  std::once_flag allocated_;
  std::vector<Slot> slots_;
};

}  // namespace trifecta::storage
