#include "daemon/api/bulk/unchanged_entries.h"

#include <algorithm>
#include <chrono>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "storage/base/limits.h"

namespace trifecta::daemon {
namespace {

bool LeavesAsItIs(const Mutation& put, const Lookup& state) {
  return state.live() && state.value.bytes() == put.value.bytes() &&
         (put.weight == kNoWeight || put.weight == state.weight);
}

}  // namespace

size_t RemoveUnchangedEntries(Coordinator* coordinator, CallOptions options, MutationBatch* batch) {
  constexpr size_t kBatchMin = 256, kProbes = 16;
  const Mutations all = batch->all();
  // A write to one replica also serves to reach the others.
  if (all.size() < kBatchMin || options.consistency == Consistency::kOne ||
      std::ranges::count(all, MutationKind::kPut, &Mutation::kind) != std::ssize(all))
    return 0;
  const std::vector<std::string_view> keys = KeysOf(all);
  // If most of the first entries differ, as in a first load, the others are not read.
  const auto probes =
      coordinator->SettledStates(std::span(keys).first(kProbes), kPageBytesMax, options);
  size_t alike = 0;
  for (size_t i = 0; probes.ok() && i < probes->size(); ++i)
    alike += LeavesAsItIs(all[i], (*probes)[i]) ? 1 : 0;
  if (!probes.ok() || 4 * alike < probes->size()) return 0;

  // Any replica may hold a read lease. One that hangs must not stop the load.
  options = options.ForPart(std::chrono::seconds(1));
  options.consistency = Consistency::kAll;
  std::vector<bool> unchanged(all.size());
  std::unordered_set<std::string_view> written;  // a later line of such a key must follow
  size_t count = 0;
  for (size_t i = 0; i < all.size();) {
    const auto states =
        coordinator->SettledStates(std::span(keys).subspan(i), kPageBytesMax, options);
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
