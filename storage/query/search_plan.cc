#include "storage/query/search_plan.h"

#include <algorithm>
#include <cassert>
#include <string_view>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/match/query.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {
namespace {

bool BeginsWithBlank(std::string_view key) {
  const std::string_view text = TextOf(key);
  return WithoutLeadingBlanks(text) != text;
}

// Of a ranked plan.
auto& TypoLimitOf(auto& plan) {
  auto* const words = std::get_if<PrefixQuery>(&plan.query);
  return words != nullptr ? words->typos : std::get<TermQuery>(plan.query).typos;
}

bool Folds(const SearchPlan& plan) {
  const auto* const words = std::get_if<PrefixQuery>(&plan.query);
  return words != nullptr && words->fold;
}

bool HasOneTerm(const TermQuery& query) { return query.parsed->relevance()->terms().size() == 1; }

void PutClauses(std::span<const Clause> clauses, bool with_kinds, std::string* to) {
  PutVarint(to, clauses.size());
  for (const Clause& clause : clauses) {
    if (with_kinds) PutVarint(to, clause.kind);
    PutVarint(to, clause.strings.size());
    for (const std::string& string : clause.strings) PutBytes(to, string);
    if (clause.kind == Clause::kMask) PutBytes(to, clause.mask->bytes());
    if (clause.kind == Clause::kBoost) PutVarint(to, LogOf(clause.factor));
    if (clause.has_center()) to->append(clause.center.Encode());
    if (clause.kind == Clause::kWithin) PutVarint(to, clause.meters);
    if (clause.has_ranges()) PutVarint(to, clause.ranges.size());
    for (const NumberRange& range : clause.ranges) {
      PutBytes(to, range.name);
      for (const double end : {range.low, range.high}) PutFixed(to, end);
    }
  }
}

}  // namespace

bool TermQuery::Admits(const SortKey& key) const {
  return key.tier <= tier_max ||
         (parsed->relevance() != nullptr &&
          Grade::LevelIn(key, parsed->relevance()->decay()) <= LevelMaxOf(tier_max));
}

unsigned TermQuery::ClassOf(const SortKey& key) const {
  if (!key.matches()) return MatchCounts::kNoMatch;
  const RelevanceQuery* const relevance = parsed->relevance();
  return relevance == nullptr ? key.tier
                              : ClassOfCost(CostMaxOf(Grade::LevelIn(key, relevance->decay())));
}

unsigned TermQuery::ClassOfCost(unsigned cost) const {
  if (parsed->relevance() == nullptr) return cost;
  if (cost < kCostUnit) return 0;
  return std::min(cost | 1, kCostMax);
}

Order SearchPlan::order() const {
  if (is_ranked()) return Order::kRanked;
  return std::get<ByteRange>(query).descending ? Order::kDescending : Order::kAscending;
}

bool SearchPlan::has_scattered_matches() const {
  const auto* const words = std::get_if<PrefixQuery>(&query);
  return words != nullptr && (words->fold || words->typos.allowed > 0) && !TextOf(prefix).empty();
}

Query SearchPlan::WordQuery() const {
  return {prefix, Folds(*this), is_ranked() ? TypoLimitOf(*this).allowed : 0, delimiter};
}

SearchPlan SearchPlan::After(Cursor cursor, size_t results) const {
  SearchPlan next = *this;
  next.after = std::move(cursor);
  next.limit = results;
  return next;
}

bool SearchPlan::NeedsCostlierMatches(const Page& found) const {
  const auto* const terms = std::get_if<TermQuery>(&query);
  if (terms == nullptr || terms->tier_max == kQueryErrorsMax || !after.empty()) return false;
  if (set) return found.empty();
  return found.empty() || !found.grading(0).is_phrase || HasOneTerm(*terms) ||
         (terms->tier_max == TierOf(0) && found.grading(0).tier > TierOf(0));
}

Strictness SearchPlan::StrictnessAfter(const Page& found) const {
  const auto& terms = std::get<TermQuery>(query);
  if (terms.parsed->relevance() == nullptr) return {};
  const RelevanceOptions& options = terms.parsed->relevance()->options();
  if (terms.tier_max != TierOf(0) || !after.empty() || found.empty() || options.is_wide())
    return options.strictness();
  return {found.grading(0).has_whole_last ? Strength::kClose : options.strength_min, true};
}

std::optional<SearchPlan> SearchPlan::Relaxed(const Page& found) const {
  if (!HasMoreAfter(found) && NeedsCostlierMatches(found)) {
    SearchPlan next = *this;
    auto& terms = std::get<TermQuery>(next.query);
    if (const Strictness strictness = StrictnessAfter(found);
        strictness != terms.parsed->relevance()->options().strictness())
      terms.parsed = terms.parsed->With(strictness);
    const bool may_be_phrase = !HasOneTerm(terms) && (found.empty() || found.grading(0).is_phrase);
    terms.tier_max =
        may_be_phrase && terms.tier_max == TierOf(0) ? TierOf(kCostUnit) : kQueryErrorsMax;
    return next;
  }
  if (!found.empty() || !after.empty() || !is_ranked()) return std::nullopt;
  const auto* const terms = std::get_if<TermQuery>(&query);
  const unsigned most =
      terms != nullptr ? terms->parsed->typos_max() : TyposWorthTrying(TextOf(prefix));
  const TypoLimit& typos = TypoLimitOf(*this);
  if (!typos.automatic || typos.allowed >= most) return std::nullopt;
  SearchPlan next = *this;
  ++TypoLimitOf(next).allowed;
  return next;
}

std::optional<SearchPlan> SearchPlan::Corrected(const Page& found) const {
  if (!Folds(*this) || !BeginsWithBlank(prefix)) return std::nullopt;
  // A result that does not begin with a blank has matched it as a hyphen. A cursor that does not
  // match comes from a page for which the blanks were dropped.
  const bool is_meant =
      after.empty() ? !found.empty() && BeginsWithBlank(found.word(0))
                    : Query(prefix, true, TypoLimitOf(*this).allowed).KeyOf(after.key, 0).matches();
  if (is_meant) return std::nullopt;
  SearchPlan next = *this;
  next.prefix = StrCat(LeadOf(prefix), WithoutLeadingBlanks(TextOf(prefix)));
  return next;
}

SearchPlan SearchPlan::ForScope() const {
  assert(set && set->scope != nullptr);
  TermQuery terms = std::get<TermQuery>(query);
  terms.parsed = set->scope;
  return {.prefix = prefix,
          .query = std::move(terms),
          .limit = 1,
          .values = true,
          .deadline = deadline,
          .set = CountedSet()};
}

std::optional<SearchPlan> SearchPlan::Widened() const {
  if (!Folds(*this) || TypoLimitOf(*this).allowed > 0) return std::nullopt;
  const std::string_view text = TextOf(prefix), two = ShardRoot(text, 2);
  const std::string_view kept = two.empty() ? text : two;
  // Text that folds to nothing is matched literally, unlike the prefixes that extend it.
  if (SkeletonOfMatches(kept, 0) == 0) return std::nullopt;
  return SearchPlan{prefix.substr(0, prefix.size() - text.size() + kept.size()), query};
}

SearchPlan SearchPlan::ForMerge(const WordRange& range) const {
  SearchPlan plan = *this;
  if (auto* const bytes = std::get_if<ByteRange>(&plan.query);
      bytes != nullptr && delimiter.empty())
    *bytes = {bytes->descending, true, range};
  return plan;
}

void SearchPlan::Encode(std::string* to) const {
  const auto* const terms = std::get_if<TermQuery>(&query);
  const RelevanceQuery* const relevance = terms == nullptr ? nullptr : terms->parsed->relevance();
  const bool has_language =
      relevance != nullptr &&
      (!relevance->options().language.code.empty() ||
       std::ranges::any_of(relevance->options().synonyms,
                           [](const auto& synonym) { return synonym.cost > 0; }));
  const bool has_kinds = terms != nullptr && !terms->parsed->clauses().only_require_tags();
  const bool is_listing = terms != nullptr ? terms->parsed->is_listing() : !delimiter.empty();
  PutBytes(to, prefix);
  PutBytes(to, after.key);
  PutVarint(to, limit);
  PutFixed(to, static_cast<uint8_t>(
                   (order() == Order::kDescending ? kDescending : 0) | (is_ranked() ? kRanked : 0) |
                   (values ? kWithValues : 0) | (terms != nullptr ? kItems : 0) |
                   (relevance != nullptr ? kRelevance : 0) | (has_language ? kLanguage : 0) |
                   (has_kinds ? kClauses : 0) | (is_listing ? kListing : 0)));
  if (!delimiter.empty()) PutBytes(to, delimiter);
  if (!is_ranked()) return;
  PutVarint(to, after.score);
  PutFixed(to, static_cast<uint8_t>(Folds(*this)));
  PutFixed(to, static_cast<uint8_t>(TypoLimitOf(*this).allowed));
  if (terms == nullptr) return;
  PutBytes(to, terms->parsed->text());
  PutVarint(to, after.tier);
  PutVarint(to, after.length);
  PutClauses(terms->parsed->clauses().list(), has_kinds, to);
  if (relevance == nullptr) return;
  const RelevanceOptions& options = relevance->options();
  const unsigned less = kCorrectsLess + (options.keeps_close_matches ? 0 : kOnlySpellings);
  PutFixed(to, static_cast<uint8_t>(
                   (options.match_all ? 1 : 0) + 2 * static_cast<unsigned>(options.strength_min) +
                   kPresentRules + (options.corrects_less ? less : 0) + kCloseSpellings));
  PutVarint(to, options.half_life_seconds);
  PutVarint(to, options.synonyms.size());
  for (const auto& [first, end, text, cost] : options.synonyms) {
    PutVarint(to, first);
    PutVarint(to, end);
    PutBytes(to, text);
  }
  PutVarint(to, terms->tier_max);
  if (!has_language) return;
  PutBytes(to, options.language.code);
  for (const RelevanceOptions::Synonym& synonym : options.synonyms) PutVarint(to, synonym.cost);
}

size_t EndOfCounted(const SearchPlan& plan, const Page& page, size_t begin, unsigned cost) {
  const auto* const terms = std::get_if<TermQuery>(&plan.query);
  if (terms == nullptr) return page.size();
  for (; begin < page.size() && page.is_graded(begin); ++begin) {
    const unsigned own = terms->ClassOf(SortKey::Of(page.grading(begin), {}));
    if (own == MatchCounts::kNoMatch || own > cost) break;
  }
  return begin;
}

SearchPlan PlanOfMarkedItems(std::string lead, std::vector<Clause> clauses, bool is_listing,
                             size_t limit) {
  auto query = is_listing ? ItemQuery::Listing("", std::move(clauses))
                          : ItemQuery::Parse("", std::move(clauses));
  return {.prefix = std::move(lead),
          .query = TermQuery{std::move(*query)},
          .limit = limit,
          .values = true};
}

}  // namespace trifecta::storage
