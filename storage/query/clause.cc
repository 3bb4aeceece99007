#include "storage/query/clause.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>

#include "storage/base/origin.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/match/fold_table.h"

namespace trifecta::storage {
namespace {

bool HasTagInAnyCase(const ItemView& item, std::string_view wanted) {
  const std::string_view name = NameOfTag(wanted);
  return std::ranges::any_of(item.tags(), [&](std::string_view tag) {
    return NameOfTag(tag) == name &&
           WithoutCase(tag.substr(name.size())) == WithoutCase(wanted.substr(name.size()));
  });
}

bool HasValueOf(const Clause& clause, const ItemView& item) {
  const std::span<const std::string> tags = clause.alternative_tags();
  return std::ranges::find_first_of(tags, item.tags()) != tags.end() ||
         std::ranges::any_of(clause.ranges, [&](const NumberRange& range) {
           return range.Admits(FindNumber(item.numbers(), range.name), clause.unknown_values());
         });
}

}  // namespace

std::u32string WithoutCase(std::string_view text) {
  std::u32string letters;
  while (!text.empty()) {
    for (const char32_t letter : FoldTable::CaseAndMarks().Fold(TakeCharacter(&text)))
      letters.push_back(letter);
  }
  return letters;
}

void AppendTagClauses(std::span<const std::string> tags, std::vector<Clause>* clauses) {
  const auto first = std::ssize(*clauses);
  for (const std::string& tag : tags) {
    const auto same = std::find_if(
        clauses->begin() + first, clauses->end(),
        [&](const Clause& other) { return NameOfTag(other.strings.front()) == NameOfTag(tag); });
    (same == clauses->end() ? clauses->emplace_back(Clause::AnyTag({})) : *same)
        .strings.push_back(tag);
  }
}

Result<Clauses> Clauses::Of(std::vector<Clause> list) {
  Clauses clauses;
  size_t tags = 0;
  for (const Clause& clause : list) {
    tags += clause.strings.size();
    if (const Status added = clauses.Add(clause); !added.ok())
      return InvalidArgument(added.message());
  }
  if (tags > kQueryTagsMax)
    return InvalidArgument(
        StrCat("the query has ", tags, " tags, and the limit is ", kQueryTagsMax));
  clauses.list_ = std::move(list);
  std::vector<Boost>& boosts = clauses.boosts_;
  std::ranges::sort(boosts, std::greater(), &Boost::factor);
  for (Boost& boost : boosts) {
    for (size_t i = 0; i < boosts.size(); ++i)
      boost.rivals |= NameOfTag(boosts[i].tag) == NameOfTag(boost.tag) ? 1U << i : 0;
  }
  return clauses;
}

Status Clauses::Add(const Clause& clause) {
  for (const std::string& string : clause.strings) {
    TRIFECTA_RETURN_IF_ERROR(clause.kind == Clause::kNoId ? ValidateItemId(string)
                                                          : ValidateTag(string));
    if (clause.kind != Clause::kBoost) continue;
    if (!(clause.factor >= kBoostMin && clause.factor <= kBoostMax))
      return InvalidArgument("the factor of a boost must be from 0.001 to 1000000");
    if (boosts_.size() == kBoostsMax)
      return InvalidArgument(StrCat("the query has more than ", kBoostsMax, " boosts"));
    boosts_.push_back({string, clause.factor});
  }
  for (const NumberRange& range : clause.ranges) {
    TRIFECTA_RETURN_IF_ERROR(ValidateNumberName(range.name));
    if (!std::isfinite(range.low) || !std::isfinite(range.high))
      return InvalidArgument("the ends of a range must be finite");
    ++ranges_;
    // Each value of a facet is a tag too, and has that limit.
    const bool is_of_facet = clause.kind == Clause::kNoValue || !clause.alternative_tags().empty();
    if (is_of_facet && ++facet_values_ > kQueryTagsMax)
      return InvalidArgument(
          StrCat("the query has more than ", kQueryTagsMax, " values of facets"));
    if (ranges_ - facet_values_ > kQueryRangesMax)
      return InvalidArgument(StrCat("the query has more than ", kQueryRangesMax, " ranges"));
  }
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

std::optional<Lift> Clauses::Judge(const ItemView& item) const {
  for (const Clause& clause : list_) {
    if (clause.kind == Clause::kNoTagInAnyCase &&
        std::ranges::any_of(clause.strings,
                            [&item](const std::string& tag) { return HasTagInAnyCase(item, tag); }))
      return std::nullopt;
    if (clause.has_ranges() && HasValueOf(clause, item) == (clause.kind == Clause::kNoValue))
      return std::nullopt;
    if (!clause.requires_any() && !clause.excludes_all()) continue;
    const auto meets = [&clause](const auto& strings) {
      return std::ranges::find_first_of(clause.strings, strings) != clause.strings.end();
    };
    const bool has_any = clause.has_marks() ? meets(MarksOf(item)) : meets(item.tags());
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

bool Clauses::Excludes(std::string_view id) const {
  return std::ranges::any_of(list_, [id](const Clause& clause) {
    return clause.kind == Clause::kNoId && std::ranges::count(clause.strings, id) > 0;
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
