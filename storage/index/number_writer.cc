#include "storage/index/number_writer.h"

#include <algorithm>
#include <cassert>
#include <utility>
#include <vector>

#include "storage/index/number_column.h"

namespace trifecta::storage {
namespace {

// Such a name gets a column only if all others have one. NumberColumn relies on that.
bool IsUndeclared(std::string_view name) { return name.starts_with(kUndeclaredNumberMark); }

void AppendNumberRow(uint32_t rank, std::string_view numbers, std::string* to) {
  PutVarint(to, rank);
  PutBytes(to, numbers);
}

// Appends the rest of its entry to `table`.
void PutColumn(std::string_view all, std::string_view name, uint8_t width, uint32_t rows,
               const NumberWriter::Put& put, std::string* table) {
  PutFixed(table, width);
  PutVarint(table, put({}));
  std::string stats, values;
  uint64_t list_bytes = 0;
  NumberRows from(all);
  for (uint32_t block = 0; block < BlocksOf(rows); ++block, values.clear()) {
    NumberStats of_block;
    for (uint32_t rank = 64 * block; rank < std::min(64 * block + 64, rows); ++rank) {
      const auto [unused, span, inner, has_only_ends] = FindNumber(from.Of(rank), name);
      assert(inner.size() >> NumberColumn::kListSizeBits == 0 && (width == 3 || inner.empty()));
      of_block.Add(span);
      PutFixed(&values, span.empty() ? NumberColumn::kAbsent : span.least);
      if (width == 3) {
        PutFixed(&values, has_only_ends ? NumberColumn::kUnknownList
                          : inner.empty()
                              ? NumberColumn::kNoList
                              : list_bytes << NumberColumn::kListSizeBits | inner.size());
      }
      if (width > 1) PutFixed(&values, span.empty() ? NumberColumn::kAbsent : span.greatest);
      list_bytes += inner.size();
    }
    put(values);
    PutFixed(&stats, of_block);
  }
  put(stats);
  if (width < 3) return;
  for (NumberRows row(all); row.rank() < rows; row.Next()) put(FindNumber(row.field(), name).inner);
  PutVarint(table, list_bytes);
}

}  // namespace

void NumberWriter::AddRow(uint32_t rank, std::string_view numbers) {
  constexpr size_t kCountedNamesMax = 2'048;
  if (numbers.empty()) return;
  auto next = names_.begin();  // most rows have the same names
  numbers = VisitNumbers(numbers, [&](const NamedNumber& one) {
    auto use = next != names_.end() && next->first == one.name ? next : names_.find(one.name);
    const size_t most = IsUndeclared(one.name) ? kCountedNamesMax / 2 : kCountedNamesMax;
    if (use == names_.end() && names_.size() >= most) return;
    if (use == names_.end()) use = names_.emplace(one.name, Use()).first;
    next = std::next(use);
    ++use->second.rows;
    use->second.values = std::max<uint8_t>(use->second.values, one.is_list()       ? 3
                                                               : one.has_only_ends ? 2
                                                                                   : 1);
  });
  if (rows_ == nullptr) rows_ = std::make_unique<SpillFile>(directory_);
  bytes_.clear();
  AppendNumberRow(rank, numbers, &bytes_);
  rows_->Append(bytes_);
}

void NumberWriter::KeepCommonest(Names* names) {
  std::vector<Names::iterator> all;
  for (auto one = names->begin(); one != names->end(); ++one) all.push_back(one);
  std::ranges::stable_sort(all, std::greater(), [](auto one) {
    return std::pair(!IsUndeclared(one->first), one->second.rows);
  });
  for (size_t i = kNumberColumnsMax; i < all.size(); ++i) names->erase(all[i]);
}

Result<std::string> NumberWriter::EndPart(uint32_t rows, const Put& put) {
  const std::unique_ptr<SpillFile> all = std::move(rows_);
  Names columns = std::exchange(names_, {});
  std::string table;
  if (all == nullptr) return table;
  TRIFECTA_RETURN_IF_ERROR(all->Finish());
  const bool has_others = columns.size() > kNumberColumnsMax;
  KeepCommonest(&columns);

  const uint64_t begin = put({});
  NumberRows from(all->bytes());
  for (uint32_t rank = 0; has_others && rank < rows; ++rank) {
    std::vector<NamedNumber> others = NumbersIn(from.Of(rank));
    std::erase_if(others,
                  [&columns](const NamedNumber& one) { return columns.contains(one.name); });
    bytes_.clear();
    if (!others.empty()) AppendNumberRow(rank, EncodeNumbers(std::move(others)), &bytes_);
    put(bytes_);
  }
  PutVarint(&table, begin);
  PutVarint(&table, put({}) - begin);
  for (const auto& [name, use] : columns) {
    PutBytes(&table, name);
    PutColumn(all->bytes(), name, use.values, rows, put, &table);
  }
  return table;
}

}  // namespace trifecta::storage
