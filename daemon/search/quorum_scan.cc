#include "daemon/search/quorum_scan.h"

#include "daemon/replication/peer_budget.h"
#include "storage/base/key.h"
#include "storage/query/ranker.h"

namespace trifecta::replication {

void DropOtherKeySpaces(std::string_view prefix, storage::Page* page) {
  if (!prefix.empty()) return;
  size_t size = page->size();
  while (size > 0 && HasLead(page->word(size - 1))) --size;
  if (size < page->size()) page->Resize(size);
}

WordRange RangeLeftOf(const storage::SearchPlan& plan) {
  WordRange range = RangeOfSearch(plan.prefix);
  if (plan.after.empty() || plan.is_ranked()) return range;
  const bool down = plan.order() == storage::Order::kDescending;
  return Intersection(range,
                      down ? WordRange{"", plan.after.key} : WordRange{Behind(plan.after.key), ""});
}

std::vector<uint32_t> PartitionsToSearch(const net::Ring& ring, const storage::SearchPlan& plan) {
  if (!plan.has_scattered_matches()) {
    const WordRange range = RangeLeftOf(plan);
    return IsEmpty(range) ? std::vector<uint32_t>() : ring.Within(range);
  }
  const storage::Ranker ranker(&plan);
  const auto begin = [&ring](size_t at) -> std::string_view {
    return at < ring.order.size() ? ring.partitions[ring.order[at]].begin : std::string_view();
  };
  // Half of the partitions at a time: most of them are far from any match.
  std::vector<uint32_t> found;
  std::vector<std::pair<size_t, size_t>> left = {{0, ring.order.size()}};
  while (!left.empty()) {
    const auto [from, to] = left.back();
    left.pop_back();
    if (!ranker.MayMatchBetween(begin(from), begin(to))) continue;
    if (to - from == 1) {
      found.push_back(ring.order[from]);
      continue;
    }
    const size_t middle = (from + to) / 2;
    left.emplace_back(middle, to);
    left.emplace_back(from, middle);
  }
  return found;
}

bool QuorumScan::AcceptCharged(size_t source, const Result<std::string_view>& reply, Millis now,
                               Actions* actions, ScanReply* words) {
  if (reply.ok() && HasRefusal(*reply, Refusal::kOverBudget)) {
    status_ = ExhaustBudget(spec_.plan);
  } else if (context_->Accept(reply, &cover_, source, now, actions, words)) {
    status_ = ChargeForPeer(spec_.plan, words->spent, words->page);
  } else {
    return false;
  }
  return running_ = status_.ok();
}

bool QuorumScan::GiveUpLost() {
  const std::vector<size_t> lost = cover_.Uncoverable();
  if (!lost.empty() && !spec_.partial) {
    status_ = context_->TooFew(cover_, lost.front());
    running_ = false;
    return false;
  }
  for (const size_t index : lost) cover_.GiveUp(index);
  return !lost.empty();
}

}  // namespace trifecta::replication
