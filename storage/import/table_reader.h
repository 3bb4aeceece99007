// Reads the rows of a table as words or items.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/format/csv_reader.h"
#include "storage/import/table_plan.h"
#include "storage/import/variant_cells.h"
#include "storage/record/entry_json.h"
#include "storage/record/record.h"

namespace trifecta {

// A longer record may not be kept, so a node cannot be left to derive its item.
inline constexpr size_t kNamedRecordBytesMax = size_t{32} << 10;

// Whether the word of a row may be that of a total.
bool NamesTotal(std::string_view word);

// One thread.
class TableReader {
 public:
  // `source` gives the table from its first line. `plan` has no problem.
  TableReader(ByteSource source, TablePlan plan);

  // Moves to the next row below the header. Comments, a repeated header, a total and a second table
  // are skipped, and a product takes the rows of its variants. False at the end, and after a
  // failure of the source: see status().
  bool Next();
  const Status& status() const { return csv_.status(); }

  // These are valid until the next call of Next.
  const CsvRow& row() const { return product_ ? held_.row() : csv_.row(); }
  // The row as the user is shown it, with those of its variants.
  std::string_view text() const {
    return product_ ? product_->text : plan_.is_workbook ? sheet_text_ : row().text;
  }
  // In a workbook, these count rows of the sheet.
  uint64_t line() const {
    return product_ ? product_->line : plan_.is_workbook ? rows_ : row().line;
  }
  uint64_t last_line() const {
    return product_ ? product_->last_line : plan_.is_workbook ? rows_ : row().last_line;
  }
  size_t variants() const { return variants_.rows(); }

  // Converts the row, which is not blank, with ConvertRecord. An item keeps it as its record if the
  // fields say so.
  Status Convert(ItemObject* entry, bool is_item);
  // For the `record` of RecordReader::Convert. False if the row needs Convert.
  bool Name(ItemObject* entry, std::string* record);
  // The row as a JSON object of its filled cells.
  Result<std::string> ToRecord() const;

  CsvReader& csv() { return csv_; }
  // Receives the findings about the current row.
  NoteSink on_note = IgnoreNote;

 private:
  // A row behind which the reader has gone on.
  struct Product {
    std::string text;
    uint64_t line, last_line;
  };

  bool Advance();
  void GatherVariants();
  bool IsVariant() const;
  Status CheckSameExactTags() const;
  void AddVariantFields(Record* record) const;
  Status ResolveQuotes();
  Status CheckFailedCells() const;
  Status CheckCell(size_t index) const;
  Status CheckShortItemRow() const;
  Status CheckRow() const;
  Status ReadNames(bool is_item, Record* record);
  RecordField FieldAt(const NamedColumn& column) const;
  bool IsFraction(size_t index) const;
  Status ReadWeight(Record* record);
  void KeepRow(ItemObject* entry) const;
  std::string RowJson() const;
  bool IsSkipped();
  bool RepeatsHeader() const;
  bool IsTotal() const;
  bool BeginsAnotherTable() const;
  Status CheckWidth() const;
  std::string_view Cell(size_t index) const;
  std::string_view UntrimmedCell(size_t index) const;

  TablePlan plan_;
  CsvReader csv_;
  VariantCells variants_;
  HeldRow held_;
  std::optional<Product> product_;  // then `held_` is the row
  bool is_ahead_ = false;           // `csv_` has the row that comes next
  bool is_product_cut_ = false;     // a variant of `held_` was rejected
  Status problem_;  // of the row of `csv_`, which is then rejected and never skipped
  std::string sheet_text_;
  std::vector<std::string> keys_;           // of the columns in a record: quoted, with the colon
  std::vector<std::string> variant_names_;  // by column, if the plan has variants
  std::vector<bool> is_exact_;              // by column
  size_t cells_needed_ = 0;
  uint64_t rows_ = 0;
  uint64_t weighted_rows_ = 0, sum_ = 0;  // of the converted rows
  bool follows_gap_ = false;              // the previous row was blank or a comment
  bool in_another_table_ = false;
};

}  // namespace trifecta
