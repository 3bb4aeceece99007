// Turns the items of a memtable or a tablet into new segments, in batches of bounded size.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "storage/index/inversion.h"
#include "storage/index/segment_set.h"
#include "storage/memtable/recent_items.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// One of the two methods, once. After a failure, the set is of no use.
class IndexUpdate {
 public:
  // A batch takes about as much memory as the merge of a tablet of `tablet_bytes`.
  IndexUpdate(SegmentSet* set, IndexDirectory* directory, uint64_t tablet_bytes)
      : set_(set), directory_(directory), batch_bytes_(2 * tablet_bytes) {}

  // Adds the items outside the unindexed ranges, and kills the rows of those that they replace in
  // `tablets`. The memtable takes no more writes. Its large `runs` are copied to segments, so their
  // items are not indexed again.
  Status AddMemtable(const Memtable& memtable, const RecentItems::Runs& runs,
                     const TabletMap& tablets);
  // Adds the items inside the unindexed ranges.
  Status AddTablet(const Tablet& tablet);

 private:
  // What a position of the memtable has: no row in a large run, a row, or a row that stays live.
  enum class RunRow : uint8_t { kNone, kUnused, kUsed };

  Status AddRecords(const Memtable& memtable, const TabletMap& tablets);
  Status CopyRun(const RecentItems::Run& run, uint32_t now);
  // `older` is what the tablets have of the record's key.
  Status Replace(const MemtableRecord& record, const Lookup& older);
  Status Add(const IndexedItem& item);
  Status Flush();

  SegmentSet* const set_;
  IndexDirectory* const directory_;
  const uint64_t batch_bytes_;
  std::vector<RunRow> run_rows_;  // by position
  std::vector<IndexedItem> items_;
  std::deque<std::string> copies_;  // of bytes of `items_` that would not last
  uint64_t bytes_ = 0;
};

// Finds the live rows whose items have the keys and bodies of `records`, which are sorted by key.
// Inside a guard of the epoch.
RecentItems::KnownBodies FindKnownBodies(const View& view, const RecentItems::Records& records);

}  // namespace trifecta::storage
