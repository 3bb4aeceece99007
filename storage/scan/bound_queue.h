// A priority queue of the work of a search. Each piece of work waits under its bound: the best sort
// key (storage/match/sort_key.h) of any result that it can lead to.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <vector>

#include "storage/match/sort_key.h"

namespace trifecta::storage {

// A sort key without the item's id, which only breaks ties.
struct Bound {
  explicit Bound(const SortKey& key, uint32_t tie = 0)
      : score(key.score), tier(key.tier), length(key.length), order(tie) {}

  bool IsWorseThan(const Bound& other) const {
    if (tier != other.tier) return tier > other.tier;
    if (score != other.score) return score < other.score;
    return length != other.length ? length > other.length : order > other.order;
  }

  uint64_t score;
  uint32_t tier, length;
  uint32_t order;      // among equal bounds, the lower goes first
  uint32_t index = 0;  // of the work, in a vector of the caller
};

// Not thread-safe.
class BoundQueue {
 public:
  BoundQueue() {
    constexpr size_t kUsualEntries = 64;
    heap_.reserve(kUsualEntries);
  }

  bool empty() const { return heap_.empty(); }
  // Returns the best bound. The queue must not be empty.
  const Bound& best() const {
    assert(!empty());
    return heap_.front();
  }
  // Queues the work with the number `index` under `bound`.
  void Push(Bound bound, size_t index) {
    bound.index = static_cast<uint32_t>(index);
    heap_.push_back(bound);
    std::push_heap(heap_.begin(), heap_.end(), kIsWorse);
  }
  // Removes and returns the best bound. The queue must not be empty.
  Bound Pop() {
    assert(!empty());
    std::pop_heap(heap_.begin(), heap_.end(), kIsWorse);
    const Bound best = heap_.back();
    heap_.pop_back();
    return best;
  }

 private:
  static constexpr auto kIsWorse = [](const Bound& a, const Bound& b) { return a.IsWorseThan(b); };

  std::vector<Bound> heap_;
};

}  // namespace trifecta::storage
