#include "storage/import/stray_quotes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/record/weight_column.h"

namespace trifecta {
namespace {

// The lines of a row, read as if quotes had no meaning. Empty ones are not counted.
struct LiteralLines {
  size_t all = 0;
  size_t full = 0;  // with the table's width
  size_t wide = 0;  // with at least that width
  size_t rows = 0;  // with a word or an id, and either a weight or the table's width
  size_t weighted_rows = 0;
};

std::vector<std::string_view> LiteralCells(std::string_view line, char separator) {
  std::vector<std::string_view> cells;
  for (size_t begin = 0; begin <= line.size();) {
    const size_t end = std::min(line.find(separator, begin), line.size());
    cells.push_back(Trim(line.substr(begin, end - begin)));
    begin = end + 1;
  }
  return cells;
}

LiteralLines CountLiteralLines(std::string_view text, const TablePlan& plan) {
  const char separator = plan.shape.separator;
  const size_t width = plan.shape.columns.size();
  const std::string prose = {separator, ' '};
  LiteralLines lines;
  for (const std::string_view line : FilledLines(text)) {
    const std::vector<std::string_view> cells = LiteralCells(line, separator);
    const auto cell = [&cells](std::optional<size_t> index) {
      return index && *index < cells.size() ? cells[*index] : std::string_view();
    };
    ++lines.all;
    lines.full += cells.size() == width ? 1 : 0;
    lines.wide += cells.size() >= width ? 1 : 0;
    const bool is_prose = !HasBareQuotes(separator) && line.find(prose) != std::string_view::npos;
    if (is_prose || cells.size() > width || cell(plan.id ? plan.id : plan.word).empty()) continue;
    const std::string_view weight = cell(plan.weight);
    if (weight.empty() ? cells.size() < width : !IsFigure(weight)) continue;
    ++lines.rows;
    lines.weighted_rows += weight.empty() ? 0 : 1;
  }
  return lines;
}

}  // namespace

Quoting JudgeQuoting(const CsvRow& row, const TablePlan& plan) {
  const char separator = plan.shape.separator;
  const size_t width = plan.shape.columns.size();
  const bool is_bare = HasBareQuotes(separator);
  const bool joins_lines = row.last_line > row.line;
  const bool may_join_cells = is_bare && row.cells.size() < width;
  if (plan.is_workbook || (!joins_lines && !may_join_cells)) return Quoting::kReal;
  const bool hides_separator = std::ranges::any_of(row.cells, [&](std::string_view cell) {
    return cell.find(separator) != std::string_view::npos &&
           (!joins_lines || cell.find('\n') != std::string_view::npos);
  });
  if (!hides_separator) return Quoting::kReal;

  const LiteralLines lines = CountLiteralLines(row.text, plan);
  // Further quotes, all of them valid, come from a program that knows how to quote.
  const auto quotes = static_cast<size_t>(std::ranges::count(row.text, '"'));
  const bool is_deliberate = is_bare ? quotes >= 2 * width : quotes > 2;
  const bool has_rows = lines.rows * 2 > lines.all;
  const bool is_suspect = has_rows && !is_deliberate;
  if (is_suspect && is_bare && lines.full == lines.all) return Quoting::kStray;
  if (!joins_lines) return Quoting::kReal;
  // Two lines often have the right number of commas by accident.
  if (is_suspect && (is_bare || lines.rows > 2 || lines.weighted_rows > 1)) {
    return Quoting::kLikelyStray;
  }
  return is_bare || has_rows || lines.wide * 2 > lines.all ? Quoting::kLikelyReal : Quoting::kReal;
}

}  // namespace trifecta
