#include "daemon/api/bulk/dry_run.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "daemon/collections/trial_write.h"
#include "storage/base/key.h"

namespace trifecta::daemon {

Result<std::vector<MutationResult>> DryRun::Try(KeySpace* keys, Mutations batch, uint64_t now,
                                                const CallOptions& options) {
  constexpr size_t kExamplesMax = 5;
  return TryWrite(keys, batch, now, options, [this](std::string_view key, bool exists) {
    const std::string_view id = TextOf(key);
    if (examples_.size() < kExamplesMax && std::ranges::count(examples_, id) == 0)
      examples_.emplace_back(id);
    return (exists ? changed_ : added_).Add(id);
  });
}

}  // namespace trifecta::daemon
