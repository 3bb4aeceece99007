#include "storage/item_indexer.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

#include "storage/memtable/deferred_load.h"
#include "storage/view/index_update.h"

namespace trifecta::storage {
namespace {

// A search scans so many records in less than a millisecond.
constexpr uint64_t kShortTail = 64;

// Its checkpoint indexes it.
bool HasFrozenBacklog(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  const View& view = layers.view();
  return view.frozen != nullptr && !view.frozen_indexed && view.frozen->items() != nullptr &&
         view.frozen->items()->unindexed() > kShortTail;
}

// When the oldest record that is still deferred was written; the greatest time if there is none.
RecentItems::Time DeferredSince(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  const View& view = layers.view();
  auto since = RecentItems::Time::max();
  const auto note = [&since](const Memtable* memtable) {
    if (memtable != nullptr && memtable->items() != nullptr)
      since = std::min(since, memtable->items()->snapshot().deferred.written_at);
  };
  for (const MemtableSet::Part& part : view.active.parts()) note(part.memtable);
  if (!view.frozen_indexed) note(view.frozen);
  return since;
}

}  // namespace

void ItemIndexer::OnApplied(const MemtableSet& active) {
  constexpr uint64_t kForegroundTailMax = 32;
  for (const MemtableSet::Part& part : active.parts()) {
    RecentItems* const items = part.memtable->items();
    if (items == nullptr) continue;
    const uint64_t tail = [&] {
      const Epoch::Guard guard(layers_->epoch());
      return items->tail_size();
    }();
    if (!background_) {
      if (tail >= kForegroundTailMax) Index(items, false);
    } else if (tail > 0) {
      if (task_ == nullptr) {
        task_ = std::make_unique<BackgroundTask>([this] {
          do {
            IndexAndPause();
          } while (!stopping_ && DeferredSince(*layers_) != kNever);
          return true;
        });
      }
      if (waiting_since_.load() == kNever) waiting_since_ = Clock::now();
      return task_->Request();
    }
  }
}

uint64_t ItemIndexer::Backlog(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  uint64_t records = 0;
  for (const MemtableSet::Part& part : layers.view().active.parts()) {
    if (const RecentItems* items = part.memtable->items()) records += items->unindexed();
  }
  return records;
}

uint64_t ItemIndexer::LagMillis() const {
  const Clock::time_point waiting = waiting_since_,
                          since =
                              std::min({waiting, working_since_.load(), DeferredSince(*layers_)});
  if (Backlog(*layers_) <= kShortTail && !HasFrozenBacklog(*layers_)) return 0;
  const Clock::time_point now = Clock::now();
  return 1 + std::chrono::floor<std::chrono::milliseconds>(now - std::min(now, since)).count();
}

void ItemIndexer::Index(RecentItems* items, bool defers) const {
  const auto find = [this](const RecentItems::Records& records) {
    const Epoch::Guard guard(layers_->epoch());
    return FindKnownBodies(layers_->view(), records);
  };
  const std::shared_ptr<const SegmentSet> segments = [this] {
    const Epoch::Guard guard(layers_->epoch());
    return layers_->view().index;
  }();
  items->Index(*segments, find, defers ? std::optional(Clock::now()) : std::nullopt,
               working_since_);
}

void ItemIndexer::IndexTails(bool may_defer) {
  using enum DeferredLoad::Step;
  std::vector<std::pair<std::shared_ptr<RecentItems>, DeferredLoad::Step>> all;
  {
    const Epoch::Guard guard(layers_->epoch());
    const View& view = layers_->view();
    const Clock::time_point now = Clock::now();
    for (const MemtableSet::Part& part : view.active.parts()) {
      RecentItems* const items = part.memtable->items();
      if (items == nullptr) continue;
      DeferredLoad::Step step = may_defer ? kDefer : kIndex;
      if (const RecentItems::Deferred& deferred = items->snapshot().deferred;
          deferred.records > 0) {
        step =
            DeferredLoad{deferred.records,       part.memtable->entries(), now - deferred.first_at,
                         now - deferred.last_at, items->is_wanted(),       view.frozen != nullptr}
                .NextStep();
      }
      all.emplace_back(items->shared_from_this(), step);
    }
  }
  for (const auto& [items, step] : all) {
    Index(items.get(), step != kIndex);
    if (step == kCheckpoint) request_checkpoint_();
  }
}

// The pause lets writes accumulate, so that a bulk load makes few runs and keeps its CPUs.
void ItemIndexer::IndexAndPause() {
  constexpr Clock::duration kPauseMin = std::chrono::milliseconds(5);
  constexpr Clock::duration kPauseMax = std::chrono::milliseconds(250);
  const Clock::time_point began = Clock::now();
  working_since_ = std::min(working_since_.load(), waiting_since_.load());
  waiting_since_ = kNever;
  IndexTails(true);
  if (!HasFrozenBacklog(*layers_)) working_since_ = kNever;
  std::this_thread::sleep_for(std::clamp(3 * (Clock::now() - began), kPauseMin, kPauseMax));
}

}  // namespace trifecta::storage
