#include "storage/import/number_evidence.h"

#include <algorithm>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"
#include "storage/record/date_text.h"

namespace trifecta {
namespace {

// Those of other cells are not counted. A shared one is among the first.
constexpr size_t kCountedPatternsMax = 16;

NumberStyle::Decimal DecimalOf(char mark) {
  return mark == '.' ? NumberStyle::kPoint : NumberStyle::kComma;
}

char OtherMark(char mark) { return mark == '.' ? ',' : '.'; }

// The cells that can be read only if `mark` is the decimal mark.
uint64_t VotesFor(char mark, const MarkCounts& marks) {
  return marks[mark].decimals + marks[OtherMark(mark)].groups;
}

bool IsYear(std::string_view text) {
  return text.size() == 4 && (text[0] == '1' || text[0] == '2') && ParseDecimal<unsigned>(text);
}

}  // namespace

void NumberEvidence::Observe(std::string_view cell) {
  cell = Trim(cell);
  const auto digits = std::ranges::count_if(cell, IsDecimalDigit);
  booleans_ += EqualsIgnoringCase(cell, "true") || EqualsIgnoringCase(cell, "false") ? 1 : 0;
  words_ += digits == 0 && !cell.empty() ? 1 : 0;
  if (digits == 0) return;
  ++cells_;
  years_ += IsYear(cell) ? 1 : 0;
  if (const auto date = digits == std::ssize(cell) ? std::nullopt : WrittenDate::Of(cell)) {
    ++dates_;
    day_first_ += date->order == WrittenDate::kDayFirst ? 1 : 0;
    month_first_ += date->order == WrittenDate::kMonthFirst ? 1 : 0;
    unordered_ += date->order == WrittenDate::kEither ? 1 : 0;
  } else if (SecondsOfDuration(cell)) {
    ++durations_;
  } else if (const std::optional<WrittenAmount> amount = WrittenAmount::Of(cell)) {
    marks_.Observe(amount->number);
    currencies_ += amount->currency.empty() ? 0 : 1;
    has_mills_ |= amount->has_mills();
    // A word, or a symbol and a code, may be two names of one currency.
    const std::string_view currency = amount->currency == "￥" ? "¥" : amount->currency;
    const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
    const bool is_code = currency.size() == 3 && std::ranges::all_of(currency, is_capital);
    if (auto& seen = is_code ? codes_ : symbols_;
        (is_code || CountCharacters(currency) == 1) && currency != seen[0])
      seen[seen[0].empty() ? 0 : 1] = currency;
    if (amount->pattern.empty()) {
      ++bare_amounts_;
    } else if (patterns_.contains(amount->pattern) ||
               (patterns_.size() < kCountedPatternsMax && IsValidUtf8(amount->pattern))) {
      ++patterns_[amount->pattern];
    }
  }
}

void NumberEvidence::ObserveJson(std::string_view json) {
  constexpr size_t kObservedListBytesMax = 4096;
  if (json.starts_with('[')) {
    if (json.size() > kObservedListBytesMax || json.find('"') == std::string_view::npos) return;
    for (const std::string_view part : JsonParts(json)) {
      if (part.starts_with('"')) ObserveJson(part);
    }
  } else if (json.find_first_of("-0123456789") == 0) {
    // Its point says nothing of the strings.
    ++cells_;
    ++bare_amounts_;
    years_ += IsYear(json) ? 1 : 0;
  } else if (json == "true" || json == "false") {
    ++booleans_;
  } else if (json.starts_with('"') && json.find('\\') == std::string_view::npos) {
    Observe(json.substr(1, json.size() - 2));
  } else if (const auto texts = TextsOfJson(json.starts_with('"') ? json : "");
             texts.ok() && !texts->empty()) {
    Observe(texts->front());
  }
}

const std::pair<const std::string, uint64_t>* NumberEvidence::SharedPattern() const {
  const auto found =
      std::ranges::find_if(patterns_, [this](const auto& one) { return one.second * 2 > cells_; });
  return found == patterns_.end() ? nullptr : &*found;
}

bool NumberEvidence::HasAmounts() const {
  return !has_dates() && (bare_amounts_ * 2 > cells_ || SharedPattern() != nullptr);
}

bool NumberEvidence::HasReadableDates() const {
  return has_dates() && (unordered_ == 0 || DecideDates({}) != NumberStyle::kYearFirst);
}

char NumberEvidence::EvidentDecimal(char usual) const {
  if (VotesFor(OtherMark(usual), marks_) > VotesFor(usual, marks_)) return OtherMark(usual);
  return VotesFor(usual, marks_) > 0 ? usual : '\0';
}

bool NumberEvidence::HasAmbiguousMark(const Context& context) const {
  if (marks_.point.either + marks_.comma.either == 0 ||
      context.earlier.decimal != NumberStyle::kUnstated)
    return false;
  if (EvidentDecimal(context.usual) != 0)
    return VotesFor('.', marks_) > 0 && VotesFor(',', marks_) > 0;
  return marks_[context.usual].either > 0 && !has_mills_;
}

std::string NumberEvidence::MixedUnits(const Context& context) const {
  for (const auto& seen : {symbols_, codes_}) {
    if (!seen[1].empty()) return StrCat("amounts in ", seen[0], " and in ", seen[1]);
  }
  const auto* const shared = SharedPattern();
  if (shared == nullptr || shared->first.ends_with('#') || bare_amounts_ == 0 ||
      shared->first == context.earlier.pattern)
    return "";
  return StrCat("amounts with and without '", shared->first.substr(shared->first.find('#') + 1),
                '\'');
}

NumberStyle::Decimal NumberEvidence::DecideDecimal(const Context& context) const {
  if (const char mark = EvidentDecimal(context.usual)) return DecimalOf(mark);
  if (marks_.point.either + marks_.comma.either == 0 ||
      context.earlier.decimal != NumberStyle::kUnstated)
    return context.earlier.decimal;
  const MarkCounts::Mark& seen = marks_[context.usual];
  const bool has_groups = seen.either > 0 && !has_mills_ &&
                          (context.names_money || has_currency()) &&
                          !(seen.may_be_unit_prices && seen.either > 1);
  return DecimalOf(has_groups ? OtherMark(context.usual) : context.usual);
}

NumberStyle::Dates NumberEvidence::DecideDates(const Context& context) const {
  if (context.is_workbook && durations_ * 2 > cells_) return NumberStyle::kDays;
  if (context.has_numeric_dates && !context.earlier.has_dates()) return NumberStyle::kYearFirst;
  if (!has_dates()) return context.earlier.dates;
  if (day_first_ > 0 && month_first_ > 0) return NumberStyle::kYearFirst;
  if (day_first_ + month_first_ > 0)
    return day_first_ > 0 ? NumberStyle::kDayFirst : NumberStyle::kMonthFirst;
  return context.earlier.has_dates() ? context.earlier.dates : NumberStyle::kYearFirst;
}

NumberStyle NumberEvidence::Decide(const Context& context) const {
  const auto* const shared = SharedPattern();
  return {DecideDecimal(context), DecideDates(context),
          shared == nullptr ? context.earlier.pattern : shared->first};
}

uint64_t NumberEvidence::CountReadable(const NumberStyle& style) const {
  const auto shared = patterns_.find(style.pattern);
  return booleans_ + bare_amounts_ + (shared == patterns_.end() ? 0 : shared->second) + dates_ -
         (style.has_order() ? 0 : unordered_) +
         (style.dates == NumberStyle::kDays ? durations_ : 0);
}

bool NumberEvidence::ReadsAlike(const NumberStyle& a, const NumberStyle& b, char usual) const {
  const auto differs_in = [&](char mark) {
    return marks_[mark].either > 0 && a.IsDecimal(mark, usual) != b.IsDecimal(mark, usual);
  };
  return !differs_in('.') && !differs_in(',') &&
         (a.dates == b.dates || unordered_ + durations_ == 0) &&
         (a.has_dates() == b.has_dates() || bare_amounts_ == 0) &&
         (a.pattern == b.pattern || patterns_.empty());
}

}  // namespace trifecta
