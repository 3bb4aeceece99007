// How current the mirrors of a search node are.
#pragma once

#include <cstddef>
#include <cstdint>

namespace trifecta::replication {

struct MirrorStats {
  size_t partitions = 0;
  size_t behind = 0;          // of those: being copied or repaired
  uint64_t age_ms = 0;        // since the stalest mirror was last known to be current
  bool was_complete = false;  // at some time since this process started

  bool operator==(const MirrorStats&) const = default;
};

}  // namespace trifecta::replication
