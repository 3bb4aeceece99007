#include "daemon/replication/replica_scan.h"

#include "daemon/replication/agreed_search.h"
#include "daemon/replication/range_reader.h"

namespace trifecta::replication {

Status Scan(const storage::Store& store, const WordRange& within, const ScanRequest& request,
            ScanReply* reply, storage::Deadline::TimePoint deadline, bool legacy_fold) {
  const bool ranked = request.order == storage::Order::kRanked;
  storage::SearchOptions search = LiveWordsOf(request);
  search.deadline = deadline;
  search.legacy_fold = legacy_fold && request.fold;
  search.tombstones = !ranked;
  if (!ranked) {
    search.low = within.low;
    search.end = within.end;
  }
  TRIFECTA_RETURN_IF_ERROR(store.Search(search, &reply->page));
  reply->end = reply->page.size() < request.limit;
  if (CutToMessageSize(&reply->page)) reply->end = false;
  return Status::Ok();
}

}  // namespace trifecta::replication
