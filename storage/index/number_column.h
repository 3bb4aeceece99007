// Reads the numbers of a part's rows (docs/internals/disk-format.md, "Columns of numbers").
//
// Items can bring any names, so only the commonest have a stored column, declared ones first. That
// of another name is gathered from a list when it is opened. As everywhere in a segment, corruption
// gives empty results and sets Segment::corrupt.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/numbers.h"
#include "storage/index/rows.h"
#include "storage/index/segment.h"

namespace trifecta::storage {

// A list of ascending ranks, each with a field of numbers.
class NumberRows {
 public:
  explicit NumberRows(std::string_view bytes = {}) : from_(bytes) { Next(); }

  // Beyond all rows at the end.
  uint64_t rank() const { return rank_; }
  std::string_view field() const { return field_; }
  void Next() {
    rank_ = from_.Varint();
    field_ = from_.LengthPrefixed();
    if (!from_.ok()) rank_ = UINT64_MAX;
  }
  // For ascending ranks. Empty if the list lacks it.
  std::string_view Of(uint32_t rank) {
    while (rank_ < rank) Next();
    return rank_ == rank ? field_ : std::string_view();
  }

 private:
  Decoder from_;
  uint64_t rank_ = 0;
  std::string_view field_;
};

// One name in one part. Valid as long as the segment.
class NumberColumn {
 public:
  static constexpr double kAbsent = std::numeric_limits<double>::quiet_NaN();

  // In a column of three values, the middle one of a row without inner values, and of one whose
  // inner values are unknown. Any other has their offset above kListSizeBits bits of their size.
  static constexpr uint64_t kNoList = 0, kUnknownList = UINT64_MAX;
  static constexpr unsigned kListSizeBits = 16;
  static constexpr size_t kListBytesPerStep = 4;

  // Receives the steps of Deadline before they are done. If it refuses them, the column is empty.
  using Spend = std::function<bool(size_t steps)>;
  NumberColumn(const SegmentPart& part, std::string_view name, const Spend& spend);

  // Whether no row has the number.
  bool empty() const { return width_ == 0 && listed_.empty(); }
  // The steps that Within may take for the inner values of all rows.
  size_t list_steps() const { return list_bytes_ / kListBytesPerStep; }
  // The following take rows and blocks of the part.
  NumberSpan At(uint32_t rank) const {
    assert(rank < rows_);
    if (width_ == 0) return ListedAt(rank).span;
    const char* const at = values_ + size_t{rank} * width_;
    const auto least = LoadFixed<double>(at),
               greatest = LoadFixed<double>(at + width_ - sizeof least);
    return least <= greatest ? NumberSpan{least, greatest} : NumberSpan();
  }
  void Prefetch(uint32_t rank) const { __builtin_prefetch(values_ + size_t{rank} * width_); }
  // The result may lack its name.
  NamedNumber ValuesAt(uint32_t rank) const {
    return width_ == sizeof(double) ? NamedNumber{{}, At(rank)} : ListAt(rank);
  }
  NumberStats OfBlock(uint32_t index) const {
    assert(index < BlocksOf(rows_));
    return width_ == 0 ? OfListedBlock(index)
                       : LoadFixed<NumberStats>(blocks_ + index * sizeof(NumberStats));
  }
  // The bits of the rows with a value in the range; see NamedNumber::HasWithin.
  uint64_t Within(RowBlock block, double low, double high,
                  NamedNumber::Unknown unknown = NamedNumber::Unknown::kMayMatch) const;

 private:
  using Listed = std::pair<uint32_t, NamedNumber>;

  NamedNumber ListedAt(uint32_t rank) const;
  NamedNumber ListAt(uint32_t rank) const;
  NumberStats OfListedBlock(uint32_t index) const;

  uint32_t rows_;
  size_t width_ = 0;  // the bytes of each row; 0 unless the column is stored
  const char *values_ = nullptr, *blocks_ = nullptr;
  std::string_view lists_;
  size_t list_bytes_ = 0;  // of `lists_` or `listed_`
  std::vector<Listed> listed_;
};

// Restores the field of each row, for merges and checks.
class PartNumbers {
 public:
  explicit PartNumbers(const SegmentPart& part);

  // For ascending ranks. Valid until the next call.
  std::string_view Of(uint32_t rank);

 private:
  std::vector<std::pair<std::string_view, NumberColumn>> columns_;
  NumberRows others_;
  std::string field_;
};

}  // namespace trifecta::storage
