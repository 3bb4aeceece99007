// Decides which layers of a tablet a merge rewrites: docs/internals/storage.md, "Deltas". Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "storage/tablet/tablet_merger.h"

namespace trifecta::storage {

class DeltaPolicy {
 public:
  enum class Effort : uint8_t {
    kLeast,  // puts off what can wait
    kUsual,
    kReclaim,  // also rewrites every tablet with deleted keys, because the disk is nearly full
  };

  struct Choice {
    size_t kept_layers = 0;           // see MergeInput
    uint64_t entries = 0, bytes = 0;  // of the other layers
  };

  // The tablets outlive it.
  DeltaPolicy(const TabletMap* tablets, uint64_t tablet_bytes);

  // For a merge of `records`, which may be empty, into one of the tablets.
  Choice Choose(const Tablet& tablet, MemtableRecords records, Effort effort) const;
  // The bytes that are due to be merged without any new record.
  uint64_t BacklogBytes() const;

 private:
  size_t LayersToKeep(const Tablet& tablet, MemtableRecords records, Effort effort) const;
  size_t TiersToKeep(const Tablet& tablet, uint64_t new_entries) const;

  const TabletMap& tablets_;
  const bool is_small_;
  const size_t deltas_max_;                      // per tablet
  std::unordered_map<uint64_t, uint64_t> used_;  // by delta file: its entries in any slice
};

}  // namespace trifecta::storage
