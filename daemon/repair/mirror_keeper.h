// Does for a search node's mirrors what rounds cannot. It sends no entry to any other node.
//
// - It repairs a partition that no replica's journal reaches back to.
// - It audits one that keeps differing, and drops the entries that all replicas have lost.
// - It drops the partitions that are no longer mirrored.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "daemon/repair/range_repair.h"
#include "daemon/search/catch_up.h"

namespace trifecta::replication {

// One caller at a time. Several keepers may share their parts, and then take different partitions.
class MirrorKeeper {
 public:
  // All of it outlives the keeper.
  struct Parts {
    CatchUp* catch_up = nullptr;
    storage::Store* store = nullptr;
    const DigestTable* digests = nullptr;
    const DeadRanges* dead = nullptr;
    RunOperation run;
    std::function<Status(const std::vector<WordRange>&)> purge;  // from the store and its digests
  };
  explicit MirrorKeeper(Parts parts) : parts_(std::move(parts)) {}

  // Fetches at most one page, and returns when to continue. It blocks.
  Millis Step();

 private:
  bool Begin();
  // Returns whether the partition has more to compare.
  Result<bool> ComparePage();
  Status DropSurplus();
  Status DropForeign();
  Status Drop(const std::vector<WordRange>& ranges) const;

  const Parts parts_;
  CatchUp::Repair job_;
  std::unique_ptr<RangeRepair> repair_;  // null: there is no job
  storage::Page surplus_;                // in an audit: entries that its replica lacks
  Millis foreign_at_ = 0;
};

}  // namespace trifecta::replication
