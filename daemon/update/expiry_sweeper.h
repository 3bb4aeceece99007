// Finds the due entries in this node's store, and has their leaders settle them, which deletes
// them.
//
// It scans twice. The sweep is on time, and covers the replica sets that this node is responsible
// for. The check follows two seconds later, covers all of its sets, and repeats what has failed.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "daemon/update/expiry_stats.h"
#include "daemon/update/update_messages.h"
#include "storage/base/clock.h"
#include "storage/due_scan.h"
#include "storage/store.h"

namespace trifecta::replication {

// One caller at a time.
class ExpirySweeper {
 public:
  struct Parts {
    const storage::Store* store = nullptr;
    const DeadRanges* dead = nullptr;
    Clock* clock = nullptr;
    ExpiryStats* stats = nullptr;
    std::function<Millis()> now;
    std::function<ViewPtr()> view;
    // Updater::Apply.
    std::function<Result<std::vector<MutationResult>>(const UpdateRequest&, Millis)> apply;
    size_t batch_keys = 5'000;  // other updates of the set wait for a batch
  };

  explicit ExpirySweeper(Parts parts) : parts_(std::move(parts)) {}

  // Handles the next keys, and returns when it is next due.
  Millis Step();

 private:
  struct Batch;

  // The next keys of the scan that are still due here. Valid until the next call.
  Batch Find(storage::DueScan* scan, uint64_t reached, bool only_responsible);
  // Returns how many of the entries are still due afterwards.
  uint64_t Settle(const Batch& batch, uint64_t reached);
  void Check(uint64_t reached);
  void EndCheck();
  void Report(uint64_t backlog);

  const Parts parts_;
  storage::Page keys_;
  storage::DueScan sweep_, check_;
  std::optional<storage::DueScan> retry_from_;  // before the first failure of this check
  Millis check_at_ = 0, check_time_ = 0;
  bool yields_ = false;  // the check has met the work of another sweeper
  uint64_t failed_ = 0, failed_before_ = 0, unchecked_ = 0;
  Millis behind_since_ = 0;
};

}  // namespace trifecta::replication
