#include "storage/item_indexer.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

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
         view.frozen->items()->tail_size() > kShortTail;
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
      if (tail >= kForegroundTailMax) Index(items);
    } else if (tail > 0) {
      if (task_ == nullptr) {
        task_ = std::make_unique<BackgroundTask>([this] {
          IndexAndPause();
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
    if (const RecentItems* items = part.memtable->items()) records += items->tail_size();
  }
  return records;
}

uint64_t ItemIndexer::LagMillis() const {
  const Clock::time_point waiting = waiting_since_,
                          since = std::min(waiting, working_since_.load());
  if (Backlog(*layers_) <= kShortTail && !HasFrozenBacklog(*layers_)) return 0;
  const Clock::time_point now = Clock::now();
  return 1 + std::chrono::floor<std::chrono::milliseconds>(now - std::min(now, since)).count();
}

void ItemIndexer::Index(RecentItems* items) const {
  const auto find = [this](const RecentItems::Records& records) {
    const Epoch::Guard guard(layers_->epoch());
    return FindKnownBodies(layers_->view(), records);
  };
  const std::shared_ptr<const SegmentSet> segments = [this] {
    const Epoch::Guard guard(layers_->epoch());
    return layers_->view().index;
  }();
  items->Index(*segments, find);
}

void ItemIndexer::IndexTails() {
  std::vector<std::shared_ptr<RecentItems>> all;
  {
    const Epoch::Guard guard(layers_->epoch());
    const View& view = layers_->view();
    for (const MemtableSet::Part& part : view.active.parts()) {
      if (RecentItems* items = part.memtable->items()) all.push_back(items->shared_from_this());
    }
  }
  for (const std::shared_ptr<RecentItems>& items : all) Index(items.get());
}

// The pause lets writes accumulate, so that a bulk load makes few runs and keeps its CPUs.
void ItemIndexer::IndexAndPause() {
  constexpr Clock::duration kPauseMin = std::chrono::milliseconds(5);
  constexpr Clock::duration kPauseMax = std::chrono::milliseconds(250);
  const Clock::time_point began = Clock::now();
  working_since_ = std::min(working_since_.load(), waiting_since_.load());
  waiting_since_ = kNever;
  IndexTails();
  if (!HasFrozenBacklog(*layers_)) working_since_ = kNever;
  std::this_thread::sleep_for(std::clamp(3 * (Clock::now() - began), kPauseMin, kPauseMax));
}

}  // namespace trifecta::storage
