// Caches the partitions that a folded search must read. Computing them takes longer than most
// searches, because a folded prefix has matches in several places of the byte order.
//
// The key is the lead and the next two characters of the prefix. They match every word that the
// whole prefix matches, so the cached partitions are a superset, which is safe to read or compare.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "net/ring/ring_messages.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// Thread-safe.
class FoldPartitions {
 public:
  // A superset of PartitionsToSearch(*ring, prefix, true, 0), in word order.
  std::vector<uint32_t> Of(const net::RingPtr& ring, std::string_view prefix);

 private:
  Mutex mutex_;
  net::RingPtr ring_ TRIFECTA_GUARDED_BY(mutex_);
  // Empty where two characters select too many partitions to be of use, as with URLs.
  std::unordered_map<std::string, std::vector<uint32_t>> cached_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
