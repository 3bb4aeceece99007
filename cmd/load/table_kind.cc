#include "cmd/load/table_kind.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cmd/cli/output.h"
#include "cmd/load/field_notes.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/format/csv_reader.h"
#include "storage/format/failed_cell.h"
#include "storage/import/table_choice.h"
#include "storage/record/column_names.h"

namespace trifecta::cmd {
namespace {

bool HasSuffix(std::string_view name, std::string_view suffix) {
  return LowerCase(name).ends_with(suffix);
}

std::string NameOfTable(const TablePlan& plan, const TextOrigin& origin) {
  if (origin.sheet) return *origin.sheet;
  const char separator = plan.shape.separator;
  if (separator == '\t') return "TSV";
  if (separator == ' ') return "columns separated by spaces";
  const bool is_usual = separator == ',' || separator == kNoSeparator;
  return is_usual ? "CSV" : StrCat("CSV separated by '", separator, "'");
}

Fields LabelsOf(const TablePlan& plan) {
  const auto one = [&plan](std::optional<size_t> index) { return index ? plan.Label(*index) : ""; };
  Fields labels{one(plan.word), one(plan.weight), one(plan.id)};
  for (const ItemMember& member : kItemMembers) {
    for (const auto& column : plan.members[member])
      labels.members[member].push_back(one(column.index));
  }
  for (const auto& column : plan.joined) labels.joined.push_back(one(column.index));
  for (const auto& column : plan.id_parts) labels.id_parts.push_back(one(column.index));
  labels.whole_record = plan.fields.whole_record;
  return labels;
}

std::string DescribeHeader(const TableShape& shape) {
  std::string text = shape.has_header ? "" : "; no header";
  if (shape.lines_above > 0) {
    StrAppend(&text, "; skipped ", Thousands(shape.lines_above),
              shape.lines_above == 1 ? " line" : " lines", " above the ",
              shape.has_header ? "header" : "table");
  }
  return text;
}

std::string DescribeSkipped(const TablePlan& plan) {
  constexpr size_t kNamedMax = 30;
  const TableShape& shape = plan.shape;
  std::string text = DescribeHeader(shape);
  std::vector<std::string> unused, discarded;
  for (const size_t index : plan.Unused()) {
    const bool stays = !AnyCovers(plan.fields.discarded_paths(), shape.columns[index].name);
    (stays ? unused : discarded).push_back(plan.Label(index));
  }
  if (!unused.empty())
    StrAppend(&text, "; ", FateOfUnread(plan.fields), ": ", ListAtMost(unused, kNamedMax));
  if (!discarded.empty()) StrAppend(&text, "; discarded: ", ListAtMost(discarded, kNamedMax));
  return text;
}

// A column as the argument of a flag: its name, if that is unique and harmless to print.
std::string ColumnArgument(const TableShape& shape, size_t index) {
  const std::string& name = shape.columns[index].name;
  const bool is_usable = !name.empty() && !name.starts_with('-') && Escaped(name) == name &&
                         std::ranges::count(shape.columns, name, &ColumnSample::name) == 1;
  return is_usable ? ShellWord(name) : StrCat(index + 1);
}

ListKind RefuseTable(const TablePlan& plan, const std::string& name, const RecordRules& fields) {
  ListKind kind = NotAList(StrCat(Escaped(name), ", but ", PrintedFinding(plan.problem)), "",
                           Escaped(StrCat("The columns are: ", plan.ListColumns(), ".")));
  kind.is_table = true;
  if (plan.is_guess) {
    if (fields.word.empty() && plan.word) {
      kind.flags = StrCat(" --field ", ColumnArgument(plan.shape, *plan.word));
    }
    if (fields.weight.empty() && plan.weight) {
      StrAppend(&kind.flags, " --weight-field ", ColumnArgument(plan.shape, *plan.weight));
    }
    kind.advice += "\n--field and --weight-field take a column's name or number.";
    if (!plan.shape.has_header) kind.advice += " If the first row is a header, use its names.";
  } else if (plan.weight && plan.word && plan.problem.kind == Finding::kInvalidWeights) {
    kind.advice += StrCat(
        "\nName another column with --weight-field, or load no weights with "
        "--weight-field ",
        kNoWeightField, ".");
  }
  return kind;
}

// Whether a figure follows a gap between columns: "lamp, 900", "lamp   900  up", "lamp，900".
bool HasFigureAfterGap(std::string_view line) {
  for (const std::string_view gap : {", ", "  ", "\uff0c"}) {
    for (size_t at = line.find(gap); at != std::string_view::npos; at = line.find(gap, at + 1)) {
      constexpr size_t kLookedAtBytes = 64;
      const std::string_view rest = Trim(line.substr(at + gap.size(), kLookedAtBytes));
      if (IsFigure(rest.substr(0, std::min(rest.find_first_of(" )]"), rest.find(gap))))) {
        return true;
      }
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

bool IsNamedTable(std::string_view file_name) {
  return HasSuffix(file_name, ".csv") || HasSuffix(file_name, ".tsv");
}

std::optional<ListKind> RecogniseTable(std::string_view lines, std::string_view file_name,
                                       const LoadOptions& options, const TextOrigin& origin) {
  const RecordRules& fields = options.fields;
  TableHints hints{.names = fields.Names(), .items = fields.items, .renames = fields.renames};
  hints.fears_lines =
      fields.items || (options.target.collection && options.target.collection->has_items());
  hints.guesses_header = options.target.history.GuessesHeader(fields);
  // UTF-16 is what Excel writes for "Unicode Text".
  if (IsNamedTable(file_name) || origin.encoding == "UTF-16") {
    hints.evidence = TableHints::kFileName;
  }
  if (options.format != LoadFormat::kAuto || !fields.empty() || !fields.renames.empty() ||
      options.has_known_flags) {
    hints.evidence = TableHints::kCertain;
  }
  if (options.format == LoadFormat::kTsv) hints.separator = '\t';
  if (origin.sheet) hints.separator = ',';
  const std::string unmarked = origin.sheet ? WithoutFailedCellMarks(lines) : "";
  const std::string_view text = origin.sheet ? unmarked : lines;
  const TableUse use = options.use();
  const LoadHistory& history = options.target.history;
  std::optional<TableShape> shape;
  if (options.recalls_fields()) shape = DetectStoredTable(text, hints, fields, history, use);
  const bool chooses = shape || fields.items || history.must_fit;
  if (!shape) shape = DetectTable(text, hints);
  if (!shape) return std::nullopt;
  FieldChoice choice{fields};
  TablePlan plan;
  std::optional<RecordSample> sample;
  if (chooses) {
    ChosenTable chosen = ChooseTable(
        std::move(*shape), {lines, origin.reread ? origin.reread() : nullptr, origin.opened},
        fields, history, use);
    choice = std::move(chosen.choice);
    plan = std::move(chosen.plan);
    sample = std::move(chosen.sample);
  } else {
    RecordRules of_words = fields;
    of_words.keeps_records = false;
    plan = PlanTable(std::move(*shape), lines, of_words, use, origin.sheet.has_value());
  }
  const std::string name = NameOfTable(plan, origin);
  if (choice.is_unfit)
    return RefuseUnfitInput(name, choice, Escaped("The columns are: " + plan.ListColumns()) + ".");
  // The first sheet may be a cover or a template.
  const bool has_rows = std::ranges::any_of(plan.shape.columns, &ColumnSample::filled);
  if (origin.has_other_sheets && !(plan.shape.has_header && has_rows) && fields.empty() &&
      !choice.is_recalled) {
    plan.problem = {StrCat("it has no ", has_rows ? "header" : "rows",
                           "; if the table is on another sheet, name it with --sheet")};
    plan.is_guess = true;
  }
  if (chooses && fields.weight.empty() && plan.problem.kind == Finding::kInvalidWeights &&
      !choice.is_recalled) {
    choice.suggested.weight = kNoWeightField;
  } else if (!plan.problem.empty()) {
    return RefuseTable(plan, name, fields);
  }
  if (!choice.doubt.empty()) plan.problem = choice.doubt;
  if (!plan.problem.empty()) {
    ListKind refusal = RefuseTable(plan, name, fields);
    refusal.flags = FlagsOf(choice.suggested);
    refusal.items = plan.shape.has_header;
    if (!plan.shape.has_header)
      refusal.advice += "\nIf the first row is a header, use its names instead of numbers.";
    return refusal;
  }
  ListKind kind;
  kind.format = LoadFormat::kCsv;
  kind.is_table = true;
  kind.items = plan.fields.makes_items();
  kind.name =
      Escaped(StrCat(name, "; ", DescribeRoles(LabelsOf(plan), kind.items), DescribeSkipped(plan)));
  for (const size_t index : plan.Unused()) {
    if (plan.weight || !fields.weight.empty() || choice.is_recalled || use == TableUse::kDelete)
      break;
    if (!plan.shape.columns[index].has_figures()) continue;
    kind.note = "no weights are loaded; to use a column of numbers, name it with --weight-field";
  }
  const std::vector<std::string> names = plan.shape.Names();
  kind.brief_name = Escaped(name + DescribeHeader(plan.shape));
  if (sample) ReportChoice(choice, *sample, !plan.Unused().empty(), options, &kind);
  if (!chooses) NoteItemsFlag(names, plan.weight ? names[*plan.weight] : "", options, &kind);
  kind.table = std::move(plan);
  return kind;
}

ListKind RefuseZip(const ZipFile& zip) {
  constexpr size_t kNamedMax = 20;
  const auto& members = zip.members();
  if (IsOfficeDocument(zip)) {
    return NotAList("an office document that is not an xlsx workbook", "",
                    "Save the table as CSV or xlsx.");
  }
  std::vector<std::string> names;
  std::string chosen;
  for (const auto& [path, size] : members) {
    if (path.starts_with("__MACOSX/") || Escaped(path) != path) continue;
    if (names.size() < kNamedMax) names.push_back(path);
    // Search Console exports several tables.
    if (chosen.empty() || HasSuffix(path, "queries.csv")) chosen = path;
  }
  std::string pattern;  // unzip expands wildcards
  for (const char c : chosen) {
    const bool is_special = c == '[' || c == '*' || c == '?' || (c == '-' && pattern.empty());
    pattern += is_special ? StrCat(c == '-' ? "[" : "\\", c, c == '-' ? "]" : "") : StrCat(c);
  }
  return NotAList("a zip archive", chosen.empty() ? "" : StrCat("unzip -p % ", ShellWord(pattern)),
                  StrCat("Load one member at a time. It has: ", StrJoin(names, ", ")));
}

std::optional<ListKind> RefuseRowLikeLines(std::string_view sample, std::string_view file_name) {
  const std::vector<std::string_view> lines = FilledLines(sample);
  if (lines.empty()) return std::nullopt;
  const bool is_named = IsNamedTable(file_name);
  const bool pairs = is_named || MatchWordName(lines[0].substr(0, lines[0].find_first_of(":="))) !=
                                     NameMatch::kNone;
  size_t rows = 0;
  for (const std::string_view line : lines) {
    const size_t tab = line.find('\t');
    if (tab == std::string_view::npos) {
      rows += LooksLikeRow(line, pairs) ? 1 : 0;
    } else if (is_named && line.find('\t', tab + 1) != std::string_view::npos) {
      rows = lines.size();
    }
  }
  if (rows * 2 <= lines.size()) return std::nullopt;
  ListKind kind = NotAList("looks like a table, not a word list", "",
                           "Each row would be stored as one word, and all other words would be "
                           "deleted. To read it as a table, name its columns with --field and "
                           "--weight-field.");
  kind.is_table = true;
  return kind;
}

bool IsDumpOfStoredWords(std::string_view sample,
                         const std::function<bool(std::string_view word)>& is_stored) {
  constexpr size_t kLookups = 16;
  sample = sample.substr(0, sample.rfind('\n') + 1);
  if (LikenessToDump(sample) == DumpLikeness::kNone) return false;
  const std::vector<std::string_view> lines = FilledLines(sample);
  const size_t lookups = std::min(lines.size(), kLookups);
  size_t missing = 0;
  for (size_t i = 0; i < lookups && missing * 2 < lookups; ++i) {
    const std::string_view line = lines[i * lines.size() / lookups];
    missing += is_stored(line.substr(0, line.find('\t'))) ? 0 : 1;
  }
  return missing * 2 < lookups;
}

}  // namespace trifecta::cmd
