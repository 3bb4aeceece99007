// The cells of the rows that follow a product as its variants. They join its record: see
// kVariantsSuffix.
#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/format/csv_reader.h"

namespace trifecta {

// A row that outlasts the next call of its reader.
class HeldRow {
 public:
  HeldRow() = default;
  HeldRow(const HeldRow&) = delete;
  HeldRow& operator=(const HeldRow&) = delete;

  void Assign(const CsvRow& row);
  const CsvRow& row() const { return row_; }

 private:
  std::string bytes_;
  CsvRow row_;
};

// One product at a time.
class VariantCells {
 public:
  // The columns that are gathered, and how many of them come first because roles read them.
  VariantCells(std::vector<size_t> columns, size_t read_count);

  void Clear();
  // Takes the cells that the product and its earlier variants lack.
  void Add(const CsvRow& product, const CsvRow& variant);
  // Keeps the lists that fit into `room` bytes, or `read_room` if a role reads them. The name of
  // column i takes `keys[i]`. Returns false if one that a role reads does not fit.
  bool Fit(size_t room, size_t read_room, std::span<const std::string> keys);

  size_t rows() const { return rows_; }
  // A JSON array; empty if the column has no further cells.
  std::string_view ListOf(size_t column) const {
    return rows_ > 0 && column < lists_.size() ? std::string_view(lists_[column]) : "";
  }

 private:
  const std::vector<size_t> columns_;
  const size_t read_count_;
  size_t rows_ = 0;
  std::vector<std::string> lists_;  // by column
  std::set<std::pair<size_t, std::string>> seen_;
};

}  // namespace trifecta
