// Finds the counted matches of a plan in all layers of a view, and passes them to a MatchTally.
//
// The page tells the cost of the best match, and often holds all matches of that cost. Otherwise
// the indexes are scanned for them, without regard to their order. An item is read only if the
// index cannot prove its match, or if that is the cheaper way to learn its tags.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/collect/excluded_rows.h"
#include "storage/collect/match_tally.h"
#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"
#include "storage/scan/item_layers.h"
#include "storage/scan/row_arena.h"
#include "storage/scan/row_cache.h"

namespace trifecta::storage {

class ClauseRows;
class QueryEdges;

// What a page of a plan with a `count` shows by itself. Its items are graded; words have no cost.
MatchCounts CountPage(const SearchPlan& plan, const Page& page);

// One count, inside a guard of the epoch.
class ItemCount {
 public:
  // Of the matches up to this MatchCounts::cost. The plan has a TermQuery and a `count`. All
  // outlive it.
  ItemCount(ItemLayers* layers, const SearchPlan& plan, unsigned cost, RowCache* cache);

  // kUnavailable: the index of the collection is incomplete or corrupt.
  Result<MatchCounts> Run();

 private:
  // Unless the search is sorted, it also ends at half of the budget once no tags are left to count.
  // So a total or statistics never get a search refused.
  bool GoesOn(size_t steps);
  // Calls `scan(source, rows)` for each index. Null `rows` stand for all.
  Status ScanIndexes(const auto& scan);
  Status ReadGroups(const IndexSource& source, std::span<const uint32_t> ranks);
  Status Scan();
  Status ScanAll();
  Status ScanByWeight();
  Status ScanWithRelevance();
  Status ScanWithRelevance(const QueryEdges& graph, const IndexSource& source, const Feature* rows);
  // Those of the rows that lie within the radius and the request's ranges of keys.
  Rows Narrow(const IndexSource& source, Rows rows, const ClauseRows* clauses, RowArena* arena);
  // Prepares CurrentBits for so many further rows of `source`.
  void ExpectRows(const IndexSource& source, size_t rows);
  // Returns the rows of `block` that are the current state of an item that may be counted.
  uint64_t CurrentBits(const IndexSource& source, RowBlock block);
  // These rows match, unless the query has a mask.
  Status AddMatches(const IndexSource& source, Rows rows, RowArena* arena);
  // These match.
  void AddRows(const IndexSource& source, Rows rows);
  // These may match.
  Status MatchRows(const IndexSource& source, std::span<const uint32_t> ranks);
  // Calls `use(key, weight, body, record)` for current rows.
  Status ReadRows(const IndexSource& source, std::span<const uint32_t> ranks, const auto& use);
  void Match(std::string_view key, uint64_t weight, std::string_view body,
             const MemtableRecord* record);
  // Of any row, also a dead one. Valid until the next call.
  std::string_view KeyOf(const IndexSource& source, uint32_t rank);

  ItemLayers& layers_;
  const std::string_view lead_;
  const TermQuery& query_;
  const CountRequest& request_;
  const unsigned cost_;
  const size_t bytes_max_;  // of the sorted page
  RowCache* const cache_;
  const size_t excluded_ids_;
  const WorkBudget* const budget_;  // may be null
  Deadline deadline_;
  ItemMatcher matcher_;
  MatchTally tally_;
  std::string key_;
  ExcludedRows excluded_;  // empty until they are looked up
  uint64_t read_ids_ = 0;  // to compare them with the excluded ones
};

}  // namespace trifecta::storage
