#include "storage/search/page_cache.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "storage/base/hash.h"
#include "storage/query/match_counts.h"

namespace trifecta::storage {

PageCache::PageCache(size_t bytes, size_t page_bytes_max)
    : page_bytes_max_(page_bytes_max),
      slot_count_(std::bit_floor(std::clamp(bytes, page_bytes_max_, kBytesMax) / page_bytes_max_)) {
}

PageCache::Slot& PageCache::SlotOf(uint64_t hash) {
  std::call_once(allocated_, [this] { slots_ = std::vector<Slot>(slot_count_); });
  return slots_[hash & (slot_count_ - 1)];
}

bool PageCache::Find(const std::string& key, uint64_t changes, Page* page) {
  Slot& slot = SlotOf(HashBytes(key));
  std::shared_ptr<const Cached> cached;
  if (const std::unique_lock lock(slot.mutex, std::try_to_lock); lock) cached = slot.cached;
  if (cached == nullptr || cached->changes != changes || cached->key != key) return false;
  *page = cached->page;
  return true;
}

void PageCache::Keep(std::string key, uint64_t changes, const Page& page) {
  const uint64_t hash = HashBytes(key);
  Slot& slot = SlotOf(hash);
  const auto tag = static_cast<uint16_t>(hash >> 48);
  std::atomic<uint16_t>& seen = slot.seen[(hash >> 32) % slot.seen.size()];
  if (seen.exchange(tag, std::memory_order_relaxed) != tag) return;
  size_t bytes = key.size() + page.grading_bytes();
  if (page.counts() != nullptr) bytes += page.counts()->bytes();
  for (size_t i = 0; i < page.size(); ++i) {
    bytes += sizeof(WordState) + page.word(i).size() + page.state(i).value.size();
  }
  if (bytes > page_bytes_max_) return;
  auto cached = std::make_shared<const Cached>(Cached{std::move(key), changes, page});
  if (const std::unique_lock lock(slot.mutex, std::try_to_lock); lock) slot.cached.swap(cached);
}

}  // namespace trifecta::storage
