// The weights of a bucket's entries: docs/internals/disk-format.md, "Weights". Counts are mostly
// small, so each has four bits and goes on elsewhere where that is not enough: 0.6 bytes a word for
// how often phrases occur in texts.
#pragma once

#include <bit>
#include <cstdint>

#include "storage/base/coding.h"
#include "storage/tablet/base_format.h"

namespace trifecta::storage {

// A weight's bits where it goes on in a varint, which counts from here.
inline constexpr uint64_t kWeightEscape = 15;

// Where the parts of a block lie. Reads the block's header alone: 8 bytes at most.
struct WeightBlock {
  uint8_t mode = 0;            // without kWeightVersionsFollow
  unsigned count = 0;          // entries of the bucket
  uint32_t has_version = 0;    // a bit an entry: its weight's version is written down
  unsigned version_width = 0;  // of those: bytes of the code or the time
  const uint8_t* versions = nullptr;
  const uint8_t* weights = nullptr;
  const uint8_t* extras = nullptr;  // varints, one behind the other
  const uint8_t* end = nullptr;

  WeightBlock() = default;
  WeightBlock(const uint8_t* at, unsigned entries) : count(entries) {
    const uint8_t first = *at++;
    mode = first & ~kWeightVersionsFollow;
    size_t extra_bytes = mode - kWeightsSingly;
    if (mode == kWeightsMany) {
      extra_bytes = LoadFixed<uint16_t>(at);
      at += 2;
    }
    if ((first & kWeightVersionsFollow) != 0) {
      version_width = *at;
      has_version = LoadFixed<uint32_t>(at + 1);
      at += 5;
    }
    versions = at;
    const size_t version_bytes = version_width + (version_width > kVersionCodeBytesMax ? 2 : 0);
    weights = versions + static_cast<unsigned>(std::popcount(has_version)) * version_bytes;
    extras = end = weights + mode;
    if (mode >= kWeightsSingly) {
      extras = weights + (count + 1) / 2;
      end = extras + extra_bytes;
    }
  }

  // The weight of all entries, where the mode says that they have one.
  bool has_one() const { return mode < kWeightsSingly; }
  uint64_t one() const { return LoadFixed<uint64_t>(weights) & ((uint64_t{1} << 8 * mode) - 1); }
  // Reads the varint at *extra, at first `extras`, and steps over it. 0: it breaks its bounds.
  uint64_t Extra(const uint8_t** extra) const {
    uint64_t value = 0;
    for (unsigned shift = 0; *extra < end && shift < 64; shift += 7) {
      const uint8_t byte = *(*extra)++;
      value |= uint64_t{byte & 0x7fu} << shift;
      if (byte < 0x80) return value;
    }
    return 0;
  }
};

// Reads the weights of a block one after the other. One that breaks its bounds ends in zeros.
class WeightReader {
 public:
  WeightReader() = default;
  explicit WeightReader(const WeightBlock& block) : block_(block), extra_(block.extras) {}

  const WeightBlock& block() const { return block_; }
  // The weight of entry `i`; quick where `i` is not below that of the call before.
  uint64_t At(unsigned i) {
    if (block_.has_one()) return block_.one();
    if (i + 1 == next_) return last_;
    if (i < next_) {
      next_ = 0;
      extra_ = block_.extras;
    }
    for (; next_ <= i; ++next_) {
      last_ = block_.weights[next_ / 2] >> 4 * (next_ % 2) & 15;
      if (last_ == kWeightEscape) last_ += block_.Extra(&extra_);
    }
    return last_;
  }

 private:
  WeightBlock block_;
  const uint8_t* extra_ = nullptr;  // of the next entry whose weight has one
  unsigned next_ = 0;
  uint64_t last_ = 0;  // of the entry before that
};

}  // namespace trifecta::storage
