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

// Finds the spans that overlap the range among 64 rows of `kValues` values each, two at a time. It
// has no branch, since no pattern predicts which rows pass.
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

  // Sets the members below. False at the end.
  bool Next() {
    if (from_.empty()) return false;
    name = from_.LengthPrefixed();
    values = from_.Fixed<uint8_t>();
    offset = from_.Varint();
    list_bytes = values == 3 ? from_.Varint() : 0;
    if (from_.ok() && values >= 1 && values <= 3 && list_bytes <= UINT64_MAX / 2 &&
        ++count_ <= kNumberColumnsMax)
      return true;
    segment_.MarkCorrupt();
    return false;
  }
  uint64_t other_bytes() const { return other_bytes_; }
  // The NumberRows of the names without a column.
  std::string_view ReadOthers() const { return ReadWhole(segment_, others_, other_bytes_); }

  std::string_view name;
  size_t values = 0;  // of each row
  uint64_t offset = 0, list_bytes = 0;

 private:
  const Segment& segment_;
  Decoder from_;
  const uint64_t others_, other_bytes_;
  size_t count_ = 0;
};

}  // namespace

NumberColumn::NumberColumn(const SegmentPart& part, std::string_view name, const Spend& spend)
    : rows_(part.rows) {
  constexpr size_t kTableSteps = 10, kListedBytesPerStep = 8;
  if (part.number_table == 0 || !spend(kTableSteps)) return;
  ColumnTable table(part);
  bool has_undeclared = false;
  while (table.Next()) {
    has_undeclared |= table.name.starts_with(kUndeclaredNumberMark);
    if (table.name != name) continue;
    const size_t width = table.values * sizeof(double),
                 fixed_bytes = rows_ * width + BlocksOf(rows_) * sizeof(NumberStats);
    const std::string_view all =
        ReadWhole(*part.segment, table.offset, fixed_bytes + table.list_bytes);
    if (all.empty()) return;
    width_ = width;
    values_ = all.data();
    blocks_ = values_ + rows_ * width;
    lists_ = all.substr(fixed_bytes);
    list_bytes_ = lists_.size();
    return;
  }
  if (has_undeclared && !name.starts_with(kUndeclaredNumberMark)) return;  // all have columns
  if (!spend(table.other_bytes() / kListedBytesPerStep)) return;
  for (NumberRows row(table.ReadOthers()); row.rank() < rows_; row.Next()) {
    const NamedNumber found = FindNumber(row.field(), name);
    if (found.span.empty() || (!listed_.empty() && listed_.back().first >= row.rank())) continue;
    listed_.emplace_back(row.rank(), found);
    list_bytes_ += found.inner.size();
  }
}

NamedNumber NumberColumn::ListedAt(uint32_t rank) const {
  const auto found = std::ranges::lower_bound(listed_, rank, {}, &Listed::first);
  return found != listed_.end() && found->first == rank ? found->second : NamedNumber();
}

NamedNumber NumberColumn::ListAt(uint32_t rank) const {
  if (width_ == 0) return ListedAt(rank);
  NamedNumber values{{}, At(rank)};
  if (!(values.span.least < values.span.greatest)) return values;
  const uint64_t place = width_ == 2 * sizeof(double)
                             ? kUnknownList
                             : LoadFixed<uint64_t>(values_ + rank * width_ + sizeof(double));
  values.has_only_ends = place == kUnknownList;
  if (place >> kListSizeBits <= lists_.size() && !values.has_only_ends)
    values.inner = lists_.substr(place >> kListSizeBits, place % (1U << kListSizeBits));
  return values;
}

NumberStats NumberColumn::OfListedBlock(uint32_t index) const {
  NumberStats stats;
  for (auto one = std::ranges::lower_bound(listed_, 64 * index, {}, &Listed::first);
       one != listed_.end() && one->first / 64 == index; ++one)
    stats.Add(one->second.span);
  return stats;
}

uint64_t NumberColumn::Within(RowBlock block, double low, double high,
                              NamedNumber::Unknown unknown) const {
  const NumberStats all = OfBlock(block.index);
  if (!all.span.Overlaps(low, high)) return 0;
  if (all.count == 64 && all.span.least >= low && all.span.greatest <= high) return block.bits;
  uint64_t bits = block.bits;
  constexpr int kRowsWorthWholeBlock = 8;
  if (width_ > 0 && block.index < rows_ / 64 && std::popcount(bits) >= kRowsWorthWholeBlock) {
    const char* const at = values_ + size_t{64} * block.index * width_;
    if (width_ == sizeof low) return bits & BitsWithin<1>(at, low, high);
    bits &= width_ == 2 * sizeof low ? BitsWithin<2>(at, low, high) : BitsWithin<3>(at, low, high);
    // Then no span that overlaps the range can enclose it.
    if (low <= all.span.least || high >= all.span.greatest) return bits;
  }
  for (uint64_t rest = bits; rest != 0; rest &= rest - 1) {
    if (!ValuesAt(64 * block.index + std::countr_zero(rest)).HasWithin(low, high, unknown))
      bits ^= rest & -rest;
  }
  return bits;
}

PartNumbers::PartNumbers(const SegmentPart& part) {
  if (part.number_table == 0) return;
  ColumnTable table(part);
  while (table.Next())
    columns_.emplace_back(table.name, NumberColumn(part, table.name, [](size_t) { return true; }));
  others_ = NumberRows(table.ReadOthers());
}

std::string_view PartNumbers::Of(uint32_t rank) {
  if (columns_.empty()) return {};
  std::vector<NamedNumber> numbers = NumbersIn(others_.Of(rank));
  numbers.reserve(columns_.size());
  for (const auto& [name, column] : columns_) {
    // Only corruption repeats a name.
    if (const NamedNumber one = column.ValuesAt(rank);
        !one.span.empty() && std::ranges::count(numbers, name, &NamedNumber::name) == 0)
      numbers.emplace_back(one).name = name;
  }
  return field_ = EncodeNumbers(std::move(numbers));
}

}  // namespace trifecta::storage
