// The dependencies shared by a member's background tasks.
#pragma once

#include "daemon/catalog/dead_generations.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/promises.h"
#include "storage/base/clock.h"
#include "storage/base/logger.h"
#include "storage/store.h"

namespace trifecta::daemon {

// All of it outlives the tasks.
struct MaintenanceParts {
  storage::Store* store = nullptr;
  replication::DigestTable* digests = nullptr;
  OperationRunner* runner = nullptr;
  RingGate* gate = nullptr;
  Logger* logger = NullLogger();
  replication::Stamper* stamper = nullptr;
  replication::DeadRanges* dead = nullptr;
  replication::Promises* promises = nullptr;
  Clock* clock = SystemClock();  // the cluster time
};

}  // namespace trifecta::daemon
