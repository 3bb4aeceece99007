#include "daemon/coordinator/system_runtime.h"

#include <future>
#include <thread>

#include "daemon/catalog/catalog_leases.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::daemon {

using replication::Millis;

namespace {

void RunLater(std::chrono::milliseconds delay, CatalogRuntime::Task task, TaskPool* timer) {
  timer->Post([end = SystemClock()->Monotonic() + delay, task = std::move(task)] {
    std::this_thread::sleep_until(end);
    task();
  });
}

}  // namespace

void SystemRuntime::AfterLeaseWait(Task task) {
  RunLater(std::chrono::milliseconds(replication::kCatalogLeaseWait), std::move(task), &timer_);
}

void SystemRuntime::AfterPause(Task task) {
  std::call_once(first_pause_, [this] { pause_timer_.emplace("pause-timer", 1); });
  RunLater(kPause, std::move(task), &*pause_timer_);
}

void SystemRuntime::Wait(const std::function<void(Task)>& start) {
  // Shared, because set_value may still be running when this thread returns.
  const auto woken = std::make_shared<std::promise<void>>();
  const auto future = woken->get_future();
  start([woken] { woken->set_value(); });
  future.wait();
}

Result<std::vector<replication::CatalogRecord>> SystemRuntime::ReadRecords(
    Reader read, std::span<const std::string_view> names, Millis deadline) {
  const auto alone = parts_.EnterIfAlone();
  if (!alone) return read(names, deadline, RunOn(parts_.runner));
  std::vector<replication::CatalogRecord> records;
  for (const std::string_view name : names) {
    const auto record = replication::StoredRecord(*parts_.store, name);
    if (!record.ok()) return record.status();
    records.push_back(*record);
  }
  return records;
}

Status SystemRuntime::WriteRecords(std::span<const replication::NamedRecord> records,
                                   Millis deadline) {
  TRIFECTA_RETURN_IF_ERROR(view()->CheckCarries());
  if (const auto alone = parts_.EnterIfAlone()) return parts_.local->WriteRecords(records);
  return replication::WriteRecords(records, deadline, parts_.stamper, RunOn(parts_.runner));
}

Status SystemRuntime::WriteEntries(std::span<const Entry> entries, Millis deadline) {
  TRIFECTA_RETURN_IF_ERROR(view()->CheckCarries());
  for (const Entry& entry : entries) parts_.stamper->Observe(entry.version);
  const auto write = std::make_shared<replication::WriteOperation>(entries, Consistency::kQuorum,
                                                                   deadline, parts_.stamper);
  TRIFECTA_RETURN_IF_ERROR(RunOn(parts_.runner)(write));
  return write->status();
}

}  // namespace trifecta::daemon
