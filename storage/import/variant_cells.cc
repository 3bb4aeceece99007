#include "storage/import/variant_cells.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/word.h"
#include "storage/format/failed_cell.h"
#include "storage/json/json.h"
#include "storage/record/fields.h"

namespace trifecta {

void HeldRow::Assign(const CsvRow& row) {
  row_ = row;
  bytes_ = row.text;
  for (const std::string_view cell : row.cells) bytes_ += cell;
  std::string_view rest = bytes_;
  const auto move = [&rest](std::string_view& view) {
    view = rest.substr(0, view.size());
    rest.remove_prefix(view.size());
  };
  move(row_.text);
  std::ranges::for_each(row_.cells, move);
}

VariantCells::VariantCells(std::vector<size_t> columns, size_t read_count)
    : columns_(std::move(columns)),
      read_count_(read_count),
      lists_(columns_.empty() ? 0 : std::ranges::max(columns_) + 1) {
  assert(read_count_ <= columns_.size());
}

void VariantCells::Clear() {
  if (std::exchange(rows_, 0) == 0) return;
  for (std::string& list : lists_) list.clear();
  seen_.clear();
}

void VariantCells::Add(const CsvRow& product, const CsvRow& variant) {
  ++rows_;
  for (const size_t i : columns_) {
    const std::string_view cell = i < variant.cells.size() ? variant.cells[i] : "";
    if (cell.empty() || (i < product.cells.size() && product.cells[i] == cell) ||
        IsFailedCell(cell) || !IsValidUtf8(cell) || !seen_.emplace(i, cell).second)
      continue;
    std::string& list = lists_[i];
    list.empty() ? list.push_back('[') : void(list.back() = ',');
    AppendJsonString(&list, cell);
    list += ']';
  }
}

bool VariantCells::Fit(size_t room, size_t read_room, std::span<const std::string> keys) {
  // Prices and codes are short, and links are long.
  std::vector<size_t> order = columns_;
  const auto size_of = [this](size_t column) { return lists_[column].size(); };
  const auto unread = order.begin() + static_cast<ptrdiff_t>(read_count_);
  std::ranges::stable_sort(order.begin(), unread, {}, size_of);
  std::ranges::stable_sort(unread, order.end(), {}, size_of);
  bool has_all_read = true;
  size_t used = 0;
  for (size_t i = 0; i < order.size(); ++i) {
    std::string& list = lists_[order[i]];
    if (list.empty()) continue;
    const size_t bytes = 1 + keys[order[i]].size() + kVariantsSuffix.size() + list.size();
    if (used + bytes <= (i < read_count_ ? read_room : room)) {
      used += bytes;
    } else {
      list.clear();
      has_all_read &= i >= read_count_;
    }
  }
  return has_all_read;
}

}  // namespace trifecta
