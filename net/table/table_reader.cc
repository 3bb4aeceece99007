#include "net/table/table_reader.h"

#include <algorithm>
#include <array>
#include <utility>

#include "net/http_text.h"
#include "net/record/column_names.h"
#include "net/table/failed_cell.h"
#include "net/table/stray_quotes.h"
#include "storage/base/text.h"

namespace trifecta::net {

TableReader::TableReader(ByteSource source, TablePlan plan)
    : plan_(std::move(plan)), csv_(std::move(source), plan_.shape.separator) {
  for (size_t i = 0; plan_.source != nullptr && i < plan_.shape.columns.size(); ++i) {
    const auto is_named = [&](std::string_view name) {
      return !name.empty() && IsSameName(name, plan_.shape.columns[i].name);
    };
    if (std::ranges::any_of(plan_.source->states, is_named)) states_.push_back(i);
    if (is_named(plan_.source->parent)) parent_ = i;
    if (is_named("SKU")) sku_ = i;
    if (is_named("ID")) shop_id_ = i;
  }
  if (plan_.is_workbook) return;
  for (const auto& index : {plan_.word, plan_.weight, plan_.id}) {
    if (index) cells_needed_ = std::max(cells_needed_, *index + 1);
  }
  // A heading or a footer is not a row, even if only the first column is read.
  cells_needed_ = std::max(cells_needed_, std::min<size_t>(plan_.shape.columns.size(), 2));
}

bool TableReader::Next() {
  while (csv_.Next()) {
    ++rows_;
    const bool is_data = row().line >= plan_.shape.first_line;
    if (plan_.is_workbook) sheet_text_ = WithoutFailedCellMarks(row().text);
    problem_ = plan_.is_workbook && is_data ? CheckFailedCells() : ResolveQuotes();
    // An overlong row has been passed on already.
    if (row().overlong || !problem_.ok() || (is_data && !IsSkipped())) return true;
  }
  return false;
}

bool TableReader::IsDraft() {
  if (parent_ && drafts_.contains(Cell(*parent_))) return true;
  const bool is_draft = std::ranges::any_of(states_, [this](size_t i) {
    return std::ranges::count(kDraftStates, LowerCase(Cell(i))) > 0;
  });
  if (is_draft && parent_) {
    if (shop_id_) drafts_.insert(StrCat("id:", Cell(*shop_id_)));
    if (sku_ && !Cell(*sku_).empty()) drafts_.emplace(Cell(*sku_));
  }
  return is_draft;
}

Status TableReader::ResolveQuotes() {
  const Quoting quoting = JudgeQuoting(row(), plan_);
  if (quoting == Quoting::kReal) return Status::Ok();
  if (quoting == Quoting::kLikelyReal) {
    Note("a quoted cell has lines that resemble rows; they are read as one cell, like any others");
    return Status::Ok();
  }
  // The plan was made from the header as it is, so only a row below it can be read again.
  if (quoting == Quoting::kStray && row().line >= plan_.shape.first_line) {
    csv_.RereadFirstLine();
    Note("a quote in this row would join cells or rows; it is read as text, like any others");
    return Status::Ok();
  }
  return InvalidArgument(StrCat("quotes join lines ", row().line, " to ", row().last_line,
                                ", which look like separate rows; remove the stray quotes, or "
                                "quote every cell if this is one row"));
}

Status TableReader::CheckFailedCells() const {
  for (size_t i = 0; i < row().cells.size() && !in_another_table_; ++i) {
    if (!IsFailedCell(Cell(i)) || !plan_.Reads(i)) continue;
    const std::string_view error = Cell(i).substr(1);
    if (error != kUncalculatedCell) {
      return InvalidArgument(
          StrCat(plan_.Label(i), " has the error ", error, "; correct the cell"));
    }
    return InvalidArgument(StrCat(plan_.Label(i),
                                  " is a formula without a stored result; recalculate the workbook "
                                  "in Excel or LibreOffice, and save it"));
  }
  return Status::Ok();
}

bool TableReader::IsSkipped() {
  const CsvRow& row = csv_.row();
  const TableShape& shape = plan_.shape;
  const bool is_blank = row.is_blank();
  const bool is_comment = shape.has_comments && row.text.starts_with('#') &&
                          (row.text.starts_with("# ") || !CheckWidth().ok());
  // A formula that is not read may be filled down beyond the data.
  const bool is_filler = plan_.is_workbook && row.problem.ok() &&
                         std::ranges::all_of(row.cells, [](std::string_view cell) {
                           return cell.empty() || IsFailedCell(cell);
                         });
  const bool follows_gap = std::exchange(follows_gap_, is_blank || is_comment || is_filler);
  if (is_blank) return in_another_table_;
  if (is_filler) return true;
  if (is_comment) {
    Note("this comment is skipped, like any others");
    return true;
  }
  if (RepeatsHeader()) {
    Note("the header is repeated here; the rows below it are loaded too");
    in_another_table_ = false;
    return true;
  }
  if (IsTotal()) {
    Note("this row is a total, and is skipped");
    return true;
  }
  if (follows_gap && BeginsAnotherTable()) {
    Note("a table with other columns begins here, and is skipped");
    in_another_table_ = true;
  }
  return in_another_table_;
}

bool TableReader::RepeatsHeader() const {
  const std::vector<ColumnSample>& columns = plan_.shape.columns;
  // In one column, a word may equal the header.
  if (!plan_.shape.has_header || columns.size() < 2) return false;
  // The cells of a header may be merged over two rows.
  if (plan_.is_workbook && plan_.fields.items && plan_.word &&
      row().line == plan_.shape.first_line) {
    return Cell(*plan_.word) == columns[*plan_.word].name;
  }
  return std::ranges::equal(row().cells, columns, {}, {}, &ColumnSample::name);
}

// "total" may also be a word, so its weight must be the sum. Analytics leaves the word empty, and
// its total includes rows that were not exported.
bool TableReader::IsTotal() const {
  constexpr std::array<std::string_view, 6> kNames = {"total", "totals", "grand total",
                                                      "sum",   "summe",  "gesamt"};
  const auto is_name = [&kNames](std::string_view cell) {
    return std::ranges::any_of(kNames,
                               [cell](auto name) { return EqualsIgnoringCase(cell, name); });
  };
  if (!plan_.word) return false;
  const std::string_view word = Cell(*plan_.word), id = plan_.id ? Cell(*plan_.id) : "";
  if (!word.empty() && !is_name(word)) return false;
  if (plan_.fields.items && !id.empty() && !is_name(id)) return false;
  if (!plan_.weight) {
    // The column that it sums is not read.
    const auto fits = [&](auto cell) { return cell.empty() || is_name(cell) || IsFigure(cell); };
    return plan_.fields.items && plan_.id && (id.empty() || word.empty()) &&
           std::ranges::any_of(row().cells, IsFigure) && std::ranges::all_of(row().cells, fits);
  }
  if (word.empty() && std::ranges::any_of(row().cells, is_name)) return true;
  const Result<uint64_t> weight = WeightColumn(plan_.weights).Parse(Cell(*plan_.weight));
  return weight.ok() && weighted_rows_ > 1 && sum_ > 0 &&
         (word.empty() ? *weight >= sum_ : *weight == sum_);
}

// Analytics exports end with a table of totals by day.
bool TableReader::BeginsAnotherTable() const {
  const auto& cells = row().cells;
  if (!plan_.shape.has_header || !plan_.weight || cells.size() < 2) return false;
  return std::ranges::none_of(cells, IsFigure) &&
         std::any_of(
             cells.begin() + 1, cells.end(),
             [](std::string_view cell) { return MatchWeightName(cell) != NameMatch::kNone; }) &&
         MatchWordName(Cell(plan_.word.value_or(0))) == NameMatch::kNone;
}

Status TableReader::CheckWidth() const {
  const auto& cells = row().cells;
  const size_t width = plan_.shape.columns.size();
  if (cells.size() < cells_needed_) {
    return InvalidArgument(StrCat("the row has only ", cells.size(), " of ", width, " cells"));
  }
  // In a workbook, a stray cell cannot shift the others.
  for (size_t i = width; i < cells.size() && !plan_.is_workbook; ++i) {
    if (cells[i].empty()) continue;
    return InvalidArgument(StrCat("the row has ", cells.size(), " cells instead of ", width,
                                  "; put quotes around a cell that contains the separator"));
  }
  return Status::Ok();
}

std::string_view TableReader::Cell(size_t index) const {
  return index < row().cells.size() ? row().cells[index] : std::string_view();
}

// With the spaces that the reader drops around an unquoted cell.
std::string_view TableReader::UntrimmedCell(size_t index) const {
  const std::string_view cell = Cell(index);
  std::string_view rest = row().text;
  if (rest.ends_with('\r')) rest.remove_suffix(1);
  for (size_t i = 0; i < index; ++i) {
    const auto separators = std::ranges::count(Cell(i), plan_.shape.separator) + 1;
    for (auto left = separators; left > 0; --left)
      rest.remove_prefix(std::min(rest.find(plan_.shape.separator), rest.size() - 1) + 1);
  }
  rest = rest.substr(0, rest.find(plan_.shape.separator));
  return !cell.empty() && Trim(rest) == cell ? rest : cell;
}

Status TableReader::Convert(ItemObject* entry, bool is_item) {
  TRIFECTA_RETURN_IF_ERROR(row().problem);
  TRIFECTA_RETURN_IF_ERROR(problem_);
  TRIFECTA_RETURN_IF_ERROR(CheckWidth());
  if (const auto key = plan_.id ? plan_.id : plan_.word;
      key && Cell(*key).empty() && (plan_.id || plan_.joined.empty())) {
    return {key == plan_.word ? StatusCode::kInvalidWord : StatusCode::kInvalidItem,
            StrCat(plan_.Label(*key), " is empty")};
  }
  Record record{.is_item = is_item};
  if (plan_.word) record.text.content = Cell(*plan_.word);
  for (const auto& [name, index] : plan_.joined) record.joined.push_back({name, Cell(index)});
  if (plan_.id) record.id = {plan_.fields.id, Cell(*plan_.id)};
  if (plan_.weight && !Cell(*plan_.weight).empty()) {
    const Result<uint64_t> weight = plan_.weights.Parse(Trim(Cell(*plan_.weight)));
    if (!weight.ok()) return weight.status();
    record.weight = *weight;
    sum_ += *weight;
    ++weighted_rows_;
    if (const auto note = plan_.weights.TakeNote()) Note(*note);
  }
  for (const ItemMember& member : kItemMembers) {
    for (const auto& [name, index] : plan_.members[member]) {
      const bool is_exact = member == kTagsMember && plan_.fields.IsExact(name);
      record.members[member].push_back({name.empty() ? plan_.shape.columns[index].name : name,
                                        is_exact ? UntrimmedCell(index) : Cell(index), name});
    }
  }
  return ConvertRecord(
      record, plan_.fields, [this](std::string_view note) { Note(note); }, entry);
}

void TableReader::Note(std::string_view sentence) {
  if (on_note && noted_.emplace(sentence).second) on_note(sentence);
}

}  // namespace trifecta::net
