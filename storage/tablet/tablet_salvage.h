// What can still be read of a tablet with corrupt layers.
#pragma once

#include <string_view>
#include <vector>

#include "storage/tablet/tablet.h"

namespace trifecta::storage {

struct SalvagedTablet {
  // With the readable entries of each corrupt layer in a file in memory; fit for cursors, but not
  // for counts. Null if nothing is left.
  TabletPtr rest;
  std::vector<WordRange> lost;      // entries are missing, and older ones may show through
  std::vector<WordRange> doubtful;  // those of them where a deleted key may show through
};

// The tablet ends at `end`.
SalvagedTablet SalvageTablet(const Tablet& tablet, std::string_view end);

}  // namespace trifecta::storage
