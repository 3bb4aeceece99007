#include "daemon/search/partition_cache.h"

#include <algorithm>

#include "daemon/search/quorum_scan.h"
#include "storage/base/key.h"

namespace trifecta::replication {
namespace {

constexpr size_t kCachedKeysMax = 16'384;
constexpr size_t kCachedPartitionsMax = 16;

// Extra partitions with other replicas could rule out a local read that the exact set allows.
bool HaveSameReplicas(const net::Ring& ring, const std::vector<uint32_t>& partitions) {
  return std::ranges::all_of(partitions, [&](uint32_t partition) {
    return std::ranges::is_permutation(ring.partitions[partition].owners,
                                       ring.partitions[partitions.front()].owners);
  });
}

}  // namespace

std::vector<uint32_t> PartitionCache::Of(const net::RingPtr& ring,
                                         const storage::SearchPlan& plan) {
  const std::optional<storage::SearchPlan> wider = plan.Widened();
  if (!wider) return PartitionsToSearch(*ring, plan);
  const std::string_view lead = LeadOf(plan.prefix);
  if (!lead.empty()) {
    std::vector<uint32_t> all = ring->Within(RangeOfPrefix(lead));
    if (all.size() == 1) return all;  // as for most collections, which would crowd the cache
  }
  std::string key;
  wider->Encode(&key);
  MutexLock lock(&mutex_);
  if (ring != ring_ || cached_.size() == kCachedKeysMax) cached_.clear();
  ring_ = ring;
  auto found = cached_.find(key);
  if (found == cached_.end()) {
    std::vector<uint32_t> wide = PartitionsToSearch(*ring, *wider);
    const bool is_useful = wide.size() <= kCachedPartitionsMax && HaveSameReplicas(*ring, wide);
    found = cached_.emplace(key, is_useful ? wide : std::vector<uint32_t>()).first;
  }
  if (!found->second.empty()) return found->second;
  lock.Unlock();
  return PartitionsToSearch(*ring, plan);
}

}  // namespace trifecta::replication
