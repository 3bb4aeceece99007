// What updates need of the daemon or the simulator.
#pragma once

#include <functional>
#include <memory>

#include "daemon/replication/operation.h"
#include "daemon/replication/stamper.h"
#include "daemon/update/sole_replica.h"
#include "storage/base/clock.h"

namespace trifecta::replication {

struct UpdateRuntime {
  std::function<ViewPtr()> view;
  std::function<Millis()> now;  // the clock of operations
  Clock* clock = nullptr;       // the cluster time
  Stamper* stamper = nullptr;
  RunOperation run;
  // Calls `start`, and blocks until the function that it was given has been called.
  std::function<void(const std::function<void(std::function<void()> wake)>& start)> wait;
  // If this node is the only replica under that ring, calls `use` and returns true.
  std::function<bool(net::Epoch ring, const std::function<void(const SoleReplica&)>& use)>
      if_alone = [](net::Epoch, const auto&) { return false; };
  uint64_t random = 0;  // differs between two starts of a node

  template <typename SomeOperation>
  Status Await(const std::shared_ptr<SomeOperation>& operation) const {
    TRIFECTA_RETURN_IF_ERROR(run(operation));
    return operation->status();
  }
};

}  // namespace trifecta::replication
