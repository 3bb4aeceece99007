// A query as a graph. Its nodes are the gaps between the terms. An edge stands for all readings of
// the same terms with the same cost, and an item matches by a path from the first node to the last.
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

// Beside the factors of a bound: a text of the item may have the identity of the query.
inline constexpr Factors kMayBeQuery = 2 * kFactorRules.back().factor;
inline constexpr Factors kAnyExact = kExact | kExactLetter;
// Only a phrase has these.
inline constexpr Factors kOfPhrase = kStart | kAnyExact | kMayBeQuery;

struct Edge {
  enum Kind : uint8_t { kWords, kPartial, kOptional, kMissing };

  bool has_words() const { return kind < kOptional; }

  uint16_t first, end, cost;
  Kind kind;
  // The edges of the same terms are a group, in which the cheapest comes first.
  bool opens_group = false, closes_group = false;
  bool is_significant = false, has_accents = false;
  // The least of its matches. Some words or items may have more: see EdgeRows::CloseRows.
  Strength strength = Strength::kClose;
  Factors lost = 0;  // which no match by it has
  const ReadingGroup* group = nullptr;
};

// How far a path has come, and what its matches may be worth.
struct Progress {
  Progress After(const Edge& edge) const;
  bool operator==(const Progress&) const = default;

  Factors factors;
  uint16_t term = 0, cost = 0;
  uint8_t missing = 0;
  bool is_significant = false;
  Strength strength = Strength::kFaint;  // the least of its strongest significant match
};

// Immutable.
class QueryEdges {
 public:
  // Of the matches with up to `typos` per term, and up to a cost. The query outlives it.
  QueryEdges(const RelevanceQuery* query, unsigned typos, unsigned cost_max);

  const RelevanceQuery& query() const { return query_; }
  size_t terms() const { return query_.terms().size(); }
  unsigned cost_max() const { return cost_max_; }
  size_t missing_max() const {
    return std::min<size_t>(query_.missing_max(), cost_max_ / kMissingCost);
  }
  // By first term.
  std::span<const Edge> edges() const { return edges_; }
  std::span<const Edge> EdgesFrom(size_t term) const {
    return {edges_.data() + first_edges_[term], edges_.data() + first_edges_[term + 1]};
  }
  // Calls `visit(edge)` for the edges by which an item may have the term.
  void VisitEdgesOver(size_t term, const auto& visit) const {
    const Edge* edge = edges_.data() + first_edges_[term - std::min(term, longest_ - 1)];
    for (; edge != edges_.data() + first_edges_[term + 1]; ++edge) {
      if (edge->end > term && edge->kind != Edge::kMissing) visit(*edge);
    }
  }
  size_t IndexOf(const Edge& edge) const {
    assert(&edge >= edges_.data() && &edge < edges_.data() + edges_.size());
    return &edge - edges_.data();
  }

  // Calls `visit(reading, is_loose)` for the readings whose places the edge's matches have.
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

  // Of the paths through an item's names, or through those and its details.
  Progress Start(bool with_details) const;
  // Whether a path that has come so far may end with a result.
  bool MayLeadToResult(const Progress& at) const;
  // Whether the tolerance admits every match of a whole path. Otherwise it admits only close ones.
  bool IsStrongEnough(const Progress& at) const;
  Factors WholeFactorOf(const Edge& edge) const {
    return edge.end == terms() ? kWholeLast : kWholeWords;
  }

 private:
  void AddGroup(const ReadingGroup& group);

  const RelevanceQuery& query_;
  const Tolerance tolerance_;
  const unsigned cost_max_;
  std::vector<Edge> edges_;
  std::vector<uint32_t> first_edges_;  // by term, and two more
  size_t longest_ = 1;                 // the most terms of an edge
};

}  // namespace trifecta::storage
