#include "storage/scan/query_edges.h"

#include <algorithm>
#include <bit>

#include "storage/relevance/grams.h"
#include "storage/relevance/strength.h"

namespace trifecta::storage {

Progress Progress::After(const Edge& edge) const {
  assert(edge.first == term);
  return {factors & ~edge.lost,
          edge.end,
          static_cast<uint16_t>(cost + edge.cost),
          static_cast<uint8_t>(missing + (edge.kind == Edge::kMissing ? 1 : 0)),
          is_significant || edge.is_significant,
          edge.is_significant ? std::max(strength, edge.strength) : strength};
}

QueryEdges::QueryEdges(const RelevanceQuery* query, unsigned typos, unsigned cost_max)
    : query_(*query), tolerance_{typos}, cost_max_(cost_max), first_edges_(terms() + 2) {
  constexpr size_t kUsualEdges = 12;
  std::vector<std::pair<size_t, const ReadingGroup*>> groups;
  groups.reserve(query->groups().size());
  for (const ReadingGroup& group : query->groups())
    groups.emplace_back(query->ReadingsIn(group)[0].first, &group);
  std::ranges::sort(groups);
  edges_.reserve(kUsualEdges * terms() + 1);
  for (const auto& [first, group] : groups) {
    AddGroup(*group);
    first_edges_[first + 1] = static_cast<uint32_t>(edges_.size());
  }
  if (terms() == 0) {  // every item matches
    edges_.push_back({0, 0, 0, Edge::kOptional, true, true});
    first_edges_[1] = 1;
  }
}

void QueryEdges::AddGroup(const ReadingGroup& group) {
  const std::span<const Reading> readings = query_.ReadingsIn(group);
  const size_t first = readings[0].first, end = readings[0].end, from = edges_.size();
  const QueryWord& term = query_.terms()[first];
  uint32_t of_words = 0, of_grams = 0, of_typos = 0;  // a bit for each cost
  Strength of_pieces = Strength::kClose;
  for (const Reading& reading : readings) {
    if (reading.cost > kMissingCost || !reading.IsAllowedBy(tolerance_)) continue;
    if (reading.typos) of_typos |= 1U << reading.cost;
    if (reading.kind != Reading::kPartial) {
      of_words |= 1U << reading.cost | (reading.may_be_loose ? 1U << kLooseCost : 0);
      continue;
    }
    of_pieces = LeastStrengthOfPieces(term, reading);
    for (size_t found = reading.needs_all_triples ? reading.words - 1 : 1;
         found <= reading.words && cost_max_ >= kPartialCostMin; ++found)
      of_grams |= (1U << PartialCost(query_.WordsIn(reading), found)) % (1U << kMissingCost);
  }
  Edge common{static_cast<uint16_t>(first), static_cast<uint16_t>(end), 0, Edge::kWords};
  common.group = &group;
  common.is_significant = cost_max_ >= kCostUnit && query_.IsSignificant(first, end);
  for (size_t i = first; i < end && query_.rewards_accents(); ++i)
    common.has_accents |= !query_.AccentsOf(i).empty();
  const auto add = [&](Edge::Kind kind, unsigned cost) -> Edge& {
    Edge& edge = edges_.emplace_back(common);
    edge.kind = kind;
    edge.cost = static_cast<uint16_t>(cost);
    edge.lost = cost > 0 ? kMayBeQuery : 0;
    return edge;
  };
  const bool is_optional = end == first + 1 && query_.IsOptional(first);
  const unsigned most = std::min(cost_max_, is_optional ? kSpellingCost : kMissingCost);
  for (uint32_t costs = (of_words | of_grams) % (2U << most); costs != 0; costs &= costs - 1) {
    const unsigned cost = std::countr_zero(costs);
    if ((of_words >> cost & 1) != 0) {
      add(Edge::kWords, cost).strength = (of_typos >> cost & 1) != 0
                                             ? LeastStrengthOfTypos(term, cost / kCostUnit)
                                             : Strength::kClose;
    }
    if ((of_grams >> cost & 1) != 0) add(Edge::kPartial, cost).strength = of_pieces;
  }
  common.is_significant = common.has_accents = false;
  if (is_optional ? cost_max_ >= kSpellingCost
                  : end == first + 1 && cost_max_ >= kMissingCost && query_.missing_max() > 0) {
    add(is_optional ? Edge::kOptional : Edge::kMissing, most).lost |= query_.FactorFor(first, end);
  }
  if (edges_.size() == from) return;
  assert(std::ranges::is_sorted(std::span(edges_).subspan(from), {}, &Edge::cost));
  edges_[from].opens_group = edges_.back().closes_group = true;
  longest_ = std::max(longest_, end - first);
}

Progress QueryEdges::Start(bool with_details) const {
  Progress start{.factors = kWholeWords | kWholeLast | kNoSynonym | query_.FactorFor(0, terms()) |
                            (query_.rewards_accents() ? Factors{kAccents} : 0),
                 .strength = query_.options().is_wide() ? Strength::kClose : Strength::kFaint};
  const Factors of_phrase = kPhrase | query_.exact_factor();
  if (!with_details) {
    start.factors |= of_phrase | kStart | (query_.puts_identity_first() ? kMayBeQuery : 0);
  } else {
    start.factors |= of_phrase | kAnyShort | (query_.puts_code_first() ? kMayBeQuery : 0);
    start.cost = kDetailsCost;
  }
  return start;
}

bool QueryEdges::MayLeadToResult(const Progress& at) const {
  return at.missing == 0 ||
         (at.missing <= query_.missing_max() && (at.is_significant || at.term < terms()));
}

bool QueryEdges::IsStrongEnough(const Progress& at) const {
  return at.cost < kCostUnit ||
         at.strength >= (at.missing > 0 ? Strength::kClose : query_.options().strength_min);
}

}  // namespace trifecta::storage
