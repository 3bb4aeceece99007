#include "daemon/replication/set_server.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "net/send_burst.h"
#include "storage/search/ranker.h"

namespace trifecta::replication {
namespace {

// Keeps what can enter the merged page. The store has also returned entries of the node's other
// partitions, and of those that it once had.
Status SelectForMerge(const net::Ring& ring, const SearchRequest& request,
                      const storage::Page& found, SearchReply* reply) {
  std::vector<bool> fenced(ring.partitions.size());
  for (const PartitionFence& fence : request.fences) fenced[fence.partition] = true;
  storage::Ranker ranker(&request.plan);
  reply->ranks.reserve(found.size());
  for (size_t i = 0; i < found.size(); ++i) {
    const bool is_wanted = fenced[ring.PartitionOf(found.word(i))];
    const bool fills_page = i + 1 == request.plan.limit;
    if (!is_wanted && !fills_page) continue;
    storage::SortKey rank = ranker.KeyOf(found.word(i), found.state(i));
    if (ranker.timed_out()) return storage::Deadline::Exceeded();
    if (!request.bound.empty() && request.bound.Precedes(rank)) break;
    if (fills_page) reply->bound = storage::Cursor::At(rank);
    if (!is_wanted) continue;
    rank.key = {};
    reply->ranks.push_back(rank);
    reply->page.Add(found.entry(i));
  }
  return Status::Ok();
}

}  // namespace

bool IsFreshSearch(std::string_view request) {
  const Result<RequestKind> kind = KindOf(request);
  return kind.ok() && *kind == RequestKind::kFreshSearch;
}

void UnwrapSearches(CatchUp* catch_up, const ViewPtr& view, std::span<std::string_view> requests,
                    Millis until, std::function<void()> done) {
  const auto left = std::make_shared<std::atomic<size_t>>(1);
  const auto leave = [left, done = std::move(done)] {
    if (--*left == 0) done();
  };
  const net::SendBurst burst;
  for (std::string_view& request : requests) {
    FreshSearchRequest fresh;
    if (!IsFreshSearch(request) || !Decode(request, &fresh).ok()) continue;
    std::vector<uint32_t> partitions;
    partitions.reserve(fresh.fences.size());
    for (const auto& [partition, changed] : fresh.fences) {
      if (partition < view->ring->partitions.size() &&
          view->partition(partition).changed == changed)
        partitions.push_back(partition);
    }
    if (partitions.size() < fresh.fences.size()) continue;
    const Moment since = catch_up->Since(fresh.staleness);
    ++*left;
    catch_up->Await(view, {partitions, since, until,
                           [=, place = &request, search = fresh.search](const Result<bool>&) {
                             if (catch_up->StandingOf(view, partitions).fresh >= since)
                               *place = search;
                             leave();
                           }});
  }
  leave();
}

Status SearchPartitions(const net::Ring& ring, const storage::Store& store,
                        const SearchRequest& request, SearchReply* reply) {
  TRIFECTA_RETURN_IF_ERROR(store.Search(request.plan, &reply->page));
  if (!request.merged) return Status::Ok();
  return SelectForMerge(ring, request, std::exchange(reply->page, {}), reply);
}

}  // namespace trifecta::replication
