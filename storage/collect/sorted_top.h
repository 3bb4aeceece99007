// Collects the page of a sorted search from the counted matches. It reads the columns of their
// numbers, and only the items of the page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/index/rows.h"
#include "storage/query/number_sort.h"
#include "storage/scan/item_layers.h"

namespace trifecta::storage {

// One search, inside a guard of the epoch. Once the deadline has passed it ignores matches, and the
// caller's next check fails.
class SortedTop {
 public:
  // Both outlive it. The sort has names, and a limit above 0.
  SortedTop(const NumberSort* sort, Deadline* deadline);

  // `record` is null for the item of a segment's row.
  void AddItem(std::string_view id, uint64_t weight, std::string_view body,
               const MemtableRecord* record);
  void AddRows(const IndexSource& source, std::span<const RowBlock> blocks);
  // Adds the results to an empty page.
  Status Fetch(const View& view, std::string_view lead, size_t bytes_max, Page* page);

 private:
  struct Hit {
    SortedPlace place;
    const MemtableRecord* record;
    const Segment* segment;  // may be null
  };

  // No match with greater numbers can enter.
  SortedNumbers Worst() const;
  void Offer(Hit hit);
  // Keeps the best, in order.
  void Trim();

  const NumberSort& sort_;
  Deadline& deadline_;
  std::vector<Hit> hits_;
  bool is_full_ = false;  // Trim has left a whole page
};

}  // namespace trifecta::storage
