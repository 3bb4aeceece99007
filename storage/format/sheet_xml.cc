#include "storage/format/sheet_xml.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/utf8.h"
#include "storage/format/csv_reader.h"
#include "storage/format/failed_cell.h"

namespace trifecta {
namespace {

Status InvalidSheet(std::string_view cause) {
  return {StatusCode::kDataDamaged, std::string(cause)};
}

constexpr size_t kCellEscapeBytes = 7;

// The UTF-16 unit of the escape, such as "_x00E9_", with which `text` begins; otherwise -1.
int32_t EscapedUnit(std::string_view text) {
  if (text.size() < kCellEscapeBytes || !text.starts_with("_x")) return -1;
  const char* const end = &text[kCellEscapeBytes - 1];
  uint16_t unit = 0;
  return *end == '_' && std::from_chars(&text[2], end, unit, 16).ptr == end ? unit : -1;
}

// The escape of an unpaired surrogate stays as it is.
std::string WithoutCellEscapes(std::string text) {
  if (text.find("_x") == std::string::npos) return text;
  std::string plain;
  for (std::string_view rest = text; !rest.empty();) {
    int32_t code = EscapedUnit(rest);
    const int32_t low =
        code >> 10 == 0xd800 >> 10 ? EscapedUnit(rest.substr(kCellEscapeBytes)) : -1;
    const bool is_pair = low >> 10 == 0xdc00 >> 10;
    if (is_pair) code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
    if (utf8proc_codepoint_valid(code)) {
      plain += Utf8Of(code);
      rest.remove_prefix(kCellEscapeBytes * (is_pair ? 2 : 1));
    } else {
      plain.push_back(rest.front());
      rest.remove_prefix(1);
    }
  }
  return plain;
}

// The row and the column of a reference such as "B7", from 1; 0 for a part that is missing.
std::pair<size_t, size_t> ParseCellReference(std::string_view text) {
  constexpr size_t kLetters = 26;
  size_t column = 0;
  while (!text.empty() && text[0] >= 'A' && text[0] <= 'Z' && column <= kSheetColumnsMax) {
    column = column * kLetters + static_cast<size_t>(text[0] - 'A' + 1);
    text.remove_prefix(1);
  }
  return {ParseDecimal<size_t>(text).value_or(0), column};
}

// With the 15 digits that a spreadsheet shows: 0.1 is stored as 0.10000000000000001. Long whole
// numbers are codes, so they keep every digit and get no exponent.
std::string ShownNumber(std::string text) {
  constexpr int kShownDigits = 15;
  constexpr double kLongMin = 1e15, kLongEnd = 1e21;
  const std::optional<double> number = ParseDecimal<double>(text);
  if (!number || ParseDecimal<int64_t>(text)) return text;
  std::array<char, 32> digits{};
  char *const first = digits.data(), *const last = first + digits.size();
  if (*number >= kLongMin && *number < kLongEnd) {
    text.assign(first, std::to_chars(first, last, *number, std::chars_format::scientific).ptr);
    const size_t mark = text.find("e+"), exponent = *ParseDecimal<size_t>(text.substr(mark + 2));
    std::erase(text.erase(mark), '.');
    text.resize(exponent + 1, '0');
    return text;
  }
  return {first, std::to_chars(first, last, *number, std::chars_format::general, kShownDigits).ptr};
}

std::string AsCsvCell(std::string text, bool is_number) {
  if (text.find_first_of(",\"\r\n") == std::string::npos &&
      (is_number || !HasThreeDecimals(Trim(text))))
    return text;
  std::string cell = "\"";
  for (const char c : text) cell.append(c == '"' ? 2 : 1, c);
  return cell + '"';
}

}  // namespace

void CellTextParser::Start(std::string_view element) {
  in_reading_ |= element == "rPh";
  in_text_ = !in_reading_ && (element == "t" || element == "v");
}

void CellTextParser::End(std::string_view element) {
  in_reading_ &= element != "rPh";
  in_text_ = false;
}

void CellTextParser::Text(std::string_view text) {
  if (!in_text_) return;
  if (text_.size() + text.size() > kCellBytesMax) {
    return Fail(InvalidSheet("a cell is longer than 128 KiB; shorten it"));
  }
  text_.append(text);
}

std::string CellTextParser::TakeText() { return WithoutCellEscapes(std::exchange(text_, {})); }

std::optional<std::string_view> SharedStrings::Find(size_t index) const {
  if (index >= ends_.size()) return std::nullopt;
  const size_t begin = index == 0 ? 0 : ends_[index - 1];
  return std::string_view(bytes_).substr(begin, ends_[index] - begin);
}

void SharedStrings::End(std::string_view element) {
  CellTextParser::End(element);
  if (element != "si") return;
  bytes_ += TakeText();
  ends_.push_back(bytes_.size());
}

size_t MergedCells::LastRow(size_t row, size_t column) const {
  const auto found = last_rows_.find({row, column});
  return found == last_rows_.end() ? 0 : found->second;
}

void MergedCells::Start(std::string_view element) {
  constexpr size_t kRangesMax = 500'000;
  if (element != "mergeCell") return;
  const std::string_view range = Attribute("ref");
  const auto first = ParseCellReference(range.substr(0, range.find(':')));
  const size_t last_row = ParseCellReference(range.substr(range.find(':') + 1)).first;
  if (last_row > first.first) last_rows_[first] = last_row;
  if (last_rows_.size() > kRangesMax)
    Fail(InvalidSheet("the sheet has more than 500,000 merged cells; unmerge them"));
}

void SheetParser::Start(std::string_view element) {
  CellTextParser::Start(element);
  has_formula_ |= element == "f";
  has_value_ |= element == "v" || element == "is";
  if (element == "c") StartCell();
  if (element == "row") StartRow();
  if (element == "col") StartColumns();
}

void SheetParser::StartColumns() {
  const size_t first = ParseDecimal<size_t>(Attribute("min")).value_or(0);
  const bool is_hidden =
      Attribute("hidden") == "1" || Attribute("hidden") == "true" || Attribute("width") == "0";
  if (!is_hidden || first == 0 || first > kSheetColumnsMax) return;
  const size_t last =
      std::min(ParseDecimal<size_t>(Attribute("max")).value_or(first), kSheetColumnsMax);
  hidden_[first] = std::max(hidden_[first], last);
}

std::vector<bool> SheetParser::HiddenColumns() const {
  std::vector<bool> columns;
  for (const auto& [first, last] : hidden_) {
    columns.resize(std::max(columns.size(), first - 1), false);
    columns.resize(std::max(columns.size(), last), true);
  }
  return columns;
}

void SheetParser::End(std::string_view element) {
  CellTextParser::End(element);
  if (element == "c") EndCell();
  if (element != "row") return;
  if (written_ > 0) AppendMergedCells(kSheetColumnsMax + 1);
  // Rows of equal width are what tells a table from its title.
  if (!row_.empty() && cells_ < widest_) row_.append(widest_ - cells_, ',');
  StrAppend(&csv_, row_, '\n');
}

void SheetParser::StartRow() {
  const size_t number = ParseDecimal<size_t>(Attribute("r")).value_or(row_number_ + 1);
  if (number > kSheetRowsMax) {
    return Fail(InvalidSheet("the sheet has more than 1,048,576 rows; save it as CSV"));
  }
  if (number <= row_number_) return Fail(InvalidSheet("the sheet's rows are out of order"));
  csv_.append(number - row_number_ - 1, '\n');
  row_number_ = number;
  row_.clear();
  column_ = written_ = 0;
  cells_ = 1;
  std::erase_if(merged_, [number](const auto& cell) { return cell.second.last_row < number; });
  size_t bytes = 0;
  for (const auto& [column, cell] : merged_) bytes += cell.text.size();
  if (bytes > kCellBytesMax) {
    Fail(InvalidSheet(StrCat("the merged cells of row ", number, " exceed 128 KiB; shorten them")));
  }
}

void SheetParser::StartCell() {
  size_t column = ParseCellReference(Attribute("r")).second;
  if (column == 0) column = column_ + 1;
  if (column <= column_ || column > kSheetColumnsMax) {
    return Fail(InvalidSheet(StrCat("row ", row_number_, " has a cell in an invalid column")));
  }
  column_ = column;
  style_ = ParseDecimal<size_t>(Attribute("s")).value_or(0);
  type_ = Attribute("t");
  has_formula_ = has_value_ = false;
  TakeText();
}

// Libraries do not calculate: openpyxl writes an empty number, and XlsxWriter writes 0.
bool SheetParser::LacksResult(std::string_view text) const {
  if (!has_formula_) return false;
  if (type_ == "str" || type_ == "inlineStr") return !has_value_;
  return text.empty() || (options_.is_stale && text == "0" && (type_.empty() || type_ == "n"));
}

void SheetParser::EndCell() {
  std::string text = TakeText();
  const bool lacks_result = LacksResult(text);
  if ((text.empty() && !lacks_result) || column_ <= written_ || merged_.contains(column_)) return;
  if (lacks_result || type_ == "e") {
    if (lacks_result) text = kUncalculatedCell;
    text.insert(0, 1, kFailedCellMark);
  } else if (type_ == "s") {
    const auto shared = strings_.Find(ParseDecimal<size_t>(text).value_or(SIZE_MAX));
    if (!shared) return Fail(InvalidSheet(StrCat("row ", row_number_, " lacks a shared string")));
    text = *shared;
  } else if (type_ == "b") {
    text = text == "0" || EqualsIgnoringCase(text, "false") ? "FALSE" : "TRUE";
  } else if (type_.empty() || type_ == "n") {
    text = ShownNumber(std::move(text));
    if (options_.formats != nullptr) text = options_.formats->Show(style_, text).value_or(text);
  }
  text = AsCsvCell(std::move(text), type_.empty() || type_ == "n");
  AppendMergedCells(column_);
  AppendCell(column_, text);
  const size_t last_row =
      options_.merged != nullptr ? options_.merged->LastRow(row_number_, column_) : 0;
  if (last_row > 0) merged_[column_] = {last_row, std::move(text)};
}

void SheetParser::AppendMergedCells(size_t end_column) {
  for (auto cell = merged_.upper_bound(written_); cell != merged_.end() && cell->first < end_column;
       ++cell) {
    AppendCell(cell->first, cell->second.text);
  }
}

void SheetParser::AppendCell(size_t column, std::string_view text) {
  // A stray cell far to the right must not widen all later rows.
  constexpr size_t kGapMax = 256;
  if (column <= widest_ + kGapMax) widest_ = std::max(widest_, column);
  row_.append(column - cells_, ',');
  cells_ = written_ = column;
  row_.append(text);
  if (row_.size() > kRowBytesMax) {
    Fail(InvalidSheet(StrCat("row ", row_number_, " is longer than 1 MiB; shorten it")));
  }
}

}  // namespace trifecta
