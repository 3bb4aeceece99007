// How well an item matches a query, and how that combines with its weight
// (docs/search/relevance.md). Replicas must agree on these rules, so a change needs a new protocol
// version.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/base/decay.h"
#include "storage/match/sort_key.h"

namespace trifecta::storage {

// Costs count in eighths.
inline constexpr unsigned kCostUnit = 8;
inline constexpr unsigned kDetailsCost = 1;  // once for a query that needs them
inline constexpr unsigned kSpellingCost = 2;
inline constexpr unsigned kLooseCost = 5;  // see Reading::may_be_loose
inline constexpr unsigned kPartialCostMin = kCostUnit + 1;
inline constexpr unsigned kExtraTermCost = kCostUnit + 2;  // see Reading::kName
inline constexpr unsigned kMissingCost = 2 * kCostUnit;
inline constexpr unsigned kCostMax = 15 * kCostUnit;
inline constexpr size_t kMissingTermsMax = 4;
inline constexpr uint8_t kPlacesMax = 4;  // see Reading::places_min
constexpr unsigned RoundedUp(unsigned eighths) { return (eighths + kCostUnit - 1) / kCostUnit; }

// A level is a tier in eighths. Level 0 and tier 0 are for the items whose name is the query.
constexpr unsigned LevelOf(unsigned cost) { return cost + kCostUnit; }
// The greatest cost up to a level.
constexpr unsigned CostMaxOf(unsigned level) {
  return std::clamp(level, LevelOf(0), LevelOf(kCostMax)) - kCostUnit;
}
constexpr unsigned TierOf(unsigned cost) { return RoundedUp(LevelOf(cost)); }
// The last level of a search up to `tier`. It takes in the fractions that follow, so a search that
// allows no correction still finds other spellings, and terms in the details.
constexpr unsigned LevelMaxOf(unsigned tier) {
  return std::min((tier + 1) * kCostUnit - 1, LevelOf(kCostMax));
}

// A set of the following.
using Factors = unsigned;
enum Factor : Factors {
  kPhrase = 1,       // the terms match consecutive words
  kStart = 2,        // that phrase begins the text
  kExact = 4,        // that phrase has only whole matches, and is a name of the item
  kExactLetter = 8,  // instead, if the query is one letter: then it is mostly a first keystroke
  kWholeWords = 16,  // no term before the last one matches only the beginning of a word
  kWholeLast = 32,   // nor does the last one
  kNoSynonym = 64,
  kLongTerm = 128,  // see RelevanceQuery::FactorFor
  kAccents = 256,   // the terms that were typed with accents match letters with the same ones
  // Of a result that needs its details: only prose has none of the terms, at most one, or two.
  kShortAll = 512,
  kShortButOne = 1024,
  kShortButTwo = 2048,
};
inline constexpr Factors kAnyShort = kShortAll | kShortButOne | kShortButTwo;
// Those of them that remain if only prose has so many terms.
constexpr Factors ShortFactorsOf(size_t prose_terms) {
  return kAnyShort & kAnyShort << std::min<size_t>(prose_terms, std::popcount(kAnyShort));
}

struct FactorRule {
  Factor factor;
  std::string_view name;
  unsigned doublings;
};
inline constexpr auto kFactorRules = std::to_array<FactorRule>({
    {kPhrase, "phrase", 2},
    {kStart, "start", 3},
    {kExact, "exact", 5},
    {kExactLetter, "exact", 1},
    {kWholeWords, "whole_words", 2},
    {kWholeLast, "whole_last", 1},
    {kNoSynonym, "no_synonym", 1},
    {kLongTerm, "long_term", 5},
    {kAccents, "accents", 5},
    {kShortAll, "short", 2},
    {kShortButOne, "short", 2},
    {kShortButTwo, "short", 2},
});

constexpr unsigned DoublingsOf(Factors factors) {
  unsigned sum = 0;
  for (const FactorRule& rule : kFactorRules)
    sum += (factors & rule.factor) != 0 ? rule.doublings : 0;
  return sum;
}
inline constexpr unsigned kDoublingsMax = DoublingsOf(~kExactLetter);

// More than the scores of one level span: as the bits of a double, it is 128 doublings.
inline constexpr uint64_t kScorePerEighth = uint64_t{1} << 59;

// The better grade is the greater one. The default is that of an item that does not match.
struct Grade {
  unsigned level = LevelOf(kCostMax) + 1;
  unsigned doublings = 0;

  // `equal`: the item's text or an alias has the identity of the query, or a detail is its code.
  static Grade Of(unsigned cost, Factors factors, bool equal) {
    const bool is_query = equal && cost <= kDetailsCost && (factors & (kExact | kExactLetter)) != 0;
    return {is_query ? 0 : LevelOf(cost), DoublingsOf(factors)};
  }
  // The sort key of an item whose key by weight is `row`. The score sorts like (weight + 1) ×
  // 2^doublings, which a double holds exactly. Weights that fade are logarithms, so there a
  // doubling adds a half-life.
  //
  // The tier is the level rounded up, and the eighths that this adds go into the top of the score.
  // So whole costs have the sort keys of release 0.3.0, which peers and cursors carry.
  SortKey Apply(const SortKey& row, const Decay& decay) const {
    const uint64_t score =
        decay.doubling() != 0
            ? row.score + doublings * decay.doubling()
            : std::bit_cast<uint64_t>(static_cast<double>(row.score + 1) * (1U << doublings));
    const unsigned tier = RoundedUp(level);
    return {tier, score + (tier * kCostUnit - level) * kScorePerEighth, row.length, row.key};
  }
  // The level from which Apply made the key.
  static unsigned LevelIn(const SortKey& key, const Decay& decay) {
    const uint64_t least = decay.doubling() != 0 ? 0 : std::bit_cast<uint64_t>(1.0);
    const auto added = static_cast<unsigned>((key.score - least) / kScorePerEighth % kCostUnit);
    return key.tier == 0 ? 0 : key.tier * kCostUnit - added;
  }
  bool operator==(const Grade&) const = default;
  std::strong_ordering operator<=>(const Grade& other) const {
    return level != other.level ? other.level <=> level : doublings <=> other.doublings;
  }
};

}  // namespace trifecta::storage
