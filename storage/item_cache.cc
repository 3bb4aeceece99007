#include "storage/item_cache.h"

#include <algorithm>
#include <bit>
#include <string_view>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/hash.h"
#include "storage/match/item_query.h"

namespace trifecta::storage {

ItemCache::ItemCache(size_t bytes)
    : slot_count_(std::bit_floor(std::clamp(bytes, kPageBytesMax, kBytesMax) / kPageBytesMax)) {}

std::string ItemCache::KeyOf(const SearchOptions& options, size_t limit, uint64_t freezes) {
  constexpr size_t kUsualBytes = 96;
  const ItemQuery& query = *options.items;
  std::string key;
  key.reserve(kUsualBytes);
  const auto put = [&key](std::string_view text) {
    PutVarint(&key, text.size());
    key.append(text);
  };
  for (const uint64_t number : {freezes, uint64_t{limit}, uint64_t{options.typos}}) {
    PutVarint(&key, number);
  }
  put(options.prefix);
  put(query.text());
  put(options.after);
  if (!options.after.empty()) {
    PutVarint(&key, options.after_weight);
    PutVarint(&key, query.after().errors);
    PutVarint(&key, query.after().length);
  }
  for (const TagFilter& filter : query.filters()) {
    PutVarint(&key, filter.size());
    for (const std::string& tag : filter) put(tag);
  }
  return key;
}

ItemCache::Slot& ItemCache::SlotOf(uint64_t hash) {
  std::call_once(allocated_, [this] { slots_ = std::vector<Slot>(slot_count_); });
  return slots_[hash & (slot_count_ - 1)];
}

bool ItemCache::Find(const std::string& key, uint64_t changes, Page* page) {
  Slot& slot = SlotOf(HashBytes(key));
  std::shared_ptr<const Cached> cached;
  if (const std::unique_lock lock(slot.mutex, std::try_to_lock); lock) cached = slot.cached;
  if (cached == nullptr || cached->changes != changes || cached->key != key) return false;
  *page = cached->page;
  return true;
}

void ItemCache::Keep(std::string key, uint64_t changes, const Page& page) {
  const uint64_t hash = HashBytes(key);
  Slot& slot = SlotOf(hash);
  const auto tag = static_cast<uint16_t>(hash >> 48);
  std::atomic<uint16_t>& seen = slot.seen[(hash >> 32) % slot.seen.size()];
  if (seen.exchange(tag, std::memory_order_relaxed) != tag) return;
  size_t bytes = key.size();
  for (size_t i = 0; i < page.size(); ++i) {
    bytes += sizeof(WordState) + page.word(i).size() + page.state(i).value.size();
  }
  if (bytes > kPageBytesMax) return;
  auto cached = std::make_shared<const Cached>(Cached{std::move(key), changes, page});
  if (const std::unique_lock lock(slot.mutex, std::try_to_lock); lock) slot.cached.swap(cached);
}

}  // namespace trifecta::storage
