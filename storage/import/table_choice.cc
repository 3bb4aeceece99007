// Plans a table of items.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/import/detection.h"
#include "storage/import/shop_rows.h"

namespace trifecta {
namespace {

// Whether all ids are whole numbers, some with a zero fraction. Releases before 0.5.0 stored those
// as they are written, and such items must not come to exist twice.
bool HasWholeIds(const TablePlan& plan, std::string_view lines, const LoadHistory& history) {
  constexpr size_t kLookups = 16;
  std::vector<std::string> marked;
  for (CsvReader reader(SourceOf(lines), plan.shape.separator); reader.Next();) {
    const CsvRow& row = reader.row();
    if (row.line < plan.shape.first_line || *plan.id >= row.cells.size()) continue;
    const std::string_view cell = row.cells[*plan.id], whole = WithoutZeroFraction(cell);
    if (!cell.empty() && !ParseDecimal<uint64_t>(whole)) return false;
    if (whole != cell) marked.emplace_back(cell);
  }
  const size_t lookups = history.is_stored ? std::min(marked.size(), kLookups) : 0;
  for (size_t i = 0; i < lookups; ++i) {
    if (history.is_stored(marked[i * marked.size() / lookups])) return false;
  }
  return !marked.empty();
}

}  // namespace

TablePlan ChooseTable(TableShape shape, const FileSample& file, ImportPlan* whole) {
  const RecordRules& given = file.options.given;
  const LoadHistory& history = file.options.history;
  const TableUse use = file.options.use();
  const std::optional<OpenedSheet>& sheet = file.text.sheet();
  // A write does not read ahead, since its fields are known.
  RecordSample& sample = whole->sample.emplace(
      shape, file.options.followed ? SourceOf(file.lines) : file.text.Reread(), sheet.has_value());
  // Stored items keep the columns that they have.
  if (sheet && history.is_first && !history.stored && !history.keeps_ids) {
    for (size_t i = 0; i < std::min(shape.columns.size(), sheet->hidden_columns.size()); ++i) {
      if (sheet->hidden_columns[i]) sample.Conceal(i);
    }
  }
  FieldChoice& choice = whole->choice = ChooseFields(sample, given, history, use);
  TablePlan plan = PlanTable(std::move(shape), file.lines, choice.fields, use, sheet.has_value());
  plan.source = choice.source;
  plan.checks_short_rows = use == TableUse::kAdd;
  if (plan.source == nullptr && FindTranslatedExport(&plan)) {
    std::erase_if(choice.notes,
                  [](const Finding& note) { return note.topic == Finding::kUnpublished; });
    if (choice.doubt.topic == Finding::kUnpublished) choice.doubt = {};
  }
  if (!plan.problem.empty()) return plan;
  if (given.has_records() && history.is_first && !choice.is_recalled)
    plan.fields.decimal = choice.fields.decimal =
        plan.weight ? plan.weights.DecimalMark() : sample.usual_mark;
  // A merge reads no text, except to tell the rows of variants.
  if (const SampledColumn* title =
          given.merges && history.stored ? sample.Find(history.stored->word) : nullptr;
      title != nullptr && title->filled < sample.size())
    plan.word = static_cast<size_t>(title - sample.columns().data());
  if (plan.id && plan.word && plan.id != plan.word && (use == TableUse::kAdd || given.patches))
    plan.has_variants =
        plan.source != nullptr || sample.columns()[*plan.word].filled < sample.size();
  plan.has_whole_ids = plan.id && plan.id != plan.word && plan.id_parts.empty() &&
                       HasWholeIds(plan, file.lines, history);
  return plan;
}

}  // namespace trifecta
