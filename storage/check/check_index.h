// Verifies the item index: its checksums, and that its rows and lists are those of the items.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/check/check_report.h"
#include "storage/index/segment_list.h"
#include "storage/tablet/tablet.h"

namespace trifecta::storage {

class IndexCheck {
 public:
  // Reads the segments. `report` outlives it.
  explicit IndexCheck(CheckReport* report);

  // For each tablet, which ends at `end`.
  void AddTablet(const Tablet& tablet, std::string_view end);
  // `names` are those of all segment files.
  void Finish(const std::vector<std::string>& names);

 private:
  void AddFault(const std::string& path, uint64_t offset, std::string_view what);

  CheckReport* const report_;
  IndexDirectory directory_;
  SegmentList list_;
  std::vector<uint64_t> sums_;  // by segment: of the hashes of the postings that it should have
  std::vector<WordRange> unverified_{1};  // not yet compared with a tablet
  bool is_faulty_ = false, has_unindexed_items_ = false;
};

}  // namespace trifecta::storage
