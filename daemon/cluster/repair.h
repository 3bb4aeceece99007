// A repair that somebody asked for: this node is compared with every other owner of what it has,
// and what differs is set right both ways (daemon/repair/full_repair.h), on a thread of its
// own. One at a time; what the last one found stays until the next.
#pragma once

#include <atomic>
#include <string>
#include <thread>

#include "daemon/admin/repair_control.h"
#include "daemon/cluster/maintenance_parts.h"
#include "daemon/repair/full_repair.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Any thread may call any method but Stop and the destructor.
class Repair : public RepairControl {
 public:
  explicit Repair(const MaintenanceParts& parts) : parts_(parts) {}
  // Stop().
  ~Repair() override { Stop(); }
  Repair(const Repair&) = delete;
  Repair& operator=(const Repair&) = delete;

  Result<RepairState> Begin(const std::string& prefix, bool dry_run) override;
  RepairState State() const override;

  // Ends what runs; the operation runner has been stopped, or is about to be.
  void Stop();

 private:
  void Run(const replication::ViewPtr& view, const std::string& prefix);
  void Note(const replication::FullRepair& repair);
  void End(const replication::ClusterView& view, const replication::FullRepair& repair);

  const MaintenanceParts parts_;
  std::atomic<bool> stopping_ = false;
  mutable Mutex mutex_;
  RepairState state_ TRIFECTA_GUARDED_BY(mutex_);
  std::thread thread_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
