#include "storage/scan/least_costs.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace trifecta::storage {
namespace {

// The edges that cover the term, cheapest first. One of several terms costs only its first.
std::vector<std::pair<unsigned, const Edge*>> CostsOfTerm(const QueryEdges& graph, size_t term) {
  std::vector<std::pair<unsigned, const Edge*>> costs;
  graph.VisitEdgesOver(term, [&](const Edge& edge) {
    costs.emplace_back(edge.first == term ? edge.cost : 0, &edge);
  });
  std::ranges::sort(costs);
  return costs;
}

}  // namespace

void LeastCosts::Block::AddCost(uint64_t rows, unsigned cost) {
  uint64_t carry = 0;
#pragma GCC unroll 8
  for (size_t i = 0; i < digits.size(); ++i) {
    const uint64_t added = (cost >> i & 1) != 0 ? rows : 0, sum = digits[i] ^ added;
    carry = (std::exchange(digits[i], sum ^ carry) & added) | (sum & carry);
  }
  if (carry == 0) return;
  for (uint64_t& too_costly : lacking) too_costly |= carry;
}

void LeastCosts::Block::EndTerm() {
  const uint64_t missing = ~std::exchange(matching, 0);
#pragma GCC unroll 8
  for (size_t i = lacking.size(); --i > 0;) lacking[i] |= lacking[i - 1] & missing;
  lacking[0] |= missing;
  AddCost(missing, kMissingCost);
}

void LeastCosts::Block::FindCheapest() {
  cheapest = left;
  least = left == 0 ? 1 : 0;
#pragma GCC unroll 8
  for (size_t i = digits.size(); i-- > 0;) {
    const uint64_t lower = cheapest & ~digits[i];
    least = 2 * least + (lower == 0 ? 1 : 0);
    cheapest = lower == 0 ? cheapest : lower;
  }
}

LeastCosts::LeastCosts(const QueryEdges& graph, EdgeRows* edges, const Rows& rows, RowArena* arena)
    : arena_(*arena), end_index_(rows.end_index()), cost_max_(graph.cost_max()), blocks_(1) {
  constexpr uint32_t kFewRows = 8;
  constexpr size_t kTermSteps = 30;
  std::vector<std::pair<uint64_t, size_t>> terms;
  for (size_t term = 0; term < graph.terms(); ++term)
    terms.emplace_back(edges->PostingsOfTerm(term), term);
  std::ranges::sort(terms);  // the rarest leave the fewest rows
  arena_.Hold(end_index_ * sizeof(uint32_t) + rows.size() * sizeof(Block));
  std::vector<uint32_t> places(end_index_);  // the first block stands for those without a match
  blocks_.reserve(rows.size() + 1);
  const auto block_of = [&](uint32_t index) -> Block& {
    if (places[index] == 0) {
      places[index] = static_cast<uint32_t>(blocks_.size());
      blocks_.emplace_back(blocks_[0]).index = index;
    }
    return blocks_[places[index]];
  };
  const size_t missing_max = graph.missing_max();
  Rows left = rows;
  size_t done = 0;
  for (; done < terms.size() && (left.size() > kFewRows || left.count() > kFewRows); ++done) {
    if (!arena_.Spend(kTermSteps + blocks_.size()) || arena_.is_crowded()) break;
    for (const auto& [cost, edge] : CostsOfTerm(graph, terms[done].second)) {
      if (edges->IsKnownEmpty(*edge)) continue;
      bool is_exact = true;
      const Rows matching = edges->Filter(*edge, left, &is_exact);
      arena_.Spend(matching.size());
      matching.VisitBlocks([&, cost = cost, is_significant = edge->is_significant](RowBlock own) {
        if (own.bits == 0) return;
        Block& block = block_of(own.index);
        const uint64_t fresh = own.bits & ~block.matching;
        if (cost > 0 && fresh != 0) block.AddCost(fresh, cost);
        block.matching |= own.bits;
        block.significant |= is_significant ? own.bits : 0;
      });
    }
    for (Block& block : blocks_) block.EndTerm();
    if (done < missing_max) continue;
    left = arena_.Transform(left, [&](RowBlock own) {
      return own.bits & ~blocks_[places[own.index]].lacking[missing_max];
    });
  }
  left.VisitBlocks([&](RowBlock own) {
    if (own.bits == 0) return;
    Block& block = block_of(own.index);
    // An item that lacks a term needs a significant one.
    const uint64_t results = ~block.lacking[0] | block.significant;
    block.left = done < terms.size() ? own.bits : own.bits & results;
    block.FindCheapest();
  });
  std::erase_if(blocks_, [](const Block& block) { return block.left == 0; });
}

LeastCosts::Group LeastCosts::Take(size_t wanted) {
  const RowArena::Union rows = arena_.BeginUnion(end_index_);
  unsigned first = cost_max_ + 1;
  for (size_t count = 0; count < wanted && !blocks_.empty();) {
    const unsigned least = std::ranges::min_element(blocks_, {}, &Block::least)->least;
    if (least > cost_max_ || !arena_.Spend(1 + blocks_.size() / 4)) break;
    assert(least >= taken_cost_);
    taken_cost_ = least;
    first = std::min(first, least);
    for (Block& block : blocks_) {
      if (block.least != least) continue;
      rows.Add({block.index, block.cheapest});
      count += std::popcount(block.cheapest);
      block.left ^= block.cheapest;
      block.FindCheapest();
    }
  }
  return {rows.Take(), first};
}

}  // namespace trifecta::storage
