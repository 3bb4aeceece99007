// The parts of an xlsx workbook that hold cells (ECMA-376, part 1, sections 18.3 and 18.4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/format/number_formats.h"
#include "storage/format/xml_parser.h"

namespace trifecta {

// Excel's own limits; a cell has up to 32,767 characters.
inline constexpr size_t kSheetRowsMax = 1'048'576;
inline constexpr size_t kSheetColumnsMax = 16'384;
inline constexpr size_t kCellBytesMax = 128 * 1024;

// Collects the text of a cell or a shared string, without its phonetic reading.
class CellTextParser : public XmlParser {
 protected:
  void Start(std::string_view element) override;
  void End(std::string_view element) override;
  // Returns the text so far and starts the next.
  std::string TakeText();

 private:
  void Text(std::string_view text) final;

  std::string text_;
  bool in_text_ = false, in_reading_ = false;
};

// The strings that cells refer to by number. They are held in memory.
class SharedStrings final : public CellTextParser {
 public:
  std::optional<std::string_view> Find(size_t index) const;
  size_t memory_bytes() const { return bytes_.size() + ends_.size() * sizeof(size_t); }

 private:
  void End(std::string_view element) override;

  std::string bytes_;
  std::deque<size_t> ends_;  // growing a vector would hold it three times
};

// The cells of a sheet that are merged over several rows. They are listed after all the rows.
class MergedCells final : public XmlParser {
 public:
  bool any() const { return !last_rows_.empty(); }
  // The last row of the range that begins at this cell; 0 if there is none.
  size_t LastRow(size_t row, size_t column) const;

 private:
  void Start(std::string_view element) override;

  std::map<std::pair<size_t, size_t>, size_t> last_rows_;
};

struct SheetOptions {
  bool is_stale = false;                   // the workbook asks to be recalculated when it is opened
  const NumberFormats* formats = nullptr;  // null: numbers are not formatted
  const MergedCells* merged = nullptr;     // null: only the first row of a merged cell has its text
};

// Writes a sheet as CSV, with a row for each of the sheet's rows from the first. A formula gives
// its stored result. See storage/format/failed_cell.h for other cells.
class SheetParser final : public CellTextParser {
 public:
  // All pointers outlive this. Complete rows are appended to `csv`.
  SheetParser(const SharedStrings* strings, std::string* csv, const SheetOptions& options = {})
      : strings_(*strings), csv_(*csv), options_(options) {}

  // By column, from the first. They are listed before the rows.
  std::vector<bool> HiddenColumns() const;

 private:
  void Start(std::string_view element) override;
  void End(std::string_view element) override;
  void StartColumns();
  void StartRow();
  void StartCell();
  void EndCell();
  void AppendCell(size_t column, std::string_view text);
  void AppendMergedCells(size_t end_column);
  bool LacksResult(std::string_view text) const;

  const SharedStrings& strings_;
  std::string& csv_;
  const SheetOptions options_;
  struct MergedText {
    size_t last_row = 0;
    std::string text;
  };
  std::map<size_t, MergedText> merged_;  // those that reach the current row, by column
  size_t style_ = 0;                     // of the current cell
  size_t written_ = 0;                   // the last column in `row_`
  std::string row_, type_;
  bool has_formula_ = false, has_value_ = false;  // the current cell has such an element
  size_t row_number_ = 0, column_ = 0;            // from 1
  std::map<size_t, size_t> hidden_;  // the last column of each such range, by its first
  size_t cells_ = 1, widest_ = 1;    // of `row_`, and of all rows
};

}  // namespace trifecta
