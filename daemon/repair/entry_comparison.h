// Compares what a peer holds of a range with what this node's store holds: what is newer there is
// to be pulled, what is newer here to be pushed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/store.h"

namespace trifecta::replication {

// Entries that background work writes at once, here or there: enough to share the price of a sync,
// few enough (100 KB, 4 MB of the longest words) to keep no client's write waiting for long.
inline constexpr size_t kRepairBatchEntries = 4096;

// The page's entries; they point into it.
std::vector<Entry> EntriesOf(const storage::Page& page);

// The first of `entries` that make a batch: at most kRepairBatchEntries, and one message's worth.
std::span<const Entry> FirstBatchOf(std::span<const Entry> entries);

// What an entry that one side lacks means.
struct MissingRule {
  // The ring's horizon. All owners have had what was written until then: a deletion from that time
  // is forgotten, and an owner that lacks it does not get it.
  uint64_t horizon = 0;
  // This store was put back from an older copy. Words from before the horizon that a peer lacks
  // were deleted since, and that is forgotten there: they are deleted here, too.
  bool older_copy = false;
};

// Appends to `pull` the entries of `theirs`, which is all that the peer has of the range, that
// supersede what `store` holds; and to `push`, unless that is null, those of the store that
// supersede theirs or that they lack. Errors are the store's. It stops after a full page that has
// added to `push`, and returns the last word of that; otherwise "".
Result<std::string> CompareWithOwn(const storage::Store& store, const WordRange& range,
                                   const MissingRule& rule, const storage::Page& theirs,
                                   storage::Page* pull, storage::Page* push);

// Writes the entries with the versions they have, a batch at a time. Returns once they
// are durable; errors are the store's.
Status WriteInBatches(storage::Store* store, const storage::Page& page);

}  // namespace trifecta::replication
