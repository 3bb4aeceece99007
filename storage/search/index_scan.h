// The intersection of a query's posting lists in a segment part, in the order of ranks.
//
// The rarest term or filter proposes candidates, in batches that double in size, and the other
// lists are probed for them. A common query ends after a few dozen ranks, and at worst a query
// costs about as much as its shortest list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/list_union.h"
#include "storage/index/token_trie.h"
#include "storage/search/item_matcher.h"

namespace trifecta::storage {

// One thread. Keeps its memory and its automata from part to part.
class IndexScan {
 public:
  struct Match {
    uint32_t rank;
    unsigned errors;
  };

  // `matcher` outlives it.
  explicit IndexScan(const ItemMatcher* matcher);

  // Returns false if nothing in the part can match.
  bool Open(const SegmentPart& part);
  // Whether it reads all terms. If not, its matches may have more errors, or be none.
  bool is_exact() const { return drives_.size() <= kDrivingTermsMax; }
  // There are no more matches than this.
  uint64_t candidates() const {
    return required_.empty() ? batches_.rows : required_.front().count;
  }
  // No match has fewer errors.
  unsigned errors_min() const { return errors_min_; }
  // No further match has a lower rank. At the end, it is not below the number of rows.
  uint32_t next_rank() const { return next_; }
  // The matches among the next candidates; perhaps none.
  std::span<const Match> NextBatch();

  // The work done since the last call, in the steps of Deadline.
  size_t TakeSteps() { return std::exchange(steps_, 0); }

 private:
  bool FindLists(TokenTrie* trie);
  void Propose();

  const ItemMatcher& matcher_;
  const std::vector<bool> drives_;       // by term
  std::vector<TermAutomaton> automata_;  // by term, then by errors
  PostingLists lists_;
  std::vector<ListUnion> required_;  // the rarest first
  // Terms with fewer errors than allowed: a match has one error for each of these that lacks it.
  std::vector<ListUnion> stricter_;
  unsigned errors_min_ = 0;

  uint32_t next_ = 0;
  RankBatches batches_;
  std::vector<uint32_t> candidates_, found_;  // ascending
  std::vector<Match> matches_;
  size_t steps_ = 0;
};

}  // namespace trifecta::storage
