#include "daemon/replication/quorum_scan.h"

#include "storage/base/key.h"
#include "storage/match/query.h"

namespace trifecta::replication {

void DropOtherKeySpaces(std::string_view prefix, storage::Page* page) {
  if (!prefix.empty()) return;
  size_t size = page->size();
  while (size > 0 && HasLead(page->word(size - 1))) --size;
  if (size < page->size()) page->Resize(size);
}

std::vector<uint32_t> PartitionsToSearch(const net::Ring& ring, std::string_view prefix, bool fold,
                                         unsigned typos) {
  if ((!fold && typos == 0) || (HasLead(prefix) && TextOf(prefix).empty()))
    return ring.Within(RangeOfSearch(prefix));
  const storage::Query query(prefix, fold, typos);
  const auto begin = [&ring](size_t at) -> std::string_view {
    return at < ring.order.size() ? ring.partitions[ring.order[at]].begin : std::string_view();
  };
  // Half of the partitions at a time: most of them are far from any match.
  std::vector<uint32_t> found;
  std::vector<std::pair<size_t, size_t>> left = {{0, ring.order.size()}};
  while (!left.empty()) {
    const auto [from, to] = left.back();
    left.pop_back();
    if (!query.MayMatchBetween(begin(from), begin(to))) continue;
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
