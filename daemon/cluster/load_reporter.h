// Reports to the topology the sizes of this node's partitions, for balancing, and the time up to
// which its replicas agree, for the tombstone horizon.
#pragma once

#include "daemon/cluster/anti_entropy_task.h"
#include "daemon/cluster/protocol_thread.h"
#include "daemon/cluster/purger.h"
#include "daemon/replication/partition_loads.h"

namespace trifecta::daemon {

// One caller at a time.
class LoadReporter {
 public:
  // The pointers outlive the reporter.
  LoadReporter(const MaintenanceParts& parts, const replication::ShapeOptions& shape,
               ProtocolThread* protocol, const AntiEntropyTask* anti_entropy, const Purger* purger)
      : parts_(parts),
        protocol_(protocol),
        anti_entropy_(anti_entropy),
        purger_(purger),
        loads_(parts.store, parts.digests, shape) {}

  net::Millis Step() {
    const replication::ViewPtr view = parts_.gate->view();
    const std::vector<replication::PartitionLoad> loads = loads_.Measure(*view);
    // Entries that are not purged yet could return with their partition.
    const bool settled = parts_.store->Stats().lost_ranges.empty() && !purger_->pending();
    const uint64_t equal_at = settled ? anti_entropy_->EqualAt(*view) : 0;
    protocol_->Post([loads, equal_at, epoch = view->ring->epoch](auto* topology, net::Millis now) {
      topology->SetLoads(loads, equal_at, epoch, now);
    });
    return replication::kNever;
  }

 private:
  const MaintenanceParts parts_;
  ProtocolThread* const protocol_;
  const AntiEntropyTask* const anti_entropy_;
  const Purger* const purger_;
  replication::PartitionLoads loads_;
};

}  // namespace trifecta::daemon
