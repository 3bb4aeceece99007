// A coordinator's access to the catalog (daemon/catalog/catalog.h): leased reads, and writes.
//
// Names whose lease has expired are read in batches: while one read is in flight the next one
// accumulates, so many rarely used collections cost one round trip per batch, not per request.
// A name whose record must be created or repaired moves on to a second queue, so that the others
// never wait for a write, which a bulk load can delay by seconds.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/catalog/catalog_leases.h"
#include "daemon/collections/catalog_runtime.h"
#include "daemon/collections/requests.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

using replication::CatalogRecord;
using replication::LeasedRecord;

// Thread-safe. Must not be destroyed while a request is in progress.
class CatalogClient {
 public:
  using OnRecord = std::function<void(const Result<LeasedRecord>& record)>;

  explicit CatalogClient(CatalogRuntime* runtime) : runtime_(runtime) {}

  // Calls `done` once: before returning if the record is leased or local, otherwise on a thread
  // that may read the store. With `create`, a collection that does not exist is first created with
  // that type.
  void Get(const std::string& name, std::optional<replication::CollectionType> create,
           const CallOptions& options, OnRecord done);

  // The record that this node saw last, however long ago.
  std::optional<LeasedRecord> LastKnown(const std::string& name) const;
  // The record, if its lease lasts. It reads nothing.
  std::optional<LeasedRecord> Leased(const std::string& name) const;
  // Begins to renew the leases that are in use, unless rounds extend them. Returns when to call it
  // again.
  replication::Millis RenewLeases();
  size_t cached() const {
    const MutexLock lock(&mutex_);
    return leases_.size();
  }

  // The following methods block.

  // Bypasses the lease.
  Result<CatalogRecord> Read(const std::string& name, const CallOptions& options);
  // Also ends this node's own lease on the record.
  Status Write(const replication::NamedRecord& record, const CallOptions& options);

  // Whether this node is the only member, so that no other node holds a lease.
  bool IsOnlyMember() const;

 private:
  struct Waiter {
    std::string name;
    std::optional<replication::CollectionType> create;
    replication::Millis deadline = 0;
    OnRecord done;  // empty for a renewal
    const ChangeObserver* observer = nullptr;
  };

  struct Queue {
    const CatalogRuntime::Reader read;
    // Guarded by mutex_.
    std::vector<Waiter> waiting{};
    std::multiset<replication::Millis> in_flight{};  // the batches' deadlines
  };

  // This node's own copy, as if it had been read from a quorum at the last round. Nothing if that
  // lease would end by `until`.
  std::optional<LeasedRecord> Held(const std::string& name, replication::Millis until) const;
  void Enqueue(Queue* queue, Waiter waiter) TRIFECTA_REQUIRES(mutex_);
  void StartBatch(Queue* queue) TRIFECTA_REQUIRES(mutex_);
  void RunBatch(Queue* queue, std::vector<Waiter> batch, replication::Millis deadline);
  // One record per waiter.
  Result<std::vector<CatalogRecord>> Fetch(const Queue* queue, std::span<const Waiter> batch,
                                           replication::Millis deadline, Status* creation);
  replication::Millis Now() const;  // on the clock of deadlines

  CatalogRuntime* const runtime_;
  mutable Mutex mutex_;
  replication::CatalogLeases leases_ TRIFECTA_GUARDED_BY(mutex_);
  // Counts calls of Write, under mutex_. A read that overlaps one is not leased.
  std::atomic<uint64_t> writes_ = 0;
  Queue reading_{replication::PeekRecords}, writing_{replication::ReadRecords};
};

}  // namespace trifecta::daemon
