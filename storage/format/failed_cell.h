// What the CSV that a sheet is converted to tells of the types of its cells. A mark precedes the
// text of one that has no value: an error such as #N/A, or a formula without a result.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/text.h"

namespace trifecta {

// A sheet's text is UTF-8, which never has this byte.
inline constexpr char kFailedCellMark = '\xfd';
// The text of a formula without a result.
inline constexpr std::string_view kUncalculatedCell = "#UNCALCULATED";

inline bool IsFailedCell(std::string_view cell) { return cell.starts_with(kFailedCellMark); }

// Whether it is like 1.299, which as a text may have a separator of thousands. Such a text is in
// quotes, and a number is not.
inline bool HasThreeDecimals(std::string_view cell) {
  return cell.size() > 4 && cell[cell.size() - 4] == '.' && ParseDecimal<double>(cell);
}
inline bool IsSheetFraction(std::string_view cell, std::string_view row) {
  return HasThreeDecimals(cell) && row.find(StrCat('"', cell, '"')) == std::string_view::npos;
}

inline std::string WithoutFailedCellMarks(std::string_view csv) {
  std::string text(csv);
  std::erase(text, kFailedCellMark);
  return text;
}

}  // namespace trifecta
