#include "storage/import/table_reader.h"

#include <algorithm>
#include <span>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/failed_cell.h"
#include "storage/import/stray_quotes.h"
#include "storage/record/column_names.h"
#include "storage/record/derive.h"

namespace trifecta {
namespace {

// How many cells of a short row are in their own columns. A figure in a column of figures is, if
// the columns that it could have come from have hardly any. So then are all cells before it.
size_t CellsInPlace(std::span<const std::string_view> cells,
                    std::span<const ColumnSample> columns) {
  constexpr size_t kTextsPerFigure = 10;
  const auto lacks_figures = [](const ColumnSample& one) {
    return kTextsPerFigure * one.figures <= one.filled;
  };
  for (size_t count = cells.size(); count > 0; --count) {
    if (IsFigure(cells[count - 1]) && columns[count - 1].has_figures() &&
        std::ranges::all_of(columns.subspan(count, columns.size() - cells.size()), lacks_figures))
      return count;
  }
  return 0;
}

VariantCells VariantCellsOf(const TablePlan& plan) {
  std::vector<size_t> read, others;
  for (size_t i = 0; plan.has_variants && i < plan.shape.columns.size(); ++i) {
    bool is_read = false, is_exact = false;
    for (const ItemMember& member : kItemMembers) {
      for (const auto& [name, index] : plan.members[member]) {
        is_read |= index == i && ReadsVariants(member);
        is_exact |= index == i && member == kTagsMember && plan.fields.IsExact(name);
      }
    }
    if (!is_exact && !AnyCovers(plan.fields.discarded_paths(), plan.shape.columns[i].name))
      (is_read ? read : others).push_back(i);
  }
  const size_t read_count = read.size();
  read.insert(read.end(), others.begin(), others.end());
  return {std::move(read), read_count};
}

}  // namespace

bool NamesTotal(std::string_view word) {
  constexpr std::string_view kNames[] = {"total", "totals", "grand total",
                                         "sum",   "summe",  "gesamt"};
  return std::ranges::any_of(kNames, [word](auto name) { return EqualsIgnoringCase(word, name); });
}

TableReader::TableReader(ByteSource source, TablePlan plan)
    : plan_(std::move(plan)),
      csv_(std::move(source), plan_.shape.separator),
      variants_(VariantCellsOf(plan_)) {
  if (!plan_.fields.items) plan_.fields.leniency = Leniency::kNone;
  for (const std::string& field : plan_.shape.FieldNames()) {
    keys_.push_back(JsonWriter().String(field).Take() + ':');
    if (plan_.has_variants) variant_names_.push_back(StrCat(field, kVariantsSuffix));
  }
  is_exact_.resize(keys_.size());
  for (const auto& [name, index] : plan_.members[kTagsMember])
    is_exact_[index] = is_exact_[index] || plan_.fields.IsExact(name);
  if (plan_.is_workbook) return;
  for (const auto& index : {plan_.word, plan_.weight, plan_.id}) {
    if (index) cells_needed_ = std::max(cells_needed_, *index + 1);
  }
  // A heading or a footer is not a row, even if only the first column is read.
  cells_needed_ = std::max(cells_needed_, std::min<size_t>(plan_.shape.columns.size(), 2));
}

bool TableReader::Next() {
  product_.reset();
  variants_.Clear();
  if (!std::exchange(is_ahead_, false)) {
    if (!Advance()) return false;
    is_product_cut_ = is_product_cut_ && IsVariant();
    if (is_product_cut_) {
      problem_ = {StatusCode::kInvalidItem,
                  "it follows a rejected variant of its product; correct that row, and load the "
                  "product again"};
    }
  }
  if (plan_.has_variants && CheckRow().ok() && !Cell(*plan_.word).empty()) GatherVariants();
  return true;
}

void TableReader::GatherVariants() {
  constexpr size_t kProductBytesMax = size_t{256} << 10, kRecordSlackBytes = 2048;
  held_.Assign(row());
  Product product{std::string(text()), line(), last_line()};
  while ((is_ahead_ = Advance()) && IsVariant() &&
         product.text.size() + text().size() < kProductBytesMax) {
    problem_ = CheckSameExactTags();
    is_product_cut_ = !problem_.ok();
    if (is_product_cut_) break;
    variants_.Add(held_.row(), row());
    StrAppend(&product.text, '\n', text());
    product.last_line = last_line();
  }
  product_ = std::move(product);
  if (variants() == 0) return;
  size_t bytes = kRecordSlackBytes;
  for (size_t i = 0; i < keys_.size(); ++i) {
    if (!AnyCovers(plan_.fields.discarded_paths(), plan_.shape.columns[i].name))
      bytes += keys_[i].size() + Cell(i).size() + 3;
  }
  // An item can do without its record, unless that is its value.
  const size_t most = kItemValueBytesMax, room = most - std::min(bytes, most),
               read_room = plan_.fields.whole_record ? room : std::max(room, most / 2);
  on_note({"the rows of this product's variants are gathered into its item, like any others"});
  if (!variants_.Fit(room, read_room, keys_)) {
    on_note(
        {"this product has no room for some cells of its variants; they are skipped, like any "
         "others",
         Finding::kLoss});
  }
}

// Shops export a product's variants and images this way.
bool TableReader::IsVariant() const {
  if (row().overlong || row().is_blank() || !CheckRow().ok() || !CheckShortItemRow().ok() ||
      !Cell(*plan_.word).empty() ||
      std::ranges::any_of(plan_.joined, [this](auto& one) { return !Cell(one.index).empty(); }))
    return false;
  if (plan_.source != nullptr && plan_.source->has_bare_variants) return true;
  const auto is_same = [this](size_t index) {
    return index < row().cells.size() && index < held_.row().cells.size() &&
           row().cells[index] == held_.row().cells[index];
  };
  return is_same(*plan_.id) && std::ranges::all_of(plan_.id_parts, is_same, &NamedColumn::index);
}

// The cells of one tenant must not join the item of another.
Status TableReader::CheckSameExactTags() const {
  const std::span<const std::string_view> own = row().cells, of_product = held_.row().cells;
  for (size_t i = 0; i < std::min(own.size(), is_exact_.size()); ++i) {
    if (!is_exact_[i] || own[i].empty() || (i < of_product.size() && own[i] == of_product[i]))
      continue;
    return {StatusCode::kInvalidItem,
            StrCat("it is a variant of the product above, but has another ", plan_.Label(i),
                   ", which is an exact tag; give it an id and a text of its own")};
  }
  return Status::Ok();
}

void TableReader::AddVariantFields(Record* record) const {
  for (const ItemMember& member : kItemMembers) {
    const bool is_record = member == kValueMember && plan_.fields.whole_record;
    if (!is_record && !ReadsVariants(member)) continue;
    for (const auto& [name, index] : plan_.members[member]) {
      const std::string_view list = variants_.ListOf(index);
      if (list.empty()) continue;
      record->members[member].push_back({.name = is_record      ? variant_names_[index]
                                                 : name.empty() ? plan_.shape.columns[index].name
                                                                : name,
                                         .content = list,
                                         .tag_name = name,
                                         .is_json = true});
    }
  }
}

bool TableReader::Advance() {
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

Status TableReader::ResolveQuotes() {
  const Quoting quoting = JudgeQuoting(row(), plan_);
  if (quoting == Quoting::kReal) return Status::Ok();
  if (quoting == Quoting::kLikelyReal) {
    on_note(
        {"a quoted cell has lines that resemble rows; they are read as one cell, like any others"});
    return Status::Ok();
  }
  // The plan was made from the header as it is, so only a row below it can be read again.
  if (quoting == Quoting::kStray && row().line >= plan_.shape.first_line) {
    csv_.RereadFirstLine();
    on_note({"a quote in this row would join cells or rows; it is read as text, like any others"});
    return Status::Ok();
  }
  return InvalidArgument(StrCat("quotes join lines ", row().line, " to ", row().last_line,
                                ", which look like separate rows; remove the stray quotes, or "
                                "quote every cell if this is one row"));
}

// With leniency, the part that reads such a cell decides.
Status TableReader::CheckFailedCells() const {
  for (size_t i = 0; i < row().cells.size() && !in_another_table_; ++i) {
    if (!IsFailedCell(Cell(i)) || !plan_.Reads(i)) continue;
    if (plan_.fields.leniency == Leniency::kNone || i == plan_.id || i == plan_.word)
      return CheckCell(i);
  }
  return Status::Ok();
}

Status TableReader::CheckCell(size_t index) const {
  if (!plan_.is_workbook || !IsFailedCell(Cell(index))) return Status::Ok();
  const std::string_view error = Cell(index).substr(1);
  if (error != kUncalculatedCell) {
    return InvalidArgument(
        StrCat(plan_.Label(index), " has the error ", error, "; correct the cell"));
  }
  return InvalidArgument(StrCat(plan_.Label(index),
                                " is a formula without a stored result; recalculate the workbook "
                                "in Excel or LibreOffice, and save it"));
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
    on_note({"this comment is skipped, like any others"});
    return true;
  }
  if (RepeatsHeader()) {
    on_note({"the header is repeated here; the rows below it are loaded too"});
    in_another_table_ = false;
    return true;
  }
  if (IsTotal()) {
    on_note({"this row is a total, and is skipped"});
    return true;
  }
  if (follows_gap && BeginsAnotherTable()) {
    on_note({"a table with other columns begins here, and is skipped"});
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
  const auto renamed = [this](std::string_view cell) {
    return Renamed(plan_.fields.renames, cell);
  };
  return std::ranges::equal(row().cells, columns, {}, renamed, &ColumnSample::name);
}

// "total" may also be a word, so its weight must be the sum. Analytics leaves the word empty, and
// its total includes rows that were not exported.
bool TableReader::IsTotal() const {
  if (!plan_.word) return false;
  const std::string_view word = Cell(*plan_.word), id = plan_.id ? Cell(*plan_.id) : "";
  // Reports of advertisements have several, which also count rows that they omit.
  if (word.starts_with("Total: ") && plan_.weight && !plan_.fields.items) return true;
  if (!word.empty() && !NamesTotal(word)) return false;
  if (plan_.fields.items && !id.empty() && !NamesTotal(id)) return false;
  if (!plan_.weight) {
    // The column that it sums is not read.
    const auto fits = [&](auto cell) { return cell.empty() || NamesTotal(cell) || IsFigure(cell); };
    return plan_.fields.items && plan_.id && (id.empty() || word.empty()) &&
           std::ranges::any_of(row().cells, IsFigure) && std::ranges::all_of(row().cells, fits);
  }
  if (word.empty() && std::ranges::any_of(row().cells, NamesTotal)) return true;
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
  const std::string_view cell = index < row().cells.size() ? row().cells[index] : "";
  return plan_.has_whole_ids && index == plan_.id ? WithoutZeroFraction(cell) : cell;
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

// Nothing tells which cell is missing, so each one may stand in the column before its own.
Status TableReader::CheckShortItemRow() const {
  const Fields& fields = plan_.fields;
  const size_t cells = row().cells.size(), width = std::min(plan_.shape.full_width, keys_.size());
  if (plan_.is_workbook || cells >= width) return Status::Ok();
  const std::string has = StrCat("the row has only ", cells, " of ", width, " cells");
  // A program may omit the last cells if they are empty, which they then are in other rows too.
  const std::vector<ColumnSample>& columns = plan_.shape.columns;
  const size_t rows = std::ranges::max_element(columns, {}, &ColumnSample::filled)->filled;
  const bool may_be_trimmed = std::all_of(
      columns.begin() + std::ssize(row().cells), columns.begin() + static_cast<ptrdiff_t>(width),
      [rows](const ColumnSample& one) { return one.filled + 2 < rows || one.filled == 0; });
  if (row().unterminated && !may_be_trimmed)
    return InvalidArgument(has + ", and ends the input; check that the file is complete");
  const auto is_shown = [&](size_t i) {
    return plan_.Reads(i) && !AnyCovers(fields.hidden, columns[i].name);
  };
  for (size_t shown = CellsInPlace(row().cells, std::span(columns).first(width)); shown < cells;
       ++shown) {
    const std::string_view cell = Cell(shown);
    const bool is_odd = IsFigure(cell) ? columns[shown].has_text() : columns[shown].has_figures();
    if (cell.empty() || !is_shown(shown) || (may_be_trimmed && !is_odd)) continue;
    for (size_t i = shown + 1; i <= shown + width - cells; ++i) {
      if (is_shown(i)) continue;
      return InvalidArgument(StrCat(has, ", so ", plan_.Label(shown), " may hold the private ",
                                    plan_.Label(i), "; add a separator for each empty cell"));
    }
  }
  return Status::Ok();
}

Status TableReader::CheckRow() const {
  TRIFECTA_RETURN_IF_ERROR(row().problem);
  if (!product_) TRIFECTA_RETURN_IF_ERROR(problem_);
  return CheckWidth();
}

Status TableReader::ReadWeight(Record* record) {
  TRIFECTA_RETURN_IF_ERROR(CheckCell(*plan_.weight));
  const std::string_view cell = Trim(Cell(*plan_.weight));
  if (plan_.fields.items && IsWeightPlaceholder(cell)) return Status::Ok();
  const Result<uint64_t> weight = plan_.weights.Parse(cell);
  if (!weight.ok()) return weight.status();
  record->weight = *weight;
  sum_ += *weight;
  ++weighted_rows_;
  if (const auto note = plan_.weights.TakeNote()) on_note({std::string(*note)});
  return Status::Ok();
}

RecordField TableReader::FieldAt(const NamedColumn& column) const {
  return {column.name.empty() ? plan_.shape.columns[column.index].name : column.name,
          Cell(column.index),
          column.name,
          {},
          CheckCell(column.index),
          IsFraction(column.index)};
}

// The record has such a cell as a JSON number, to which no style applies.
bool TableReader::IsFraction(size_t index) const {
  return plan_.is_workbook && IsSheetFraction(Cell(index), row().text) && index != plan_.id &&
         index != plan_.weight && !is_exact_[index] &&
         std::ranges::count(plan_.id_parts, index, &NamedColumn::index) == 0;
}

// The id, the text and the weight.
Status TableReader::ReadNames(bool is_item, Record* record) {
  TRIFECTA_RETURN_IF_ERROR(CheckRow());
  if (is_item && plan_.checks_short_rows) TRIFECTA_RETURN_IF_ERROR(CheckShortItemRow());
  if (const auto key = plan_.id ? plan_.id : plan_.word;
      key && Cell(*key).empty() && (plan_.id ? plan_.id_parts : plan_.joined).empty()) {
    return {key == plan_.word ? StatusCode::kInvalidWord : StatusCode::kInvalidItem,
            StrCat(plan_.Label(*key), " is empty")};
  }
  record->is_item = is_item;
  record->leniency = plan_.fields.leniency;
  if (plan_.word) record->text.content = Cell(*plan_.word);
  for (const NamedColumn& column : plan_.joined) record->joined.push_back(FieldAt(column));
  if (plan_.id) record->id = {plan_.fields.id, Cell(*plan_.id)};
  for (const NamedColumn& column : plan_.id_parts) record->id_parts.push_back(FieldAt(column));
  if (plan_.weight && !Cell(*plan_.weight).empty()) record->weight_problem = ReadWeight(record);
  return Status::Ok();
}

bool TableReader::Name(ItemObject* entry, std::string* record) {
  // A record lacks invalid cells, and what its column has told of the marks in a weight.
  if (!plan_.word || Cell(*plan_.word).empty() || text().size() > kNamedRecordBytesMax / 2 ||
      variants() > 0 || !IsValidUtf8(row().text) ||
      (plan_.weight && !Cell(*plan_.weight).empty() && !IsDigits(Cell(*plan_.weight))))
    return false;
  Record names;
  if (!ReadNames(true, &names).ok() || !ConvertRecord(names, plan_.fields, on_note, entry).ok())
    return false;
  entry->faults.clear();  // the node reports them
  *record = RowJson();
  if (record->size() > kNamedRecordBytesMax) record->clear();
  return !record->empty();
}

Status TableReader::Convert(ItemObject* entry, bool is_item) {
  const RecordRules& fields = plan_.fields;
  Record record;
  TRIFECTA_RETURN_IF_ERROR(ReadNames(is_item, &record));
  for (const ItemMember& member : kItemMembers) {
    for (const NamedColumn& column : plan_.members[member]) {
      RecordField& field = record.members[member].emplace_back(FieldAt(column));
      if (member == kTagsMember
              ? fields.IsExact(column.name)
              : member == kValueMember && fields.whole_record && is_exact_[column.index])
        field.content = UntrimmedCell(column.index);
    }
  }
  if (variants() > 0) AddVariantFields(&record);
  TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record, fields, on_note, entry));
  if (is_item && !fields.patches &&
      (fields.has_records() || fields.reads_any_member() || !entry->unfitted_details.empty()))
    KeepRow(entry);
  return Status::Ok();
}

void TableReader::KeepRow(ItemObject* entry) const {
  const RecordRules& fields = plan_.fields;
  const std::optional<uint64_t> weight = entry->weight;
  // A row alone may not tell what its column has told of the weight's marks.
  if (weight && !ParseDecimal<uint64_t>(Cell(*plan_.weight))) {
    const auto alone =
        WeightColumn::ParseAlone(Trim(Cell(*plan_.weight)), fields.decimal, fields.WeightScale());
    entry->weight = alone.ok() ? *alone : 0;
  }
  KeepRecord({fields.whole_record ? std::string(entry->item.value) : RowJson(), true}, fields,
             on_note, entry);
  if (fields.order.empty() && std::exchange(entry->weight, weight) != weight)
    NoteGivenWeight(*weight, &entry->item);
}

std::string TableReader::RowJson() const {
  std::string json;
  json.reserve(2 * row().text.size());
  for (size_t i = 0; i < std::min(keys_.size(), row().cells.size()); ++i) {
    const std::string_view cell = is_exact_[i] ? UntrimmedCell(i) : Cell(i);
    if (cell.empty() || !IsValidUtf8(cell)) continue;
    json.append(",").append(keys_[i]);
    IsFraction(i) ? StrAppend(&json, cell) : AppendJsonString(&json, cell);
  }
  for (size_t i = 0; variants() > 0 && i < keys_.size(); ++i) {
    if (variants_.ListOf(i).empty()) continue;
    AppendJsonString(&json.append(","), variant_names_[i]);
    StrAppend(&json, ':', variants_.ListOf(i));
  }
  return std::move(json.replace(0, 1, "{")) + '}';
}

Result<std::string> TableReader::ToRecord() const {
  TRIFECTA_RETURN_IF_ERROR(CheckRow());
  for (size_t i = 0; i < std::min(keys_.size(), row().cells.size()); ++i) {
    if (IsFailedCell(Cell(i)) || IsValidUtf8(Cell(i))) continue;
    return Status(StatusCode::kInvalidItem, StrCat(plan_.Label(i), " is not valid UTF-8"));
  }
  return RowJson();
}

}  // namespace trifecta
