// Whether a file is a table, and which of its columns are read.
#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/format/failed_cell.h"
#include "storage/import/detection.h"
#include "storage/record/column_names.h"

namespace trifecta {
namespace {

std::string NameOfTable(char separator, const std::optional<OpenedSheet>& sheet) {
  if (sheet) {
    return StrCat(
        "sheet '", sheet->name, "' of a workbook",
        sheet->other_sheets > 0 ? StrCat(" with ", sheet->other_sheets + 1, " sheets") : "");
  }
  if (separator == '\t') return "TSV";
  if (separator == ' ') return "columns separated by spaces";
  const bool is_usual = separator == ',' || separator == kNoSeparator;
  return is_usual ? "CSV" : StrCat("CSV separated by '", separator, "'");
}

TableHints HintsOf(const FileSample& sample) {
  const ImportOptions& options = sample.options;
  const RecordRules& given = options.given;
  TableHints hints{.names = given.Names(),
                   .items = given.items,
                   .fears_lines = given.items || options.has_items,
                   .guesses_header = options.history.GuessesHeader(given),
                   .renames = given.renames};
  // UTF-16 is what Excel writes for "Unicode Text".
  if (sample.is_named_table() || sample.text.encoding() == "UTF-16")
    hints.evidence = TableHints::kFileName;
  if (options.format != FileFormat::kAuto || !given.empty() || !given.renames.empty() ||
      options.names_columns || options.are_records)
    hints.evidence = TableHints::kCertain;
  if (options.format == FileFormat::kTsv) hints.separator = '\t';
  if (sample.text.sheet()) hints.separator = ',';
  return hints;
}

// As a field: its name if that is unique, or else its number.
std::string FieldOfColumn(const TableShape& shape, std::optional<size_t> index) {
  return index ? shape.FieldNames()[*index] : "";
}

// Gives the plan its refusal, if the table or the choice has one.
void CheckTable(const FileSample& sample, TablePlan* table, ImportPlan* plan) {
  const ImportOptions& options = sample.options;
  const RecordRules& given = options.given;
  FieldChoice& choice = plan->choice;
  if (choice.is_unfit) return void(plan->Refuse(choice.doubt));
  if (const auto& fields = options.followed; fields && plan->sample) {
    const std::string& key = fields->id.empty() ? fields->word : fields->id;
    if (plan->sample->Find(key) == nullptr)
      return void(plan->Refuse({StrCat("it lacks the collection's id '", key, "'")}));
  }
  // The first sheet may be a cover or a template.
  const bool has_rows = std::ranges::any_of(table->shape.columns, &ColumnSample::filled);
  if (sample.text.has_other_sheets() && !(table->shape.has_header && has_rows) && given.empty() &&
      !choice.is_recalled && !options.are_records) {
    table->problem = {StrCat("it has no ", has_rows ? "header" : "rows"), Finding::kAmbiguity,
                      Finding::kOtherSheets};
    table->is_guess = true;
  }
  if (table->problem.empty()) {
    if (!choice.doubt.empty()) plan->Refuse(choice.doubt);
    return;
  }
  if (plan->sample && given.weight.empty() && !choice.is_recalled &&
      table->problem.topic == Finding::kInvalidWeights) {
    choice.suggested.weight = kNoWeightField;
    return void(plan->Refuse(choice.doubt.empty() ? table->problem : choice.doubt));
  }
  plan->Refuse(table->problem);
  choice.suggested = {};
  // The words may be on another sheet.
  if (!table->is_guess ||
      (sample.text.has_other_sheets() && table->problem.topic != Finding::kOtherSheets))
    return;
  if (given.word.empty()) choice.suggested.word = FieldOfColumn(table->shape, table->word);
  if (given.weight.empty()) choice.suggested.weight = FieldOfColumn(table->shape, table->weight);
  if (table->target)
    choice.suggested.members[kValueMember] = {FieldOfColumn(table->shape, table->target)};
  const auto has_ranks = [](const ColumnSample& one) {
    return one.is_row_number && one.name.empty();
  };
  if (!table->weight && !table->target && !plan->has_items && options.op == ImportOp::kAdd &&
      options.format == FileFormat::kAuto && !options.is_ranked &&
      std::ranges::any_of(table->shape.columns, has_ranks))
    plan->Refuse(Finding::OfOption(table->problem.sentence, "format", "ranked"));
}

// "/old /new;"
bool IsMapLine(std::string_view line) {
  line = Trim(line);
  const size_t gap = line.find_first_of(" \t");
  return gap != std::string_view::npos && line.ends_with(';') && IsLink(Trim(line.substr(gap)));
}

// Whether a figure follows a gap between columns: "lamp, 900", "lamp   900  up", "lamp，900".
bool HasFigureAfterGap(std::string_view line) {
  for (const std::string_view gap : {", ", "  ", "\uff0c"}) {
    for (size_t at = line.find(gap); at != std::string_view::npos; at = line.find(gap, at + 1)) {
      constexpr size_t kLookedAtBytes = 64;
      const std::string_view rest = Trim(line.substr(at + gap.size(), kLookedAtBytes));
      if (IsFigure(rest.substr(0, std::min(rest.find_first_of(" )]"), rest.find(gap)))))
        return true;
    }
  }
  return false;
}

// `pairs`: "lamp:900" and "lamp=900" are rows, and not keys such as "user:123".
bool LooksLikeRow(std::string_view line, bool pairs) {
  line = Trim(line);
  if (IsFigure(line) && line.find(' ') == std::string_view::npos) return false;
  if (HasTightSeparator(line)) return true;
  const size_t first_end = line.find(' '), last_begin = line.find_last_of(pairs ? " :=" : " ");
  return (first_end != std::string_view::npos && IsFigure(line.substr(0, first_end))) ||
         (last_begin != std::string_view::npos && IsFigure(line.substr(last_begin + 1))) ||
         HasFigureAfterGap(line);
}

}  // namespace

std::optional<ImportPlan> DetectColumns(const FileSample& sample) {
  const ImportOptions& options = sample.options;
  const RecordRules& given = options.given;
  const LoadHistory& history = options.history;
  const std::optional<OpenedSheet>& sheet = sample.text.sheet();
  const std::string unmarked = sheet ? WithoutFailedCellMarks(sample.lines) : "";
  const std::string_view text = sheet ? unmarked : sample.lines;
  const TableUse use = options.use();
  if (const auto lines = FilledLines(text, kJudgedValues);
      options.format == FileFormat::kAuto &&
      std::ranges::count_if(lines, IsMapLine) * 2 > std::ssize(lines)) {
    return Refused(OfFilter("a map of redirects, as nginx reads it",
                            R"(jq -Rc 'capture("^\\s*(?<word>[^#\\s]\\S*)\\s+(?<value>\\S+);")')"));
  }
  TableHints hints = HintsOf(sample);
  std::optional<TableShape> shape;
  if (options.recalls_fields()) shape = DetectStoredTable(text, hints, given, history, use);
  const bool chooses = shape || given.items || history.must_fit || options.are_records;
  if (chooses && history.stored && !history.starts_over &&
      (options.are_records || options.followed))
    hints.names = history.stored->Names();
  if (!shape) shape = DetectTable(text, hints);
  if (!shape) return std::nullopt;
  ImportPlan plan{.layout = {Layout::kTable}, .name = NameOfTable(shape->separator, sheet)};
  TablePlan table;
  if (chooses) {
    table = ChooseTable(std::move(*shape), sample, &plan);
  } else {
    RecordRules of_words = given;
    of_words.keeps_records = false;
    if (options.is_ranked) of_words.weight = kNoWeightField;
    table = PlanTable(std::move(*shape), sample.lines, of_words, use, sheet.has_value());
    if (options.is_declared && !table.shape.has_header) {
      table.problem = {
          "no header was found; send UTF-8 text with its line breaks (curl "
          "--data-binary) and a line such as word,weight"};
    }
  }
  table.fields.renames = given.renames;
  plan.has_items = table.fields.makes_items();
  CheckTable(sample, &table, &plan);
  plan.shape = Records{given, std::move(table)};
  return plan;
}

bool HasRowLikeLines(const FileSample& sample) {
  const std::vector<std::string_view> lines = FilledLines(sample.bytes);
  if (lines.empty()) return false;
  const bool is_named = sample.is_named_table();
  const bool pairs = is_named || MatchWordName(lines[0].substr(0, lines[0].find_first_of(":="))) !=
                                     NameMatch::kNone;
  size_t rows = 0;
  for (const std::string_view line : lines) {
    const auto tabs = std::ranges::count(line, '\t');
    if (is_named && tabs > 1) return true;
    rows += tabs == 0 && LooksLikeRow(line, pairs) ? 1 : 0;
  }
  return rows * 2 > lines.size();
}

}  // namespace trifecta
