// Counts the matches of a plan and their tags, across all layers of a view.
//
// The page tells the cost of the best match, and often holds all matches of that cost. Otherwise
// the indexes are scanned for them, without regard to their order. An item is read only if the
// index cannot prove its match, or if that is the cheaper way to learn its tags.
//
// A memtable may supersede a row. A count first checks the id of each match for that, and looks up
// the rows of the memtables' keys instead once the matches far outnumber those.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/seen_hashes.h"
#include "storage/collect/tag_tally.h"
#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"
#include "storage/scan/item_layers.h"
#include "storage/scan/row_cache.h"

namespace trifecta::storage {

class QueryEdges;

// As MatchCounts::cost.
unsigned CountedCostOf(const TermQuery& query, const SortKey& key);

// What a page of a plan with a `count` shows by itself. Its items are graded; words have no cost.
MatchCounts CountPage(const SearchPlan& plan, const Page& page);

// One count, inside a guard of the epoch.
class ItemCount {
 public:
  // Of the matches up to this MatchCounts::cost. The plan has a TermQuery and a `count`. All
  // outlive it.
  ItemCount(const View& view, const SearchPlan& plan, unsigned cost, RowCache* cache);

  // kUnavailable: the index of the collection is incomplete or corrupt.
  Result<MatchCounts> Run();

 private:
  // A mere total also ends at half of the budget, so that it never gets a search refused.
  bool GoesOn(size_t steps);
  // Counts one more match, unless the limit has been reached. Returns whether its tags count too.
  bool Admit();
  // Fills `superseded_` if that has become the cheaper way.
  void LookUpRecords();
  Status ScanByWeight();
  Status ScanWithRelevance();
  // Of those that `rows` leaves, or of all if that is null.
  Status ScanWithRelevance(const QueryEdges& graph, const IndexSource& source, const Feature* rows);
  // Calls `scan(source, rows)` for each index, and tallies the `ranks_` that it leaves.
  Status ScanIndexes(const auto& scan);
  // Whether the row is the newest state of an item that may be counted, and has not been yet.
  bool IsCurrent(const IndexSource& source, uint32_t rank);
  // These rows match.
  void AddRows(const IndexSource& source, std::span<const uint32_t> ranks);
  // These may match.
  Status MatchRows(const IndexSource& source, std::span<const uint32_t> ranks);
  // Calls `use(key, body)` for current rows.
  Status ReadRows(const IndexSource& source, std::span<const uint32_t> ranks, const auto& use);
  // Matches the newest record of the key of `record`.
  void Judge(const MemtableRecord* record);
  void Match(std::string_view key, std::string_view body);
  // Valid until the next call.
  std::string_view KeyOf(const IndexSource& source, uint32_t rank);

  const View& view_;
  const std::string_view lead_;
  const TermQuery& query_;
  const CountRequest& request_;
  const unsigned cost_;
  RowCache* const cache_;
  const ItemLayers layers_;
  const bool has_records_, filters_ids_;
  const WorkBudget* const budget_;  // may be null
  Deadline deadline_;
  ItemMatcher matcher_;
  TagTally tally_;
  SeenHashes seen_;  // of keys
  std::string key_;
  std::vector<uint32_t> ranks_;
  std::vector<std::vector<bool>> superseded_;  // by segment and row; empty until it is looked up
  uint64_t total_ = 0, next_lookup_ = 1'024;
  bool is_exhaustive_ = true;
};

}  // namespace trifecta::storage
