#include "storage/query/clause.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <map>
#include <tuple>

#include "storage/base/origin.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/match/fold_table.h"
#include "storage/match/phrase.h"

namespace trifecta::storage {
namespace {

bool HasAnyOf(std::span<const std::string> sorted, const auto& strings) {
  return !sorted.empty() && std::ranges::any_of(strings, [sorted](std::string_view one) {
    return std::ranges::binary_search(sorted, one);
  });
}

bool HasValueOf(const Clause& clause, const ItemView& item) {
  return HasAnyOf(clause.alternative_tags(), item.tags()) ||
         clause.VisitRangesByName([&](std::span<const NumberRange> ranges) {
           return AnyAdmits(ranges, item.Number(ranges[0].name), clause.unknown_values());
         });
}

Status ValidateRange(const NumberRange& range) {
  const std::string_view name = range.name;
  TRIFECTA_RETURN_IF_ERROR(
      ValidateNumberName(name.substr(name.starts_with(kUndeclaredNumberMark))));
  return std::isfinite(range.low) && std::isfinite(range.high)
             ? Status::Ok()
             : InvalidArgument("the ends of a range must be finite");
}

// Sorts the ranges, and unites those that overlap.
void NormalizeRanges(std::vector<NumberRange>* ranges) {
  std::erase_if(*ranges, [](const NumberRange& one) { return one.low > one.high; });
  std::ranges::sort(*ranges, {},
                    [](const NumberRange& one) { return std::tie(one.name, one.low); });
  std::vector<NumberRange> all = std::exchange(*ranges, {});
  for (NumberRange& one : all) {
    if (ranges->empty() || ranges->back().name != one.name || ranges->back().high < one.low) {
      ranges->push_back(std::move(one));
    } else {
      ranges->back().high = std::max(ranges->back().high, one.high);
    }
  }
}

}  // namespace

bool AnyAdmits(std::span<const NumberRange> ranges, const NamedNumber& values,
               NamedNumber::Unknown unknown) {
  if (ranges.size() == 1) return ranges[0].Admits(values, unknown);
  const auto overlaps = [ranges](const NumberSpan& span) {
    const auto first = std::ranges::lower_bound(ranges, span.least, {}, &NumberRange::high);
    return first != ranges.end() && first->low <= span.greatest;
  };
  if (values.has_only_ends && unknown == NamedNumber::Unknown::kMayMatch)
    return overlaps(values.span);
  bool is_found = false;
  values.VisitValues([&](double value) { return !(is_found = overlaps({value, value})); });
  return is_found;
}

std::u32string WithoutCase(std::string_view text) {
  std::u32string letters;
  while (!text.empty()) {
    for (const char32_t letter : FoldTable::CaseAndMarks().Fold(TakeCharacter(&text)))
      letters.push_back(letter);
  }
  return letters;
}

void AppendTagClauses(std::span<const std::string> tags, std::vector<Clause>* clauses) {
  std::map<std::string_view, size_t> places;
  for (const std::string& tag : tags) {
    const auto [place, is_new] = places.emplace(NameOfTag(tag), clauses->size());
    if (is_new) clauses->push_back(Clause::AnyTag({}));
    (*clauses)[place->second].strings.push_back(tag);
  }
}

Result<Clauses> Clauses::Of(std::vector<Clause> list) {
  Clauses clauses;
  for (const Clause& clause : list) {
    clauses.strings_ += clause.strings.size();
    clauses.ranges_ += clause.ranges.size();
  }
  if (clauses.strings_ > kQueryTagsMax) {
    return InvalidArgument(
        StrCat("the query has ", clauses.strings_, " tags, and the limit is ", kQueryTagsMax));
  }
  if (clauses.ranges_ > kQueryRangesMax)
    return InvalidArgument(StrCat("the query has more than ", kQueryRangesMax, " ranges"));
  clauses.list_ = std::move(list);
  for (Clause& clause : clauses.list_) {
    if (const Status added = clauses.Add(&clause); !added.ok())
      return InvalidArgument(added.message());
  }
  std::ranges::sort(clauses.caseless_);
  std::vector<Boost>& boosts = clauses.boosts_;
  std::ranges::sort(boosts, std::greater(), &Boost::factor);
  for (Boost& boost : boosts) {
    for (size_t i = 0; i < boosts.size(); ++i)
      boost.rivals |= NameOfTag(boosts[i].tag) == NameOfTag(boost.tag) ? 1U << i : 0;
  }
  return clauses;
}

Status Clauses::Add(Clause* own) {
  const Clause& clause = *own;
  if (clause.has_phrase()) {
    if (std::exchange(phrase_, own) != nullptr || clause.strings.size() != 1)
      return InvalidArgument("a query takes one phrase");
    TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(clause.strings[0]));
    folded_phrase_ = Phrase(clause.strings[0]).folded();
    return Status::Ok();
  }
  for (const std::string& string : clause.strings) {
    TRIFECTA_RETURN_IF_ERROR(clause.has_ids() ? ValidateItemId(string) : ValidateTag(string));
    if (clause.kind == Clause::kNoTagInAnyCase) {
      const std::string_view name = NameOfTag(string);
      caseless_.emplace_back(name, WithoutCase(string.substr(name.size())));
    }
    if (clause.kind != Clause::kBoost) continue;
    if (!(clause.factor >= kBoostMin && clause.factor <= kBoostMax))
      return InvalidArgument("the factor of a boost must be from 0.001 to 1000000");
    if (boosts_.size() == kBoostsMax)
      return InvalidArgument(StrCat("the query has more than ", kBoostsMax, " boosts"));
    boosts_.push_back({string, clause.factor});
  }
  std::ranges::sort(own->strings);
  if (clause.kind == Clause::kAnyId) {
    own->strings.erase(std::unique(own->strings.begin(), own->strings.end()), own->strings.end());
    if (selected_ids() == nullptr || clause.strings.size() < selected_ids()->size())
      selecting_ = own - list_.data();
  }
  for (const NumberRange& range : clause.ranges) TRIFECTA_RETURN_IF_ERROR(ValidateRange(range));
  NormalizeRanges(&own->ranges);
  clause.VisitRangesByName([this](auto /*ranges*/) { return ++number_names_ == 0; });
  if (clause.kind == Clause::kMask) {
    if (mask_ != nullptr || clause.mask == nullptr)
      return InvalidArgument("a query takes one mask");
    mask_ = clause.mask.get();
  }
  if (!clause.has_center()) return Status::Ok();
  const Position center = Position::Of(clause.center);
  if (center_.is_set() && center_.axes != center.axes)
    return InvalidArgument("the query has two centers");
  center_ = center;
  is_near_ |= clause.kind == Clause::kNear;
  if (clause.kind == Clause::kWithin)
    radius_ = std::min(radius_.value_or(UINT64_MAX), SquaredChordWithin(clause.meters));
  return Status::Ok();
}

bool Clauses::only_require_tags() const {
  return std::ranges::count(list_, Clause::kAnyTag, &Clause::kind) == std::ssize(list_);
}

bool Clauses::HasCaselessTag(const ItemView& item) const {
  return std::ranges::any_of(item.tags(), [this](std::string_view tag) {
    const std::string_view name = NameOfTag(tag);
    const auto first = std::ranges::lower_bound(
        caseless_, name, {}, [](const auto& one) -> std::string_view { return one.first; });
    return first != caseless_.end() && first->first == name &&
           std::binary_search(first, caseless_.end(),
                              std::pair(first->first, WithoutCase(tag.substr(name.size()))));
  });
}

bool Clauses::HasPhrase(std::string_view text) const {
  static thread_local Phrase own;
  own.Assign(text);
  return phrase_->kind == Clause::kBeginning ? own.folded().starts_with(folded_phrase_)
                                             : own.Find(folded_phrase_) != nullptr;
}

size_t Clauses::StepsToJudge(const ItemView& item) const {
  if (list_.empty()) return 0;
  const size_t lookups = list_.size() * std::bit_width(strings_ / list_.size());
  const size_t bytes =
      number_names_ == 0 ? 0 : item.numbers().size() + item.internal_numbers().size();
  return lookups * (1 + item.tags().size() / 3) + number_names_ * (1 + bytes / 8) +
         (phrase_ == nullptr ? 0 : item.text().size());
}

std::optional<Lift> Clauses::Judge(const ItemView& item) const {
  if (!caseless_.empty() && HasCaselessTag(item)) return std::nullopt;
  if (phrase_ != nullptr && !HasPhrase(item.text())) return std::nullopt;
  for (const Clause& clause : list_) {
    if (clause.has_ranges() && HasValueOf(clause, item) == (clause.kind == Clause::kNoValue))
      return std::nullopt;
    if (clause.kind == Clause::kAnyId && !std::ranges::binary_search(clause.strings, item.id()))
      return std::nullopt;
    if (!clause.requires_any() && !clause.excludes_all()) continue;
    const bool has_any = clause.has_marks() ? HasAnyOf(clause.strings, MarksOf(item))
                                            : HasAnyOf(clause.strings, item.tags());
    if (has_any != clause.requires_any()) return std::nullopt;
  }
  const std::optional<uint64_t> nearness =
      center_.is_set() ? NearnessAt(Position::Of(item.location())) : 0;
  if (!nearness || Excludes(item.id())) return std::nullopt;
  uint32_t tagged = 0;
  for (size_t i = 0; i < boosts_.size(); ++i)
    tagged |= std::ranges::count(item.tags(), boosts_[i].tag) > 0 ? 1U << i : 0;
  return Lift{BoostOf(tagged), *nearness};
}

std::optional<uint64_t> Clauses::MetersTo(const ItemView& item) const {
  if (!center_.is_set() || !item.location()) return std::nullopt;
  return MetersBetween(center_, Position::Of(item.location()));
}

bool Clauses::AdmitsMarks(const std::vector<std::string>& marks) const {
  return std::ranges::all_of(list_, [&marks](const Clause& clause) {
    return !clause.has_marks() || HasAnyOf(clause.strings, marks) == clause.requires_any();
  });
}

bool Clauses::Excludes(std::string_view id) const {
  return std::ranges::any_of(list_, [id](const Clause& clause) {
    return clause.kind == Clause::kNoId && std::ranges::binary_search(clause.strings, id);
  });
}

// The factors are multiplied in descending order, so rounding never puts lesser ones ahead.
uint64_t Clauses::BoostOf(uint32_t tagged) const {
  double product = 1;
  while (tagged != 0) {
    const Boost& boost = boosts_[std::countr_zero(tagged)];
    product *= boost.factor;
    tagged &= ~boost.rivals;
  }
  return LogOf(product);
}

}  // namespace trifecta::storage
