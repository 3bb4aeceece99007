// The spaces and punctuation of a word, which a folded query may omit or type as a space. `+` and
// `#` are none, because they tell C++ from C#.
#pragma once

#include <array>
#include <cstdint>

#include "storage/match/fold_table.h"

namespace trifecta::storage {

// Immutable and thread-safe. It has the characters whose first folded letter is a separator.
class Separators {
 public:
  static const Separators& Get();

  bool Has(char32_t letter) const {
    return (LastBytes(letter >> FoldTable::kBlockBits) >> letter % 64 & 1) != 0;
  }
  // As the methods of FoldTable. ASCII has the blocks 0 and 1.
  uint64_t LastBytes(uint32_t block) const { return block < blocks_.size() ? blocks_[block] : 0; }
  uint64_t FirstBytes() const { return first_bytes_; }

 private:
  static constexpr char32_t kEnd = 0x20000;

  Separators();

  std::array<uint64_t, (kEnd >> FoldTable::kBlockBits)> blocks_{};
  uint64_t first_bytes_ = 0;
};

}  // namespace trifecta::storage
