// The clauses of a search by weight as one segment part sees them. It judges rows exactly as
// Clauses::Judge judges their items, except that it does not read ids.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/index/feature.h"
#include "storage/index/number_column.h"
#include "storage/index/segment.h"
#include "storage/index/token_trie.h"
#include "storage/query/clause.h"

namespace trifecta::storage {

// Calls `visit(mark, tokens, is_required)` for each clause that lists can serve. A row that passes
// has one of the required tokens of each, and none of the others. A radius also needs positions.
void VisitClauseTokens(const Clauses& clauses, TokenTrie* trie,
                       const std::function<void(char mark, std::span<const std::string> tokens,
                                                bool is_required)>& visit);

// One thread. Keeps its memory from part to part.
class ClauseCover {
 public:
  // Both outlive it. Its work is added to `steps`.
  ClauseCover(const Clauses* clauses, size_t* steps) : clauses_(*clauses), steps_(steps) {}

  // Returns false if it is clear that no row passes.
  bool Open(const SegmentPart& part);
  // A row that passes has all of these. The scan sees to that.
  std::span<const FeaturePtr> required() const { return required_; }

  // Begins a scan in the order of ranks.
  void Restart();
  // Removes the candidates of the next batch that have an excluded tag, lie outside a range, or
  // are too far away.
  void Filter(Candidates* candidates);

 private:
  using OpenRange = std::pair<const NumberRange*, NumberColumn>;

  // `keep(rank)` takes so many steps.
  void Keep(Candidates* candidates, size_t steps, const auto& keep);

  const Clauses& clauses_;
  size_t* const steps_;

  SegmentPart part_;
  std::vector<FeaturePtr> required_, excluded_;
  std::vector<FeatureReader> excluding_;
  std::vector<std::vector<OpenRange>> ranges_;  // a row needs one of each list
  std::vector<Lanes> lanes_;
};

}  // namespace trifecta::storage
