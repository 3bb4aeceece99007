// The words of which this node may have lost entries with a damaged file: a replica that answered
// "not there" about them could undo what a quorum has acknowledged, so it gives no answer until it
// has what the other owners hold (daemon/repair/rebuild.h).
//
// Any thread may call any method.
#pragma once

#include <atomic>
#include <memory>
#include <vector>

#include "daemon/replication/messages.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"

namespace trifecta::replication {

// A list that never changes. What a reader found is right when the same list was in force before
// and after it read: entries are given up only while a list with them is in force.
using LostRanges = std::shared_ptr<const std::vector<WordRange>>;

class LostWords {
 public:
  // Ascending and apart, as AddRange keeps them; empty: nothing is lost any more.
  void Set(std::vector<WordRange> ranges);
  // The same where `before` is still in force: what was lost since stays.
  void Replace(const LostRanges& before, std::vector<WordRange> ranges);
  // Null when nothing is lost.
  LostRanges ranges() const;
  // Grows with each Set, so that a loss shows even after it has been made good.
  uint64_t changes() const { return changes_; }

 private:
  std::atomic<uint64_t> changes_ = 0;
  mutable Mutex mutex_;
  LostRanges ranges_ TRIFECTA_GUARDED_BY(mutex_);
};

// The words about which the reply to a scan says something: those that it left out are not there.
WordRange RangeOfScan(const ScanRequest& request, const ScanReply& reply);

// kUnavailable when a word of `range` is lost.
Status CheckNotLost(const LostRanges& lost, const WordRange& range);

}  // namespace trifecta::replication
