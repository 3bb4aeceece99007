// A query as a graph. Its nodes are the gaps between the terms, and an item matches by a path from
// the first node to the last.
//
// A reading is one way to match terms, such as a prefix, a plural or a typo
// (storage/relevance/reading.h). An edge stands for all readings of the same terms with the same
// cost. These are some of the edges of "new york":
//
//     node 0             node 1              node 2
//       |-- "new": 0 ------|-- "york": 0 ------|
//       |-- a typo: 1 -----|-- a typo: 1 ------|
//       |-- missing: 2 ----|-- missing: 2 -----|
//       |-- "newyork": 0.25 -------------------|
//
// The code counts costs in eighths, so a typo costs 8. storage/relevance/grade.h has the costs and
// the factors, and DESIGN.md, "Terms of a search", defines the other terms.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/match/sort_key.h"
#include "storage/relevance/lift.h"
#include "storage/relevance/relevance_query.h"

namespace trifecta::storage {

// A further bit beside the factors of a bound. It says that the item's text, an alias or a code may
// equal the whole query (RelevanceQuery::identity), which ranks the item first.
inline constexpr Factors kMayBeQuery = 2 * kFactorRules.back().factor;
inline constexpr Factors kAnyExact = kExact | kExactLetter;
// Only a match that is a phrase can have these factors.
inline constexpr Factors kOfPhrase = kStart | kAnyExact | kMayBeQuery;

struct Edge {
  // The terms match words (kWords) or only pieces of words (kPartial). Or the item lacks the term,
  // which is an unfinished kana (kOptional) or an ordinary term (kMissing).
  enum Kind : uint8_t { kWords, kPartial, kOptional, kMissing };

  bool has_words() const { return kind < kOptional; }

  uint16_t first, end, cost;  // it covers the terms [first, end)
  Kind kind;
  // The edges of the same terms form a group, and are adjacent, the cheapest first.
  bool opens_group = false, closes_group = false;
  // See RelevanceQuery::IsSignificant. `has_accents` says that the terms were typed with accents.
  bool is_significant = false, has_accents = false;
  // A lower bound on the strength of its matches. See EdgeRows::CloseRows for the stronger ones.
  Strength strength = Strength::kClose;
  Factors lost = 0;  // the factors that no match by this edge has
  const ReadingGroup* group = nullptr;
};

// How far a path has come, and what its matches can still be worth.
struct Progress {
  // Returns the progress at the end of `edge`, which must begin at `term`.
  Progress After(const Edge& edge) const;
  bool operator==(const Progress&) const = default;

  Factors factors;                       // a superset of those that a match can have
  uint16_t term = 0, cost = 0;           // the next term, and the cost so far
  uint8_t missing = 0;                   // how many terms the path lacks
  bool is_significant = false;           // whether any of its edges is
  Strength strength = Strength::kFaint;  // a lower bound for its best significant match
};

// Immutable.
class QueryEdges {
 public:
  // Builds the edges of `query` that have at most `typos` typos per term and cost at most
  // `cost_max`. `query` must outlive this object.
  QueryEdges(const RelevanceQuery* query, unsigned typos, unsigned cost_max);

  const RelevanceQuery& query() const { return query_; }
  size_t terms() const { return query_.terms().size(); }
  unsigned cost_max() const { return cost_max_; }
  // Returns how many terms a result may lack.
  size_t missing_max() const {
    return std::min<size_t>(query_.missing_max(), cost_max_ / kMissingCost);
  }
  // Returns all edges, in the order of their first terms.
  std::span<const Edge> edges() const { return edges_; }
  // Returns the edges that begin at `term`.
  std::span<const Edge> EdgesFrom(size_t term) const {
    return {edges_.data() + first_edges_[term], edges_.data() + first_edges_[term + 1]};
  }
  // Calls `visit(edge)` for each edge that covers `term`, except the one of kind kMissing.
  void VisitEdgesOver(size_t term, const auto& visit) const {
    const Edge* edge = edges_.data() + first_edges_[term - std::min(term, longest_ - 1)];
    for (; edge != edges_.data() + first_edges_[term + 1]; ++edge) {
      if (edge->end > term && edge->kind != Edge::kMissing) visit(*edge);
    }
  }
  // Returns the position of `edge` in edges().
  size_t IndexOf(const Edge& edge) const {
    assert(&edge >= edges_.data() && &edge < edges_.data() + edges_.size());
    return &edge - edges_.data();
  }

  // Calls `visit(reading, is_loose)` for each reading whose words the index must look up for
  // `edge`. For `is_loose`, see Reading::may_be_loose. A partial edge has only the readings from
  // which it takes its places (Reading::lends_places).
  void VisitReadings(const Edge& edge, const auto& visit) const {
    const unsigned cost = edge.kind == Edge::kPartial ? kMissingCost : edge.cost;
    for (const Reading& reading : query_.ReadingsIn(*edge.group)) {
      if (reading.kind == Reading::kPartial || !reading.IsAllowedBy(tolerance_)) continue;
      if (reading.may_be_loose && cost == kLooseCost) {
        visit(reading, true);
      } else if (reading.cost == cost && (edge.kind == Edge::kWords || reading.lends_places())) {
        visit(reading, false);
      }
    }
  }

  // Returns the progress at the first node. The path leads through an item's names, and through its
  // details too if `with_details` is set.
  Progress Start(bool with_details) const;
  // Returns false if a path with the progress `at` lacks too many terms, or has ended with a
  // missing term and no significant one.
  bool MayLeadToResult(const Progress& at) const;
  // Returns whether the tolerance admits every match of the complete path `at`. Otherwise it admits
  // only the matches with Strength::kClose.
  bool IsStrongEnough(const Progress& at) const;
  // Returns the factor that a match loses if `edge` matches only the beginning of a word.
  Factors WholeFactorOf(const Edge& edge) const {
    return edge.end == terms() ? kWholeLast : kWholeWords;
  }

 private:
  // Appends the edges for the readings in `group`.
  void AddGroup(const ReadingGroup& group);

  const RelevanceQuery& query_;
  const Tolerance tolerance_;
  const unsigned cost_max_;
  std::vector<Edge> edges_;
  std::vector<uint32_t> first_edges_;  // by term, and two more
  size_t longest_ = 1;                 // the most terms of an edge
};

}  // namespace trifecta::storage
