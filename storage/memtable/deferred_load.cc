#include "storage/memtable/deferred_load.h"

#include <algorithm>

namespace trifecta::storage {

DeferredLoad::Step DeferredLoad::NextStep() const {
  constexpr std::chrono::milliseconds kPauseOfEnd{200};
  constexpr std::chrono::seconds kAgeMax{30};  // if a checkpoint fails, or the load is very slow
  constexpr uint64_t kLargeRecordsMin = 16'384;
  if (age > kAgeMax || is_wanted) return Step::kIndex;
  if (pause < kPauseOfEnd) return Step::kDefer;
  if (records < std::max(kLargeRecordsMin, memtable_entries / 2)) return Step::kIndex;
  return is_checkpointing ? Step::kDefer : Step::kCheckpoint;
}

}  // namespace trifecta::storage
