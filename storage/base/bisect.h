// Binary search over numbers, for sequences that have no iterators.
#pragma once

#include <cstdint>

namespace trifecta {

// The first number below `count` for which `is_before` is false, or `count`.
template <typename IsBefore>
uint32_t FirstNotBefore(uint32_t count, const IsBefore& is_before) {
  uint32_t first = 0;
  while (first < count) {
    const uint32_t middle = first + (count - first) / 2;
    if (is_before(middle)) {
      first = middle + 1;
    } else {
      count = middle;
    }
  }
  return first;
}

}  // namespace trifecta
