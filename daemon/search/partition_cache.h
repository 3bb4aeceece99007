// Caches the partitions that a search with scattered matches must read. Computing them takes longer
// than most searches.
//
// The key is SearchPlan::Widened, so the cached partitions are a superset, which is safe to read or
// compare.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "net/ring/ring_messages.h"
#include "storage/base/mutex.h"
#include "storage/query/search_plan.h"

namespace trifecta::replication {

// Thread-safe.
class PartitionCache {
 public:
  // A superset of PartitionsToSearch(*ring, plan), in word order.
  std::vector<uint32_t> Of(const net::RingPtr& ring, const storage::SearchPlan& plan);

 private:
  Mutex mutex_;
  net::RingPtr ring_ TRIFECTA_GUARDED_BY(mutex_);
  // Empty where the wider plan selects too many partitions to be of use, as with URLs.
  std::unordered_map<std::string, std::vector<uint32_t>> cached_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
