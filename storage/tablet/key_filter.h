// The blocked Bloom filter of a delta file: docs/internals/disk-format.md, "Filter".
// DO NOT CHANGE: it is on disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/base/crc32c.h"

namespace trifecta::storage {

inline constexpr size_t kFilterBlockBytes = 64;

// Ten bits per key, for about 1% of false positives.
constexpr size_t FilterBytesFor(size_t keys) { return (keys / 51 + 1) * kFilterBlockBytes; }

// The bits of one key, in a filter of any size.
class FilterKey {
 public:
  FilterKey() = default;
  explicit FilterKey(std::string_view key) : hash_(Crc32c(key) * kMultiplier) {}

  uint64_t BlockOffset(uint64_t filter_bytes) const {
    return ((hash_ >> 32) * (filter_bytes / kFilterBlockBytes) >> 32) * kFilterBlockBytes;
  }
  void AddTo(uint8_t* block) const {
    for (unsigned i = 0; i < kProbes; ++i) block[Bit(i) / 8] |= 1U << Bit(i) % 8;
  }
  bool IsIn(const uint8_t* block) const {
    unsigned all = 1;
    for (unsigned i = 0; i < kProbes; ++i) all &= block[Bit(i) / 8] >> Bit(i) % 8;
    return all != 0;
  }

 private:
  static constexpr uint64_t kMultiplier = 0x9e3779b97f4a7c15;
  static constexpr unsigned kProbes = 6;

  uint64_t Bit(unsigned i) const { return (hash_ ^ hash_ >> 32) * kMultiplier << 9 * i >> 55; }

  uint64_t hash_ = 0;
};

}  // namespace trifecta::storage
