// Sorts rows into groups by a lower bound on the cost of their match.
//
// A row's lower bound is the sum of its cheapest edge for each query term. Computing it reads every
// edge once, whereas the paths of a long query of common terms read each edge from very many
// states. PathSearch (storage/scan/path_search.h) therefore uses it when its paths multiply.
// DESIGN.md, "Terms of a search", defines row, edge, path and cost.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "storage/scan/edge_rows.h"

namespace trifecta::storage {

// An object serves one search, on one thread.
class LeastCosts {
 public:
  struct Group {
    Rows rows;
    unsigned cost = 0;  // no row of the group has a cheaper path
  };

  // Computes the lower bounds of `rows` from the `edges` of `graph`, and keeps a superset of the
  // rows that match. `arena` must outlive this object.
  LeastCosts(const QueryEdges& graph, EdgeRows* edges, const Rows& rows, RowArena* arena);

  // Removes and returns the cheapest rows: at least `wanted`, or all that are left within the
  // graph's cost_max. Rows with equal lower bounds stay together.
  Group Take(size_t wanted);

 private:
  // The state of 64 consecutive rows. Each uint64_t has one bit for each row.
  struct Block {
    // Adds `cost` to the costs of `rows`.
    void AddCost(uint64_t rows, unsigned cost);
    // Ends the current term, and charges the rows outside `matching` for lacking it.
    void EndTerm();
    // Sets `least` to the least cost in `left`, and `cheapest` to the rows with that cost. If no
    // row is left, `least` exceeds kCostMax.
    void FindCheapest();

    uint32_t index = 0;
    unsigned least = 0;
    uint64_t left = 0, cheapest = 0;                          // rows not yet taken
    uint64_t matching = 0;                                    // rows with the current term
    uint64_t significant = 0;                                 // rows with a significant edge
    std::array<uint64_t, kMissingTermsMax + 1> lacking{};     // [i]: lack more than i terms
    std::array<uint64_t, std::bit_width(kCostMax)> digits{};  // [i]: bit i of the costs
  };

  RowArena& arena_;
  const uint32_t end_index_;
  const unsigned cost_max_;
  unsigned taken_cost_ = 0;  // no row that is left is cheaper
  std::vector<Block> blocks_;
};

}  // namespace trifecta::storage
