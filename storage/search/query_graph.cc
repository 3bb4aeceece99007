#include "storage/search/query_graph.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "storage/index/item_tokens.h"

namespace trifecta::storage {

bool QueryGraph::Open(const SegmentPart& part, unsigned cost_max) {
  constexpr FeatureIds kAnyItem = {kAlways, kAlways, kAlways, kAlways, kAlways};
  const size_t terms = relevance_.terms().size(), readings = relevance_.readings().size();
  expanded_.clear();
  expanded_.reserve(readings);
  ids_.clear();
  ids_.reserve(readings);
  owned_.clear();
  edges_.clear();
  edges_.reserve(readings + terms);
  filters_.clear();
  features_.reserve(Expansion::kRoles * readings);
  features_.assign(kFirstFeature, nullptr);

  Expander expander(&relevance_, &part, cache_, steps_);
  for (const TagFilter& filter : query_.filters()) {
    if (filters_.emplace_back(Own(expander.WithAny(kTagTokenMark, filter))) == kNever) return false;
  }
  IgnoreCommonTerms(&expander);
  const bool has_details = cost_max > 0 && expander.HasDetails();
  const size_t missing_max = std::min<size_t>(relevance_.missing_max(), cost_max / kMissingCost);
  for (const Reading& reading : relevance_.readings()) {
    if (reading.cost > cost_max || !reading.IsWithin(typos_) || IsIgnored(reading)) continue;
    AddEdges(reading, Expand(reading, false, &expander), missing_max);
    if (has_details && cost_max >= kDetailsCost && reading.applies_to_details())
      AddEdges(reading, Expand(reading, true, &expander), missing_max);
  }
  for (size_t term = 0; term < terms; ++term) {
    if (!is_ignored_.empty() && is_ignored_[term]) {
      edges_.push_back({term, term + 1, 0, Edge::kText, kAnyItem, true, true});
    } else if (missing_max > 0) {
      edges_.push_back({term, term + 1, kMissingCost, Edge::kMissing, kAnyItem});
    }
  }
  std::ranges::sort(edges_, {}, &Edge::end);
  *steps_ += 4 * edges_.size();

  const auto with = [&](char mark, const std::string& token) {
    return Own(expander.WithAny(mark, {&token, 1}));
  };
  const std::string& identity = relevance_.identity();
  const bool may_be_name =
      terms == 0 || std::ranges::any_of(edges_, [&](const Edge& edge) {
        return edge.end == terms && edge.cost == 0 && edge.features[Expansion::kEndsName] != kNever;
      });
  equal_ =
      identity.empty() || !may_be_name ? kNever : with(kIdentityTokenMark, IdentityToken(identity));
  has_code_ = has_details && relevance_.may_be_code() ? with(kDetailsTokenMark, CodeToken(identity))
                                                      : kNever;
  return true;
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
  for (const auto& [text, reading] : distinct)
    rarest.emplace_back(expander->CountOf(*reading), text);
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

const QueryGraph::Expanded& QueryGraph::Expand(const Reading& reading, bool in_details,
                                               Expander* expander) {
  for (const Expanded& other : expanded_) {
    if (other.reading->kind == reading.kind && other.reading->cost == reading.cost &&
        other.in_details == in_details &&
        std::ranges::equal(relevance_.WordsIn(*other.reading), relevance_.WordsIn(reading), {},
                           &QueryWord::spelled, &QueryWord::spelled))
      return other;
  }
  expanded_.push_back({&reading, in_details, expander->Expand(reading, in_details), ids_.size()});
  ids_.resize(ids_.size() + expanded_.back().expansion->forms.size());
  return expanded_.back();
}

QueryGraph::FeatureId QueryGraph::Add(const Feature* feature) {
  if (feature == nullptr) return kNever;
  features_.push_back(feature);
  return static_cast<FeatureId>(features_.size() - 1);
}

void QueryGraph::AddEdges(const Reading& reading, const Expanded& expanded, size_t missing_max) {
  using enum Expansion::Role;
  const bool may_begin = reading.first <= missing_max;
  const bool may_end = reading.end + missing_max >= relevance_.terms().size();
  const Edge::Kind kind = expanded.in_details                 ? Edge::kDetails
                          : reading.kind == Reading::kSynonym ? Edge::kSynonym
                                                              : Edge::kText;
  size_t index = expanded.first_form;
  for (const Expansion::Form& form : expanded.expansion->forms) {
    FeatureIds& ids = ids_[index++];
    const auto id = [&](Expansion::Role role, bool is_needed = true) {
      if (is_needed && ids[role] == kNever) ids[role] = Add(form.features[role].get());
      return is_needed ? ids[role] : kNever;
    };
    if (id(kMatches) == kNever) continue;
    edges_.push_back(
        {reading.first,
         reading.end,
         expanded.in_details ? kDetailsCost : reading.cost,
         kind,
         {id(kMatches), form.is_whole ? kAlways : id(kWhole), id(kBeginsText, may_begin),
          id(kBeginsAlias, may_begin), id(kEndsName, may_end)},
         relevance_.IsSignificant(reading),
         relevance_.FactorFor(reading) != 0,
         form.words});
  }
}

}  // namespace trifecta::storage
