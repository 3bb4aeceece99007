#include "daemon/api/search/number_parameters.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "storage/base/text.h"
#include "storage/record/date_text.h"
#include "storage/record/internal_numbers.h"
#include "storage/record/number_style.h"

namespace trifecta::daemon {
namespace {

std::optional<double> NumberOfEnd(std::string_view text) {
  if (const std::optional<double> number = NumberOfText(text)) return number;
  // In a URL, a zone's plus sign becomes a space unless it is escaped.
  std::string zoned(text);
  if (const size_t space = zoned.rfind(' '); space != std::string::npos) zoned[space] = '+';
  const std::optional<WrittenDate> time = WrittenDate::Of(zoned);
  return time && time->is_iso ? std::optional<double>(time->seconds) : std::nullopt;
}

}  // namespace

Result<storage::NumberRange> ParseNumberRange(std::string_view text) {
  const size_t sign = text.rfind('='), dots = text.find("..", sign);
  if (dots == std::string_view::npos || text.substr(sign + 1) == ".." ||
      text.substr(dots).starts_with("..."))
    return InvalidArgument("expected NAME=LOW..HIGH with at least one end, such as price=10..50");
  storage::NumberRange range{std::string(text.substr(0, sign))};
  TRIFECTA_RETURN_IF_ERROR(ValidateNumberName(range.name));
  for (const auto& [given, end] : {std::pair(text.substr(sign + 1, dots - sign - 1), &range.low),
                                   {text.substr(dots + 2), &range.high}}) {
    const std::optional<double> number = given.empty() ? *end : NumberOfEnd(given);
    if (!number)
      return InvalidArgument(
          StrCat(Shown(given),
                 " is no number, and no date or time such as 2027-01-31 or 2027-01-31T18:30:00Z"));
    *end = *number;
    // A day or a month counts in full.
    if (const auto date = WrittenDate::Of(given); date && date->span > 0 && end == &range.high)
      *end = std::nextafter(date->seconds + date->span, date->seconds);
  }
  TRIFECTA_RETURN_IF_ERROR(CheckIsComparable(range));
  return range;
}

Status CheckIsComparable(const storage::NumberRange& range) {
  if (range.low != range.high || std::abs(range.low) < kInexactMagnitude) return Status::Ok();
  return InvalidArgument(StrCat(
      Shown(range.name),
      " is a number, and from 2^53 on those equal their neighbors; filter by a tag or facet"));
}

Result<std::vector<storage::SortName>> ParseSortNames(std::string_view text) {
  std::vector<storage::SortName> names;
  for (size_t end = 0; end != std::string_view::npos; text.remove_prefix(end + 1)) {
    end = text.find(',');
    names.push_back(storage::SortName::Of(text.substr(0, end)));
    if (names.size() > storage::kUsualSortNamesMax || !ValidateNumberName(names.back().name).ok()) {
      return InvalidArgument(StrCat("expected up to ", storage::kUsualSortNamesMax,
                                    " names of numbers, such as -released,price"));
    }
  }
  return names;
}

Status CheckNumberIsListed(std::string_view name, const Scope& scope) {
  if (!scope.schema->has_fields() || scope.schema->rules->Declares(name)) return Status::Ok();
  return InvalidArgument(StrCat(
      Shown(name), " is not a number of this collection; add it to ",
      !scope.schema->is_index()
          ? R"("numbers" in its fields, as 'trifecta collection fields --add numbers=NAME' does)"
          : "numericAttributesForFiltering, or send the settings of the index again"));
}

Status CheckNumberHasRanges(std::string_view name, const Scope& scope) {
  return scope.schema->rules->all_numbers ? Status::Ok() : CheckNumberIsListed(name, scope);
}

void UseStoredNames(const Scope& scope, std::vector<storage::Clause>* clauses) {
  if (!scope.schema->rules->all_numbers) return;
  size_t ranges = 0;
  for (const storage::Clause& clause : *clauses) ranges += clause.ranges.size();
  // An item of earlier fields may have a number under its other name, until it is derived again.
  const bool uses_both =
      !scope.record.provenance().history.empty() && 2 * ranges <= storage::kQueryRangesMax;
  for (storage::Clause& clause : *clauses) {
    for (storage::NumberRange& range : std::exchange(clause.ranges, {})) {
      const bool is_declared = scope.schema->rules->Declares(range.name);
      if (std::string name = UndeclaredNumberName(range.name);
          !name.empty() && (uses_both || !is_declared))
        clause.ranges.push_back({std::move(name), range.low, range.high});
      if (uses_both || is_declared) clause.ranges.push_back(std::move(range));
    }
  }
}

}  // namespace trifecta::daemon
