// Whether text is a table or a plain list, and where the table's header and cells are. Most lines
// of a sample decide, never the first alone.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/field_path.h"

namespace trifecta {

// Whether it is a URL or an absolute path.
bool IsLink(std::string_view cell);
bool HasFigureAfterTab(std::string_view line);
// Whether text directly follows the first of `,;|`. Prose has a space there: "Paris, TX".
bool HasTightSeparator(std::string_view line);

// The lines of `text` that are not empty, without their line ends; at most `count`.
std::vector<std::string_view> FilledLines(std::string_view text, size_t count = SIZE_MAX);

// How much a sample is like the output of `trifecta dump`, whose words may look like anything.
enum class DumpLikeness {
  kNone,
  kSorted,    // in byte order, without repeats, empty lines or carriage returns
  kWeighted,  // sorted, and every line ends with a tab and digits
};
DumpLikeness LikenessToDump(std::string_view sample);

struct TableHints {
  enum Evidence {
    kNone,
    kFileName,  // it is named like a table, but may be a list
    kCertain,
  };
  Evidence evidence = kNone;
  char separator = 0;                // 0: find it
  std::vector<std::string> names{};  // that the header is expected to have
  bool items = false;                // the header may begin with a usual name for ids
  // Whole lines would become items, and show every column. So a usual header counts for more than
  // the order of the lines, and with any evidence, a separator in most lines makes a table.
  bool fears_lines = false;
  // No flag and no stored field names a column by its number, so the cells may tell a header.
  bool guesses_header = false;
  Renames renames{};
};

// What the first rows have in a column.
struct ColumnSample {
  std::string name;  // empty without a header
  std::string example;
  size_t filled = 0, figures = 0, weights = 0, distinct = 0, links = 0;
  bool is_row_number = false;

  bool has_text() const { return figures * 2 < filled; }
  bool has_figures() const { return figures * 2 > filled; }
  bool has_links() const { return links * 2 > filled; }
  bool has_counts() const { return weights * 2 > filled && !is_row_number; }
};

struct TableShape {
  char separator = 0;
  bool has_header = false;
  bool is_header_certain = true;  // otherwise, it may be a row with an invalid number
  bool has_comments = false;      // lines that begin with '#', above the table
  bool is_regular = true;         // no sampled line looks like a title, or like one word
  size_t full_width = 0;          // of nearly all rows; 0 if many omit their last cells
  uint64_t lines_above = 0;       // titles, comments and blank lines
  uint64_t first_line = 1;        // of the data
  std::vector<ColumnSample> columns;

  std::vector<std::string> Names() const;
  // How fields and records name the columns: by a header that is unique, or else by a number.
  std::vector<std::string> FieldNames() const;
};

// Nothing for a plain list. `sample` consists of whole lines and has no byte order mark.
std::optional<TableShape> DetectTable(std::string_view sample, const TableHints& hints);

}  // namespace trifecta
