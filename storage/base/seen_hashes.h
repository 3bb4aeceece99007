// A set of 64-bit hashes: a table with linear probing.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace trifecta {

class SeenHashes {
 public:
  // Returns whether it is new.
  bool Insert(uint64_t hash) {
    constexpr size_t kSlotsMin = 64;
    if (2 * size_ >= slots_.size()) {
      std::vector<uint64_t> old(std::max(kSlotsMin, 4 * slots_.size()));
      old.swap(slots_);
      size_ = 0;
      for (const uint64_t one : old) {
        if (one != 0) Insert(one);
      }
    }
    hash = std::max<uint64_t>(hash, 1);
    for (size_t i = hash;; ++i) {
      uint64_t& slot = slots_[i & (slots_.size() - 1)];
      if (slot == hash) return false;
      if (slot != 0) continue;
      slot = hash;
      ++size_;
      return true;
    }
  }

 private:
  std::vector<uint64_t> slots_;  // 0: free
  size_t size_ = 0;
};

}  // namespace trifecta
