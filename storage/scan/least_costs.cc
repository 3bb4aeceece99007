#include "storage/scan/least_costs.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace trifecta::storage {
namespace {

constexpr size_t kCostedRowsPerStep = 8;

// The edges that cover the term, cheapest first. One of several terms costs only its first.
std::vector<std::pair<unsigned, const Edge*>> CostsOfTerm(const QueryEdges& graph, size_t term) {
  std::vector<std::pair<unsigned, const Edge*>> costs;
  for (const Edge& edge : graph.edges()) {
    if (edge.first <= term && term < edge.end && edge.kind != Edge::kMissing)
      costs.emplace_back(edge.first == term ? edge.cost : 0, &edge);
  }
  std::ranges::sort(costs);
  return costs;
}

}  // namespace

std::vector<std::vector<RowBlock>> RowsByLeastCost(const QueryEdges& graph, EdgeRows* edges,
                                                   const Rows& rows, RowArena* arena) {
  const size_t ranks = size_t{64} * rows.end_index();
  arena->Hold(ranks * sizeof(uint16_t));
  if (!arena->Spend(ranks / 64)) return {};
  std::vector<uint16_t> savings(ranks);  // compared with lacking every term
  Rows complete = rows, significant;
  for (size_t term = 0; term < graph.terms(); ++term) {
    Rows costed;
    for (const auto& [cost, edge] : CostsOfTerm(graph, term)) {
      if (edges->IsKnownEmpty(*edge)) continue;
      bool is_exact = true;
      const Rows matching = edges->Filter(*edge, rows, &is_exact);
      if (edge->is_significant) significant = arena->Or(significant, matching);
      size_t visited = 0;
      arena->AndNot(matching, costed).Visit([&, saving = kMissingCost - cost](uint32_t rank) {
        savings[rank] += saving;
        ++visited;
      });
      arena->Spend(visited / kCostedRowsPerStep);
      costed = arena->Or(costed, matching);
    }
    complete = arena->And(complete, costed);
  }

  // An item that lacks a term needs a significant one.
  const Rows results = arena->Or(complete, significant);
  std::vector<std::vector<RowBlock>> by_cost(graph.cost_max() + 1);
  size_t blocks = 0;
  results.Visit([&](uint32_t rank) {
    const size_t cost = graph.terms() * kMissingCost - savings[rank];
    if (cost >= by_cost.size()) return;
    std::vector<RowBlock>& own = by_cost[cost];
    if (own.empty() || own.back().index != rank / 64) {
      own.push_back({rank / 64, 0});
      ++blocks;
    }
    own.back().bits |= uint64_t{1} << rank % 64;
  });
  arena->Hold(blocks * sizeof(RowBlock));
  arena->Spend(blocks / 2 + results.size());
  return by_cost;
}

}  // namespace trifecta::storage
