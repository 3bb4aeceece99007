// The daemon's CatalogRuntime.
#pragma once

#include <mutex>
#include <optional>
#include <utility>

#include "daemon/collections/catalog_runtime.h"
#include "daemon/coordinator/coordinator_parts.h"
#include "daemon/coordinator/task_pool.h"
#include "storage/base/random.h"

namespace trifecta::daemon {

// Thread-safe. Destroy it before its users: that runs their remaining tasks.
class SystemRuntime final : public CatalogRuntime {
 public:
  SystemRuntime(CoordinatorParts parts, replication::CatchUp* catch_up)
      : parts_(std::move(parts)), catch_up_(catch_up) {}

  uint64_t WallMilliseconds() override { return parts_.clock->WallMilliseconds(); }
  uint64_t ReachedMilliseconds() override { return parts_.clock->ReachedMilliseconds(); }
  std::chrono::steady_clock::time_point Monotonic() override { return SystemClock()->Monotonic(); }
  uint64_t BootMilliseconds() override { return SystemClock()->BootMilliseconds(); }
  uint64_t RandomBits() override { return RandomSeed(); }
  replication::ViewPtr view() override { return parts_.gate->view(); }
  replication::CatchUp& catch_up() override { return *catch_up_; }
  void Post(Task task) override { threads_.Post(std::move(task)); }
  void AfterLeaseWait(Task task) override;
  void AfterPause(Task task) override;
  void Wait(const std::function<void(Task)>& start) override;
  Result<std::vector<replication::CatalogRecord>> ReadRecords(
      Reader read, std::span<const std::string_view> names, replication::Millis deadline) override;
  Status WriteRecords(std::span<const replication::NamedRecord> records,
                      replication::Millis deadline) override;
  Status WriteEntries(std::span<const Entry> entries, replication::Millis deadline) override;

 private:
  const CoordinatorParts parts_;
  replication::CatchUp* const catch_up_;
  TaskPool threads_{"catalog", 16};
  // The tasks of each come in the order of their times.
  TaskPool timer_{"lease-timer", 1};
  std::once_flag first_pause_;  // most nodes never need that thread
  std::optional<TaskPool> pause_timer_;
};

}  // namespace trifecta::daemon
