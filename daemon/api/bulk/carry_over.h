// What the writes of a bulk request take over from stored entries, although they do not merge with
// them: a replacement has its own keys, and an item replaces its predecessor.
#pragma once

#include "daemon/collections/collections.h"
#include "daemon/collections/key_space.h"

namespace trifecta::daemon {

// Changes the puts of `batch`, whose keys have the lead of `scope`:
//
// - In a generation that is not published, an entry gets the weight, and a word also the value and
//   the expiry, that it does not name.
// - An item without a record, as in a dump, keeps the stored record.
// - With `is_sync`, a record whose weight has not changed keeps its clicks.
//
// `fields` have derived the puts. `published` is the scope that searches see. `reached` is a result
// of Clock::ReachedMilliseconds. The earlier batches must be stored.
Status CarryOver(KeySpace* keys, const Scope& scope, const RecordRules& fields,
                 const Scope& published, bool is_sync, uint64_t reached, const CallOptions& options,
                 MutationBatch* batch);

}  // namespace trifecta::daemon
