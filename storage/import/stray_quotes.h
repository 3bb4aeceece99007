// Tells a quoted cell with line breaks from rows that lie between two stray quotes, such as those
// of `"new` and `27"`. Both are valid RFC 4180, so the table's columns decide.
#pragma once

#include <cstdint>

#include "storage/format/csv_reader.h"
#include "storage/import/table_plan.h"

namespace trifecta {

enum class Quoting : uint8_t {
  kReal,
  kLikelyReal,   // the lines have separators as rows do, but so may an address
  kLikelyStray,  // most lines are valid rows
  kStray,        // also, all have the table's width, and the format need not escape quotes
};

Quoting JudgeQuoting(const CsvRow& row, const TablePlan& plan);

}  // namespace trifecta
