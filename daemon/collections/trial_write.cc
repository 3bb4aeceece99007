#include "daemon/collections/trial_write.h"

#include <cstddef>

#include "daemon/update/update.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/origin.h"

namespace trifecta::daemon {
namespace {

// As in a sync of the CLI, it does not matter which client or revision has derived an item.
Item ContentOf(const Value& body) {
  Item item = ItemView({}, body.bytes()).ToItem();
  for (const size_t field : {kOriginField, kInternalNumbersField}) item.set_field(field, "");
  return item;
}

bool AreAlike(const Lookup& before, const Lookup& after) {
  return before.weight == after.weight &&
         (before.value.bytes() == after.value.bytes() ||
          (IsItemBody(before.value.bytes()) && IsItemBody(after.value.bytes()) &&
           ContentOf(before.value) == ContentOf(after.value)));
}

}  // namespace

Result<std::vector<MutationResult>> TryWrite(KeySpace* keys, Mutations batch, uint64_t now,
                                             const CallOptions& options,
                                             const OnDifference& on_difference) {
  std::vector<MutationResult> results(batch.size());
  replication::CarriedRules rules;
  const auto apply = [&](size_t i, Lookup before) {
    const Mutation& mutation = batch[i];
    if (mutation.kind == MutationKind::kDerive) return Status::Ok();
    ExpireIfDue(mutation.key, now, &before);
    Lookup after = before;
    replication::ApplyUpdate(mutation, now, &after, &results[i], &rules);
    results[i].state = {};  // a batch of large items would fill the memory
    results[i].state.blocked = after.blocked;
    if (!after.live() || (before.live() && AreAlike(before, after))) return Status::Ok();
    return on_difference(mutation.key, before.live());
  };
  if (keys != nullptr) TRIFECTA_RETURN_IF_ERROR(keys->VisitStates(KeysOf(batch), options, apply));
  for (size_t i = 0; keys == nullptr && i < batch.size(); ++i)
    TRIFECTA_RETURN_IF_ERROR(apply(i, {}));
  return results;
}

}  // namespace trifecta::daemon
