#include "storage/layers.h"

#include "storage/base/check.h"

namespace trifecta::storage {

Layers::Layers() {
  mutex_.SetInvariant([this] {
    mutex_.AssertHeld();
    CheckInvariant();
  });
}

Layers::~Layers() {
  const View* last = view_.load();
  if (last == nullptr) return;
  for (const MemtableSet::Part& part : last->active.parts()) delete part.memtable;
  delete last->frozen;
  delete last;
}

void Layers::Swap(std::unique_ptr<View> next) {
  const View* before = view_.exchange(next.release());
  if (before != nullptr) epoch_.Retire([before] { delete before; });
  index_progress_.Notify();
}

void Layers::CheckInvariant() const {
  Epoch::Guard guard(&epoch_);  // a checkpoint may publish tablets without this lock
  const View* now = view_.load(std::memory_order_acquire);
  if (now == nullptr) return;
  for (const MemtableSet::Part& part : now->active.parts()) {
    // A memtable that takes writes while it is merged would lose those that come behind the merge.
    TRIFECTA_CHECK(part.memtable != nullptr && part.memtable != now->frozen);
    // Else a checkpoint would release log frames that are not applied yet.
    TRIFECTA_CHECK(part.merged <= applied_sequence_);
  }
  TRIFECTA_CHECK(now->merged_tablets <= now->tablets.size());
}

}  // namespace trifecta::storage
