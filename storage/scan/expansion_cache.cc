#include "storage/scan/expansion_cache.h"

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

ExpansionPtr ExpansionCache::Find(std::string_view key) {
  const uint64_t hash = HashBytes(key);
  Shard& shard = shards_[hash % kShards];
  const MutexLock lock(&shard.mutex);
  const auto found = shard.by_hash.find(hash);
  if (found == shard.by_hash.end() || found->second->key != key) return nullptr;
  shard.by_use.splice(shard.by_use.begin(), shard.by_use, found->second);
  return found->second->expansion;
}

ExpansionPtr ExpansionCache::Find(std::string_view key, const SegmentPart& part, size_t* steps) {
  constexpr size_t kLookupSteps = 30;
  *steps += kLookupSteps;
  ExpansionPtr expansion = Find(key);
  // No deadline is checked meanwhile, so a search leaves further merges to later ones.
  constexpr size_t kStepsMax = 50'000;
  if (expansion == nullptr || *steps > kStepsMax) return expansion;
  for (size_t form = 0; form < expansion->forms.size(); ++form) {
    for (size_t role = 0; role < Expansion::kRoles; ++role) {
      const Feature* const feature = expansion->forms[form].features[role].get();
      if (feature == nullptr || !feature->IsWorthMerging() ||
          expansion->bytes() + feature->merged_bytes_max() > entry_bytes_max())
        continue;
      auto better = std::make_shared<Expansion>(*expansion);
      better->forms[form].features[role] = feature->Merged(part, steps);
      Keep(key, better);
      return better;
    }
  }
  return expansion;
}

void ExpansionCache::BeginKey(const SegmentPart& part, unsigned kind, std::string* key) {
  key->clear();
  PutVarint(key, part.segment->serial());
  PutVarint(key, part.first_row);
  PutFixed(key, static_cast<uint8_t>(kind));
}

void ExpansionCache::Keep(std::string_view key, ExpansionPtr expansion) {
  constexpr size_t kNodeBytes = 224;  // of both containers, and what the allocator adds
  size_t bytes = expansion->bytes() + key.size();
  if (bytes > entry_bytes_max()) return;
  bytes += kNodeBytes;
  std::list<Cached> evicted;  // freed without the lock
  const uint64_t hash = HashBytes(key);
  Shard& shard = shards_[hash % kShards];
  const MutexLock lock(&shard.mutex);
  const auto evict = [&](std::list<Cached>::iterator one) {
    shard.mutex.AssertHeld();
    shard.bytes -= one->bytes;
    shard.by_hash.erase(one->hash);
    evicted.splice(evicted.end(), shard.by_use, one);
  };
  if (const auto old = shard.by_hash.find(hash); old != shard.by_hash.end()) evict(old->second);
  shard.by_use.push_front({std::string(key), std::move(expansion), bytes, hash});
  shard.by_hash.emplace(hash, shard.by_use.begin());
  for (shard.bytes += bytes; shard.bytes > shard_bytes_;) evict(std::prev(shard.by_use.end()));
}

}  // namespace trifecta::storage
