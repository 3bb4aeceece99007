#include "storage/scan/grade_bound.h"

#include <algorithm>
#include <utility>

#include "storage/scan/lane_counter.h"

namespace trifecta::storage {
namespace {

constexpr size_t RuleOf(Factor factor) {
  return std::ranges::find(kFactorRules, factor, &FactorRule::factor) - kFactorRules.begin();
}

}  // namespace

void GradeBound::FindCosts(const Lanes* has, std::span<const Edge> edges, unsigned cost_max,
                           Node* node) {
  std::array<uint64_t, kCostMax / 64 + 1> costs{};
  const size_t first_taken = taken_.size();
  for (const Edge& edge : edges) {
    const Lanes matches = has[edge.features[Expansion::kMatches]];
    if (matches == 0) continue;
    taken_.push_back({&edge, matches});
    for (const CostClass& before : ClassesOf(nodes_[edge.first])) {
      const unsigned cost = before.cost + edge.cost;
      if (cost > cost_max) break;
      by_cost_[cost] |= before.lanes & matches;
      costs[cost / 64] |= uint64_t{1} << cost % 64;
    }
  }
  node->first_class = classes_.size();
  Lanes cheaper = 0;
  VisitBits(costs, [&](unsigned cost) {
    by_cost_[cost] &= ~cheaper;
    cheaper |= by_cost_[cost];
    if (by_cost_[cost] != 0) classes_.push_back({cost, by_cost_[cost]});
  });
  node->end_class = classes_.size();

  size_t kept = first_taken;
  Lanes partial = 0;
  for (const Taken& one : std::span(taken_).subspan(first_taken)) {
    Lanes shortest = one.edge->lends_places ? partial : 0;
    for (const CostClass& before : ClassesOf(nodes_[one.edge->first]))
      shortest |= before.lanes & by_cost_[before.cost + one.edge->cost];
    shortest &= one.lanes;
    if (one.edge->kind == Edge::kPartial) partial |= shortest;
    taken_[kept] = {one.edge, shortest};
    kept += shortest != 0 ? 1 : 0;
  }
  taken_.resize(kept);
  for (const CostClass& own : ClassesOf(*node)) by_cost_[own.cost] = 0;
}

// The index admits more edges than an item has, so its real path need not be a shortest one here.
Lanes GradeBound::LackingFewTerms(const Lanes* has) {
  for (Node& node : nodes_) node.lacking.fill(&node == nodes_.data() ? kAllLanes : 0);
  const size_t most = graph_.query().missing_max();
  Lanes significant = 0;
  for (const Edge& edge : graph_.edges()) {
    const Lanes matches = has[edge.features[Expansion::kMatches]];
    if (matches == 0) continue;
    if (edge.is_significant) significant |= matches;
    const size_t own = edge.kind == Edge::kMissing ? 1 : 0;
    for (size_t count = own; count <= most; ++count)
      nodes_[edge.end].lacking[count] |= nodes_[edge.first].lacking[count - own] & matches;
  }
  return nodes_.back().lacking[0] | (nodes_.back().lacking[most] & significant);
}

Lanes GradeBound::Reaching(Lanes* has, unsigned level) {
  const unsigned cost_max = CostMaxOf(level);
  for (const auto& [grams, thresholds] : graph_.counters()) {
    LaneCounter found;
    for (const QueryGraph::FeatureId gram : grams) found.Add(has[gram]);
    for (const auto& [least, cost, feature] : thresholds)
      has[feature] = cost <= cost_max ? found.AtLeast(least) : 0;
    steps_ += grams.size() / 4;
  }
  Lanes passing = kAllLanes;
  for (const QueryGraph::FeatureId filter : graph_.filters()) passing &= has[filter];
  std::span<const Edge> edges = graph_.edges();
  nodes_.resize(graph_.query().terms().size() + 1);
  taken_.clear();
  taken_.reserve(edges.size());
  classes_.reserve(4 * nodes_.size());
  classes_.assign(1, {0, passing});
  nodes_[0].end_class = 1;
  for (size_t end = 1; end < nodes_.size(); ++end) {
    size_t count = 0;
    while (count < edges.size() && edges[count].end == end) ++count;
    FindCosts(has, edges.first(count), cost_max, &nodes_[end]);
    edges = edges.subspan(count);
  }
  steps_ += graph_.edges().size() + 2 * classes_.size();

  codes_ = level >= kCodeGrade.level ? has[graph_.has_code()] & passing : 0;
  Lanes reaching = 0;
  for (const auto& [cost, lanes] : ClassesOf(nodes_.back())) {
    reaching |= lanes;
    if (cost == 0) codes_ &= ~lanes;
  }
  if (reaching != 0 && cost_max >= kMissingCost) reaching &= LackingFewTerms(has);
  return reaching | codes_;
}

void GradeBound::Traits::Add(const Traits& other, Lanes lanes) {
  phrase |= other.phrase & lanes;
  start |= other.start & lanes;
  exact |= other.exact & lanes;
  whole_words |= other.whole_words & lanes;
  whole_last |= other.whole_last & lanes;
  no_synonym |= other.no_synonym & lanes;
  long_term |= other.long_term & lanes;
  all_missing |= other.all_missing & lanes;
  begins_name |= other.begins_name & lanes;
}

inline GradeBound::Traits GradeBound::TraitsAfter(const Edge& edge, const Lanes* has) const {
  using enum Expansion::Role;
  Traits traits = nodes_[edge.first].traits;
  if (edge.kind == Edge::kMissing || edge.kind == Edge::kOptional) return traits;
  const auto with = [&](Expansion::Role role) { return has[edge.features[role]]; };
  const Lanes is_first = std::exchange(traits.all_missing, 0);
  traits.start |= is_first & with(kBeginsText);
  traits.begins_name |= is_first & (with(kBeginsText) | with(kBeginsAlias));
  traits.begins_name &= with(kWhole);
  (edge.end + 1 == nodes_.size() ? traits.whole_last : traits.whole_words) &= with(kWhole);
  if (edge.has_long_term) traits.long_term = kAllLanes;
  if (edge.kind != Edge::kText) traits.start = traits.begins_name = 0;
  if (edge.kind == Edge::kSynonym) traits.no_synonym = 0;
  if (!edge.may_be_in_phrase()) traits.phrase = 0;
  traits.exact = traits.begins_name & with(kEndsName);
  return traits;
}

void GradeBound::FindFactors(const Lanes* has) {
  for (Node& node : nodes_) node.traits = {};
  Traits& first = nodes_[0].traits;
  first.phrase = first.whole_words = first.whole_last = first.no_synonym = kAllLanes;
  first.all_missing = kAllLanes;
  if (nodes_.size() == 1) first.start = first.exact = kAllLanes;
  for (const auto& [edge, lanes] : taken_)
    nodes_[edge->end].traits.Add(TraitsAfter(*edge, has), lanes);
  steps_ += 2 * taken_.size();

  const Traits& last = nodes_.back().traits;
  factors_[RuleOf(kPhrase)] = last.phrase;
  factors_[RuleOf(kStart)] = last.start;
  factors_[RuleOf(graph_.query().exact_factor())] = last.exact;
  factors_[RuleOf(kWholeWords)] = last.whole_words;
  factors_[RuleOf(kWholeLast)] = last.whole_last;
  factors_[RuleOf(kNoSynonym)] = last.no_synonym;
  factors_[RuleOf(kLongTerm)] = last.long_term;
  factors_[RuleOf(kAccents)] = graph_.query().rewards_accents() ? kAllLanes : 0;
  equal_ = has[graph_.equal()] & last.exact;
}

Lanes GradeBound::WithDoublings(unsigned least) const {
  LaneCounter sum;
#pragma GCC unroll 9
  for (size_t rule = 0; rule < kFactorRules.size(); ++rule)
    sum.Add(factors_[rule], kFactorRules[rule].doublings);
  return sum.AtLeast(least);
}

Lanes GradeBound::AtLeast(Grade least) const {
  Lanes reaching = kCodeGrade >= least ? codes_ : 0;
  const auto admit = [&](unsigned level, Lanes lanes) {
    if (lanes == 0 || level > least.level) return;
    if (level == least.level && least.doublings > 0) lanes &= WithDoublings(least.doublings);
    reaching |= lanes;
  };
  for (const auto& [cost, lanes] : ClassesOf(nodes_.back())) {
    admit(LevelOf(cost), lanes);
    if (cost == 0) admit(0, lanes & equal_);
  }
  return reaching;
}

Factors GradeBound::DeniedBy(const Sketch& sketch, unsigned lane) {
  steps_ += Sketch::kSteps + taken_.size() / 4;
  for (Node& node : nodes_) node.phrases = {};
  nodes_[0].phrases = sketch.Start();
  for (const auto& [edge, lanes] : taken_) {
    if ((lanes >> lane & 1) == 0 || !edge->may_be_in_phrase()) continue;
    nodes_[edge->end].phrases.Add(sketch.After(nodes_[edge->first].phrases, edge->words));
  }
  const Sketch::Phrases& whole = nodes_.back().phrases;
  return (whole.any == 0 ? Factors{kPhrase} : 0) | (whole.of_start == 0 ? Factors{kStart} : 0) |
         (sketch.IsName(whole) ? 0 : kExact | kExactLetter);
}

Factors GradeBound::FactorsOf(unsigned lane) const {
  Factors factors = 0;
#pragma GCC unroll 9
  for (size_t rule = 0; rule < kFactorRules.size(); ++rule)
    factors |= static_cast<Factors>(factors_[rule] >> lane & 1) * kFactorRules[rule].factor;
  return factors;
}

Grade GradeBound::With(Factors factors, unsigned lane) const {
  const auto is_in = [lane](Lanes lanes) { return (lanes >> lane & 1) != 0; };
  if (is_in(codes_)) return kCodeGrade;
  const auto own = std::ranges::find_if(ClassesOf(nodes_.back()), is_in, &CostClass::lanes);
  return Grade::Of(own->cost, factors, is_in(equal_));
}

Grade GradeBound::Of(unsigned lane, const SegmentPart& part, uint32_t rank) {
  Factors factors = FactorsOf(lane);
  const size_t terms = nodes_.size() - 1;
  const Factors doubtful = terms > 1 ? Factors{kPhrase} : kExact | kExactLetter;
  if (terms > 0 && (factors & doubtful) != 0 && graph_.knows_all_words())
    factors &= ~DeniedBy(part.SketchOf(rank), lane);
  return With(factors, lane);
}

}  // namespace trifecta::storage
