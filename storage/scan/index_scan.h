// Finds the rows of one segment part that match a search by weight, in ascending order of ranks.
//
// A row is an item's entry in the index. Rows are ranked by falling weight, so the caller can stop
// once its page is full. DESIGN.md, "Terms of a search", defines the other terms.
//
// The scan intersects posting lists. The rarest term or filter proposes candidates, in batches that
// double in size, and the other lists are probed for them. A common query ends after a few dozen
// ranks, and at worst a query costs about as much as its shortest list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/feature.h"
#include "storage/index/token_trie.h"
#include "storage/query/item_matcher.h"
#include "storage/scan/clause_cover.h"

namespace trifecta::storage {

// An object is used by one thread, and keeps its memory and its automata from part to part.
class IndexScan {
 public:
  // A matching row, and the number of typos that its match needs.
  struct Match {
    uint32_t rank;
    unsigned errors;
  };

  // The arguments must outlive this object. `deadline` may be null.
  explicit IndexScan(const ItemMatcher* matcher, Deadline* deadline = nullptr);

  // Begins a scan of `part`. Returns false if no row can match, or the deadline has passed. Unless
  // `only` is null, the scan is limited to the rows in `only`. Opening the same part twice in a row
  // looks nothing up again.
  bool Open(const SegmentPart& part, const Feature* only = nullptr);
  // Returns an upper bound on the number of matches.
  uint64_t candidates() const {
    return required_.empty() ? batches_.rows : required_.front().count();
  }
  // Returns a lower bound on the errors of each match.
  unsigned errors_min() const { return errors_min_; }
  // Returns a lower bound on the ranks of further matches. Once the scan has ended, that is at
  // least the part's number of rows.
  uint32_t next_rank() const { return next_; }
  // Returns the matches among the next batch of candidates, which may be none. No matching row is
  // left out. The caller must still drop dead rows, and apply clauses on ids and the limit on a
  // query's errors. Open must have returned true, and the scan must not have ended. The result is
  // valid until the next call.
  std::span<const Match> NextBatch();

  // Returns the work done since the last call, in the steps of Deadline.
  size_t TakeSteps() { return std::exchange(steps_, 0); }

 private:
  struct Term {
    size_t index;      // of its first occurrence
    unsigned repeats;  // how often the query has it; its errors count each time
    std::vector<TermAutomaton> automata{};  // by errors; made when they are needed
  };
  // A row outside the set `feature` has `errors` more errors. With kRequired, it is no match.
  struct Condition {
    FeaturePtr feature;
    unsigned errors;
  };
  static constexpr unsigned kRequired = 0;

  // Fills `conditions_` by looking up the terms in `trie`. Returns false if no row can match.
  bool FindConditions(TokenTrie* trie);

  const ItemMatcher& matcher_;
  std::vector<Term> terms_;  // distinct
  SegmentPart part_;
  bool may_match_ = false;
  PostingLists lists_;
  std::vector<Condition> conditions_;
  unsigned errors_min_ = 0;
  std::vector<FeatureReader> required_;  // the rarest first
  std::vector<std::pair<FeatureReader, unsigned>> optional_;

  uint32_t next_ = 0;
  RankBatches batches_;
  Candidates candidates_;
  std::vector<Lanes> lanes_;
  std::vector<Match> matches_;
  size_t steps_ = 0;
  ClauseCover cover_;
};

}  // namespace trifecta::storage
