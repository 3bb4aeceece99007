#include "daemon/api/search/context_parameters.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

#include "daemon/api/search/number_parameters.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/record/item_group.h"

namespace trifecta::daemon {
namespace {

using storage::Clause;

// Negative unless it is a finite number.
double AmountIn(std::string_view text) {
  const std::optional<double> number = ParseDecimal<double>(text);
  return number && std::isfinite(*number) ? *number : -1;
}

Status AddNear(const std::string& value, SearchRequest* to) {
  const Result<Location> center = Location::Parse(value);
  if (center.ok()) to->clauses.push_back(Clause::Near(*center));
  return center.status();
}

Status AddWithin(const std::string& value, SearchRequest* to) {
  const auto near = std::ranges::find(to->clauses, Clause::kNear, &Clause::kind);
  if (near == to->clauses.end()) return InvalidArgument("a radius needs near=LAT,LON");
  const double meters = AmountIn(value);
  if (meters < 0) return InvalidArgument("expected a number of meters, from 0");
  to->clauses.push_back(
      Clause::Within(near->center, static_cast<uint32_t>(std::min<double>(meters, UINT32_MAX))));
  return Status::Ok();
}

Status AddBoost(const std::string& value, SearchRequest* to) {
  const size_t colon = value.rfind(':');
  const double factor = colon == std::string::npos ? -1 : AmountIn(value.substr(colon + 1));
  if (factor < storage::kBoostMin || factor > storage::kBoostMax)
    return InvalidArgument("expected TAG:FACTOR, with a factor from 0.001 to 1000000");
  return ValidateTag(
      to->clauses.emplace_back(Clause::Boost(value.substr(0, colon), factor)).strings[0]);
}

template <Clause::Kind kKind>
Status AddClause(const std::string& value, SearchRequest* to) {
  // Exclusions share a clause, so that a scan probes them at once. Ids are alternatives.
  if (kKind == Clause::kAnyTag || to->clauses.empty() || to->clauses.back().kind != kKind)
    to->clauses.push_back({kKind});
  to->clauses.back().strings.push_back(value);
  return to->clauses.back().has_ids() ? ValidateItemId(value) : ValidateTag(value);
}

Status CheckTagName(const std::string& value) {
  if (value.empty() || value == "*" || value.find('=') != std::string::npos)
    return InvalidArgument("expected the name of a tag, such as brand");
  return ValidateTag(value);
}

Status AddFacet(const std::string& value, SearchRequest* to) {
  std::vector<std::string>& prefixes = to->Count().prefixes;
  if (std::string prefix = value + '='; std::ranges::count(prefixes, prefix) == 0)
    prefixes.push_back(std::move(prefix));
  return CheckTagName(value);
}

Status SetTotal(const std::string& value, SearchRequest* to) {
  if (value == "true") to->Count();
  return value == "true" || value == "false" ? Status::Ok()
                                             : InvalidArgument("expected false or true");
}

// In these three, an empty value is that of a form's unused control.

Status AddRange(const std::string& value, SearchRequest* to) {
  if (value.empty()) return Status::Ok();
  Result<storage::NumberRange> range = ParseNumberRange(value);
  if (!range.ok()) return range.status();
  const auto same = std::ranges::find_if(to->clauses, [&range](const Clause& one) {
    return !one.ranges.empty() && one.ranges[0].name == range->name;
  });
  (same == to->clauses.end() ? to->clauses.emplace_back(Clause::AnyRange({})) : *same)
      .ranges.push_back(std::move(*range));
  return Status::Ok();
}

Status SetSort(const std::string& value, SearchRequest* to) {
  if (value.empty()) return Status::Ok();
  if (std::ranges::any_of(to->clauses, &Clause::lifts))
    return InvalidArgument("it cannot be combined with near or boost");
  Result<std::vector<storage::SortName>> names = ParseSortNames(value);
  if (names.ok()) to->Count().sort.names = std::move(*names);
  return names.status();
}

Status AddStats(const std::string& value, SearchRequest* to) {
  if (value.empty()) return Status::Ok();
  std::vector<std::string>& names = to->Count().stats;
  if (std::ranges::count(names, value) == 0) names.push_back(value);
  return ValidateNumberName(value);
}

Status SetDistinct(Grouping grouping, SearchRequest* to) {
  if (to->distinct) return InvalidArgument("give only one of distinct and distinct_tag, once");
  to->distinct.grouping = std::move(grouping);
  return Status::Ok();
}

Status AddDistinctText(const std::string& value, SearchRequest* to) {
  if (value == "true") return SetDistinct(GroupingBy(Grouping::kText), to);
  return value == "false" ? Status::Ok() : InvalidArgument("expected true or false");
}

Status AddDistinctTag(const std::string& value, SearchRequest* to) {
  TRIFECTA_RETURN_IF_ERROR(CheckTagName(value));
  return SetDistinct(GroupingBy(Grouping::kTag, value), to);
}

Status SetOffset(const std::string& value, SearchRequest* to) {
  const std::optional<uint32_t> offset = value.empty() ? 0 : ParseDecimal<uint32_t>(value);
  if (!offset) return InvalidArgument("expected a whole number, from 0");
  if (*offset == 0) return Status::Ok();
  if (!to->after.empty()) return InvalidArgument("it cannot be combined with after");
  SearchFormat& format = to->format;
  format.limit += format.offset = *offset;
  format.paged = true;
  if (format.limit <= kSearchLimitMax) return Status::Ok();
  return InvalidArgument(StrCat("its sum with limit is at most ", kSearchLimitMax,
                                "; follow \"next\" for further results"));
}

struct ValueParser {
  const net::ContextParameter& parameter;
  Status (*add)(const std::string& value, SearchRequest* to);
};

constexpr ValueParser ParserOf(std::string_view name, decltype(ValueParser::add) add) {
  return {*net::FindContextParameter(name), add};
}

// In this order, because some depend on earlier ones.
constexpr ValueParser kValueParsers[] = {
    ParserOf("near", AddNear),
    ParserOf("within", AddWithin),
    ParserOf("boost", AddBoost),
    ParserOf("and_tag", AddClause<Clause::kAnyTag>),
    ParserOf("not_tag", AddClause<Clause::kNoTag>),
    ParserOf(net::kIdName, AddClause<Clause::kAnyId>),
    ParserOf("not_id", AddClause<Clause::kNoId>),
    ParserOf("facet", AddFacet),
    ParserOf("total", SetTotal),
    ParserOf(net::kRangeName, AddRange),
    ParserOf(net::kSortName, SetSort),
    ParserOf(net::kStatsName, AddStats),
    ParserOf("distinct", AddDistinctText),
    ParserOf("distinct_tag", AddDistinctTag),
    ParserOf(net::kOffsetName, SetOffset),
};
static_assert(std::size(kValueParsers) == std::size(net::kContextParameters));
static_assert(net::FindContextParameter("boost")->most == storage::kBoostsMax);

}  // namespace

Status ParseContextParameters(const net::Request& from, SearchRequest* to) {
  for (const auto& [parameter, add] : kValueParsers) {
    size_t count = 0;
    for (const auto& [name, value] : from.query) {
      if (name != parameter.name) continue;
      if (++count > parameter.most)
        return InvalidArgument(StrCat(name, " is given more than ", parameter.most, " times"));
      if (const Status added = add(value, to); !added.ok())
        return InvalidArgument(StrCat(name, "=", Shown(value), ": ", added.message()));
    }
  }
  return Status::Ok();
}

}  // namespace trifecta::daemon
