// Undoes a compression a piece at a time, in bounded memory, however much the data unpacks to.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta {

// One thread at a time.
class Decompressor {
 public:
  virtual ~Decompressor() = default;

  // Decodes from the front of `compressed`, which is shortened by what was read, into `output`
  // (not empty), and returns the number of bytes written. 0: `compressed` is used up; give more, or
  // call CheckEnd when there is no more. Both spans are smaller than 4 GiB.
  // kDataDamaged when the data is damaged or of another kind, from then on; what was decoded before
  // the damage is handed out first.
  virtual Result<size_t> Decompress(std::string_view* compressed, std::span<char> output) = 0;

  // Ok when the data may end here; kDataDamaged in the middle, or before the first byte.
  virtual Status CheckEnd() const = 0;
};

}  // namespace trifecta
