#include "daemon/replication/set_server.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/query/ranker.h"

namespace trifecta::replication {
namespace {

// Keeps what can enter the merged page. The store has also returned entries of the node's other
// partitions, and of those that it once had.
Status SelectForMerge(const net::Ring& ring, const SearchRequest& request,
                      std::span<const storage::SortKey> rivals, SearchReply* reply) {
  storage::Page& page = reply->page;
  if (page.empty()) return Status::Ok();
  storage::Ranker ranker(&request.plan);
  std::vector<storage::SortKey>& ranks = reply->ranks;
  ranks.reserve(page.size());
  size_t ahead = 0;  // of the rivals
  for (size_t i = 0; i < page.size() && ranks.size() + ahead < request.plan.limit; ++i) {
    const bool is_wanted = std::ranges::find(request.fences, ring.PartitionOf(page.word(i)),
                                             &PartitionFence::partition) != request.fences.end();
    const bool fills_page = i + 1 == page.size() && request.plan.HasMoreAfter(page);
    if (!is_wanted && !fills_page) continue;
    storage::SortKey rank = ranker.KeyOf(page, i);
    if (ranker.timed_out()) return storage::Deadline::Exceeded();
    if (!request.bound.empty() && request.bound.Precedes(rank)) break;
    while (ahead < rivals.size() && ComesFirst(rivals[ahead], rank)) ++ahead;
    if (fills_page) reply->bound = storage::Cursor::At(rank);
    if (!is_wanted) continue;
    if (ranks.size() < i) page.MoveUp(i, ranks.size());
    rank.key = {};
    ranks.push_back(rank);
  }
  page.Resize(ranks.size());
  page.set_cut(false);  // the bound tells that
  return Status::Ok();
}

// Counts only the requested partitions, and keeps all values: one that is rare here may be among
// the commonest of all partitions.
storage::SearchPlan CountingShare(const net::Ring& ring, const SearchRequest& request) {
  auto count = std::make_shared<storage::CountRequest>(*request.plan.count);
  count->values_max = storage::CountRequest::kValuesMax;
  count->lists_groups = true;
  for (const PartitionFence& fence : request.fences)
    AddRange(&count->ranges, ring.RangeOf(fence.partition));
  storage::SearchPlan plan = request.plan;
  plan.count = std::move(count);
  return plan;
}

}  // namespace

void ReserveFor(const storage::SearchPlan& plan, storage::Page* page) {
  // The store needs room for the longest possible word to decode each one.
  constexpr size_t kUsualWordBytes = 24;
  page->Reserve(plan.limit + 1,
                plan.limit * (LeadOf(plan.prefix).size() + kUsualWordBytes) + kKeyBytesMax);
}

Status SearchPartitions(const net::Ring& ring, const storage::Store& store,
                        const SearchRequest& request, SearchReply* reply,
                        std::span<const storage::SortKey> rivals) {
  ReserveFor(request.plan, &reply->page);
  TRIFECTA_RETURN_IF_ERROR(request.merged && request.plan.count != nullptr
                               ? store.Search(CountingShare(ring, request), &reply->page)
                               : store.Search(request.plan, &reply->page));
  if (request.merged) return SelectForMerge(ring, request, rivals, reply);
  if (reply->page.is_cut()) reply->bound.key = reply->page.word(reply->page.size() - 1);
  return Status::Ok();
}

}  // namespace trifecta::replication
