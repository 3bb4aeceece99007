// Builds the digest table by scanning the store, on a thread of its own: at startup, and whenever
// digests have been invalidated.
#pragma once

#include <atomic>
#include <thread>

#include "daemon/cluster/maintenance_parts.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread may call OnRing and Invalidate.
class DigestBuilder {
 public:
  explicit DigestBuilder(const MaintenanceParts& parts) : parts_(parts) {}

  // Call OnRing first. Stop must follow.
  void Start() { thread_ = std::thread(&DigestBuilder::Run, this); }
  void Stop();

  void OnRing(const net::Ring& ring);
  // Entries of `range` were dropped, which the store does not report to the table.
  void Invalidate(const WordRange& range);

 private:
  void Request();
  void Run();

  const MaintenanceParts parts_;
  std::atomic<bool> stopping_ = false;
  Mutex mutex_;
  Condition changed_;
  bool requested_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace trifecta::daemon
