// Tells whether a word or an id has occurred in a file before, and with what.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace trifecta {

// Later keys are only compared with these, which take 14 MB.
inline constexpr size_t kSeenKeysMax = 500'000;

class SeenKeys {
 public:
  enum Repeat : uint8_t { kNew, kSame, kOther };

  // `content` is a hash of what comes with the key.
  Repeat Add(std::string_view key, uint64_t content);

 private:
  size_t SlotOf(uint64_t hash) const;

  std::vector<uint64_t> keys_;  // hashes, with linear probing
  std::vector<uint8_t> tags_;   // a few bits of each, which stay in the cache; 0 is a free slot
  std::vector<uint32_t> contents_;
  size_t size_ = 0;
};

}  // namespace trifecta
