// Reads ranges of entries as a store holds them: the same for every replica, whatever its files.
// What streams and anti-entropy compare and copy is made of these.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "daemon/replication/messages.h"
#include "storage/base/key.h"
#include "storage/base/status.h"
#include "storage/base/word_range.h"
#include "storage/store.h"

namespace trifecta::replication {

// The part of `whole` that is above the word `low` and up to the word `high`. "" as low: from its
// first word on; as high: to its last one.
WordRange PartOf(const WordRange& whole, std::string_view low, std::string_view high);

// A word after another one's place, where "" as `high` is behind all.
inline bool IsUpTo(std::string_view word, std::string_view high) {
  return high.empty() || word <= high;
}

// Replaces `page` with the first entries of the range, tombstones too, at most `limit` (itself at
// most kPageEntriesMax) and the store's PageBytes; `end`: there are no more. Errors are the
// store's.
Status ReadRange(const storage::Store& store, const WordRange& range, size_t limit,
                 storage::Page* page, bool* end);

// Whether all owners have had the entry, by the horizon of the ring document.
inline bool IsUpToHorizon(const WordState& state, uint64_t horizon) {
  return std::max(state.version, state.weight_version).time <= horizon;
}
// The constant version of a catalog record says nothing of its age.
inline bool IsUpToHorizon(const Entry& entry, uint64_t horizon) {
  return !entry.word.starts_with(kCatalogLead) &&
         IsUpToHorizon(static_cast<const WordState&>(entry), horizon);
}

// Whether it is a deletion that all owners have had. Some stores hold it still and others not, so
// whoever compares them passes over it.
inline bool IsForgotten(const WordState& state, uint64_t horizon) {
  return state.tombstone && !state.blocked && IsUpToHorizon(state, horizon);
}

// Takes an entry into a digest, unless it is forgotten.
void AddEntry(const Entry& entry, uint64_t horizon, Digest* to);

}  // namespace trifecta::replication
