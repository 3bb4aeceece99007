#include "daemon/algolia/filters.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "daemon/api/parameters.h"
#include "daemon/api/search/search_request.h"
#include "storage/base/ascii.h"
#include "storage/base/item.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/record_tags.h"

namespace trifecta::daemon::algolia {
namespace {

// A body of 64 KiB has no room for more. It bounds the work on repeats, which have no other limit.
constexpr size_t kWrittenFiltersMax = 16'384;

bool IsOfIds(const Clause& clause) {
  return clause.kind == storage::Clause::kNoId || clause.kind == storage::Clause::kAnyId;
}

Status AddFilter(std::string_view attribute, std::string_view value, bool is_negated,
                 Clauses* clauses) {
  using enum storage::Clause::Kind;
  if (attribute == "objectID") {
    clauses->push_back({is_negated ? kNoId : kAnyId, {std::string(value)}});
    return Status::Ok();
  }
  if (attribute.empty() || value.empty()) return InvalidArgument("expected name:value");
  const std::string tag =
      attribute == kTagsAttribute ? std::string(value) : StrCat(attribute, "=", value);
  if (const Status valid = ValidateTag(tag); !valid.ok()) return InvalidArgument(valid.message());
  clauses->push_back({is_negated ? kNoTag : kAnyTag, {tag}});
  return Status::Ok();
}

// Laravel Scout writes this for an empty list of values.
constexpr std::string_view kFalseComparison = "0=1";

Result<double> ComparedNumber(std::string_view text) {
  const std::optional<double> number = ParseDecimal<double>(text);
  if (number && std::isfinite(*number)) return *number;
  return InvalidArgument(StrCat("expected a number at ", Shown(text)));
}

// `sign` is <, <=, >= or >.
storage::NumberRange RangeOfComparison(std::string_view attribute, std::string_view sign,
                                       double number) {
  storage::NumberRange range{std::string(attribute)};
  const bool is_below = sign.starts_with('<');
  if (sign.size() == 1) number = std::nextafter(number, is_below ? -kInfinity : kInfinity);
  if (!std::isfinite(number)) return {range.name, 1, 0};  // nothing lies beyond
  (is_below ? range.high : range.low) = number;
  return range;
}

Status AddRange(storage::NumberRange range, bool is_negated, Clauses* clauses) {
  if (is_negated) return InvalidArgument("a range cannot be negated; use the opposite comparison");
  TRIFECTA_RETURN_IF_ERROR(ValidateNumberName(range.name));
  clauses->push_back({storage::Clause::kAnyRange, {}, true, {std::move(range)}});
  return Status::Ok();
}

// As with Algolia, booleans equal 0 and 1.
Status AddEquality(std::string_view attribute, std::string_view text, bool differs, bool has_not,
                   Clauses* clauses) {
  const bool is_negated = differs != has_not;
  const std::optional<std::string> number = TagOfNumber(text);
  if (!number)
    return InvalidArgument(StrCat("expected a number at ", Shown(text), "; use name:value"));
  TRIFECTA_RETURN_IF_ERROR(AddFilter(attribute, *number, is_negated, clauses));
  Clause& clause = clauses->back();
  if (IsOfIds(clause) || clause.strings.contains(std::string(kFalseComparison)))
    return Status::Ok();
  clause.is_numeric = true;
  if (const Result<double> value = ComparedNumber(text); value.ok()) {
    clause.equals = {{std::string(attribute), *value, *value}};
    if (!has_not) clause.ranges = clause.equals;
    if (!has_not && differs)
      clause.ranges = {RangeOfComparison(attribute, "<", *value),
                       RangeOfComparison(attribute, ">", *value)};
  }
  if (*number == "0" || *number == "1")
    clause.strings.insert(StrCat(attribute, *number == "1" ? "=true" : "=false"));
  return Status::Ok();
}

Status AddAlternatives(Clauses alternatives, Clauses* clauses) {
  if (alternatives.empty()) return Status::Ok();
  Clause& any = clauses->emplace_back(Clause{alternatives[0].kind});
  any.filters = 0;
  const auto ids = std::ranges::count(alternatives, storage::Clause::kAnyId, &Clause::kind);
  if (ids > 0 && ids < std::ssize(alternatives))
    return InvalidArgument("OR joins objectID only with objectID; send several searches");
  bool are_tags = true, are_ranges = true, has_range = false;
  for (Clause& one : alternatives) {
    const bool differs = !any.strings.empty() && any.strings != one.strings;
    has_range |= one.kind == storage::Clause::kAnyRange;
    are_tags &= !has_range && one.kind == any.kind &&
                (any.kind == storage::Clause::kAnyTag || ids > 0 || !differs);
    are_ranges &= !one.ranges.empty();
    any.strings.merge(one.strings);
    std::ranges::move(one.ranges, std::back_inserter(any.ranges));
    std::ranges::move(one.equals, std::back_inserter(any.equals));
    any.is_numeric |= one.is_numeric;
    any.filters += one.filters;
  }
  if (!are_ranges) any.ranges.clear();
  if (are_tags) return Status::Ok();
  any.kind = storage::Clause::kAnyRange;
  any.strings.clear();
  if (are_ranges) return Status::Ok();
  return InvalidArgument(has_range ? "OR cannot join a range with a tag; join them by AND"
                                   : "a negation cannot be joined by OR; join it by AND");
}

class ExpressionParser {
 public:
  explicit ExpressionParser(std::string_view text) : rest_(text) { Skip(0); }

  Status Parse(Clauses* clauses) {
    if (!rest_.empty()) TRIFECTA_RETURN_IF_ERROR(Expression(0, clauses));
    return rest_.empty() ? Status::Ok() : Expected("AND or OR");
  }

 private:
  static constexpr unsigned kDepthMax = 16;

  void Skip(size_t bytes) {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(" \t\r\n", bytes)));
  }
  std::string_view NextWord() const {
    return rest_.substr(0, rest_.find_first_of(" \t\r\n():<>=!\""));
  }
  bool Take(char sign) {
    if (!rest_.starts_with(sign)) return false;
    Skip(1);
    return true;
  }
  bool Take(std::string_view keyword) {
    if (NextWord() != keyword) return false;
    Skip(keyword.size());
    return true;
  }
  Status Expected(std::string_view what) const {
    return InvalidArgument(
        StrCat("expected ", what, " at ", rest_.empty() ? "the end" : Shown(rest_)));
  }

  Status Expression(unsigned depth, Clauses* clauses) {
    Clauses own;
    size_t operands = 0, ors = 0;
    for (bool more = true; more; ++operands) {
      TRIFECTA_RETURN_IF_ERROR(Operand(depth, &own));
      const bool is_or = Take("OR");
      ors += is_or ? 1 : 0;
      more = is_or || Take("AND");
    }
    if (ors == 0) {
      std::ranges::move(own, std::back_inserter(*clauses));
    } else if (ors + 1 == operands && own.size() == operands) {
      return AddAlternatives(std::move(own), clauses);
    } else {
      return InvalidArgument("AND and OR can be combined only as in (a:1 OR a:2) AND b:3");
    }
    return Status::Ok();
  }

  Status Operand(unsigned depth, Clauses* clauses) {
    if (++operands_ > kWrittenFiltersMax) return CheckFilterValues(operands_);
    const bool is_negated = Take("NOT");
    if (rest_.starts_with('-')) return Expected("quotes, or NOT for a negation,");
    if (Take('(')) {
      if (is_negated) return InvalidArgument("NOT applies to one filter, not to parentheses");
      if (depth == kDepthMax) return InvalidArgument("parentheses are nested too deeply");
      TRIFECTA_RETURN_IF_ERROR(Expression(depth + 1, clauses));
      return Take(')') ? Status::Ok() : Expected("AND, OR or ')'");
    }
    std::string attribute(kTagsAttribute), value;
    TRIFECTA_RETURN_IF_ERROR(Text(&value));
    if (Take(':')) {
      const Status unquoted =
          rest_.starts_with('-') ? Expected("quotes, or NOT for a negation,") : Status::Ok();
      attribute = std::exchange(value, {});
      TRIFECTA_RETURN_IF_ERROR(Text(&value));
      if (Take("TO")) return Between(attribute, value, is_negated, clauses);
      TRIFECTA_RETURN_IF_ERROR(unquoted);
    } else if (rest_.starts_with('<') || rest_.starts_with('>')) {
      const std::string_view sign = rest_.substr(0, rest_.substr(1).starts_with('=') ? 2 : 1);
      Skip(sign.size());
      const Result<double> number = Number();
      if (!number.ok()) return number.status();
      return AddRange(RangeOfComparison(value, sign, *number), is_negated, clauses);
    } else if (const bool differs = rest_.starts_with("!="); differs || rest_.starts_with('=')) {
      Skip(differs ? 2 : 1);
      attribute = std::exchange(value, {});
      TRIFECTA_RETURN_IF_ERROR(Text(&value));
      return AddEquality(attribute, value, differs, is_negated, clauses);
    }
    if (rest_.starts_with('<'))
      return InvalidArgument("scores of filters are not supported; use optionalFilters");
    return AddFilter(attribute, value, is_negated, clauses);
  }

  Status Between(const std::string& attribute, std::string_view first, bool is_negated,
                 Clauses* clauses) {
    const Result<double> low = ComparedNumber(first), high = low.ok() ? Number() : low;
    return high.ok() ? AddRange({attribute, *low, *high}, is_negated, clauses) : high.status();
  }

  Result<double> Number() {
    std::string text;
    TRIFECTA_RETURN_IF_ERROR(Text(&text));
    return ComparedNumber(text);
  }

  Status Text(std::string* text) {
    if (!rest_.starts_with('"') && !rest_.starts_with('\'')) {
      *text = NextWord();
      if (text->empty() || *text == "AND" || *text == "OR") return Expected("a name or value");
      Skip(text->size());
      return Status::Ok();
    }
    for (size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == rest_.front()) {
        Skip(i + 1);
        return Status::Ok();
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size()) ++i;
      text->push_back(rest_[i]);
    }
    return Expected("a closing quote for the text");
  }

  std::string_view rest_;
  size_t operands_ = 0;
};

enum class FilterList { kFacets, kTags, kNumbers };

Status AddListed(std::string_view filter, FilterList kind, Clauses* clauses) {
  std::string_view attribute = kTagsAttribute, value = filter;
  if (value.empty()) return InvalidArgument("expected a list of strings, or of lists of strings");
  if (kind == FilterList::kNumbers) {
    Clauses parsed;
    Status read = ExpressionParser(filter).Parse(&parsed);
    // The widgets do not quote a name, so it ends at its operator.
    if (const size_t end = filter.find_first_of("<>=!:");
        !read.ok() && end < filter.size() && filter.find_first_of("\"\\") > end) {
      const std::string quoted = StrCat('"', Trim(filter.substr(0, end)), '"', filter.substr(end));
      parsed.clear();
      if (ExpressionParser(quoted).Parse(&parsed).ok()) read = Status::Ok();
    }
    TRIFECTA_RETURN_IF_ERROR(read);
    if (parsed.size() != 1) return InvalidArgument("expected one comparison, such as price>=10");
    clauses->push_back(std::move(parsed[0]));
    return Status::Ok();
  }
  if (kind == FilterList::kFacets) {
    attribute = value.substr(0, value.find(':'));
    value.remove_prefix(std::min(value.size(), attribute.size() + 1));
  }
  std::string_view& signed_part = attribute.starts_with('-') ? attribute : value;
  const bool is_negated = signed_part.starts_with('-');
  if (is_negated) signed_part.remove_prefix(1);
  if (value.starts_with("\\-")) value.remove_prefix(1);
  return AddFilter(attribute, value, is_negated, clauses);
}

bool IsFilterList(const JsonValue& value) {
  return std::holds_alternative<JsonValue::Array>(value.value_);
}

void AppendFilters(const JsonValue& value, std::vector<std::string_view>* filters) {
  if (!IsFilterList(value)) filters->push_back(value.string());
  for (const JsonValue& one : value.array()) {
    if (filters->size() <= kWrittenFiltersMax) AppendFilters(one, filters);
  }
}

// The strings of nested lists, with "" for any other value. It stops just beyond the limit.
std::vector<std::string_view> FiltersIn(const JsonValue& value) {
  std::vector<std::string_view> filters;
  AppendFilters(value, &filters);
  return filters;
}

Status AddListedClause(const JsonValue& any, FilterList kind, Clauses* clauses) {
  Clauses alternatives;
  for (const std::string_view filter : FiltersIn(any))
    TRIFECTA_RETURN_IF_ERROR(AddListed(filter, kind, &alternatives));
  return AddAlternatives(std::move(alternatives), clauses);
}

Status ParseFilterList(const JsonValue& list, FilterList kind, Clauses* clauses) {
  if (const auto* const text = std::get_if<std::string>(&list.value_)) {
    if (text->empty()) return Status::Ok();
    if (text->starts_with('[')) {
      const Result<JsonValue> parsed = ParseJson(*text);
      return parsed.ok() ? ParseFilterList(*parsed, kind, clauses) : parsed.status();
    }
    if (text->starts_with('(') || text->find(',') != std::string::npos) {
      return InvalidArgument("comma-separated filters are not supported; use a list");
    }
  }
  if (const size_t written = FiltersIn(list).size(); written > kWrittenFiltersMax)
    return CheckFilterValues(written);
  if (list.array().empty()) return AddListedClause(list, kind, clauses);
  for (const JsonValue& any : list.array())
    TRIFECTA_RETURN_IF_ERROR(AddListedClause(any, kind, clauses));
  return Status::Ok();
}

// Tags by falling score, which is -1 for a negation.
using ScoredTags = std::multimap<int64_t, std::string, std::greater<>>;

void AddScoredTag(std::string_view filter, ScoredTags* tags) {
  constexpr std::string_view kScore = "<score=";
  int64_t score = 1;
  if (const size_t at = filter.rfind(kScore); at != filter.npos && filter.ends_with('>')) {
    filter.remove_suffix(1);
    score = ParseDecimal<int64_t>(filter.substr(at + kScore.size())).value_or(0);
    filter = filter.substr(0, at);
  }
  Clauses parsed;
  if (score <= 0 || !AddListed(filter, FilterList::kFacets, &parsed).ok()) return;
  const Clause& clause = parsed[0];
  if (!IsOfIds(clause))
    tags->emplace(clause.kind == storage::Clause::kNoTag ? -1 : score, *clause.strings.begin());
}

Status RestrictsNothing() {
  return InvalidArgument(
      "it is empty or has an empty list, which would restrict nothing; omit it for a key that "
      "finds all, and sign no key for a user who may find nothing");
}

Status ParseSignedFilter(std::string_view name, const std::string& text, Clauses* clauses) {
  const bool is_list = name != "filters" && text.starts_with('[');
  if (name != "filters" && !is_list && text.find(',') != std::string::npos) {
    return InvalidArgument(
        "the client has joined the list by commas, which loses its AND and OR; sign the parameter "
        "filters instead, as in team:red AND kind:doc");
  }
  const Result<JsonValue> value = is_list ? ParseJson(text) : JsonValue{text};
  if (!value.ok()) return value.status();
  const size_t before = clauses->size();
  TRIFECTA_RETURN_IF_ERROR(ParseFilter(name, *value, clauses));
  for (const JsonValue& any : value->array()) {
    if (std::ranges::any_of(any.array(), IsFilterList))
      return InvalidArgument("a key takes two levels of lists; sign the parameter filters instead");
  }
  // Each element of a list gives one clause, unless it is empty. A list of tags may be that of a
  // user's teams, but programs sign a list of comparisons whether or not they have any.
  const size_t wanted = std::max<size_t>(name == "numericFilters" ? 0 : 1, value->array().size());
  return clauses->size() - before >= wanted ? Status::Ok() : RestrictsNothing();
}

}  // namespace

Status ParseFilter(std::string_view name, const JsonValue& value, Clauses* clauses) {
  using enum FilterList;
  if (name != "filters") {
    return ParseFilterList(value,
                           name == "facetFilters" ? kFacets
                           : name == "tagFilters" ? kTags
                                                  : kNumbers,
                           clauses);
  }
  if (!std::holds_alternative<std::string>(value.value_))
    return InvalidArgument("expected a string");
  return ExpressionParser(value.string()).Parse(clauses);
}

Result<Clauses> ParseSignedFilters(const net::QueryParameters& filters) {
  Clauses clauses;
  for (const auto& [name, text] : filters)
    TRIFECTA_RETURN_IF_ERROR(
        ParseSignedFilter(name, text, &clauses).WithContext("the key's " + name));
  if (clauses.empty() && !filters.empty())
    return RestrictsNothing().WithContext("the key's " + filters.begin()->first);
  return clauses;
}

Status CheckTagsAreMapped(std::span<const storage::Clause> clauses, const Schema& schema) {
  const RecordRules* const fields = schema.rules.get();
  for (const storage::Clause& clause : clauses) {
    for (const std::string& tag : clause.strings) {
      const std::string_view name = tag.find('=') == std::string::npos ? "" : NameOfTag(tag);
      if (clause.has_ids() || tag == kFalseComparison ||
          std::ranges::count(fields->tags(), name, NameOfTag) > 0 ||
          (!name.empty() && fields->IsExact(tag)))
        continue;
      return InvalidArgument(
          StrCat("cannot filter by ", Shown(name.empty() ? kTagsAttribute : name),
                 ": add it to attributesForFaceting, or to the tags of the fields"));
    }
  }
  return Status::Ok();
}

std::vector<storage::Clause> SimplifyClauses(Clauses clauses) {
  // Not even an item that has this tag may pass.
  const std::set<std::string> never = {std::string(kFalseComparison)};
  if (std::ranges::any_of(clauses, [&](const Clause& one) {
        return one.kind == storage::Clause::kAnyTag && one.strings == never;
      }))
    clauses.push_back({storage::Clause::kNoTag, never});
  std::ranges::stable_sort(clauses, {}, [](const Clause& clause) { return clause.strings.size(); });
  std::vector<storage::Clause> kept;
  std::map<storage::Clause::Kind, std::set<std::string>> excluded;
  std::multimap<std::string_view, const Clause*> by_first;  // the kept ones
  size_t strings = 0;
  for (Clause& clause : clauses) {
    // A visitor's recent search may be a text that no entry can have as its id.
    if (IsOfIds(clause))
      std::erase_if(clause.strings, [](const auto& id) { return !ValidateItemId(id).ok(); });
    if (clause.kind == storage::Clause::kNoTag || clause.kind == storage::Clause::kNoId) {
      if (!clause.strings.empty()) excluded[clause.kind].merge(clause.strings);
      continue;
    }
    const auto begins_subset = [&](const std::string& first) {
      const auto [begin, end] = by_first.equal_range(first);
      return std::any_of(begin, end, [&clause](const auto& other) {
        return other.second->kind == clause.kind &&
               std::ranges::includes(clause.strings, other.second->strings);
      });
    };
    // Beyond the limit, the comparisons would only delay the refusal.
    if (strings <= net::kFilterValuesMax && std::ranges::any_of(clause.strings, begins_subset))
      continue;
    kept.push_back({clause.kind, {clause.strings.begin(), clause.strings.end()}});
    strings += clause.strings.size();
    if (!clause.strings.empty()) by_first.emplace(*clause.strings.begin(), &clause);
  }
  for (const auto& [kind, all] : excluded) kept.push_back({kind, {all.begin(), all.end()}});
  return kept;
}

// Algolia sorts by the score before the weight, so the greatest score gets the greatest factor. The
// exponents are proportional to the scores, so that products of factors order like sums of scores.
std::vector<storage::Clause> BoostsOf(const JsonValue& list) {
  if (list.string().starts_with('[')) {
    const Result<JsonValue> parsed = ParseJson(list.string());
    return parsed.ok() ? BoostsOf(*parsed) : std::vector<storage::Clause>();
  }
  ScoredTags tags;
  for (const std::string_view filter : FiltersIn(list)) AddScoredTag(filter, &tags);
  while (tags.size() > storage::kBoostsMax) tags.erase(std::prev(tags.end()));
  std::vector<storage::Clause> boosts;
  boosts.reserve(tags.size());
  for (const auto& [score, tag] : tags) {
    const int64_t greatest = tags.begin()->first;
    double exponent = static_cast<double>(score) / static_cast<double>(greatest);
    // Of two scores only the order matters, so even close ones can be far apart.
    if (score < greatest && tags.size() - tags.count(-1) == 2) exponent = 0.5;
    boosts.push_back(storage::Clause::Boost(
        tag, score < 0 ? storage::kBoostMin : std::pow(storage::kBoostMax, exponent)));
  }
  return boosts;
}

}  // namespace trifecta::daemon::algolia
