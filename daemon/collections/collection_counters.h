// The metrics that name a collection. A cluster may have a collection for each tenant, so only a
// bounded number get any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/mutex.h"
#include "storage/store.h"

namespace trifecta::daemon {

class CatalogClient;

struct CollectionStats {
  std::string name;
  uint64_t entries = 0;   // of its published generation, in this node's store
  uint64_t searches = 0;  // that this node has coordinated
};

// Thread-safe. A collection keeps its place until it is dropped, so that its series have no gaps.
class CollectionCounters {
 public:
  static constexpr size_t kCollectionsMax = 100;

  void CountSearch(std::string_view name) { Add(name, 1); }

  // Gives free places to further collections, and returns all by name. It contacts no other node.
  std::vector<CollectionStats> Read(const storage::Store& store, const CatalogClient& catalog);

 private:
  using Searches = std::map<std::string, uint64_t, std::less<>>;

  // Does nothing if the collection has no place, and none is free.
  void Add(std::string_view name, uint64_t searches);
  Searches Copy() const;

  mutable Mutex mutex_;
  Searches searches_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
