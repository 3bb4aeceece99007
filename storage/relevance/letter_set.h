// Which letters a text has, roughly: several share a bit. Comparing two sets rules out most
// matches.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta::storage {

class LetterSet {
 public:
  // The last byte of a letter stands for it.
  void Add(std::string_view letters) {
    for (size_t i = 0; i < letters.size(); ++i) {
      if (i + 1 == letters.size() || (letters[i + 1] & 0xc0) != 0x80) AddByte(letters[i]);
    }
  }
  void Add(LetterSet other) { bits_ |= other.bits_; }
  void AddByte(char byte) {
    const auto code = static_cast<uint8_t>(byte);
    bits_ |= uint64_t{1} << (code - (code >> 6) * 32) % 64;  // keeps ASCII letters from digits
  }

  bool empty() const { return bits_ == 0; }
  // False only if this set lacks more than `typos` of the wanted letters, each of which takes one.
  bool MayHave(LetterSet wanted, unsigned typos = 0) const {
    uint64_t lacking = wanted.bits_ & ~bits_;
    for (; typos > 0; --typos) lacking &= lacking - 1;
    return lacking == 0;
  }

 private:
  uint64_t bits_ = 0;
};

}  // namespace trifecta::storage
