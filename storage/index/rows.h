// A set of the rows of a segment part, in blocks of 64 ranks. It does not own its memory.
//
// A sparse set lists the blocks that have a row. A dense one is a range of blocks of a bitmap,
// which may be a posting list in the segment, or of all rows.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/base/coding.h"

namespace trifecta::storage {

struct [[gnu::packed, gnu::aligned(4)]] RowBlock {
  RowBlock() = default;
  constexpr RowBlock(uint32_t its_index, uint64_t its_bits) : bits(its_bits), index(its_index) {}

  // A copy moves eight bytes and then four. In the other order, a read of `bits` would span both
  // stores, and stall the CPU.
  uint64_t bits;
  uint32_t index;
};

constexpr uint32_t BlocksOf(uint32_t rows) { return (rows + 63) / 64; }

// The 64 bits of a bitmap from this one on, with zeros beyond its end.
inline uint64_t BitsFrom(std::span<const uint64_t> bitmap, uint32_t first) {
  const size_t at = first / 64, shift = first % 64;
  return (at < bitmap.size() ? bitmap[at] >> shift : 0) |
         (shift > 0 && at + 1 < bitmap.size() ? bitmap[at + 1] << (64 - shift) : 0);
}

class Rows {
 public:
  Rows() = default;
  // They ascend, and none is empty.
  explicit Rows(std::span<const RowBlock> blocks)
      : blocks_(blocks.data()), end_(static_cast<uint32_t>(blocks.size())) {}
  // Of so many rows. `bitmap` has eight bytes for each block; null stands for all rows.
  Rows(const char* bitmap, uint32_t rows) : bitmap_(bitmap), end_(BlocksOf(rows)), rows_(rows) {
    SkipEmptyBlocks();
  }

  bool empty() const { return begin_ >= end_; }
  // The blocks that reading it takes.
  uint32_t size() const { return end_ - begin_; }
  size_t count() const;
  bool is_dense() const { return blocks_ == nullptr; }
  // Whether it has every row of its blocks.
  bool is_full() const { return is_dense() && bitmap_ == nullptr && !empty(); }
  const char* bitmap() const { return bitmap_; }
  // Of a sparse set.
  std::span<const RowBlock> blocks() const { return {blocks_ + begin_, size()}; }

  // These three need a row.
  uint32_t first() const { return 64 * first_index() + std::countr_zero(BlockAt(begin_).bits); }
  uint32_t first_index() const { return is_dense() ? begin_ : blocks_[begin_].index; }
  uint32_t end_index() const { return is_dense() ? end_ : blocks_[end_ - 1].index + 1; }

  // The bits of a block. Those past the last row of the part mean nothing.
  uint64_t BitsOf(uint32_t index) const {
    if (is_dense()) return index - begin_ < size() ? DenseBits(index) : 0;
    const uint32_t at = Seek(index);
    return at < end_ && blocks_[at].index == index ? blocks_[at].bits : 0;
  }
  bool Contains(uint32_t rank) const { return (BitsOf(rank / 64) >> rank % 64 & 1) != 0; }

  // Its rows within the blocks that `other`, which is not empty, spans.
  Rows Within(const Rows& other) const {
    Rows rows = *this;
    if (empty()) return rows;
    if (first_index() < other.first_index()) rows.begin_ = Seek(other.first_index());
    if (end_index() > other.end_index()) rows.end_ = rows.Seek(other.end_index());
    rows.SkipEmptyBlocks();
    return rows;
  }
  // Removes up to so many blocks, and returns them.
  Rows TakeFront(uint32_t blocks) {
    Rows front = *this;
    begin_ = front.end_ = begin_ + std::min(blocks, size());
    SkipEmptyBlocks();
    return front;
  }

  // A block of a dense set may be empty.
  void VisitBlocks(const auto& visit) const {
    if (!is_dense()) {
      for (const RowBlock block : blocks()) visit(block);
      return;
    }
    const Rows own = *this;  // which the compiler can keep in registers
    const uint32_t whole_end = std::min(own.end_, own.rows_ / 64);
    for (uint32_t i = own.begin_; i < whole_end; ++i) visit(RowBlock{i, own.DenseBits(i)});
    if (whole_end < end_ && !empty()) visit(BlockAt(whole_end));
  }
  void Visit(const auto& visit) const {
    VisitBlocks([&](RowBlock block) {
      for (uint64_t bits = block.bits; bits != 0; bits &= bits - 1)
        visit(64 * block.index + std::countr_zero(bits));
    });
  }

 private:
  uint64_t DenseBits(uint32_t index) const {
    return bitmap_ == nullptr ? UINT64_MAX : LoadFixed<uint64_t>(bitmap_ + size_t{8} * index);
  }
  RowBlock BlockAt(uint32_t at) const {
    if (!is_dense()) return blocks_[at];
    return {at, DenseBits(at) & (at < rows_ / 64 ? UINT64_MAX : (uint64_t{1} << rows_ % 64) - 1)};
  }
  // The first position whose block is not below `index`.
  uint32_t Seek(uint32_t index) const {
    if (is_dense() || empty()) return std::clamp(index, begin_, end_);
    uint32_t at = begin_;
    for (uint32_t count = size(); count > 1; count -= count / 2)
      at += blocks_[at + count / 2 - 1].index < index ? count / 2 : 0;
    return at + (blocks_[at].index < index ? 1 : 0);
  }
  void SkipEmptyBlocks() {
    while (!empty() && BlockAt(begin_).bits == 0) ++begin_;
  }

  const RowBlock* blocks_ = nullptr;
  const char* bitmap_ = nullptr;
  uint32_t begin_ = 0, end_ = 0;  // in `blocks_`, or else the indexes of blocks
  uint32_t rows_ = 0;             // of the part, if it is dense
};

// Most blocks of a sparse set have one row, and std::popcount is a library call on x86-64.
inline size_t Rows::count() const {
  size_t count = 0;
  VisitBlocks([&count](RowBlock block) {
    const uint64_t bits = block.bits;
    count += (bits & (bits - 1)) == 0 ? size_t{bits != 0} : std::popcount(bits);
  });
  return count;
}

}  // namespace trifecta::storage
