#include "daemon/search/search_operation.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "daemon/search/child_scan.h"
#include "daemon/search/ranked_scan.h"
#include "storage/base/key.h"

namespace trifecta::replication {

SearchOperation::SearchOperation(const storage::SearchPlan& plan, bool partial,
                                 Consistency consistency, Millis deadline)
    : ReadOperation({consistency, deadline}), plan_(InOwnKeySpace(plan)), partial_(partial) {}

void SearchOperation::Begin(Millis now, Actions* actions) {
  page_.Clear();
  bytes_ = 0;
  missing_.clear();
  stale_.clear();
  scans_ = 0;
  left_ = PartitionsToSearch(*view().ring, plan_);
  if (plan_.order() == storage::Order::kDescending) std::reverse(left_.begin(), left_.end());
  BeginScan(now, actions);
}

// In the order of bytes the next partition and those behind it that its owners can answer for in
// the same request; where that was not enough before, twice as many each time, whoever owns them.
void SearchOperation::BeginScan(Millis now, Actions* actions) {
  if (left_.empty()) return AnswerAndRepair(now, actions);
  const auto owners = [this](uint32_t partition) {
    const std::span<const NodeNumber> read = net::OwnersFor(view().partition(partition)).read;
    std::vector<NodeNumber> sorted(read.begin(), read.end());
    std::sort(sorted.begin(), sorted.end());
    return sorted;
  };
  size_t count = left_.size();
  if (!plan_.is_ranked() && plan_.delimiter.empty()) {
    count = std::min(count, size_t{1} << std::min<size_t>(scans_, 16));
    const std::vector<NodeNumber> first = owners(left_.front());
    while (count < left_.size() && owners(left_[count]) == first) ++count;
  }
  ++scans_;
  ScanSpec spec{plan_, {}, partial_, leaves_repairs_ ? SIZE_MAX : kSearchRepairsMax};
  spec.partitions.assign(left_.begin(), left_.begin() + static_cast<ptrdiff_t>(count));
  left_.erase(left_.begin(), left_.begin() + static_cast<ptrdiff_t>(count));
  std::sort(spec.partitions.begin(), spec.partitions.end());
  QuorumScanSink* const sink = this;
  if (!plan_.delimiter.empty()) {
    scan_ = std::make_unique<ChildScan>(std::move(spec), &context(), sink);
  } else if (plan_.is_ranked()) {
    scan_ = std::make_unique<RankedScan>(std::move(spec), &context(), sink);
  } else {
    scan_ = std::make_unique<MergedScan>(std::move(spec), &context(), sink);
  }
  scan_->Begin(now, actions);
  Proceed(now, actions);
}

void SearchOperation::TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                                Actions* actions) {
  if (scan_->OnReply(id, reply, now, actions)) Proceed(now, actions);
}

void SearchOperation::Tick(Millis now, Actions* actions) {
  scan_->OnTick(now, actions);
  Proceed(now, actions);
}

bool SearchOperation::Take(const Entry& entry) {
  if (plan_.prefix.empty() && HasLead(entry.word)) return false;  // past the default collection
  if (entry.tombstone) return true;
  page_.Add(entry);
  page_.set_cut((bytes_ += page_.entry_bytes(page_.size() - 1)) > plan_.bytes_max);
  return !plan_.HasMoreAfter(page_);
}

void SearchOperation::Proceed(Millis now, Actions* actions) {
  if (scan_->running()) return;
  if (!scan_->status().ok()) return Answer(scan_->status());
  for (const uint32_t partition : scan_->missing()) {
    const std::string& begin = view().partition(partition).begin;
    missing_.emplace_back(LeadOf(begin) == LeadOf(plan_.prefix) ? TextOf(begin) : "");
  }
  std::copy(scan_->stale().begin(), scan_->stale().end(), std::back_inserter(stale_));
  if (plan_.HasMoreAfter(page_)) return AnswerAndRepair(now, actions);
  BeginScan(now, actions);
}

void SearchOperation::OnDeadline(Millis now, Actions* actions) {
  // Where the machine is busy the time is looked at only now: silent owners are given up all the
  // same, and a partial search has what the others said.
  while (!answered() && !context().awaits_view() && scan_->running() && scan_->next_due() <= now) {
    scan_->OnTick(now, actions);
    Proceed(now, actions);
  }
}

// Repair -----------------------------------------------------------------------------------------

void SearchOperation::AnswerAndRepair(Millis now, Actions* actions) {
  std::sort(missing_.begin(), missing_.end());
  Answer(Status::Ok());
  if (leaves_repairs_) return;
  std::map<NodeNumber, std::vector<Entry>> by_node;
  for (const StaleOwner& stale : stale_) by_node[stale.node].emplace_back(stale.word, stale.state);
  repairs_due_ = now + kSearchRepairPatience;
  for (auto& [node, entries] : by_node) {
    const WriteRequest request = FencedWrite(*view().ring, std::move(entries));
    repairs_.insert(
        context().Send(node, ItemClass::kBackground, Encode(request), repairs_due_, actions));
  }
}

void SearchOperation::TakeLateReply(uint32_t id, Millis) { repairs_.erase(id); }

void SearchOperation::TickLate(Millis now) {
  if (now >= repairs_due_) repairs_.clear();
}

}  // namespace trifecta::replication
