// The rows of a collection's indexes in the order of the best sort keys that their items can have.
//
// Sets of rows wait in a queue under such a bound, and the best one takes a step:
//
// 1. Advance. It is intersected with one edge of the query (storage/scan/path_search.h).
// 2. Divide. A large set that has passed all terms is split by a list, such as "begins the text" or
//    "is near the center". The rest gets a lower bound.
// 3. Grade. Its first rows get their own bounds, from their records (storage/index/word_record.h).
// 4. Yield. A row that nothing in the queue beats is a candidate, whose item the caller reads.
//
// This is "new yrok" among 135,000 cities. No word begins with "yrok", so no bound is below 0.25.
//
//     Least cost   Step                                                         Rows
//     0.25         all rows, with "new..."                                       394
//     0.25-0.625   those with a space in "yrok", and all rows with "newyrok"       0
//     1            the 394, with one typo of "yrok"                                5
//     1            their records put New York City, whose phrase begins its
//                  text, before East New York; five items are read                 5
//     1.125-1.625  the page has room: partial matches, and a space in "new"        0
//
// The plan ends below cost 2, so the typos of "new" are never looked up.
//
// A part with details has a second root of paths, whose edges also lead through the details. It
// starts at their cost, so a page that the names fill never looks at it.
//
// Each unread item that could enter the page is in some entry whose bound is no worse than its key.
// RelevanceMatcher grades every result, so a loose bound costs only time.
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

// One search.
class BestFirst {
 public:
  // The query has relevance. The sources are as in ItemLayers. All outlive the search.
  BestFirst(const TermQuery& query, std::span<const IndexSource> sources, RowCache* cache,
            Deadline* deadline);

  // The next `wanted` rows that may be better than `last`, each only once. There are none at the
  // end, or after the deadline. They are valid until the next call.
  std::vector<Candidate>& Next(const SortKey& last, size_t wanted);

 private:
  struct Part {
    Part(std::span<const IndexSource> own, const QueryEdges* graph, const Clauses* clauses,
         RowCache* cache, RowArena* arena)
        : sources(own), searched(&own[0].part, graph, clauses, cache, arena) {}

    std::span<const IndexSource> sources;  // the bands of clicked rows share its paths
    SearchedPart searched;
  };
  // Of paths, in the order of PathSearch::Add.
  struct Root {
    Part* part;
    PathSearch::Root start;
  };
  // Rows of a path, or those with a code.
  struct Set {
    PathSearch::Path path;      // with the rows, and the factors that they may have
    const IndexSource* source;  // null: the set stands for the second root of the path's part
    Lift lift;                  // the greatest
    Rows except{};              // still to be removed
    Factors tested = 0;         // that have divided it
    uint32_t boosts = 0, untested_boosts = 0, depth = 0;  // see Divide
    uint32_t blocks = 512, batch = 12;                    // to take on at once
  };

  void AddRoot(const Root& root);
  void AddSets(const PathSearch::Path& path);
  void Push(const Set& set);
  void Refine(Set set);
  // These return false if no list is left to try.
  bool DivideByName(const Set& set);
  bool Divide(Set set);
  // Those of `rows` that may have the factor; nothing if no list can tell.
  std::optional<Rows> WithFactor(const PathSearch::Path& path, const Rows& rows, Factors factor);
  // The same for the factor of the items that have at most so many terms only in prose.
  std::optional<Rows> WithFewInProse(const PathSearch::Path& path, const Rows& rows, size_t most);
  void GradeFront(Set set);
  // Nothing if the row lacks an edge of the path.
  std::optional<Factors> FactorsOf(const Set& set, const WordRecord& record, uint32_t rank);
  bool IsClicked(const Set& set, uint32_t rank) const;

  Part& PartOf(const PathSearch::Path& path) const { return *roots_[path.root].part; }
  EdgeRows& EdgesOf(const PathSearch::Path& path) const { return *roots_[path.root].start.edges; }
  // A row whose keys are no worse than those of any row from this one on.
  SortKey BestFrom(const IndexSource& source, uint32_t rank) const;
  SortKey KeyOf(const SortKey& row, const Set& set, Factors factors, const Lift& lift) const {
    return BoundOf(query_, row, set.path.at.cost, factors, clauses_.lifts() ? &lift : nullptr);
  }
  // Whether a candidate with this bound may follow the earlier ones.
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
