// What the first records of a table or of JSON have in each column. Cells are kept as hashes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/format/csv_reader.h"
#include "storage/import/number_evidence.h"
#include "storage/import/table_shape.h"
#include "storage/record/location_cell.h"

namespace trifecta {

inline constexpr size_t kSampledRecords = 10'000;
// Cells of a greater mean size are prose or lists, and not names.
inline constexpr size_t kShortCellBytes = 120;

struct SampledColumn {
  std::string field;  // how Fields names it: a header, a path, or else its number
  std::string name;   // what is compared with usual names; empty for most nested members
  size_t first_record = 0, filled = 0;
  // Of the first filled cells. Lists, objects and booleans are neither texts nor figures.
  size_t judged = 0, texts = 0, figures = 0, bytes = 0;
  size_t fractions = 0, codes = 0, links = 0, emails = 0;
  size_t part_codes = 0;                     // see cell_kinds.h
  size_t code_lists = 0, hyphenated = 0;     // such as "C-1,C-2"; such as 0209-002
  size_t bytes_min = SIZE_MAX, padded = 0;   // `padded` are numbers with a leading zero
  size_t successors = 0;                     // of the number above, in a run from 0 or 1
  uint64_t last_number = 0, number_max = 0;  // the latter of all cells; any other text is greatest
  size_t lists = 0, objects = 0;             // JSON arrays of strings; cells that hold objects
  std::vector<std::string> examples{};       // the beginnings of a few different cells
  size_t strings = 0, array_literals = 0;    // of all JSON strings; see TextsOfArrayCell
  bool has_counts = false;                   // see ColumnSample; only in tables
  bool has_locations = false;  // under a usual name for them, some cell has both coordinates
  double figure_max = 0;       // of the first cells
  size_t pairs = 0;            // arrays of two numbers
  std::array<bool, 2> has_longitudes{};  // in those, by place: numbers that no latitude can be
  bool has_header = true;
  bool is_concealed = false;       // see RecordSample::Conceal
  std::string_view unpublished{};  // the first result of UnpublishedStateOf
  size_t unpublished_count = 0;
  LocationName location_name = MatchLocationName(field);
  NumberEvidence numbers{};
  std::vector<uint64_t> hashes{};  // by record, up to the last one that has it

  bool Mostly(size_t count) const { return count * 2 > judged; }
  bool has_text() const { return Mostly(texts); }
  bool has_figures() const { return Mostly(figures); }
  bool is_short() const { return bytes <= judged * kShortCellBytes; }
  // Whether it numbers the rows, in any order, under a header that is no usual name for ids. The
  // next export may shift it.
  bool CountsRows() const;
  // 0 if the record lacks it.
  uint64_t HashAt(size_t record) const { return record < hashes.size() ? hashes[record] : 0; }
  size_t CountDistinct() const;
  // Whether several records have the same stand-in for a missing cell, such as -99 or N/A.
  bool RepeatsPlaceholder() const;
};
using SampledColumns = std::vector<const SampledColumn*>;

class RecordSample {
 public:
  // Of JSON objects, with a column for each member, each member of those, and each of `paths`.
  explicit RecordSample(std::vector<std::string> paths);
  // Of the table that `source` gives from its first line.
  RecordSample(const TableShape& shape, ByteSource source, bool is_sheet);

  // `json` is valid. Anything but an object is ignored.
  void AddObject(std::string_view json);

  // No guess gives the column a role. For one that its sheet hides.
  void Conceal(size_t index);

  bool is_json() const { return is_json_; }
  bool has_names() const { return has_names_; }
  size_t size() const { return size_; }
  const std::vector<SampledColumn>& columns() const { return columns_; }
  // By its name in any letter case, or by its number. Null if there is none.
  const SampledColumn* Find(std::string_view field) const;

  // Whether the path covers a column.
  bool HasAnyAt(std::string_view path) const;
  // Those of the column that are valid UTF-8, without the escapes of JSON.
  std::vector<std::string> ExamplesOf(const SampledColumn& column) const;

  struct KeyFaults {
    size_t missing = 0;  // records without the key
    size_t merged = 0;   // records that a different one with the same key would replace
  };
  // Of the records that have `text`. A difference in `ignored`, which may be null, is none, and nor
  // is one in a column that CountsRows.
  KeyFaults CheckKey(const SampledColumns& key, const SampledColumn& text,
                     const SampledColumn* ignored) const;

  // Of the records that have both, how many different texts `id` would lose.
  size_t CountLostTexts(const SampledColumn& id, const SampledColumn& text) const;

  char usual_mark = '.';  // the decimal mark that goes with the separator
  bool is_workbook = false;
  bool is_partial = false;  // more records may follow
  bool is_regular = true;   // false: the rows may as well be lines of a list

 private:
  void AddMember(const std::string& path, std::string_view name, std::string_view json);
  void AddCell(size_t index, std::string_view cell, bool is_scalar);

  bool is_json_ = true, has_names_ = true;
  size_t size_ = 0, nested_ = 0;
  std::vector<std::string> paths_;
  std::vector<SampledColumn> columns_;
  std::unordered_map<std::string, size_t> indexes_;  // of JSON members
};

}  // namespace trifecta
