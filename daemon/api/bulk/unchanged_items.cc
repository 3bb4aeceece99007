#include "daemon/api/bulk/unchanged_items.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/limits.h"

namespace trifecta::daemon {
namespace {

bool PutsItem(const Mutation& one) {
  return one.kind == MutationKind::kPut && IsItemBody(one.value.bytes());
}

bool LeavesAsItIs(const Mutation& put, const Lookup& state) {
  return state.live() && state.value.bytes() == put.value.bytes() &&
         (put.weight == kNoWeight || put.weight == state.weight);
}

}  // namespace

size_t RemoveUnchangedItems(Coordinator* coordinator, CallOptions options, MutationBatch* batch) {
  constexpr size_t kBatchMin = 256, kProbes = 16;
  const Mutations all = batch->all();
  // A write to one replica also serves to reach the others.
  if (all.size() < kBatchMin || options.consistency == Consistency::kOne ||
      !std::ranges::all_of(all, PutsItem))
    return 0;
  options.consistency = Consistency::kAll;  // any replica may hold a read lease
  const std::vector<std::string_view> keys = KeysOf(all);
  std::vector<bool> unchanged(all.size());
  std::unordered_set<std::string_view> written;  // a later line of such a key must follow
  size_t count = 0;
  // If the first items have changed, as in a first load, the others are not read.
  for (size_t i = 0; i < all.size() && (i == 0 || count > 0);) {
    const Result<std::vector<Lookup>> states = coordinator->SettledStates(
        std::span(keys).subspan(i, i == 0 ? kProbes : all.size() - i), kPageBytesMax, options);
    if (!states.ok()) return 0;
    for (const Lookup& state : *states) {
      unchanged[i] = LeavesAsItIs(all[i], state) && !written.contains(keys[i]);
      if (!unchanged[i]) written.insert(keys[i]);
      count += unchanged[i++] ? 1 : 0;
    }
  }
  if (count > 0) batch->Remove(unchanged);
  return count;
}

}  // namespace trifecta::daemon
