// Hinted handoff: expires old hints and replays the others, throttled, to nodes that are up.
#pragma once

#include <algorithm>
#include <memory>

#include "daemon/cluster/maintenance_parts.h"
#include "daemon/cluster/processor_wait.h"
#include "daemon/repair/hint_replay.h"
#include "daemon/topology/tombstone_horizon.h"

namespace trifecta::daemon {

// One caller at a time.
class HintedHandoff {
 public:
  // `hints` outlives the object. Hints older than `window` are discarded.
  HintedHandoff(const MaintenanceParts& parts, replication::HintStore* hints, net::Millis window)
      : parts_(parts), hints_(hints), window_(window) {}

  net::Millis Step() {
    replication::HintReplay::Parts replay;
    replay.store = hints_;
    replay.clock = parts_.clock;
    replay.throttle = &throttle_;
    replay.is_busy = WaitsForProcessors;
    hints_->Expire(parts_.clock->WallMilliseconds(), Window());
    for (const replication::HintCount& count : hints_->Counts()) {
      // Hints for a node that has left go to the replicas of their words: after the loss of a
      // majority they may be all that remains.
      const replication::ViewPtr view = parts_.gate->view();
      if (view->Find(count.node) != nullptr && !view->IsLive(count.node)) continue;
      replay.window = Window();
      const auto operation = std::make_shared<replication::HintReplay>(count.node, replay);
      parts_.runner->RunToEnd(operation);
      if (!operation->done()) break;  // the runner has stopped
    }
    return replication::kNever;
  }

 private:
  // About 200,000 words per second: an hour of missed writes takes minutes, and clients hardly
  // notice.
  static constexpr uint64_t kBytesPerSecond = 4u << 20;

  net::Millis Window() const {
    return std::min(window_, replication::HintWindowMax(*parts_.gate->view()->ring));
  }

  const MaintenanceParts parts_;
  replication::HintStore* const hints_;
  const net::Millis window_;
  replication::Throttle throttle_{kBytesPerSecond};
};

}  // namespace trifecta::daemon
