// The items of a segment part that may reach a given grade, in batches in the order of ranks.
//
// Take the query "new yrok". A reading is one way to match some of its terms. The readings that
// the part has words for become the edges of a graph (storage/scan/query_graph.h):
//
//     (0) ---- new...: cost 0 ----> (1) ---- york... by a typo: cost 1 ----> (2)
//     (0) ---- missing: cost 2 ---> (1) ---- missing: cost 2 --------------> (2)
//
// An edge names features, which are sets of rows: those that match it, match it as a whole word,
// begin with it, or end a name with it. The shortest path over the edges that an item matches
// bounds its grade (storage/scan/grade_bound.h). "New York" costs 1, "New Delhi" 2 and "York" 3.
//
// Suppose that the page is full of items that cost 1. Then the scan takes these steps:
//
// 1. No item reaches that grade without "york". So this rare feature proposes the candidates, and
//    the common "new" is only probed for them. This is MaxScore (Turtle and Flood, 1995).
// 2. After each term, the costs of 64 candidates are computed at once, and "York" is dropped.
// 3. The rest are probed for their factors. "New Hall, York" has every feature of "New York".
// 4. Its sketch (storage/index/sketch.h) shows that the two words are no phrase, so it gets a
//    lower bound.
//
// Later ranks have lower weights and need higher grades, so ever rarer features propose: the texts
// that begin with a term, and at last the exact names.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "storage/scan/clause_cover.h"
#include "storage/scan/grade_bound.h"

namespace trifecta::storage {

// One thread. Keeps its memory from part to part.
class RelevanceScan {
 public:
  // Some rows, and the grade that they need. Rows that have gained weight need a lower one.
  struct Target {
    const Feature* rows;  // null: those that no earlier target has
    Grade least;

    bool operator==(const Target&) const = default;
  };
  static constexpr Grade kUnreachable{0, kDoublingsMax + 1};

  struct Match {
    uint32_t rank, target;
    Grade bound;  // does not depend on the grades that were asked for
    Lift lift;
  };
  // Whether a row of the batch would be of use with this grade and lift. It saves reading the row.
  using Screen = std::function<bool(Grade grade, const Lift& lift)>;

  // The query has relevance. It and the cache outlive the scan.
  RelevanceScan(const ItemQuery* query, unsigned typos, ExpansionCache* cache)
      : graph_(query, typos, cache, &steps_),
        bound_(&graph_, &steps_),
        cover_(&query->clauses(), cache, &steps_) {}

  // Returns false if no row can reach the grade of its target.
  bool Open(const SegmentPart& part, std::span<const Target> targets);
  // Starts over at a rank, and keeps to a zone of cover(). Otherwise as NextBatch and Open.
  bool Enter(const ClauseCover::Zone& zone, uint32_t rank, std::span<const Target> targets);
  ClauseCover& cover() { return cover_; }
  // There are no more matches than this.
  uint64_t candidates() const { return proposals_; }
  // No further match has a lower rank. At the end, it is not below the number of rows.
  uint32_t next_rank() const { return next_; }
  // By rank; perhaps none. The targets are those of Open, but their grades may have risen.
  std::span<const Match> NextBatch(std::span<const Target> targets, const Screen& screen = {});
  // Instead of NextBatch, for one target that any grade of its level reaches. Appends the rows that
  // do so, and those that may (storage/scan/certainty.h).
  void NextUngraded(std::vector<uint32_t>* certain, std::vector<uint32_t>* doubtful);

  // The work done since the last call, in the steps of Deadline.
  size_t TakeSteps() { return std::exchange(steps_, 0); }

 private:
  using FeatureId = QueryGraph::FeatureId;
  // Features that are probed together: the matches that end with one term, or its grams.
  struct Stage {
    uint64_t order;
    size_t first, end;  // in `staged_`
  };

  // The items with these features that may reach the grade of their target.
  Lanes Reaching(Lanes* has);
  void Plan(std::span<const Target> targets);
  void FindRequired();
  void FindProposing();
  void PlanStages();
  // Sets the candidates. They have all features that are required.
  void Propose();
  // Gives each feature to these lanes. A candidate has a feature until it is probed.
  void BeginTable(size_t words, Lanes lanes);
  Lanes* Row(size_t word) { return &has_[word * readers_.size()]; }
  void SetColumn(FeatureId feature);
  // Fills in a feature, unless that has been done. Returns whether any candidate has it.
  bool Probe(FeatureId feature);
  void DropCostly();
  // Proposes a batch, and probes what its costs depend on. Returns whether any candidate is left.
  bool NextCandidates();
  void AddMatches(size_t word, const Screen& screen);

  size_t steps_ = 0;
  QueryGraph graph_;
  GradeBound bound_;
  ClauseCover cover_;
  SegmentPart part_;
  std::vector<FeatureReader> readers_;  // by feature
  std::vector<FeatureId> by_count_;     // the commonest first

  std::vector<FeatureId> target_ids_;

  std::vector<Target> targets_;  // of the plan
  unsigned level_ = 0;           // the worst that they admit
  std::vector<FeatureId> required_, proposing_, undecided_;
  std::vector<Stage> stages_;  // those that drop the most candidates first
  std::vector<FeatureId> staged_;
  uint64_t proposals_ = 0;  // at most
  bool proposes_all_ = false;

  uint32_t next_ = 0;
  RankBatches batches_;
  Candidates candidates_, read_;
  std::vector<uint32_t> proposed_, proposed_ends_;  // by each feature in turn
  // The table of the batch: for each word of candidates, the lanes that have each feature.
  std::vector<Lanes> has_, old_has_;
  std::vector<uint8_t> is_probed_;  // by feature
  std::vector<Lanes> lanes_;
  std::array<Lift, kLaneCount> lifts_;  // of one word
  std::vector<Match> matches_;

  // Of the part, once NextUngraded has needed them.
  struct Doubts {
    FeaturePtr rows;
    FeatureReader reader;
    std::vector<FeatureId> features;
  };
  Doubts& FindDoubts();
  std::optional<Doubts> doubts_;
};

}  // namespace trifecta::storage
