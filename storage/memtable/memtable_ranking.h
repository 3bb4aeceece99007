// The way down a memtable to its heaviest words. The order of a search is RankedWalk's
// (storage/scan/ranked_walk.h).
#pragma once

#include <bit>
#include <cstdint>
#include <string_view>

#include "storage/memtable/memtable.h"
#include "storage/memtable/memtable_permutation.h"

namespace trifecta::storage {

// A node of the tree and those of its children, or of a leaf's records, that are still to be looked
// at. A value; inside the guard of the epoch in which it was made.
class MemtableRanking {
 public:
  MemtableRanking() = default;
  // Begins at the root, with the words from `begin` on and below `end` (empty: no bound), which
  // must outlive it.
  MemtableRanking(const Memtable& memtable, std::string_view begin, std::string_view end)
      : MemtableRanking(memtable.root_.load(std::memory_order_acquire), begin, end) {}

  // Looks for the child or record that comes next, the first in order of the greatest class. False:
  // none is left.
  bool FindNext() {
    if (left_ == 0) return false;
    next_ = static_cast<uint8_t>(std::countr_zero(left_));
    top_ = TopAt(next_);
    for (uint32_t rest = left_ & (left_ - 1); rest != 0; rest &= rest - 1) {
      const auto i = static_cast<uint8_t>(std::countr_zero(rest));
      const uint8_t top = TopAt(i);
      if (top <= top_) continue;
      next_ = i;
      top_ = top;
    }
    return true;
  }
  unsigned next() const { return next_; }
  uint8_t top() const { return top_; }
  void DropNext() { left_ &= ~(1u << next_); }

  bool is_leaf() const { return node_->is_leaf; }
  // The next child of an inner node, with the same words. Between the outermost children all words
  // are meant, and the bounds must not be looked for: nodes skip bytes that these lack.
  MemtableRanking NextChild() const {
    return {inner().children[next_].load(std::memory_order_acquire),
            next_ == first_ ? begin_ : std::string_view(),
            next_ == last_ ? end_ : std::string_view()};
  }
  // No word below the child is less; empty: nothing is known.
  std::string_view LeastOfNext() const {
    return next_ == 0 ? std::string_view() : inner().keys[next_ - 1]->word();
  }
  // The first record beyond the child; null: nothing is known.
  const MemtableRecord* BeyondNext() const {
    return next_ + 1U < inner().children_count ? inner().keys[next_] : nullptr;
  }
  // The next record of a leaf.
  const MemtableRecord& NextRecord() const {
    return *leaf().records[Slot(next_)].load(std::memory_order_acquire);
  }

 private:
  MemtableRanking(const Memtable::Node* node, std::string_view begin, std::string_view end);

  const Memtable::Inner& inner() const { return *static_cast<const Memtable::Inner*>(node_); }
  const Memtable::Leaf& leaf() const { return *static_cast<const Memtable::Leaf*>(node_); }
  unsigned Slot(unsigned index) const { return Memtable::Permutation(order_).slot(index); }
  uint8_t TopAt(unsigned i) const {
    return (is_leaf() ? leaf().tops[Slot(i)] : inner().tops[i]).load(std::memory_order_acquire);
  }

  const Memtable::Node* node_ = nullptr;
  std::string_view begin_, end_;
  uint64_t order_ = 0;  // of a leaf
  uint32_t left_ = 0;   // a bit a child, or a record in order
  uint8_t next_ = 0, top_ = 0;
  uint8_t first_ = 0, last_ = 0;  // of an inner node: where the bounds are
};

}  // namespace trifecta::storage
