// Applies the clauses of a search by weight to the rows of one segment part.
//
// A clause is a condition besides the query's text, such as a tag filter, a range or a radius. A
// row passes exactly if Clauses::Judge accepts its item, except that clauses on ids are not applied
// here. ClauseRows does the same for a search by relevance. DESIGN.md, "Terms of a search", defines
// row, rank, part, token and mark.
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

// Calls `visit(mark, tokens, is_required)` for each of `clauses` that the posting lists of `trie`
// can serve. A row that passes has at least one of the `tokens` of each call with `is_required`,
// and no token of the other calls. For a radius, the tokens are cells of the map and give a
// superset, so the caller must also check positions.
void VisitClauseTokens(const Clauses& clauses, TokenTrie* trie,
                       const std::function<void(char mark, std::span<const std::string> tokens,
                                                bool is_required)>& visit);

// An object is used by one thread, and keeps its memory from part to part.
class ClauseCover {
 public:
  // `clauses` and `steps` must outlive this object. It adds its work to `*steps`, in the steps of
  // Deadline.
  ClauseCover(const Clauses* clauses, size_t* steps) : clauses_(*clauses), steps_(steps) {}

  // Looks up the clauses in `part`. Returns false if it is already clear that no row passes.
  bool Open(const SegmentPart& part);
  // Returns the sets that the caller must intersect. Their intersection is a superset of the rows
  // that pass, and Filter removes the others.
  std::span<const FeaturePtr> required() const { return required_; }

  // Begins a scan of the open part, in ascending order of ranks.
  void Restart();
  // Removes those `candidates` that have an excluded tag, lie outside a range, or are too far away.
  // Each batch of candidates must follow the previous one in rank.
  void Filter(Candidates* candidates);

 private:
  using OpenRange = std::pair<const NumberRange*, NumberColumn>;

  // Keeps the `candidates` for which `keep(rank)` is true, and charges `steps` for each call.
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
