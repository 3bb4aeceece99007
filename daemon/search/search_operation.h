// Finds live words in order, or best first, over all replicas that may hold some of them. In order:
//
//   1. Begin names the partitions that the prefix touches. Best first all of them are asked; in the
//      order of bytes the first ones alone, as long as the page is not full (BeginScan).
//   2. MergedScan, or RankedScan for the best first, asks nodes among which each partition has R
//      owners, one request each, and gives what they hold of each word to Take, until the page is
//      full.
//   3. AnswerAndRepair answers the client; then owners whose answers lacked the newest entry of a
//      word are sent it.
//
// A reply takes this way: ReadOperation::OnReply, TakeReply here, MergedScan::OnReply, Take. When a
// later ring is in force than the one that it asked by, all is done again.
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/read_operation.h"
#include "daemon/search/merged_scan.h"
#include "storage/store.h"

namespace trifecta::replication {

// Words that one search repairs: a replica that was away long is for anti-entropy to mend.
inline constexpr size_t kSearchRepairsMax = 100;
// Until then the answers to repairs are waited for.
inline constexpr Millis kSearchRepairPatience = 5'000;

class SearchOperation : public ReadOperation, private QuorumScanSink {
 public:
  // `partial`: goes on without partitions that cannot be read. `deadline` is absolute.
  SearchOperation(const storage::SearchPlan& plan, bool partial, Consistency consistency,
                  Millis deadline);

  // Makes it list all entries in which the replicas differ, and leave their repair to the caller.
  void LeaveRepairs() { leaves_repairs_ = true; }

  bool done() const override { return answered() && repairs_.empty(); }

  // Once answered with an ok status.
  const storage::Page& page() const { return page_; }
  // Where the partitions begin that the page lacks, ascending, as words of the collection that
  // is searched. Empty: the page is complete.
  const std::vector<std::string>& missing() const { return missing_; }
  // After LeaveRepairs. Those of one word are adjacent.
  const std::vector<StaleOwner>& stale() const { return stale_; }

 private:
  void Begin(Millis now, Actions* actions) override;
  void TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                 Actions* actions) override;
  void Tick(Millis now, Actions* actions) override;
  Millis due() const override { return scan_->next_due(); }
  void OnDeadline(Millis now, Actions* actions) override;
  void TakeLateReply(uint32_t id, Millis now) override;
  void TickLate(Millis now) override;
  Millis late_due() const override { return repairs_.empty() ? kNever : repairs_due_; }

  bool Take(const Entry& entry) override;
  size_t wanted() const override { return plan_.limit - page_.size(); }

  void BeginScan(Millis now, Actions* actions);
  // Goes on if the scan has ended.
  void Proceed(Millis now, Actions* actions);
  void AnswerAndRepair(Millis now, Actions* actions);

  const storage::SearchPlan plan_;
  const bool partial_;
  bool leaves_repairs_ = false;
  storage::Page page_;
  size_t bytes_ = 0;            // of the page
  std::vector<uint32_t> left_;  // partitions to be scanned still, in the order of the search
  size_t scans_ = 0;            // begun by this ring
  std::unique_ptr<QuorumScan> scan_;
  std::vector<std::string> missing_;
  std::vector<StaleOwner> stale_;

  std::set<uint32_t> repairs_;  // calls under way
  Millis repairs_due_ = kNever;
};

}  // namespace trifecta::replication
