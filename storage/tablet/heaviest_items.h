// Which of the entries of a few buckets weigh most, where all of them were read.
//
// Most weights are small, and files hold those in four bits each. So sixteen entries at a time are
// compared with a weight, until that is found which ten of them have. Only these ten are compared
// with each other. To put each entry in its place among the best so far would be fewer steps, but
// nothing foretells where that is, and each wrong guess of the processor costs as much as ten.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/base/entry.h"
#include "storage/tablet/base_format.h"
#include "storage/tablet/bucket_weights.h"

namespace trifecta::storage {

// One thread. Items are counted from 0, in the order in which they are added.
class HeaviestItems {
 public:
  static constexpr size_t kMax = 512;

  // An item with its weight, as a number: the greater one comes first, which is that of the greater
  // weight or, where two are equal, of the item before the other.
  class Rank {
   public:
    Rank() = default;
    Rank(uint64_t weight, size_t item) : bits_(weight << kItemBits | (kItemMask - item)) {}
    uint64_t weight() const { return bits_ >> kItemBits; }
    size_t item() const { return kItemMask - (bits_ & kItemMask); }
    bool operator>(const Rank& other) const { return bits_ > other.bits_; }

   private:
    static constexpr unsigned kItemBits = 10;
    static constexpr uint64_t kItemMask = (uint64_t{1} << kItemBits) - 1;
    static_assert(kMax <= kItemMask && kWeightMax <= UINT64_MAX >> kItemBits);
    uint64_t bits_;
  };

  void Clear() { count_ = live_ = heavy_ = 0; }
  size_t count() const { return count_; }
  size_t live() const { return live_; }
  bool HasRoomFor(size_t items) const { return count_ + items <= kMax; }

  // Adds the entries of a bucket from `first` on and before `end`, for which there must be room.
  // `weights`: the bucket's; null: all weigh nothing. `deleted`: a bit for each entry of the
  // bucket, none outside of those. 16 bytes from where the weights are can be read.
  void Add(const WeightBlock* weights, unsigned first, unsigned end, uint32_t deleted);

  // The live items that come first, `limit` at most, and in front of them the first item, whatever
  // it weighs, if `first_leads` and it is live. One more behind them can be read. Once, then Clear.
  std::span<const Rank> Find(size_t limit, bool first_leads);

 private:
  // What an item's weight is compared by: 0 for a deleted one, else one more than the weight, up to
  // this.
  static constexpr uint8_t kHeavy = kWeightEscape + 1;

  size_t count_ = 0, live_ = 0, heavy_ = 0;
  std::array<uint8_t, kMax + 64> levels_;  // up to 64 behind the last item are looked at
  std::array<Rank, kMax + 1> heavies_;     // the items of level kHeavy, in order
  std::array<Rank, kMax + 1> taken_, found_{};
};

}  // namespace trifecta::storage
