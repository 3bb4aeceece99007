// Finds the candidates of a search by relevance, the most promising first, without reading items.
//
// A row is an item's entry in an index, and its rank is its number there. The bound of some rows is
// the best sort key that their items can have. An edge is one way to match query terms, such as
// "yrok" with one typo, and has a cost. A factor multiplies the score of a good match, such as a
// phrase. DESIGN.md, "Terms of a search", defines the other terms, and docs/internals/items.md,
// "Relevance", describes the index.
//
// Sets of rows wait in a queue under their bounds, and the best set takes one of these steps:
//
// 1. Advance. The set is intersected with one edge of the query (storage/scan/path_search.h).
// 2. Divide. A large set that has passed all terms is split by a posting list, such as "begins the
//    text" or "is near the center". The rows outside the list get a worse bound.
// 3. Grade. The first rows of the set get their own bounds from their word records, which list an
//    item's words in order (storage/index/word_record.h).
// 4. Yield. A row that nothing in the queue beats is a candidate, whose item the caller reads.
//
// This is "new yrok" among 135,000 cities. No word begins with "yrok", so no cost is below 0.25.
//
//     Least cost   Step                                                         Rows
//     0.25         all rows, with "new..."                                       394
//     0.25-0.625   those with a space in "yrok", and all rows with "newyrok"       0
//     1            the 394, with one typo of "yrok"                                5
//     1            their word records put New York City, whose phrase begins
//                  its text, before East New York; five items are read             5
//     1.125-1.625  the page has room: partial matches, and a space in "new"        0
//
// The plan ends below cost 2, so the typos of "new" are never looked up.
//
// The paths of a segment part start at a root, and lead through the items' names. A part with
// details has a second root, whose edges also lead through the details. That root starts at the
// cost of the details, so a page that the names fill never looks at them.
//
// Invariant: each unread item that could enter the page is queued under a bound that is no worse
// than its sort key. RelevanceMatcher grades every result, so a loose bound costs only time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "storage/base/seen_hashes.h"
#include "storage/query/search_plan.h"
#include "storage/scan/item_layers.h"
#include "storage/scan/path_search.h"

namespace trifecta::storage {

// An object serves one search, on one thread.
class BestFirst {
 public:
  // Starts a search of `sources`, which are in the order of ItemLayers::indexes. `query` must rank
  // by relevance. All four arguments must outlive this object.
  BestFirst(const TermQuery& query, std::span<const IndexSource> sources, RowCache* cache,
            Deadline* deadline);

  // Returns up to `wanted` more rows whose bounds are better than `last`, the worst sort key of the
  // caller's page. `last` must not get worse from call to call. No row is returned twice. Together,
  // the calls return a superset of the rows that belong on the page. The result is empty at the end
  // or after the deadline, and is valid until the next call.
  std::vector<Candidate>& Next(const SortKey& last, size_t wanted);

 private:
  // A segment part, with all sources that refer to it.
  struct Part {
    Part(std::span<const IndexSource> own, const QueryEdges* graph, const Clauses* clauses,
         RowCache* cache, RowArena* arena)
        : sources(own), searched(&own[0].part, graph, clauses, cache, arena) {}

    std::span<const IndexSource> sources;  // the bands of clicked rows share its paths
    SearchedPart searched;
  };
  // Where paths start. `roots_` has the roots in the order of the calls of PathSearch::Add.
  struct Root {
    Part* part;
    PathSearch::Root start;
  };
  // The rows of one source that have completed a path.
  struct Set {
    PathSearch::Path path;      // with the rows, and the factors that they may have
    const IndexSource* source;  // null: the set stands for the second root of the path's part
    Lift lift;                  // no row of the set has a greater one
    Rows except{};              // rows that are still to be removed
    Factors tested = 0;         // the factors that have divided the set
    uint32_t boosts = 0, untested_boosts = 0, depth = 0;  // see Divide
    uint32_t blocks = 512, batch = 12;  // how many blocks and rows to take at once
  };

  // Starts the paths of `root` with the rows that the clauses require.
  void AddRoot(const Root& root);
  // Queues the rows of the completed `path`, as one set for each source of its part.
  void AddSets(const PathSearch::Path& path);
  // Queues `set` under its bound, unless it is empty or cannot beat `last_`.
  void Push(const Set& set);
  // Divides or grades `set`. If it stands for a second root, adds that root instead.
  void Refine(Set set);
  // Queues those rows of `set` that may have the query as a whole name apart from the others.
  // Returns false, and queues nothing, if that has been tested or no row can have it.
  bool DivideByName(const Set& set);
  // Splits `set` by nearness, by a boost or by a factor, and queues both halves. Returns false, and
  // queues nothing, if no posting list is left to try.
  bool Divide(Set set);
  // Returns a superset of those `rows` of `path` that have `factor`, or nothing if no posting list
  // can tell.
  std::optional<Rows> WithFactor(const PathSearch::Path& path, const Rows& rows, Factors factor);
  // Returns a superset of those `rows` of `path` that have at most `most` terms only in prose, or
  // nothing if no row can be ruled out.
  std::optional<Rows> WithFewInProse(const PathSearch::Path& path, const Rows& rows, size_t most);
  // Queues a batch of the first rows of `set` under their own bounds, and the rest as a set.
  void GradeFront(Set set);
  // Returns a superset of the factors that the row `rank` of `set` has, judging by its word
  // `record`. Returns nothing if the row lacks an edge of the path.
  std::optional<Factors> FactorsOf(const Set& set, const WordRecord& record, uint32_t rank);
  // Returns whether `set` has the old weight of the row `rank`, because a band has a newer one.
  bool IsClicked(const Set& set, uint32_t rank) const;

  Part& PartOf(const PathSearch::Path& path) const { return *roots_[path.root].part; }
  EdgeRows& EdgesOf(const PathSearch::Path& path) const { return *roots_[path.root].start.edges; }
  // Returns a sort key by weight that leads to a bound for all rows of `source` from `rank` on.
  SortKey BestFrom(const IndexSource& source, uint32_t rank) const;
  // Returns the bound of a row of `set` whose sort key by weight is `row`.
  SortKey KeyOf(const SortKey& row, const Set& set, Factors factors, const Lift& lift) const {
    return BoundOf(query_, row, set.path.at.cost, factors, clauses_.lifts() ? &lift : nullptr);
  }
  // Returns whether a candidate with `bound` may follow the earlier ones. Only assertions call it.
  bool IsInOrder(const SortKey& bound) const;
  uint64_t HashOf(const IndexSource* source, uint32_t rank) const;

  const RelevanceQuery& query_;
  const Clauses& clauses_;
  const QueryEdges graph_;
  RowArena arena_;
  std::deque<Part> parts_;
  std::vector<Root> roots_;
  PathSearch paths_;
  BoundQueue set_queue_, row_queue_;
  std::vector<Set> sets_;
  std::vector<Candidate> graded_, next_;
  SeenHashes yielded_;  // several paths may lead to one row
  SortKey last_;
  std::optional<Bound> yielded_bound_;  // of the latest candidate
};

}  // namespace trifecta::storage
