// The way of a read: through the layers of the current view, newest first. Takes no lock and never
// waits for writers or checkpoints. Any thread; the contracts are Store's (storage/store.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/layers.h"
#include "storage/match/deadline.h"
#include "storage/search/searcher.h"
#include "storage/store.h"
#include "storage/store_health.h"

namespace trifecta::storage {

class ReadPath {
 public:
  // `layers` and `health` must outlive it.
  ReadPath(const Layers* layers, StoreHealth* health, Searcher::Upkeep upkeep,
           const StoreOptions& options)
      : layers_(layers),
        health_(health),
        searcher_(layers->cache(), options.cache_bytes, options.row_cache_bytes_max,
                  options.lazy_policy, std::move(upkeep)) {}

  Result<Lookup> Get(std::string_view word) const;
  Status Search(const SearchPlan& plan, Page* page) const;
  Result<uint64_t> CountWithin(const WordRange& range) const;
  Result<std::vector<std::string>> ShardRoots(std::string_view prefix, unsigned k_factor,
                                              Deadline deadline) const;
  const Searcher& searcher() const { return searcher_; }

 private:
  Result<Lookup> GetFromAll(const View& view, std::string_view word) const;
  // Where nothing is known to be wrong with what memtables say of the count of live words.
  bool CountsHold(const View& view) const { return view.counts_hold && !health_->unsure(); }
  // Once the store is unsure (StoreHealth::unsure).
  Status CheckCountable(const Tablet& tablet) const;

  const Layers* const layers_;
  StoreHealth* const health_;
  mutable Searcher searcher_;
};

}  // namespace trifecta::storage
