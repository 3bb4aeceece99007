// A lower bound on the cost of each row, from its cheapest edge for each term. It reads every edge
// once, whereas the paths of a long query of common terms read each edge from very many states.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "storage/scan/edge_rows.h"

namespace trifecta::storage {

// One search.
class LeastCosts {
 public:
  struct Group {
    Rows rows;
    unsigned cost = 0;  // no path of them is cheaper
  };

  // Of those `rows` that may be results. The arena outlives it.
  LeastCosts(const QueryEdges& graph, EdgeRows* edges, const Rows& rows, RowArena* arena);

  // Removes the cheapest rows: at least `wanted`, or all that are left.
  Group Take(size_t wanted);

 private:
  // Each word has a bit for each of 64 rows.
  struct Block {
    void AddCost(uint64_t rows, unsigned cost);
    // The rows that are not `matching` lack the term.
    void EndTerm();
    // Finds those of `left` that have the `least` cost, which exceeds kCostMax if none is left.
    void FindCheapest();

    uint32_t index = 0;
    unsigned least = 0;
    uint64_t left = 0, cheapest = 0;                          // to be taken
    uint64_t matching = 0;                                    // the current term
    uint64_t significant = 0;                                 // have such an edge
    std::array<uint64_t, kMissingTermsMax + 1> lacking{};     // more terms than the index
    std::array<uint64_t, std::bit_width(kCostMax)> digits{};  // of the costs, in binary
  };

  RowArena& arena_;
  const uint32_t end_index_;
  const unsigned cost_max_;
  unsigned taken_cost_ = 0;  // no row that is left is cheaper
  std::vector<Block> blocks_;
};

}  // namespace trifecta::storage
