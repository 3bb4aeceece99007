// A replica's reading of its store for kScan. Any thread; errors are the store's.
#pragma once

#include "daemon/replication/messages.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/match/deadline.h"
#include "storage/store.h"

namespace trifecta::replication {

// Fills the reply to a request whose fences have been compared. `within`: from the first to the
// last of the partitions that it names. `legacy_fold`: the coordinator runs release 0.1.0
// (storage::SearchOptions).
Status Scan(const storage::Store& store, const WordRange& within, const ScanRequest& request,
            ScanReply* reply, storage::Deadline::TimePoint deadline = storage::Deadline::kNone,
            bool legacy_fold = false);

}  // namespace trifecta::replication
