// How much memory the memtables of a store may take, when one of them has to be merged, and how
// many there are. Formulas over a view; no state and no lock.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/memtable/epoch.h"
#include "storage/memtable/memtable_set.h"
#include "storage/tablet/tablet_map.h"
#include "storage/view/view.h"

namespace trifecta::storage {

class MemtableBudget {
 public:
  // `memtable_bytes` as StoreOptions has it.
  explicit MemtableBudget(uint64_t memtable_bytes) : memtable_bytes_(memtable_bytes) {}

  // Whether the active memtables hold so much that one of them should be merged. Inside a guard of
  // the epoch.
  bool IsExceeded(const View& view) const;

  // How far writers are ahead of the merge of the frozen memtable: 0 where they need not wait, 1
  // where the active memtables are full.
  double Lead(const View& view) const;

  // Whether the active memtables hold twice what they may.
  bool IsDoubled(const View& view) const;

  // New memtables for the words from `low` on and below `end` (empty: no bound), cut where tablets
  // begin. They hold nothing of the log up to frame `merged`. The caller owns them.
  std::vector<MemtableSet::Part> NewParts(Epoch* epoch, const TabletMap& tablets,
                                          std::string_view low, std::string_view end,
                                          uint64_t merged) const;

 private:
  uint64_t Limit(const TabletMap& tablets, size_t parts) const;

  const uint64_t memtable_bytes_;
};

}  // namespace trifecta::storage
