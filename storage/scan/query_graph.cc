#include "storage/scan/query_graph.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "storage/index/item_tokens.h"
#include "storage/relevance/grams.h"

namespace trifecta::storage {

void QueryGraph::Open(const SegmentPart& part, unsigned cost_max) {
  constexpr FeatureIds kAnyItem = {kAlways, kNever, kAlways, kAlways, kAlways, kAlways};
  const size_t terms = relevance_.terms().size(), readings = relevance_.readings().size();
  expanded_.clear();
  expanded_.resize(readings);
  counters_.clear();
  ids_.clear();
  ids_.reserve(readings);
  owned_.clear();
  edges_.clear();
  edges_.reserve(readings + terms);
  filters_.clear();
  features_.reserve(Expansion::kRoles * readings);
  features_.assign(kFirstFeature, nullptr);

  Expander expander(&relevance_, &part, cache_, steps_);
  FormFinder& finder = expander.finder();
  IgnoreCommonTerms(&expander);
  const bool has_details = cost_max > 0 && finder.HasDetails();
  missing_max_ = std::min<size_t>(relevance_.missing_max(), cost_max / kMissingCost);
  AddReadings(cost_max, has_details && cost_max >= kDetailsCost, &expander);
  for (size_t term = 0; term < terms; ++term) {
    if (!is_ignored_.empty() && is_ignored_[term]) {
      edges_.push_back({term, term + 1, 0, Edge::kText, kAnyItem, true, true});
    } else if (relevance_.IsOptional(term)) {
      edges_.push_back({term, term + 1, kSpellingCost, Edge::kOptional, kAnyItem});
    } else if (missing_max_ > 0) {
      edges_.push_back({term, term + 1, kMissingCost, Edge::kMissing, kAnyItem});
    }
  }
  std::ranges::sort(edges_, {}, [](const Edge& edge) { return std::pair(edge.end, edge.cost); });
  *steps_ += 4 * edges_.size();

  const std::string& identity = relevance_.identity();
  const bool may_be_name =
      terms == 0 || std::ranges::any_of(edges_, [&](const Edge& edge) {
        return edge.end == terms && edge.cost == 0 && edge.features[Expansion::kEndsName] != kNever;
      });
  equal_ = !relevance_.puts_identity_first() || !may_be_name
               ? kNever
               : Own(finder.WithAny(kIdentityTokenMark, std::array{IdentityToken(identity)}));
  has_code_ = has_details && relevance_.may_be_code() ? Own(finder.WithCode(identity)) : kNever;
  own_features_ = features_.size();
}

// A match lacks at most four terms, so a dozen rare ones leave few candidates. The other terms of
// a pasted text are taken to match, which saves looking for their typos.
void QueryGraph::IgnoreCommonTerms(Expander* expander) {
  constexpr size_t kDistinctTermsMax = 12;
  is_ignored_.clear();
  if (relevance_.terms().size() <= kDistinctTermsMax) return;
  std::map<std::string_view, const Reading*> distinct;
  for (const Reading& reading : relevance_.readings()) {
    if (reading.kind == Reading::kPrefix)
      distinct.try_emplace(relevance_.terms()[reading.first].spelled(), &reading);
  }
  if (distinct.size() <= kDistinctTermsMax) return;
  std::vector<std::pair<uint64_t, std::string_view>> rarest;
  rarest.reserve(distinct.size());
  for (const auto& [text, reading] : distinct) {
    // The counts of cached features change when they are merged, so they would not do.
    const FeaturePtr feature =
        expander->finder().WithWord(relevance_.WordsIn(*reading)[0].letters, Reading::kAnywhere);
    rarest.emplace_back(feature == nullptr ? 0 : feature->count(), text);
  }
  std::ranges::sort(rarest);
  for (size_t i = 0; i < kDistinctTermsMax; ++i) distinct.erase(rarest[i].second);
  for (const QueryWord& term : relevance_.terms())
    is_ignored_.push_back(distinct.contains(term.spelled()));
}

bool QueryGraph::IsIgnored(const Reading& reading) const {
  for (size_t term = reading.first; term < reading.end; ++term) {
    if (is_ignored_.empty() || !is_ignored_[term]) return false;
  }
  return true;
}

void QueryGraph::AddReadings(unsigned cost_max, bool has_details, Expander* expander) {
  const size_t terms = relevance_.terms().size();
  const auto applies = [&](const Reading& reading) {
    return tolerance_.Allows(reading) && !IsIgnored(reading);
  };
  // By first term: some terms run together that begin no word, so that more of them cannot either.
  std::vector<std::string_view> absent(terms);
  for (const Reading& reading : relevance_.readings()) {
    if (reading.cost >= kCostUnit || !applies(reading)) continue;
    if (has_details && reading.applies_to_details()) AddEdges(reading, true, cost_max, expander);
    const std::string& letters = relevance_.WordsIn(reading)[0].spelled();
    const bool is_split = reading.kind == Reading::kSpelling && !reading.is_of_one_term();
    std::string_view& shorter = absent[reading.first];
    if (reading.cost > cost_max || (is_split && !shorter.empty() && letters.starts_with(shorter)))
      continue;
    if (!AddEdges(reading, false, cost_max, expander) && is_split && reading.may_be_loose)
      shorter = letters;
  }
  if (cost_max < kCostUnit) return;

  // A term without any edge so far costs each match a correction, which leaves less for the others.
  std::vector<bool> is_known = is_ignored_;
  is_known.resize(terms);
  for (const Edge& edge : edges_) {
    for (size_t term = edge.first; term < edge.end; ++term) is_known[term] = true;
  }
  size_t first_unknown = terms, end_unknown = 0;
  for (size_t term = 0; term < terms; ++term) {
    if (is_known[term] || relevance_.IsOptional(term)) continue;
    first_unknown = std::min(first_unknown, term);
    end_unknown = term + 1;
  }
  size_t partial_end = 0;
  for (const Reading& reading : relevance_.readings()) {
    const unsigned left =
        cost_max - (first_unknown < reading.first || reading.end < end_unknown ? kCostUnit : 0);
    const bool is_needed =
        reading.cost <= left || (reading.lends_places() && reading.end == partial_end);
    if (reading.cost < kCostUnit || !is_needed || !applies(reading)) continue;
    if (reading.kind == Reading::kPartial) {
      AddPartialEdges(reading, expander);
      partial_end = reading.end;
    } else {
      AddEdges(reading, false, cost_max, expander);
    }
  }
}

QueryGraph::FeatureId QueryGraph::Add(const Feature* feature) {
  if (feature == nullptr) return kNever;
  features_.push_back(feature);
  return static_cast<FeatureId>(features_.size() - 1);
}

QueryGraph::Edge& QueryGraph::AddEdge(const Reading& reading, Edge::Kind kind, unsigned cost,
                                      const FeatureIds& features) {
  return edges_.emplace_back(Edge{reading.first,
                                  reading.end,
                                  cost,
                                  kind,
                                  features,
                                  relevance_.IsSignificant(reading.first, reading.end),
                                  relevance_.FactorFor(reading.first, reading.end) != 0,
                                  {},
                                  reading.lends_places(),
                                  &reading});
}

bool QueryGraph::AddEdges(const Reading& reading, bool in_details, unsigned cost_max,
                          Expander* expander) {
  using enum Expansion::Role;
  Expanded& expanded = expanded_[reading.original][in_details ? 1 : 0];
  if (expanded.expansion == nullptr) {
    expanded = {expander->Expand(reading, in_details), ids_.size()};
    ids_.resize(ids_.size() + expanded.expansion->forms.size());
  }
  const bool may_begin = reading.first <= missing_max_;
  const size_t reach = reading.end + missing_max_;
  const bool may_end = reach >= relevance_.terms().size() || relevance_.IsOptional(reach);
  const Edge::Kind kind = in_details                          ? Edge::kDetails
                          : reading.kind == Reading::kSynonym ? Edge::kSynonym
                                                              : Edge::kText;
  size_t index = expanded.first;
  for (const Expansion::Form& form : expanded.expansion->forms) {
    FeatureIds& ids = ids_[index++];
    const auto id = [&](Expansion::Role role, bool is_needed = true) {
      if (is_needed && ids[role] == kNever) ids[role] = Add(form.features[role].get());
      return is_needed ? ids[role] : kNever;
    };
    const auto add = [&](FeatureId matches, unsigned cost) {
      if (matches == kNever) return;
      AddEdge(reading, kind, cost,
              {matches, kNever, form.is_whole ? kAlways : id(kWhole), id(kBeginsText, may_begin),
               form.may_be_any_name ? kAlways : id(kBeginsAlias, may_begin),
               form.may_be_any_name ? kAlways : id(kEndsName, may_end)})
          .words = form.words;
    };
    add(id(kMatches), in_details ? kDetailsCost : reading.cost);
    add(id(kMatchesLoosely, cost_max >= kLooseCost), kLooseCost);
  }
  return !expanded.expansion->forms.empty();
}

void QueryGraph::AddPartialEdges(const Reading& reading, Expander* expander) {
  size_t& index = expanded_[reading.original][0].first;
  if (index == SIZE_MAX) {
    index = counters_.size();
    GramCounter& counter = counters_.emplace_back();
    counter.grams.reserve(reading.words);
    counter.thresholds.reserve(kCostUnit);
    for (size_t gram = 0; gram < reading.words; ++gram) {
      const ExpansionPtr expansion = expander->ExpandGram(reading, gram);
      if (!expansion->forms.empty())
        counter.grams.push_back(Own(expansion->forms[0].features[Expansion::kMatches]));
    }
    for (unsigned least = 1, previous = kMissingCost; least <= counter.grams.size(); ++least) {
      const unsigned cost = PartialCost(relevance_.WordsIn(reading), least);
      if (std::exchange(previous, cost) == cost) continue;
      counter.thresholds.push_back({least, cost, static_cast<FeatureId>(features_.size())});
      features_.push_back(nullptr);
    }
  }
  for (const auto& [least, cost, feature] : counters_[index].thresholds)
    AddEdge(reading, Edge::kPartial, cost, {feature});
}

}  // namespace trifecta::storage
