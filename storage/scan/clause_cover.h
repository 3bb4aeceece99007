// Applies the clauses of a search by weight to the rows of one segment part.
//
// A clause is a condition besides the query's text, such as a tag filter, a range or a radius. A
// row passes exactly if Clauses::Judge accepts its item, except that clauses on ids are not applied
// here. ClauseRows does the same for a search by relevance. DESIGN.md, "Terms of a search", defines
// row, rank, part, token and mark.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/index/feature.h"
#include "storage/index/number_column.h"
#include "storage/index/segment.h"
#include "storage/index/token_trie.h"
#include "storage/match/deadline.h"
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
  // The arguments must outlive this object. It adds its work to `*steps`, in the steps of Deadline.
  // Only the opening of columns is charged to `deadline` itself, which may be null.
  ClauseCover(const Clauses* clauses, size_t* steps, Deadline* deadline)
      : clauses_(*clauses), steps_(steps), deadline_(deadline) {}

  // Looks up the clauses in `part`. Returns false if it is already clear that no row passes, or if
  // the deadline has passed.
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
  // A clause with ranges, of which it lists those that some row may meet.
  struct OpenRanges {
    const Clause* clause;
    std::vector<std::pair<std::span<const NumberRange>, const NumberColumn*>> ranges{};  // by name
    FeaturePtr tagged{};  // see Clause::alternative_tags
    std::optional<FeatureReader> reader{};
  };

  bool OpenColumns(TokenTrie* trie);
  void FilterByRanges(OpenRanges* open, Candidates* candidates);

  // Adds to `lanes_` the `candidates` for which `has(rank)` is true, and charges `steps` for each.
  void Mark(Candidates* candidates, size_t steps, const auto& has);
  void DropMarked(Candidates* candidates);

  const Clauses& clauses_;
  size_t* const steps_;
  Deadline* const deadline_;

  SegmentPart part_;
  std::vector<FeaturePtr> required_, excluded_;
  std::vector<FeatureReader> excluding_;
  std::map<std::string_view, NumberColumn> columns_;
  std::vector<OpenRanges> ranges_;
  std::vector<Lanes> lanes_;
};

}  // namespace trifecta::storage
