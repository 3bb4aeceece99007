// Finds repeats in a short sequence, such as the terms of a query, without allocating. It may miss
// some, so it serves only to save work.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace trifecta {

class Repeats {
 public:
  // An earlier index for which `is_same` holds and that is no repeat itself, or else `index`.
  size_t OriginalOf(size_t index, uint64_t hash, const auto& is_same) {
    uint16_t& slot = slots_[hash % slots_.size()];
    if (slot != 0 && is_same(slot - 1U)) return slot - 1U;
    slot = static_cast<uint16_t>(index + 1);
    return index;
  }

 private:
  std::array<uint16_t, 256> slots_{};
};

}  // namespace trifecta
