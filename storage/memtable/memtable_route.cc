// Finds the places of a batch of entries side by side, so that their cache misses overlap.
#include <array>
#include <bit>

#include "storage/base/word_head.h"
#include "storage/memtable/memtable.h"
#include "storage/memtable/memtable_permutation.h"

namespace trifecta::storage {

// A descent that does one step at a time, and prefetches what the next one reads.
class Memtable::Router {
 public:
  Router() = default;
  Router(std::string_view word, Route* route)
      : word_(word), route_(route), node_(route->memtable->root_.load(std::memory_order_relaxed)) {}

  // Returns false at the leaf.
  bool Step() {
    if (node_->is_leaf) {
      FetchEqualHeads(*static_cast<const Leaf*>(node_));
      return false;
    }
    const auto& inner = *static_cast<const Inner*>(node_);
    if (begin_ == end_) {
      FindEqualHeads(inner);
    } else if (const unsigned middle = (begin_ + end_) / 2; inner.keys[middle]->word() <= word_) {
      begin_ = middle + 1;
    } else {
      end_ = middle;
    }
    if (begin_ == end_) {
      Enter(inner, begin_);
    } else {
      FetchWord(inner.keys[(begin_ + end_) / 2], inner.skip);
    }
    return true;
  }

 private:
  static void FetchWord(const MemtableRecord* record, size_t skip) {
    Prefetch(record);
    Prefetch(reinterpret_cast<const char*>(record) + std::max(kCacheLine, skip));
  }

  void FindEqualHeads(const Inner& inner) {
    const uint64_t head = HeadOf(word_, inner.skip);
    const unsigned keys = inner.children_count - 1;
    begin_ = end_ = std::min(HeadsBelow(inner, head), keys);
    if (begin_ < keys && inner.heads[begin_] == head) {
      end_ = head == UINT64_MAX ? keys : HeadsBelow(inner, head + 1);
    }
  }

  void Enter(const Inner& inner, unsigned child) {
    if (route_->levels < Route::kLevelsMax) {
      route_->nodes[route_->levels] = &inner;
      route_->children[route_->levels++] = static_cast<uint8_t>(child);
    }
    node_ = inner.children[child].load(std::memory_order_relaxed);
    Prefetch(&inner.live_changes[child]);
    Fetch(node_);
  }

  void FetchEqualHeads(const Leaf& leaf) const {
    const uint64_t head = HeadOf(word_, leaf.skip);
    const unsigned count = Permutation(leaf.order.load(std::memory_order_relaxed)).count();
    unsigned equal = 0;
    for (unsigned slot = 0; slot < kLeafSlots; ++slot) {
      equal |= unsigned{leaf.heads[slot].load(std::memory_order_relaxed) == head} << slot;
    }
    for (equal &= (1U << count) - 1; equal != 0; equal &= equal - 1) {
      FetchWord(leaf.records[std::countr_zero(equal)].load(std::memory_order_relaxed), leaf.skip);
    }
  }

  std::string_view word_;
  Route* route_ = nullptr;
  const Node* node_ = nullptr;
  unsigned begin_ = 0, end_ = 0;  // the keys of node_ that remain to be compared
};

void Memtable::FindRoutes(std::span<const Entry> entries, std::span<Route> routes) {
  for (size_t i = 0; i < entries.size(); ++i) {
    Route& route = routes[i];
    route.hash = HashBytes(entries[i].word);
    route.reuses = route.memtable->reuses_;
    route.levels = 0;
    route.memtable->FetchFilter(route.hash);
  }
  // A sorted load needs no descent.
  if (routes.front().memtable->IsAppend(entries.front().word) &&
      routes[entries.size() - 1].memtable->IsAppend(entries.back().word)) {
    return;
  }
  std::array<Router, kRoutesMax> routers;
  size_t count = entries.size();
  for (size_t i = 0; i < count; ++i) routers[i] = Router(entries[i].word, &routes[i]);
  while (count > 0) {
    for (size_t i = count; i-- > 0;) {
      if (!routers[i].Step()) routers[i] = routers[--count];
    }
  }
}

}  // namespace trifecta::storage
