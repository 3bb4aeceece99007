// A workbook's cell that has no value: an error such as #N/A, or a formula without a result. In the
// CSV that a sheet is converted to, a mark before its text tells it from a string.
#pragma once

#include <string>
#include <string_view>

namespace trifecta {

// A sheet's text is UTF-8, which never has this byte.
inline constexpr char kFailedCellMark = '\xfd';
// The text of a formula without a result.
inline constexpr std::string_view kUncalculatedCell = "#UNCALCULATED";

inline bool IsFailedCell(std::string_view cell) { return cell.starts_with(kFailedCellMark); }

inline std::string WithoutFailedCellMarks(std::string_view csv) {
  std::string text(csv);
  std::erase(text, kFailedCellMark);
  return text;
}

}  // namespace trifecta
