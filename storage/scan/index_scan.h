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

#include "storage/index/feature.h"
#include "storage/index/token_trie.h"
#include "storage/query/item_matcher.h"
#include "storage/scan/clause_cover.h"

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

  // Returns false if nothing in the part can match. Unless `only` is null, the scan keeps to its
  // rows. Opening the same part again looks nothing up.
  bool Open(const SegmentPart& part, const Feature* only = nullptr);
  // There are no more matches than this.
  uint64_t candidates() const {
    return required_.empty() ? batches_.rows : required_.front().count();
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
  struct Term {
    size_t index;                           // of its first occurrence
    unsigned repeats;                       // its errors count so many times
    std::vector<TermAutomaton> automata{};  // by errors; made when they are needed
  };
  // A match needs the feature, or else has so many errors more.
  struct Condition {
    FeaturePtr feature;
    unsigned errors;
  };
  static constexpr unsigned kRequired = 0;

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
  ClauseCover cover_{&matcher_.query().clauses(), &steps_};
};

}  // namespace trifecta::storage
