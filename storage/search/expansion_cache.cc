#include "storage/search/expansion_cache.h"

#include <iterator>
#include <utility>

#include "storage/base/hash.h"

namespace trifecta::storage {

size_t Expansion::bytes() const {
  size_t sum = sizeof(Expansion) + forms.capacity() * sizeof(Form) + branches.capacity();
  for (const Form& form : forms) {
    sum += form.words.capacity() * sizeof(Heads);
    for (const FeaturePtr& feature : form.features)
      sum += feature == nullptr ? 0 : feature->bytes();
  }
  return sum;
}

ExpansionCache::Shard& ExpansionCache::ShardOf(std::string_view key) {
  return shards_[HashBytes(key) % kShards];
}

ExpansionPtr ExpansionCache::Find(std::string_view key) {
  Shard& shard = ShardOf(key);
  const MutexLock lock(&shard.mutex);
  const auto found = shard.by_key.find(key);
  if (found == shard.by_key.end()) return nullptr;
  shard.by_use.splice(shard.by_use.begin(), shard.by_use, found->second);
  return found->second->expansion;
}

void ExpansionCache::Keep(std::string_view key, ExpansionPtr expansion) {
  constexpr size_t kNodeBytes = 224;  // of both containers, and what the allocator adds
  size_t bytes = expansion->bytes();
  if (bytes > entry_bytes_max()) return;
  bytes += kNodeBytes + key.size();
  std::list<Cached> evicted;  // freed without the lock
  Shard& shard = ShardOf(key);
  const MutexLock lock(&shard.mutex);
  const auto evict = [&](std::list<Cached>::iterator one) {
    shard.mutex.AssertHeld();
    shard.bytes -= one->bytes;
    shard.by_key.erase(one->key);
    evicted.splice(evicted.end(), shard.by_use, one);
  };
  if (const auto old = shard.by_key.find(key); old != shard.by_key.end()) evict(old->second);
  shard.by_use.push_front({std::string(key), std::move(expansion), bytes});
  shard.by_key.emplace(shard.by_use.front().key, shard.by_use.begin());
  for (shard.bytes += bytes; shard.bytes > shard_bytes_;) evict(std::prev(shard.by_use.end()));
}

}  // namespace trifecta::storage
