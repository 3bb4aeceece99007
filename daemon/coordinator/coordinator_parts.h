// The dependencies of a coordinator.
#pragma once

#include <optional>
#include <vector>

#include "daemon/coordinator/local_coordinator.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/lost_words.h"
#include "daemon/replication/stamper.h"
#include "storage/base/clock.h"

namespace trifecta::daemon {

// All parts outlive the coordinator. A single node uses only the first five.
struct CoordinatorParts {
  storage::Store* store = nullptr;
  LocalCoordinator* local = nullptr;
  RingGate* gate = nullptr;
  OperationRunner* runner = nullptr;
  replication::Stamper* stamper = nullptr;
  const replication::LostWords* lost = nullptr;
  const replication::DigestTable* digests = nullptr;
  unsigned search_threads = 4;        // at most
  Clock* clock = SystemClock();       // the cluster time
  std::vector<WordRange> mirrored{};  // empty on a replica
  replication::Millis max_staleness = 0;
  bool is_stale_when_cut_off = false;

  // Succeeds if this node is the only replica of every word. `local` may then be used for as long
  // as the guard lives: no second node starts to stream before the guard is gone.
  std::optional<RingGate::Guard> EnterIfAlone() const {
    RingGate::Guard guard = gate->Enter();
    if (!guard.view()->IsSole()) return std::nullopt;
    return guard;
  }
};

}  // namespace trifecta::daemon
