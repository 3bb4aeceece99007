#include "storage/memtable/deferred_load.h"

#include <algorithm>

namespace trifecta::storage {

DeferredLoad::Step DeferredLoad::NextStep() const {
  constexpr std::chrono::milliseconds kPauseOfEnd{200};
  constexpr std::chrono::seconds kAgeMax{30};  // if a checkpoint fails, or the load is very slow
  constexpr uint64_t kLargeRecordsMin = 16'384;
  if (age > kAgeMax) return Step::kIndex;
  if (!is_wanted && pause < kPauseOfEnd) return Step::kDefer;
  if (records < std::max(kLargeRecordsMin, memtable_entries / 2)) return Step::kIndex;
  if (!is_checkpointing) return Step::kCheckpoint;
  return is_wanted ? Step::kIndex : Step::kDefer;
}

}  // namespace trifecta::storage
