// Finds the generations in a node's store that a drop or publish has superseded, or that were
// abandoned. They need no tombstones: a dead generation stays dead, so each node purges it alone.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "storage/base/mutex.h"
#include "storage/base/word_range.h"
#include "storage/store.h"

namespace trifecta::replication {

struct StoredCollection {
  std::string name;
  Generation oldest = 0;            // of which the store has an entry
  std::vector<Generation> later{};  // likewise
};

// Up to `limit` collections with entries in `store`, in key order after the one named `after`.
// Takes one seek per generation.
Result<std::vector<StoredCollection>> StoredCollections(const storage::Store& store,
                                                        std::string_view after, size_t limit);

// The ranges of `stored` that the catalog says are dead, in order. The records that say so have
// reached a write quorum when it returns; wait for kCatalogLeaseWait before purging. A missing
// record kills nothing.
Result<std::vector<WordRange>> FindDeadRanges(std::span<const StoredCollection> stored,
                                              Millis deadline, Stamper* stamper,
                                              const RunOperation& run);

// The ranges that this node has recently found dead. Anti-entropy skips them; otherwise replicas
// that purge at different times would keep copying the entries back to each other. Thread-safe.
class DeadRanges {
 public:
  // Also forgets the ranges of earlier calls, after 10 to 20 minutes. `now` is monotonic.
  void Add(std::span<const WordRange> ranges, Millis now);
  void RemoveFrom(storage::Page* page) const;

 private:
  mutable Mutex mutex_;
  std::vector<WordRange> recent_ TRIFECTA_GUARDED_BY(mutex_), older_ TRIFECTA_GUARDED_BY(mutex_);
  Millis rotate_at_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

}  // namespace trifecta::replication
