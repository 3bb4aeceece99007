#include "storage/import/number_choice.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "storage/base/text.h"
#include "storage/import/public_columns.h"

namespace trifecta {
namespace {

NumberEvidence::Context ContextOf(const RecordSample& sample, const SampledColumn& column,
                                  NumberStyle earlier) {
  return {sample.usual_mark, sample.is_workbook, NamesMoney(column.field), std::move(earlier)};
}

// Those from 1970 to 2099, under a header of dates.
bool HasSpreadsheetDays(const SampledColumn& column) {
  const auto is_day = [](const std::string& cell) {
    const double number = ParseDecimal<double>(cell).value_or(0);
    return number >= 25'569 && number <= 73'050;
  };
  return RankAsDate(column.field) > 1 && !column.examples.empty() &&
         std::ranges::all_of(column.examples, is_day);
}

NumberStyle StyleOfColumn(const RecordSample& sample, const std::string& path,
                          const NumberStyle& earlier, std::vector<Finding>* notes) {
  const SampledColumn* const column = sample.Find(path);
  if (column == nullptr) return earlier;
  if (HasSpreadsheetDays(*column)) {
    notes->push_back({StrCat('\'', path,
                             "' seems to hold a spreadsheet's day numbers, which are not read as "
                             "dates; format the column as dates, and save the file again"),
                      Finding::kRemark, kNumbersMember.name, path});
  }
  const NumberEvidence::Context context = ContextOf(sample, *column, earlier);
  NumberStyle style = column->numbers.Decide(context), other = style;
  if (!column->numbers.IsGuess(context)) return style;
  const char mark = column->numbers.commoner_mark();
  const bool is_decimal = style.IsDecimal(mark, context.usual);
  other.decimal = is_decimal    ? NumberStyle::kNeither
                  : mark == '.' ? NumberStyle::kPoint
                                : NumberStyle::kComma;
  notes->push_back({StrCat("in '", path, "', a number such as 1", mark, "299 is read as ",
                           is_decimal ? "a fraction" : "1299",
                           "; if that is wrong, give the fields ", other.SettingFor(path)),
                    Finding::kRemark, kNumbersMember.name, path});
  return style;
}

}  // namespace

void ChooseNumberStyles(const RecordSample& sample, const LoadHistory& history,
                        FieldChoice* choice) {
  RecordRules& fields = choice->fields;
  const Fields stored = history.stored.value_or(Fields());
  const NumberStyles given = fields.styles;
  const bool stores = history.is_first && !choice->is_recalled;
  if (!stores && given.empty()) fields.styles = stored.styles;
  for (const std::string& path : fields.members[kNumbersMember]) {
    if (given.Find(path) != nullptr) continue;
    const NumberStyle& earlier = stored.styles[path];
    NumberStyle style = StyleOfColumn(sample, path, earlier, &choice->notes);
    if (stores || FindName(stored.members[kNumbersMember], path).empty()) {
      if (style != NumberStyle()) fields.styles.Set(path, std::move(style));
    } else if (style != earlier) {
      fields.file_styles.Set(path, std::move(style));
    }
  }
}

void CheckMergedNumbers(const RecordSample& sample, const Fields& stored, FieldChoice* choice) {
  for (const std::string& path : stored.members[kNumbersMember]) {
    const SampledColumn* const column = sample.Find(path);
    if (column == nullptr) continue;
    const NumberStyle& earlier = stored.styles[path];
    NumberStyle own = column->numbers.Decide(ContextOf(sample, *column, earlier));
    own.pattern = earlier.pattern;
    if (!column->numbers.ReadsAlike(own, earlier, sample.is_json() ? '.' : stored.decimal)) {
      choice->doubt = {StrCat("the collection would misread the numbers in '", path,
                              "'; write them like 1299.5 or 2027-01-31, or give the fields ",
                              own.SettingFor(path)),
                       Finding::kRemark, kNumbersMember.name, path};
    } else if (column->texts + column->figures == column->judged &&
               column->numbers.CountReadable(earlier) < column->filled &&
               FindName(stored.tags(), path).empty()) {
      choice->notes.push_back(
          {StrCat("some cells of '", path, "' give no number, so their items lose it"),
           Finding::kRemark, kNumbersMember.name, path});
    }
  }
}

void AddNumberStyles(const RecordSample& sample, Fields* fields, std::vector<Finding>* notes) {
  for (const std::string& path : fields->members[kNumbersMember]) {
    if (fields->styles.Find(path) != nullptr) continue;
    if (NumberStyle style = StyleOfColumn(sample, path, {}, notes); style != NumberStyle())
      fields->styles.Set(path, std::move(style));
  }
}

std::vector<std::string> OfferedNumbers(const RecordSample& sample, const Fields& fields,
                                        bool with_date) {
  const auto is_free = [&](const SampledColumn& one) {
    return !one.is_concealed && !IsPrivate(one, fields) && one.field != fields.id &&
           one.field != fields.word && one.CountDistinct() > (sample.size() > 1 ? 1 : 0);
  };
  const auto rank_as_price = [](const SampledColumn& one) {
    return one.numbers.HasAmounts() ? RankAsPrice(one.field, one.numbers.has_currency()) : 0;
  };
  const auto rank_as_date = [](const SampledColumn& one) {
    return one.numbers.HasReadableDates() ? RankAsDate(one.field) : 0;
  };
  std::vector<std::string> offered;
  for (const auto rank : {+rank_as_price, +rank_as_date}) {
    const SampledColumn* best = nullptr;
    int best_rank = 0;
    for (const SampledColumn& column : sample.columns()) {
      // A sale price is mostly empty.
      const int own = rank(column) * (column.filled * 2 > sample.size() ? 2 : 1);
      if (own <= best_rank || !is_free(column)) continue;
      best = &column;
      best_rank = own;
    }
    if (best != nullptr && FindName(fields.members[kNumbersMember], best->field).empty())
      offered.push_back(best->field);
    if (!with_date) break;
  }
  return offered;
}

}  // namespace trifecta
