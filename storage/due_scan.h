// A scan for the keys whose expiry has come. It keeps a place in each memtable and file, so it
// yields an expiry once per layer, and also finds one that was past when it arrived.
//
// If a file has the newest state of a key, the key comes with a value that holds only its expiry,
// so IsDue is true of it. Any other key may have been deleted or renewed: the caller must look it
// up.
#pragma once

#include <cstdint>
#include <map>

#include "storage/base/page.h"
#include "storage/base/status.h"
#include "storage/memtable/expiring_records.h"
#include "storage/tablet/expiry_list.h"

namespace trifecta::storage {

struct View;

// Not thread-safe. It holds nothing of the store, and a copy continues from the same place.
class DueScan {
 public:
  // See Store::FindDue.
  Status Next(const View& view, uint64_t through, size_t limit, Page* keys);

  // The due keys that did not fit the last page.
  uint64_t left() const { return left_; }

 private:
  struct FilePlace {
    ExpiryCursor yielded, counted;
  };

  Status ScanFile(const View& view, const BaseFile& file, size_t limit, FilePlace* place,
                  Page* keys);

  uint64_t through_ = 0, left_ = 0;
  std::map<uint64_t, ExpiringRecords::Cursor> memtables_;  // by ID
  std::map<uint64_t, FilePlace> files_;                    // by number
};

// See Store::EarliestExpiry.
uint64_t EarliestExpiryIn(const View& view);

}  // namespace trifecta::storage
