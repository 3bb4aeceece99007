// What precedes a publish, whichever route asks for it: the wait for the index, and the check of
// the setting max_loss.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "daemon/api/api.h"
#include "daemon/collections/collections.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// The greatest IndexStats::lag_ms of the nodes that respond within a second, and by `deadline`.
std::chrono::milliseconds IndexLag(const ApiContext& context,
                                   std::chrono::steady_clock::time_point deadline);

struct PublishRequest {
  std::string name;
  Generation generation = 0;
  bool is_forced = false;  // max_loss does not apply
  // Is called during the wait for the index, which its failure ends.
  std::function<Status()> check_goes_on;
};

// Waits until the nodes have indexed the generation, for at most 20 s and half of the time that
// `options` leave. Fails with kTooMuchLoss if the publish must not follow. Otherwise returns the
// number of entries that the publish replaces, or nothing if that is unknown.
Result<std::optional<uint64_t>> PreparePublish(const ApiContext& context,
                                               const PublishRequest& publish,
                                               const CallOptions& options);

}  // namespace trifecta::daemon
