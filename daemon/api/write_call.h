// From the record of a request to its mutation, for single writes, bulk lines and clicks. Pure.
//
// It takes two steps, because a write may create its collection and an invalid one must not:
// CheckWrite comes before the collection is resolved, and CompileWrite after.
#pragma once

#include <cstdint>
#include <string_view>

#include "daemon/collections/collections.h"
#include "storage/base/clock.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {

// What a request says about all of its records.
struct WriteCall {
  // The method of a single write, or the parameter `op`, whose choices have this order.
  enum Operation { kAdd, kDelete, kIncrement, kPatch };

  Operation operation = kAdd;
  bool existing = false;     // increments and merges skip absent entries
  bool if_absent = false;    // If-None-Match
  bool raw_weights = false;  // they are already in the unit of Decay
  bool records = false;      // the user's own, so that a patch is a merge

  bool may_create() const { return operation == kAdd || (operation == kIncrement && !existing); }
};

struct CheckedWrite {
  MutationKind kind;
  bool raw_weight = false;
};

// Decides the kind of mutation, or says why the record does not fit the call.
Result<CheckedWrite> CheckWrite(const ItemObject& record, const WriteCall& call,
                                CollectionType type);

// The collection's setting `fields`; empty if it has none.
inline std::string_view FieldsSettingOf(const Scope& scope) {
  return scope.record.Get(net::kFieldsSetting);
}
inline std::string_view RankingSettingOf(const Scope& scope) {
  return scope.record.Get(net::kRankingSetting);
}

// Whether stored weights may come from a path that is hidden now.
bool WithholdsWeights(const Scope& scope);

// Appends the mutation of the word or item `id`, and after an unblock perhaps a kDerive. `clock` is
// read only for a weight that fades or a ttl.
void CompileWrite(std::string_view id, const ItemObject& record, const CheckedWrite& write,
                  const Scope& scope, net::ProtocolVersion protocol, trifecta::Clock* clock,
                  MutationBatch* batch);

// For mutations that CompileWrite has made before the collection's fields changed.
MutationBatch WithCurrentFields(Mutations mutations, const Scope& scope);

}  // namespace trifecta::daemon
