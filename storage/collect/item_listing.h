// One page of the items that pass tag filters, in the order of their ids.
//
// An index is in the order of ranks, so each page costs all of its matches. Reading the entries in
// order costs the gaps between matches instead. A listing does the latter for as long as the former
// would take, and then turns to the index, so it is at most twice as slow as the better way.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/collect/item_results.h"
#include "storage/scan/index_scan.h"

namespace trifecta::storage {

// One search, inside a guard of the epoch. Call Measure for each index, and Walk. Then, until
// done(), call Collect for all layers, and TakeCollected.
class ItemListing {
 public:
  // All outlive it. The plan has a TermQuery that is a listing, and `limit` is not 0.
  ItemListing(const View& view, const SearchPlan& plan, size_t limit, Deadline* deadline,
              Page* page);

  void Measure(const IndexSource& source);
  Status Walk();

  bool done() const { return is_at_end_ || page_.size() == limit_ || bytes_ > bytes_max_; }
  Status Collect(const IndexSource& source);
  void Collect(const MemtableRecord* record);
  Status TakeCollected();

 private:
  void Collect(std::string_view id);
  void KeepFirstIds();
  // Adds the next entry to the page if it matches.
  void Take(std::string_view key, const WordState& state);

  const View& view_;
  const std::string_view lead_;
  const size_t limit_, bytes_max_;
  Deadline& deadline_;
  Page& page_;
  ItemMatcher matcher_;
  IndexScan scan_{&matcher_, &deadline_};
  size_t bytes_ = 0;       // of the page
  size_t candidates_ = 0;  // in all indexes
  std::string after_;      // the last id that was examined
  bool is_at_end_ = false;

  // The first `wanted_` ids after that. They may be stale, and point into the view.
  std::vector<std::string_view> ids_;
  size_t wanted_;
  std::string_view last_kept_;  // empty until an id is dropped
};

}  // namespace trifecta::storage
