// The clocks, threads and I/O of Collections and CatalogClient. The daemon passes SystemRuntime,
// and the simulator virtual time and fibers.
#pragma once

#include <functional>
#include <optional>

#include "daemon/catalog/catalog.h"
#include "daemon/search/catch_up.h"
#include "storage/base/clock.h"

namespace trifecta::daemon {

class CatalogRuntime : public Clock {
 public:
  using Task = std::function<void()>;
  using Reader = decltype(&replication::ReadRecords);  // or PeekRecords

  replication::Millis LeaseNow() { return BootMilliseconds(); }
  virtual uint64_t RandomBits() = 0;
  virtual replication::ViewPtr view() = 0;
  virtual replication::CatchUp& catch_up() = 0;

  static constexpr std::chrono::milliseconds kPause{50};

  // These return before they run the task. Only a task of Post may block.
  virtual void Post(Task task) = 0;
  virtual void AfterLeaseWait(Task task) = 0;
  virtual void AfterPause(Task task) = 0;

  // The following methods block.

  // Calls `start`, and returns once `wake` has been called, by it or by a posted task.
  virtual void Wait(const std::function<void(Task wake)>& start) = 0;
  // The same for a callback that takes an outcome, which this returns.
  template <typename Outcome>
  Outcome Await(const auto& start) {
    std::optional<Outcome> outcome;
    Wait([&](Task wake) {
      start([&outcome, wake = std::move(wake)](Outcome given) {
        outcome = std::move(given);
        wake();
      });
    });
    return std::move(*outcome);
  }
  virtual Result<std::vector<replication::CatalogRecord>> ReadRecords(
      Reader read, std::span<const std::string_view> names, replication::Millis deadline) = 0;
  virtual Status WriteRecords(std::span<const replication::NamedRecord> records,
                              replication::Millis deadline) = 0;
  // Merges entries with distinct keys into a write quorum, with the versions that they have.
  virtual Status WriteEntries(std::span<const Entry> entries, replication::Millis deadline) = 0;
};

}  // namespace trifecta::daemon
