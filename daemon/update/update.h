// Updates: mutations that are applied to the entry that they find. Pure functions.
#pragma once

#include <cstdint>
#include <memory>

#include "daemon/replication/mutation.h"
#include "storage/record/record_rules.h"

namespace trifecta::replication {

// The updates of a batch carry the same MergeSettings, whose fields this parses once.
class CarriedRules {
 public:
  // Valid until the next call.
  const RecordRules& Of(const Mutation& update);

 private:
  Value settings_;
  std::shared_ptr<const RecordRules> rules_;
};

// Applies `update` to `state`, and returns whether that must be stored. The caller stamps it. `now`
// is the wall clock in milliseconds, for weights that decay and for the ttl of a patch.
// `rules` may be null.
bool ApplyUpdate(const Mutation& update, uint64_t now, Lookup* state, MutationResult* result,
                 CarriedRules* rules = nullptr);

// Whether the entry is an item from before these fields, or a block that remembers one. A kDerive
// without a weight changes exactly these. See also ClausesOfStaleItems.
bool HasStaleItem(const WordState& state, const RecordRules& fields);

// The value that the block or unblock `update` leaves of `earlier`.
Value GivenValueOr(const Mutation& update, const Value& earlier);

// Makes `state` supersede the state that it was derived from, and all writes below `floor`. With
// the floor of the stamp's ballot, that includes all results of earlier stamps.
void StampResult(UpdateStamp stamp, Version floor, WordState* state);

}  // namespace trifecta::replication
