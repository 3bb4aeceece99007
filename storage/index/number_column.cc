#include "storage/index/number_column.h"

#include <algorithm>
#include <bit>

namespace trifecta::storage {
namespace {

static_assert(sizeof(NumberStats) == 32, "segments store it as it is");

// Reads all of the bytes, or none.
std::string_view ReadWhole(const Segment& segment, uint64_t offset, uint64_t size) {
  const std::string_view bytes = size == 0 ? std::string_view() : segment.Read(offset, size);
  return bytes.size() == size ? bytes : segment.MarkCorrupt();
}

// Tests 64 rows of `kValues` values each, two at a time. It has no branch, since no pattern
// predicts which rows pass.
template <size_t kValues>
uint64_t BitsWithin(const char* values, double low, double high) {
  using TwoValues [[gnu::vector_size(16)]] = double;
  using TwoWords [[gnu::vector_size(16)]] = uint64_t;
  const auto two_from = [values](size_t i) {
    return TwoValues{LoadFixed<double>(values + i * sizeof(double)),
                     LoadFixed<double>(values + (i + kValues) * sizeof(double))};
  };
  TwoWords bits{}, bit{1, 2};
  for (size_t i = 0; i < 64 * kValues; i += 2 * kValues, bit <<= 2) {
    bits |= bit & std::bit_cast<TwoWords>(two_from(i) <= high) &
            std::bit_cast<TwoWords>(two_from(i + kValues - 1) >= low);
  }
  return bits[0] | bits[1];
}

// The table of a part.
class ColumnTable {
 public:
  explicit ColumnTable(const SegmentPart& part)
      : segment_(*part.segment),
        from_(ReadWhole(segment_, part.number_table, part.number_table_bytes)),
        others_(from_.Varint()),
        other_bytes_(from_.Varint()) {}

  // Sets the three members below. False at the end.
  bool Next() {
    if (from_.empty()) return false;
    name = from_.LengthPrefixed();
    values = from_.Fixed<uint8_t>();
    offset = from_.Varint();
    if (from_.ok() && (values == 1 || values == 2) && ++count_ <= kNumberColumnsMax) return true;
    segment_.MarkCorrupt();
    return false;
  }
  // The NumberRows of the names without a column.
  std::string_view ReadOthers() const { return ReadWhole(segment_, others_, other_bytes_); }

  std::string_view name;
  size_t values = 0;  // of each row
  uint64_t offset = 0;

 private:
  const Segment& segment_;
  Decoder from_;
  const uint64_t others_, other_bytes_;
  size_t count_ = 0;
};

}  // namespace

NumberColumn::NumberColumn(const SegmentPart& part, std::string_view name, size_t* steps)
    : rows_(part.rows) {
  constexpr size_t kTableSteps = 10, kListedBytesPerStep = 8;
  if (part.number_table == 0) return;
  *steps += kTableSteps;
  ColumnTable table(part);
  while (table.Next()) {
    if (table.name != name) continue;
    const size_t width = table.values * sizeof(double);
    values_ = ReadWhole(*part.segment, table.offset,
                        rows_ * width + BlocksOf(rows_) * sizeof(NumberStats))
                  .data();
    if (values_ == nullptr) return;
    width_ = width;
    blocks_ = values_ + rows_ * width;
    return;
  }
  const std::string_view others = table.ReadOthers();
  *steps += others.size() / kListedBytesPerStep;
  for (NumberRows row(others); row.rank() < rows_; row.Next()) {
    const NumberSpan span = FindNumber(row.field(), name);
    if (!span.empty() && (listed_.empty() || listed_.back().first < row.rank()))
      listed_.emplace_back(row.rank(), span);
  }
}

NumberSpan NumberColumn::ListedAt(uint32_t rank) const {
  const auto found = std::ranges::lower_bound(listed_, rank, {}, &Listed::first);
  return found != listed_.end() && found->first == rank ? found->second : NumberSpan();
}

NumberStats NumberColumn::OfListedBlock(uint32_t index) const {
  NumberStats stats;
  for (auto one = std::ranges::lower_bound(listed_, 64 * index, {}, &Listed::first);
       one != listed_.end() && one->first / 64 == index; ++one)
    stats.Add(one->second);
  return stats;
}

uint64_t NumberColumn::Within(RowBlock block, double low, double high) const {
  const NumberStats all = OfBlock(block.index);
  if (!all.span.Overlaps(low, high)) return 0;
  if (all.count == 64 && all.span.least >= low && all.span.greatest <= high) return block.bits;
  uint64_t bits = 0;
  constexpr int kRowsWorthWholeBlock = 8;
  if (width_ > 0 && block.index < rows_ / 64 &&
      std::popcount(uint64_t{block.bits}) >= kRowsWorthWholeBlock) {
    const char* const at = values_ + size_t{64} * block.index * width_;
    return block.bits &
           (width_ == sizeof low ? BitsWithin<1>(at, low, high) : BitsWithin<2>(at, low, high));
  }
  for (uint64_t rest = block.bits; rest != 0; rest &= rest - 1) {
    if (At(64 * block.index + std::countr_zero(rest)).Overlaps(low, high)) bits |= rest & -rest;
  }
  return bits;
}

PartNumbers::PartNumbers(const SegmentPart& part) {
  if (part.number_table == 0) return;
  ColumnTable table(part);
  size_t steps = 0;
  while (table.Next()) columns_.emplace_back(table.name, NumberColumn(part, table.name, &steps));
  others_ = NumberRows(table.ReadOthers());
}

std::string_view PartNumbers::Of(uint32_t rank) {
  if (columns_.empty()) return {};
  std::vector<NamedNumber> numbers = NumbersIn(others_.Of(rank));
  numbers.reserve(columns_.size());
  for (const auto& [name, column] : columns_) {
    if (const NumberSpan span = column.At(rank); !span.empty()) numbers.push_back({name, span});
  }
  return field_ = EncodeNumbers(std::move(numbers));
}

}  // namespace trifecta::storage
