#include "storage/import/number_choice.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "storage/base/text.h"
#include "storage/import/public_columns.h"

namespace trifecta {
namespace {

// A spreadsheet's days from 1970 to 2099, days such as 20260301, or Unix times in milliseconds.
bool HasNumericDates(const SampledColumn& column) {
  const auto is_date = [](const std::string& cell) {
    const double number = ParseDecimal<double>(cell).value_or(0);
    return (number >= 25'569 && number <= 73'050) || (number >= 1e12 && number < 1e13) ||
           (number > 19e6 && number < 22e6 &&
            NumberOfCell(cell, {.dates = NumberStyle::kYearFirst}).value);
  };
  return RankAsDate(column.field) > 1 && !column.examples.empty() &&
         std::ranges::all_of(column.examples, is_date);
}

NumberEvidence::Context ContextOf(const RecordSample& sample, const SampledColumn& column,
                                  NumberStyle earlier) {
  return {sample.usual_mark, sample.is_workbook, NamesMoney(column.field), HasNumericDates(column),
          std::move(earlier)};
}

bool States(const RecordRules& fields, std::string_view path, std::string_view word) {
  return std::ranges::any_of(fields.stated_styles, [&](const auto& one) {
    return IsSameName(one.first, path) && one.second == word;
  });
}

NumberStyle WithStated(NumberStyle style, const RecordRules& fields, std::string_view path) {
  if (States(fields, path, "point")) style.decimal = NumberStyle::kPoint;
  if (States(fields, path, "comma")) style.decimal = NumberStyle::kComma;
  if (States(fields, path, "dmy")) style.dates = NumberStyle::kDayFirst;
  if (States(fields, path, "mdy")) style.dates = NumberStyle::kMonthFirst;
  return style;
}

Finding StyleDoubt(std::string_view path, std::string_view what, std::string_view word,
                   const NumberStyle& style) {
  const std::string setting = word == "mixed" ? "" : ", or in the fields " + style.SettingFor(path);
  Finding doubt =
      Finding::OfOption(StrCat('\'', path, "' has ", what, " (the style ", word, setting, ')'),
                        "style", StrCat(path, '=', word));
  doubt.column = path;
  return doubt;
}

// `doubt` is set unless it has been.
NumberStyle StyleOfColumn(const RecordSample& sample, const RecordRules& fields,
                          const std::string& path, const NumberStyle& earlier, Finding* doubt) {
  const SampledColumn* const column = sample.Find(path);
  if (column == nullptr) return earlier;
  const NumberEvidence& cells = column->numbers;
  const NumberEvidence::Context context =
      ContextOf(sample, *column, WithStated(earlier, fields, path));
  const NumberStyle style = WithStated(cells.Decide(context), fields, path);
  // Algolia's routes read each facet as a number too, although most facets are texts.
  if (!doubt->empty() || !FindName(fields.tags(), path).empty()) return style;
  if (cells.HasAmbiguousMark(context)) {
    const char mark = cells.commoner_mark();
    *doubt = StyleDoubt(path,
                        StrCat("numbers such as 1", mark,
                               "299, which may be fractions or thousands, but are more likely ",
                               style.IsDecimal(mark, context.usual) ? "fractions" : "thousands"),
                        style.decimal == NumberStyle::kPoint ? "point" : "comma", style);
  } else if (cells.HasAmbiguousDates(style)) {
    *doubt = StyleDoubt(path,
                        "dates such as 03/04/2027, which may have the month first (mdy) or the day",
                        "dmy", {.dates = NumberStyle::kDayFirst});
  } else if (const std::string units = cells.MixedUnits(context);
             !units.empty() && !States(fields, path, "mixed")) {
    *doubt = StyleDoubt(path, units + "; convert them to one unit, or let them count as they are",
                        "mixed", style);
  }
  return style;
}

// Scores such as 0.12 would all be rounded to 0.
double ScaleOfWeights(const SampledColumn* column) {
  constexpr double kSmallMax = 2, kScaledMin = 100;
  double scale = 1;
  if (column == nullptr || !column->Mostly(column->fractions) || column->figure_max > kSmallMax)
    return scale;
  while (column->figure_max * scale < kScaledMin && scale < kWeightScaleMax) scale *= 1000;
  return scale;
}

// Only the fields can hold these two styles, since each item must follow its record.
void ChooseLastingStyles(const RecordSample& sample, bool stores, FieldChoice* choice) {
  RecordRules& fields = choice->fields;
  const auto set = [&](const std::string& path, const NumberStyle& style) {
    if (style == fields.styles[path]) return;
    if (stores) return fields.styles.Set(path, style);
    choice->doubt = {StrCat("the collection reads '", path,
                            "' in another style; first give its fields ", style.SettingFor(path))};
  };
  if (const std::optional<double> given = std::exchange(fields.weight_scale, {});
      fields.has_weight()) {
    NumberStyle style = fields.styles[fields.weight];
    if (given || (stores && style.scale == 1))
      style.scale = given ? *given : ScaleOfWeights(sample.Find(fields.weight));
    if (!given && style != fields.styles[fields.weight])
      choice->notes.push_back({StrCat("the weights in '", fields.weight, "' are multiplied by ",
                                      static_cast<uint64_t>(style.scale))});
    set(fields.weight, style);
  }
  const std::vector<std::string>& location = fields.members[kLocationMember];
  const SampledColumn* const column = location.size() == 1 ? sample.Find(location[0]) : nullptr;
  if (column == nullptr || column->pairs == 0 || location[0].ends_with("coordinates")) return;
  const std::string& path = location[0];
  if (States(fields, path, "lat-first") || States(fields, path, "lon-first"))
    return set(path, {.is_lon_first = States(fields, path, "lon-first")});
  if (!stores || fields.styles.Find(path) != nullptr) return;
  if (column->has_longitudes[0] != column->has_longitudes[1])
    return set(path, {.is_lon_first = column->has_longitudes[0]});
  if (choice->doubt.empty())
    choice->doubt =
        StyleDoubt(path, "pairs that may have the latitude first (lat-first) or the longitude",
                   "lon-first", {.is_lon_first = true});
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
    NumberStyle style = StyleOfColumn(sample, fields, path, earlier, &choice->doubt);
    if (stores || FindName(stored.members[kNumbersMember], path).empty()) {
      if (style != NumberStyle()) fields.styles.Set(path, std::move(style));
    } else if (style != earlier) {
      fields.file_styles.Set(path, std::move(style));
    }
  }
  for (const auto& [path, word] : fields.stated_styles) {
    if (FindName(fields.members[kNumbersMember], path).empty() &&
        FindName(fields.members[kLocationMember], path).empty())
      choice->doubt = {
          StrCat("a style is given for '", path, "', which has neither numbers nor locations")};
  }
  // A replacement keeps them.
  for (const auto& [path, style] : stored.styles.list()) {
    if ((style.scale != 1 || style.is_lon_first) && !history.starts_over &&
        fields.styles.Find(path) == nullptr)
      fields.styles.Set(path, style);
  }
  ChooseLastingStyles(sample, stores, choice);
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
                       Finding::kRemark,
                       {},
                       kNumbersMember.name,
                       path};
    } else if (column->texts + column->figures == column->judged &&
               column->numbers.CountReadable(earlier) < column->filled &&
               FindName(stored.tags(), path).empty()) {
      choice->notes.push_back(
          {StrCat("some cells of '", path, "' give no number, so their items lose it"),
           Finding::kRemark,
           {},
           kNumbersMember.name,
           path});
    }
  }
}

void AddNumberStyles(const RecordSample& sample, Fields* fields, std::vector<Finding>* notes) {
  for (const std::string& path : fields->members[kNumbersMember]) {
    if (fields->styles.Find(path) != nullptr) continue;
    Finding doubt;
    NumberStyle style = StyleOfColumn(sample, {*fields}, path, {}, &doubt);
    if (style != NumberStyle()) fields->styles.Set(path, std::move(style));
    if (!doubt.empty()) notes->push_back(std::move(doubt));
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
      if (own < best_rank || own == 0 || !is_free(column)) continue;
      // Of two prices, one may be what the shop pays.
      if (own > best_rank || rank == +rank_as_price) best = own > best_rank ? &column : nullptr;
      best_rank = own;
    }
    if (best != nullptr && FindName(fields.members[kNumbersMember], best->field).empty())
      offered.push_back(best->field);
    if (!with_date) break;
  }
  return offered;
}

}  // namespace trifecta
