// A query as one segment part sees it. The nodes are the gaps between the terms. An edge is a way
// to read the terms that it spans, and names the features that an item needs for that.
// storage/scan/relevance_scan.h has an example.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/query/item_query.h"
#include "storage/scan/expander.h"

namespace trifecta::storage {

// One thread. Keeps its memory from part to part.
class QueryGraph {
 public:
  // An index into features(). No item has the first, and every item the second.
  using FeatureId = uint32_t;
  static constexpr FeatureId kNever = 0, kAlways = 1, kFirstFeature = 2;
  using FeatureIds = std::array<FeatureId, Expansion::kRoles>;

  struct Edge {
    enum Kind : uint8_t { kText, kSynonym, kDetails, kPartial, kMissing, kOptional };

    size_t first, end;  // its nodes
    unsigned cost;
    Kind kind;
    FeatureIds features;
    bool is_significant = false, has_long_term = false;
    std::span<const Heads> words{};
    bool lends_places = false;         // as in Reading
    const Reading* reading = nullptr;  // null if any item has the edge

    bool may_be_in_phrase() const { return kind != kDetails && kind != kPartial; }
    bool MattersUpTo(unsigned cost_max) const {
      return (lends_places ? kPartialCostMin : cost) <= cost_max;
    }
  };
  // The grams of a term. Having at least so many of them is a derived feature, which has no lists.
  struct GramCounter {
    struct Threshold {
      unsigned least, cost;
      FeatureId feature;
    };
    std::vector<FeatureId> grams;
    std::vector<Threshold> thresholds;
  };

  // The query has relevance. All outlive the graph, which adds its work to `steps`.
  QueryGraph(const ItemQuery* query, unsigned typos, ExpansionCache* cache, size_t* steps)
      : relevance_(*query->relevance()), tolerance_{typos}, cache_(cache), steps_(steps) {}

  // Finds the edges of the matches up to a cost.
  void Open(const SegmentPart& part, unsigned cost_max);
  // These features outlive their use, which ends with Reset.
  FeatureId Add(const Feature* feature);
  void Require(const Feature* feature) { filters_.push_back(Add(feature)); }
  void Reset() {
    features_.resize(own_features_);
    filters_.clear();
  }

  const RelevanceQuery& query() const { return relevance_; }
  // Ordered by `end`, and then by cost.
  std::span<const Edge> edges() const { return edges_; }
  std::span<const GramCounter> counters() const { return counters_; }
  // Null for the first two, and for derived ones.
  std::span<const Feature* const> features() const { return features_; }
  // A match has all of these.
  std::span<const FeatureId> filters() const { return filters_; }
  // The item's text may be the query; its details have the query as a code.
  FeatureId equal() const { return equal_; }
  FeatureId has_code() const { return has_code_; }
  // Whether no edge stands for an unknown number of words.
  bool knows_all_words() const { return is_ignored_.empty(); }

 private:
  // Equal readings, as of a repeated word, share their expansion and features.
  struct Expanded {
    ExpansionPtr expansion;
    size_t first = SIZE_MAX;  // in `ids_`, or in `counters_`
  };

  void IgnoreCommonTerms(Expander* expander);
  bool IsIgnored(const Reading& reading) const;
  void AddReadings(unsigned cost_max, bool has_details, Expander* expander);
  // Returns whether the part has any match of the reading, whatever it costs.
  bool AddEdges(const Reading& reading, bool in_details, unsigned cost_max, Expander* expander);
  void AddPartialEdges(const Reading& reading, Expander* expander);
  Edge& AddEdge(const Reading& reading, Edge::Kind kind, unsigned cost, const FeatureIds& features);
  FeatureId Own(FeaturePtr feature) { return Add(owned_.emplace_back(std::move(feature)).get()); }

  const RelevanceQuery& relevance_;
  const Tolerance tolerance_;
  ExpansionCache* const cache_;
  size_t* const steps_;

  std::vector<bool> is_ignored_;  // by term; empty if none is
  size_t missing_max_ = 0;
  std::vector<std::array<Expanded, 2>> expanded_;  // by reading: in the texts, and in the details
  std::vector<GramCounter> counters_;
  std::vector<FeatureIds> ids_;  // by form; kNever until an edge needs the feature
  std::vector<FeaturePtr> owned_;
  std::vector<const Feature*> features_;
  size_t own_features_ = 0;  // which Open has found
  std::vector<Edge> edges_;
  std::vector<FeatureId> filters_;
  FeatureId equal_ = kNever, has_code_ = kNever;
};

}  // namespace trifecta::storage
