// What can still be read of a tablet with corrupt layers.
//
// A tablet's layers are its base file and the deltas above it; the newest entry of a key counts.
// Where a delta is unreadable, older entries show through. If the base file has "cat" and the
// unreadable part of a delta had deleted it, "cat" is live again.
#pragma once

#include <string_view>
#include <vector>

#include "storage/tablet/tablet.h"

namespace trifecta::storage {

struct SalvagedTablet {
  // The tablet, with each corrupt layer replaced by an in-memory file of its readable entries. It
  // is fit for cursors, but not for counts. Null if nothing is left.
  TabletPtr rest;
  // The ranges in which a layer is unreadable, so that `rest` may lack keys or have older entries.
  std::vector<WordRange> lost;
  // The parts of `lost` whose unreadable layer is a delta that may have held deletions. There,
  // `rest` may also have keys that were deleted.
  std::vector<WordRange> doubtful;
};

// The tablet ends at `end`.
SalvagedTablet SalvageTablet(const Tablet& tablet, std::string_view end);

}  // namespace trifecta::storage
