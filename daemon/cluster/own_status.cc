#include "daemon/cluster/own_status.h"

#include <utility>

#include "daemon/catalog/catalog.h"
#include "daemon/replication/range_reader.h"
#include "storage/base/file_system.h"
#include "storage/base/item.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

std::string FullDisk(const std::string& data_dir) {
  // The next segment of the log fits then, if it is not there yet, and the reserve is left.
  const storage::StoreOptions store;
  const uint64_t enough = store.reserved_bytes + store.log_segment_bytes;
  // Values make a tablet, and so the reserve, up to four times as large.
  const uint64_t with_values = 4 * store.reserved_bytes + store.log_segment_bytes;
  const Result<uint64_t> free = PosixFileSystem()->FreeBytes(data_dir);
  return StrCat("the disk of ", data_dir,
                " is full: ", free.ok() ? StrCat(*free >> 20, " MiB are free, ") : "", enough >> 20,
                " MiB are enough (about ", with_values >> 20,
                " with many values); free some space");
}

std::string ServesWithFullDisk(const std::string& data_dir) {
  return FullDisk(data_dir) +
         ", and writes resume automatically; until then only reads and deletions are accepted";
}

NodeHealth HealthOf(const storage::StoreStats& stats, const std::string& data_dir) {
  if (stats.damaged) return {false, !stats.disk_full, StrCat("data corruption: ", stats.damage)};
  if (stats.index.incomplete) {
    return {false, !stats.disk_full,
            StrCat("some searches of items are refused until the index is rebuilt",
                   stats.disk_full ? "; " + FullDisk(data_dir) : "")};
  }
  if (stats.disk_full) return {true, false, ServesWithFullDisk(data_dir)};
  return {};
}

Result<StoredEntries> CountStoredEntries(const storage::Store& store) {
  constexpr int kGenerationsMax = 1'000;
  StoredEntries stored;
  const auto add = [&](const WordRange& range, uint64_t* sum) {
    const Result<uint64_t> count = store.CountWithin(range);
    if (count.ok()) *sum += *count;
    return count.status();
  };
  WordRange rest = RangeOfPrefix(kCollectionsLead);
  storage::Page page;
  for (int i = 0; i < kGenerationsMax; ++i) {
    bool end = false;
    TRIFECTA_RETURN_IF_ERROR(replication::ReadRange(store, rest, 1, &page, &end));
    const auto key = page.empty() ? std::nullopt : ParseCollectionKey(page.word(0));
    if (!key) break;
    const std::string lead = LeadOfWords(key->name, key->generation);  // sorts after its index
    TRIFECTA_RETURN_IF_ERROR(store.Search({.prefix = lead, .limit = 1, .values = true}, &page));
    const bool has_items = !page.empty() && IsItem(page.word(0), page.state(0).value.bytes());
    TRIFECTA_RETURN_IF_ERROR(add(RangeOfPrefix(lead), has_items ? &stored.items : &stored.words));
    rest.low = RangeOfPrefix(lead).end;
  }
  TRIFECTA_RETURN_IF_ERROR(add(rest, &stored.words));
  TRIFECTA_RETURN_IF_ERROR(add(RangeOfSearch(""), &stored.words));
  return stored;
}

bool HoldsEntries(const storage::Store& store) {
  storage::Page page;
  WordRange rest;
  for (bool end = false; !end; rest.low = Behind(page.word(page.size() - 1))) {
    if (!replication::ReadRange(store, rest, kPageEntriesMax, &page, &end).ok()) return true;
    if (page.empty()) break;
    for (size_t i = 0; i < page.size(); ++i) {
      const Entry entry = page.entry(i);
      // A dropped collection leaves its record and its settings.
      if (entry.word.starts_with(kOptionsPrefix) || entry.word.starts_with(kSynonymsLead)) continue;
      if (entry.word.starts_with(kCatalogLead)) {
        const auto record = replication::DecodeRecord(Lookup(entry));
        if (!record.ok() || record->exists) return true;
      } else if (!HasLead(entry.word) && (entry.blocked || !entry.tombstone)) {
        return true;
      }
    }
  }
  return false;
}

replication::StatusReply OwnStatus(const storage::StoreStats& stats, const std::string& data_dir,
                                   std::string version,
                                   std::chrono::steady_clock::time_point started) {
  const NodeHealth health = HealthOf(stats, data_dir);
  replication::StatusReply status;
  status.words = stats.words;
  status.bytes = stats.base_bytes + stats.index.bytes + stats.log_bytes;
  status.uptime_seconds =
      std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() - started)
          .count();
  status.index_lag_ms = stats.index.lag_ms;
  status.reads = health.reads;
  status.writes = health.writes;
  status.message = health.message;
  status.version = std::move(version);
  return status;
}

}  // namespace trifecta::daemon
