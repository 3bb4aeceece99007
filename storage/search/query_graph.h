// A query as one segment part sees it. The nodes are the gaps between the terms. An edge is a way
// to read the terms that it spans, and names the features that an item needs for that.
// storage/search/relevance_scan.h has an example.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/search/expander.h"
#include "storage/search/item_query.h"

namespace trifecta::storage {

// One thread. Keeps its memory from part to part.
class QueryGraph {
 public:
  // An index into features(). No item has the first, and every item the second.
  using FeatureId = uint32_t;
  static constexpr FeatureId kNever = 0, kAlways = 1, kFirstFeature = 2;
  using FeatureIds = std::array<FeatureId, Expansion::kRoles>;

  struct Edge {
    enum Kind : uint8_t { kText, kSynonym, kDetails, kMissing };

    size_t first, end;  // its nodes
    unsigned cost;
    Kind kind;
    FeatureIds features;
    bool is_significant = false, has_long_term = false;
    std::span<const Heads> words{};
  };

  // The query has relevance. All outlive the graph, which adds its work to `steps`.
  QueryGraph(const ItemQuery* query, unsigned typos, ExpansionCache* cache, size_t* steps)
      : query_(*query),
        relevance_(*query->relevance()),
        typos_(typos),
        cache_(cache),
        steps_(steps) {}

  // Finds the edges of the matches up to a cost. Returns false if it is clear that there are none.
  bool Open(const SegmentPart& part, unsigned cost_max);
  // The feature outlives its use.
  FeatureId Add(const Feature* feature);

  const RelevanceQuery& query() const { return relevance_; }
  // Ordered by `end`.
  std::span<const Edge> edges() const { return edges_; }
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
    const Reading* reading;
    bool in_details;
    ExpansionPtr expansion;
    size_t first_form;  // in ids_
  };

  void IgnoreCommonTerms(Expander* expander);
  bool IsIgnored(const Reading& reading) const;
  const Expanded& Expand(const Reading& reading, bool in_details, Expander* expander);
  void AddEdges(const Reading& reading, const Expanded& expanded, size_t missing_max);
  FeatureId Own(FeaturePtr feature) { return Add(owned_.emplace_back(std::move(feature)).get()); }

  const ItemQuery& query_;
  const RelevanceQuery& relevance_;
  const unsigned typos_;
  ExpansionCache* const cache_;
  size_t* const steps_;

  std::vector<bool> is_ignored_;  // by term; empty if none is
  std::vector<Expanded> expanded_;
  std::vector<FeatureIds> ids_;  // by form; kNever until an edge needs the feature
  std::vector<FeaturePtr> owned_;
  std::vector<const Feature*> features_;
  std::vector<Edge> edges_;
  std::vector<FeatureId> filters_;
  FeatureId equal_ = kNever, has_code_ = kNever;
};

}  // namespace trifecta::storage
