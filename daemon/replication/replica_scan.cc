#include "daemon/replication/replica_scan.h"

#include <utility>

#include "daemon/replication/agreed_search.h"
#include "storage/base/limits.h"

namespace trifecta::replication {
namespace {

using storage::Page;

// Cuts the page where its words come to more than kScanBytesMax; gives whether it did.
bool CutPage(Page* page) {
  if (page->size() * kWordBytesMax <= kScanBytesMax) return false;
  size_t bytes = 0, fitting = 0;
  while (fitting < page->size() && bytes <= kScanBytesMax) bytes += page->word(fitting++).size();
  if (fitting == page->size()) return false;
  Page cut;
  for (size_t i = 0; i < fitting; ++i) cut.Add(page->entry(i));
  *page = std::move(cut);
  return true;
}

}  // namespace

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
  if (CutPage(&reply->page)) reply->end = false;
  return Status::Ok();
}

}  // namespace trifecta::replication
