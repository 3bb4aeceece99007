// A cache of the pages of item searches, with the items' bodies.
//
// A page is valid while ResultCache::ChangesUnder its collection stays the same, so any write to a
// collection invalidates all of its pages. A search is admitted when it is seen a second time,
// which keeps typos and other rare queries from displacing the first keystrokes.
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
#include "storage/store.h"

namespace trifecta::storage {

// Any thread. A thread that finds a slot in use does not wait for it.
class ItemCache {
 public:
  static constexpr size_t kBytesMax = 24u << 20;

  explicit ItemCache(size_t bytes = kBytesMax);

  // `options` has `items`. `freezes` is View::freezes.
  static std::string KeyOf(const SearchOptions& options, size_t limit, uint64_t freezes);

  bool Find(const std::string& key, uint64_t changes, Page* page);
  // `changes` was read before the search began.
  void Keep(std::string key, uint64_t changes, const Page& page);

 private:
  static constexpr size_t kPageBytesMax = 3072;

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

  const size_t slot_count_;  // a power of two
  std::once_flag allocated_;
  std::vector<Slot> slots_;
};

}  // namespace trifecta::storage
