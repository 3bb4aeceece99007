#include "daemon/replication/range_server.h"

#include "daemon/replication/range_reader.h"

namespace trifecta::replication {
namespace {

// Entries of one page: little enough to stay in the cache.
constexpr size_t kPageEntries = 1024;

}  // namespace

Status DigestRanges(const storage::Store& store, const WordRange& partition, uint64_t horizon,
                    const RangesRequest& request, RangesReply* reply) {
  *reply = {};
  storage::Page page;
  size_t read = 0, bytes = 0;
  WordRange rest = PartOf(partition, request.low, request.ends.back());
  bool end = false;
  reply->digests.emplace_back();
  while (!end) {
    TRIFECTA_RETURN_IF_ERROR(ReadRange(store, rest, kPageEntries, &page, &end));
    for (size_t i = 0; i < page.size(); ++i) {
      while (!IsUpTo(page.word(i), request.ends[reply->digests.size() - 1])) {
        reply->digests.emplace_back();
      }
      AddEntry(page.entry(i), horizon, &reply->digests.back());
    }
    read += page.size();
    bytes += page.bytes();
    if (!end && (read >= kRangesEntriesMax || bytes / store.PageBytes() >= 2 * kRangesPagesMax)) {
      // The last range may go on; what is before it is whole.
      reply->cut = reply->digests.size() == 1;
      if (!reply->cut) reply->digests.pop_back();
      return Status::Ok();
    }
    if (!end) rest.low = Behind(page.word(page.size() - 1));
  }
  reply->digests.resize(request.ends.size());
  return Status::Ok();
}

}  // namespace trifecta::replication
