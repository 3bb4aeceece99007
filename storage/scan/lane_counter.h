// A small number for each of 64 lanes, with a word for each binary digit (a bit-sliced index).
#pragma once

#include <array>
#include <cstddef>
#include <utility>

#include "storage/index/candidates.h"

namespace trifecta::storage {

class LaneCounter {
 public:
  static constexpr size_t kDigits = 6;

  void Add(Lanes lanes, unsigned number = 1) {
    for (size_t first = 0; number != 0; ++first, number /= 2) {
      Lanes carry = number % 2 == 0 ? 0 : lanes;
      for (size_t i = first; i < kDigits; ++i)
        carry &= std::exchange(digits_[i], digits_[i] ^ carry);
    }
  }

  // `least` fits the digits.
  Lanes AtLeast(unsigned least) const {
    Lanes lanes = kAllLanes;
    for (size_t i = 0; i < kDigits; ++i)
      lanes = (least >> i & 1) != 0 ? lanes & digits_[i] : lanes | digits_[i];
    return lanes;
  }

 private:
  std::array<Lanes, kDigits> digits_{};
};

}  // namespace trifecta::storage
