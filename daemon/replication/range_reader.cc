#include "daemon/replication/range_reader.h"

#include "daemon/replication/digest_table.h"

namespace trifecta::replication {

WordRange PartOf(const WordRange& whole, std::string_view low, std::string_view high) {
  return {low.empty() ? whole.low : Behind(low), high.empty() ? whole.end : Behind(high)};
}

Status ReadRange(const storage::Store& store, const WordRange& range, size_t limit,
                 storage::Page* page, bool* end) {
  const storage::SearchPlan search{.query = storage::ByteRange{.tombstones = true, .within = range},
                                   .limit = limit,
                                   .bytes_max = store.PageBytes()};
  TRIFECTA_RETURN_IF_ERROR(store.Search(search, page));
  *end = !search.HasMoreAfter(*page);
  return Status::Ok();
}

void AddEntry(const Entry& entry, uint64_t horizon, Digest* to) {
  if (IsForgotten(entry, horizon)) return;
  ++to->entries;
  if (!entry.tombstone) ++to->live;
  to->sum += EntryHash(entry);
}

}  // namespace trifecta::replication
