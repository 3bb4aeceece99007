// The best grade that an item can get, judged by its features alone: an upper bound, as in WAND.
//
// The cost is that of the shortest path through the query graph, over the edges whose features the
// item has. The factors are those of any such path. More features never give a worse bound. Each
// value here is a word with a bit for each of 64 items, so that one pass bounds them all.
// storage/scan/relevance_scan.h has an example.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/scan/query_graph.h"

namespace trifecta::storage {

// One thread.
class GradeBound {
 public:
  // Both outlive the bound, which adds its work to `steps`.
  GradeBound(const QueryGraph* graph, size_t* steps) : graph_(*graph), steps_(*steps) {}

  // `has` holds, for each feature, the items that have it. Returns the items that may reach a
  // level, which depends only on the features of matches and filters. Fills in the derived
  // features.
  Lanes Reaching(Lanes* has, unsigned level);
  // Follows Reaching, and needs all features. The methods below then describe those items.
  void FindFactors(const Lanes* has);

  Lanes AtLeast(Grade least) const;
  // The bound of one item.
  Grade Of(unsigned lane) const { return With(FactorsOf(lane), lane); }
  // A closer one. Lists have no positions, so only the sketch of its row can deny that its terms
  // form a phrase.
  Grade Of(unsigned lane, const SegmentPart& part, uint32_t rank);

 private:
  using Edge = QueryGraph::Edge;

  // The items whose shortest path to a node has this cost.
  struct CostClass {
    unsigned cost;
    Lanes lanes;
  };
  // The items with a shortest path to a node that has each property.
  struct Traits {
    Lanes phrase = 0, start = 0, exact = 0, whole_words = 0, whole_last = 0, no_synonym = 0,
          long_term = 0;
    Lanes all_missing = 0;
    Lanes begins_name = 0;  // with whole matches only

    void Add(const Traits& other, Lanes lanes);
  };
  struct Node {
    size_t first_class = 0, end_class = 0;  // by ascending cost
    std::array<Lanes, kMissingTermsMax + 1>
        lacking{};  // with some path that lacks at most so many terms
    Traits traits;
    Sketch::Phrases phrases;  // of one item
  };
  // An edge, and the items for which it ends a shortest path.
  struct Taken {
    const Edge* edge;
    Lanes lanes;
  };

  std::span<const CostClass> ClassesOf(const Node& node) const {
    return {classes_.data() + node.first_class, classes_.data() + node.end_class};
  }
  // `edges` are all that end at the node.
  void FindCosts(const Lanes* has, std::span<const Edge> edges, unsigned cost_max, Node* node);
  Lanes LackingFewTerms(const Lanes* has);
  Traits TraitsAfter(const Edge& edge, const Lanes* has) const;
  Lanes WithDoublings(unsigned least) const;
  Factors FactorsOf(unsigned lane) const;
  Grade With(Factors factors, unsigned lane) const;
  Factors DeniedBy(const Sketch& sketch, unsigned lane);

  const QueryGraph& graph_;
  size_t& steps_;
  std::vector<Node> nodes_;
  std::vector<CostClass> classes_;
  std::array<Lanes, kCostMax + kMissingCost + 1> by_cost_{};  // all zero between uses
  std::vector<Taken> taken_;
  std::array<Lanes, kFactorRules.size()> factors_{};  // by rule
  Lanes equal_ = 0, codes_ = 0;
};

}  // namespace trifecta::storage
