// Finds the rows of segment parts that match a query, the cheapest paths first.
//
// This is A* over the query's graph, for sets of rows. A state is the rows that have come to a node
// with the same Progress, and an attempt intersects them with one edge. The next costlier edge
// waits in the queue without being looked up, so the typos of a term cost nothing unless they are
// needed.
//
// The order of the terms may be a poor one: the first ones may be common, and a long query that may
// lack terms has very many paths. Then the rarest terms first choose the rows that take part.
// If the paths still multiply, the rows start again in growing groups, the cheapest first. If even
// those of a group take more work than matching its items would, or too much memory, its rows end
// as one path without edges.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/scan/bound_queue.h"
#include "storage/scan/clause_rows.h"
#include "storage/scan/least_costs.h"

namespace trifecta::storage {

// A segment part as one search sees it.
struct SearchedPart {
  // All outlive it.
  SearchedPart(const SegmentPart* part, const QueryEdges* graph, const Clauses* all_clauses,
               RowCache* cache, RowArena* arena)
      : rows(part, graph->query().options().language.simplifies_han, cache, arena),
        clauses(all_clauses, &rows),
        edges(graph, &rows, false),
        graph_(graph) {}

  // Whether a path may need the details of its items.
  bool has_details() {
    return graph_->terms() > 0 && !rows.trie().Start(kDetailsTokenMark).words().empty();
  }
  // The edges of such paths. They are looked up at the first call.
  EdgeRows& EdgesWithDetails() {
    return with_details_ ? *with_details_ : with_details_.emplace(graph_, &rows, true);
  }

  PartRows rows;
  ClauseRows clauses;
  EdgeRows edges;  // through the names alone

 private:
  const QueryEdges* const graph_;
  std::optional<EdgeRows> with_details_;
};

// The best key of a row with these factors and this lift. It is null if the search lifts no key.
SortKey BoundOf(const RelevanceQuery& query, SortKey row, unsigned cost, Factors factors,
                const Lift* lift);

// One search.
class PathSearch {
 public:
  struct Root {
    EdgeRows* edges;
    SortKey best{};              // no row is better
    const Lift* lift = nullptr;  // nor has a greater one; null if the search lifts no key
  };
  // Rows that have passed all terms.
  struct Path {
    uint32_t root;  // in the order of Add
    Rows rows;
    Progress at;
    uint32_t first_edge, edges;  // see EdgesOf
  };
  // kCertain finds only rows whose items are sure to match within the cost. Otherwise each item
  // that matches is on a path whose cost and factors are no worse than its own.
  enum class Finds : bool { kPossible, kCertain };

  // Both outlive it.
  PathSearch(const QueryEdges* graph, RowArena* arena, Finds finds);

  void Add(const Root& root, const Rows& rows);
  bool empty() const { return queue_.empty(); }
  // Of the paths that are still to be found.
  const Bound& best() const { return queue_.best(); }
  // Whether rows have started again. Only then can a path be better than an earlier `best()`.
  bool has_groups() const { return has_groups_; }
  // Makes the best attempt. The paths that it completes are valid until the next call.
  std::span<const Path> Advance();
  // Those that have words, in the order of terms; none if there were too many paths to tell apart.
  std::span<const Edge* const> EdgesOf(const Path& path) const {
    return {path_edges_.data() + path.first_edge, path.edges};
  }

 private:
  static constexpr int kNone = -1;

  // Paths that agree in their progress go on as one, or their number would explode.
  struct State {
    Progress at;
    uint32_t root;
    int last_step = kNone;
    int other = kNone;  // the state before it with the same term
    Rows rows{};        // of its steps, from its first attempt on; until then it takes more steps
  };
  // Rows that came by an edge from a state.
  struct Step {
    Rows rows;
    const Edge* edge;
    int from;
    int other = kNone;    // the step before it into the same state
    int cheaper = kNone;  // a step from the same state, whose rows need no costlier edge
  };
  struct Attempt {
    const Edge* edge;
    int state;
    int cheaper = kNone;  // as in Step
    unsigned least_cost = 0;
  };

  struct Start : Root {
    uint32_t index;           // as in Path
    Rows rows;                // that may match
    unsigned least_cost = 0;  // of their paths
    size_t states = 0;        // with a missing term
    size_t read_blocks = 0, attempts = 0;
    size_t row_count = 0;  // of a group
    // Of a group: no path that was not found before Regroup is better.
    std::optional<Progress> unfound{};
    size_t group_rows = 0;                   // that AddGroup asked for; 0 if it is no group
    std::shared_ptr<LeastCosts> costlier{};  // the rest, until the next group has it
  };

  void AddStart(const Start& start);
  void AddState(const State& state);
  // Queues the first edge of the group, from this one on, that may have rows.
  void Push(Attempt attempt);
  unsigned LeastCostOf(const State& state, const Edge& edge) const;
  Rows Unite(State* state);
  // Keeps the rows that lack no more than they may of the terms with up to so many postings.
  void Sift(Start* root, uint64_t postings_max);
  // Keeps the rows with a significant edge, if each result has one and the terms of those are rare.
  void SiftBySignificance(Start* root, uint64_t postings_max);
  // Adds to `matching` those of `rows` that may have the edge.
  void AddMatching(const Start& root, const Edge& edge, const Rows& rows, Rows* matching);
  // Whether its paths have taken about as much work as matching its items would.
  bool IsFutile(const Start& root) const;
  // Ends all paths of a root. None that is left is better than `best`.
  void GiveUp(Start* root, Progress best);
  // Whether its paths have taken about as much work as Regroup would.
  bool NeedsGroups(const Start& root) const;
  // Gives up the states of a root, and starts again with its cheapest rows.
  void Regroup(uint32_t root);
  // Adds the group that follows this root.
  void AddGroup(uint32_t root);
  // Without the rows of that step and of those that are cheaper still.
  Rows Narrow(Rows rows, int cheaper);
  void Arrive(const Progress& at, uint32_t root, int step);
  // Divides the rows of a step by the paths that led to it. `trail_` has the edges after it.
  void TraceBack(int step, Path path);
  void Finish(Path path, bool is_traced);

  const QueryEdges& graph_;
  RowArena& arena_;
  const Finds finds_;
  std::vector<Start> roots_;
  uint32_t added_roots_ = 0;
  BoundQueue queue_;
  std::vector<State> states_;
  std::vector<int> last_states_;  // by term
  std::vector<Step> steps_;
  std::vector<Attempt> attempts_;
  std::vector<Path> paths_;
  std::vector<const Edge*> trail_, path_edges_;
  size_t forks_ = 0;
  bool has_groups_ = false;
};

}  // namespace trifecta::storage
