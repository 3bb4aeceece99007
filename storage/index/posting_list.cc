#include "storage/index/posting_list.h"

#include <array>
#include <utility>

namespace trifecta::storage {

void SortRanks(std::vector<uint32_t>* ranks, uint32_t begin, uint32_t end) {
  constexpr size_t kRadixSortFrom = 64, kBitsPerRankMax = 128;
  if (ranks->size() > 1 && end - begin < kBitsPerRankMax * ranks->size()) {
    std::vector<uint64_t> bits((end - begin) / 64 + 1);
    for (const uint32_t rank : *ranks) {
      const uint32_t bit = std::min(rank - begin, end - 1 - begin);  // if its list is malformed
      bits[bit / 64] |= uint64_t{1} << bit % 64;
    }
    auto next = ranks->begin();
    VisitBits(bits, [&](uint32_t bit) { *next++ = begin + bit; });
    ranks->erase(next, ranks->end());
    return;
  }
  if (ranks->size() < kRadixSortFrom) {
    std::ranges::sort(*ranks);
  } else if (!std::ranges::is_sorted(*ranks)) {
    std::vector<uint32_t> sorted(ranks->size());
    for (unsigned shift = 0; uint64_t{end - 1 - begin} >> shift != 0; shift += 8) {
      std::array<uint32_t, 256> next{};
      for (const uint32_t rank : *ranks) ++next[(rank - begin) >> shift & 0xff];
      for (uint32_t sum = 0; uint32_t & count : next) sum += std::exchange(count, sum);
      for (const uint32_t rank : *ranks) sorted[next[(rank - begin) >> shift & 0xff]++] = rank;
      ranks->swap(sorted);
    }
  }
  ranks->erase(std::unique(ranks->begin(), ranks->end()), ranks->end());
}

void RankSet::MakeDense() {
  bitmap_.resize(universe_ / 64 + 1);
  for (const uint32_t rank : ranks_) Add(rank);
  ranks_.clear();
}

void RankSet::TakeAll(RankSet* other) {
  if (empty() || (bitmap_.empty() && !other->bitmap_.empty())) std::swap(*this, *other);
  for (const uint32_t rank : other->ranks_) Add(rank);
  for (size_t i = 0; i < other->bitmap_.size(); ++i) bitmap_[i] |= other->bitmap_[i];
  other->Clear();
}

void RankSet::Clear() {
  ranks_.clear();
  bitmap_ = std::vector<uint64_t>();
}

uint32_t RankSet::Encode(std::string* list) {
  SortRanks(&ranks_, 0, universe_);
  auto count = static_cast<uint32_t>(ranks_.size());
  for (const uint64_t word : bitmap_) count += word == 0 ? 0 : std::popcount(word);
  list->clear();
  if (count == 0) return 0;
  const ListShape shape(count, universe_);
  if (shape.is_bitmap) {
    MakeDense();
    list->assign(reinterpret_cast<const char*>(bitmap_.data()), shape.bytes);
    return count;
  }
  list->resize(shape.bytes + kListSlack);
  char* const skips = list->data();
  char* const bits = skips + shape.skip_bytes;
  uint32_t index = 0, skip = 0, low_at = shape.high_bits;
  uint64_t lows = 0;  // the bits from the byte of `low_at` on
  const auto put_skips = [&](uint32_t end) {
    for (; skip < end; ++skip) StoreFixed(skips + skip * sizeof(uint32_t), index);
  };
  // The byte that high and low bits share is completed last.
  char shared = 0;
  const auto put = [&](uint32_t rank) {
    const uint32_t bucket = rank >> shape.low_bits, high_at = bucket + index;
    put_skips(bucket / ListShape::kBucketsPerSkip);
    (high_at / 8 == shape.high_bits / 8 ? shared : bits[high_at / 8]) |= 1 << high_at % 8;
    lows |= uint64_t{rank - (bucket << shape.low_bits)} << low_at % 8;
    StoreFixed(bits + low_at / 8, lows);
    lows >>= (low_at % 8 + shape.low_bits) / 8 * 8;
    low_at += shape.low_bits;
    ++index;
  };
  std::ranges::for_each(ranks_, put);
  VisitBits(bitmap_, put);
  put_skips(shape.skip_bytes / sizeof(uint32_t));
  bits[shape.high_bits / 8] |= shared;
  list->resize(shape.bytes);
  return count;
}

}  // namespace trifecta::storage
