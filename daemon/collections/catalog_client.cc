#include "daemon/collections/catalog_client.h"

#include <algorithm>
#include <exception>
#include <map>
#include <utility>

#include "daemon/collections/change_observer.h"
#include "storage/base/limits.h"

namespace trifecta::daemon {
namespace {

using replication::Millis;

constexpr Millis kRenewalTimeout = 10'000;
// Each name has a key for its record and one for each option.
constexpr size_t kBatchNamesMax =
    std::min(kPageEntriesMax, kWriteEntriesMax / (1 + replication::kOptionCount));

Status WithCatalogContext(const Status& status) {
  return status.WithContext("cannot read the catalog of collections").WithNothingDone();
}

}  // namespace

Millis CatalogClient::Now() const {
  return runtime_->Monotonic().time_since_epoch() / std::chrono::milliseconds(1);
}

bool CatalogClient::IsOnlyMember() const {
  const replication::ViewPtr view = runtime_->view();
  return view->IsSole() && view->nodes.size() == 1;
}

void CatalogClient::Get(const std::string& name, std::optional<replication::CollectionType> create,
                        const CallOptions& options, OnRecord done) {
  const Millis now = runtime_->LeaseNow();
  MutexLock lock(&mutex_);
  std::optional<LeasedRecord> leased = leases_.Find(name);
  if (leased && now + replication::kRenewalMargin >= leased->until) {
    lock.Unlock();
    const std::optional<LeasedRecord> held = Held(name, now + replication::kRenewalMargin);
    lock.Lock();
    leased = leases_.Find(name);
    // A copy that differs may be on no quorum yet.
    if (held && leased && held->record == leased->record) {
      leases_.Note(name, held->record, held->until - replication::kCatalogLease, now);
      leased->until = held->until;
    }
  }
  const bool renews = leases_.BeginRenewal(name, now);
  if (leased && now < leased->until) {
    if (renews) Enqueue(&reading_, {name, {}, Now() + kRenewalTimeout, {}});
    lock.Unlock();
    return done(std::move(*leased));
  }
  const uint64_t writes = writes_;
  lock.Unlock();
  if (IsOnlyMember()) {
    const Result<CatalogRecord> record = Read(name, options);
    if (!record.ok()) return done(record.status());
    lock.Lock();
    if (writes_ == writes) leases_.Note(name, *record, now, runtime_->LeaseNow());
    lock.Unlock();
    if (record->exists || !create) {
      return done(LeasedRecord{*record, now + replication::kCatalogLease, runtime_->LeaseNow()});
    }
  }
  lock.Lock();
  Enqueue(&reading_, {name, create, options.DeadlineMillis(), std::move(done), options.observer});
}

std::optional<LeasedRecord> CatalogClient::Held(const std::string& name, Millis until) const {
  replication::CatchUp& catch_up = runtime_->catch_up();
  const replication::CatchUp::Standing standing = catch_up.StandingOf(kOptionsPrefix);
  const Millis end = replication::BootTimeOf(standing.fresh) + replication::kCatalogLease;
  if (standing.fresh == 0 || end <= until) return std::nullopt;
  const Result<CatalogRecord> record = replication::StoredRecord(catch_up.store(), name);
  if (!record.ok() || !catch_up.StillHolds(standing)) return std::nullopt;
  return LeasedRecord{*record, end, runtime_->LeaseNow()};
}

std::optional<LeasedRecord> CatalogClient::LastKnown(const std::string& name) const {
  // A mirror follows publishes, and purges old generations, whether or not it is searched.
  std::optional<LeasedRecord> held;
  if (runtime_->catch_up().is_mirror()) held = Held(name, 0);
  const MutexLock lock(&mutex_);
  std::optional<LeasedRecord> leased = leases_.Find(name);
  if (held && (leased ? leased->record < held->record : held->record.exists)) return held;
  return leased;
}

std::optional<LeasedRecord> CatalogClient::Leased(const std::string& name) const {
  const MutexLock lock(&mutex_);
  std::optional<LeasedRecord> leased = leases_.Find(name);
  if (leased && runtime_->LeaseNow() >= leased->until) leased.reset();
  return leased;
}

Millis CatalogClient::RenewLeases() {
  constexpr Millis kPeriod = replication::kCatalogLease / 4;
  constexpr size_t kRenewalsMax = 1'000;
  const replication::CatchUp::Standing catalog = runtime_->catch_up().StandingOf(kOptionsPrefix);
  const MutexLock lock(&mutex_);
  if ((!catalog.is_held || catalog.is_behind) && reading_.in_flight.size() <= 1) {
    const size_t room =
        std::min(kRenewalsMax, kBatchNamesMax - std::min(kBatchNamesMax, reading_.waiting.size()));
    for (std::string& name : leases_.Expiring(runtime_->LeaseNow(), room))
      reading_.waiting.push_back({std::move(name), {}, Now() + kRenewalTimeout, {}});
    if (!reading_.waiting.empty()) StartBatch(&reading_);
  }
  return Now() + kPeriod;
}

// A waiter joins the next batch unless those in flight could outlast its deadline.
void CatalogClient::Enqueue(Queue* queue, Waiter waiter) {
  const bool starts = queue->in_flight.empty() || waiter.deadline < *queue->in_flight.begin();
  queue->waiting.push_back(std::move(waiter));
  if (starts || queue->waiting.size() == kBatchNamesMax) StartBatch(queue);
}

void CatalogClient::StartBatch(Queue* queue) {
  const Millis deadline = std::ranges::min_element(queue->waiting, {}, &Waiter::deadline)->deadline;
  queue->in_flight.insert(deadline);
  runtime_->Post([this, queue, deadline, batch = std::exchange(queue->waiting, {})]() mutable {
    RunBatch(queue, std::move(batch), deadline);
  });
}

void CatalogClient::RunBatch(Queue* queue, std::vector<Waiter> batch, Millis deadline) {
  const Millis began = runtime_->LeaseNow();
  const uint64_t writes = writes_;
  Status creation;
  const Result<std::vector<CatalogRecord>> records = Fetch(queue, batch, deadline, &creation);
  const Millis ended = runtime_->LeaseNow();
  const bool was_cut_short = (!records.ok() || !creation.ok()) && Now() >= deadline;
  {
    const MutexLock lock(&mutex_);
    queue->in_flight.erase(queue->in_flight.find(deadline));
    for (size_t i = 0; i < batch.size(); ++i) {
      if (records.ok() && queue == &reading_ &&
          (!(*records)[i].on_quorum || (batch[i].create && !(*records)[i].exists))) {
        Enqueue(&writing_, std::exchange(batch[i], {}));
        continue;
      }
      if (records.ok() && writes_ == writes)
        leases_.Note(batch[i].name, (*records)[i], began, ended);
      // Another request's timeout must not fail one that has time left.
      if (was_cut_short && batch[i].deadline > Now()) {
        queue->waiting.push_back(std::exchange(batch[i], {}));
      }
    }
    if (!queue->waiting.empty()) StartBatch(queue);
  }
  for (size_t i = 0; i < batch.size(); ++i) {
    if (!batch[i].done) continue;
    if (!records.ok()) {
      batch[i].done(records.status());
    } else if (batch[i].create && !(*records)[i].exists) {
      batch[i].done(creation.WithContext("cannot create the collection").WithNothingDone());
    } else {
      batch[i].done(LeasedRecord{(*records)[i], began + replication::kCatalogLease, ended});
    }
  }
}

Result<std::vector<CatalogRecord>> CatalogClient::Fetch(const Queue* queue,
                                                        std::span<const Waiter> batch,
                                                        Millis deadline, Status* creation) try {
  std::map<std::string_view, size_t> places;
  std::vector<std::string_view> names;
  for (const Waiter& waiter : batch) {
    if (places.emplace(waiter.name, names.size()).second) names.push_back(waiter.name);
  }
  const Result<std::vector<CatalogRecord>> read =
      runtime_->ReadRecords(queue->read, names, deadline);
  if (!read.ok()) return WithCatalogContext(read.status());

  std::vector<CatalogRecord> created = *read;
  std::vector<replication::NamedRecord> writes;
  std::vector<const ChangeObserver*> observers;  // one per write
  for (const Waiter& waiter : batch) {
    CatalogRecord& record = created[places[waiter.name]];
    if (queue == &reading_ || !waiter.create || record.exists) continue;
    record.on_quorum = true;
    record.Create({*waiter.create}, runtime_->WallMilliseconds(), 0);
    writes.push_back({waiter.name, record});
    observers.push_back(waiter.observer);
  }
  if (!writes.empty()) *creation = runtime_->WriteRecords(writes, deadline);
  for (size_t i = 0; i < writes.size(); ++i) {
    if (observers[i] != nullptr)
      observers[i]->OnChange(writes[i].name, {}, writes[i].record, creation->ok());
  }

  std::vector<CatalogRecord> records;
  for (const Waiter& waiter : batch) {
    records.push_back((creation->ok() ? created : *read)[places[waiter.name]]);
  }
  return records;
} catch (const std::exception& exception) {
  return Status(StatusCode::kInternal, exception.what());
}

Result<CatalogRecord> CatalogClient::Read(const std::string& name, const CallOptions& options) {
  const std::string_view names[] = {name};
  const Result<std::vector<CatalogRecord>> records =
      runtime_->ReadRecords(replication::ReadRecords, names, options.DeadlineMillis());
  if (!records.ok()) return WithCatalogContext(records.status());
  return records->front();
}

Status CatalogClient::Write(const replication::NamedRecord& record, const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckClient());  // the record has its generation and revisions
  TRIFECTA_RETURN_IF_ERROR(runtime_->WriteRecords({&record, 1}, options.DeadlineMillis()));
  const MutexLock lock(&mutex_);
  ++writes_;
  leases_.Forget(record.name);
  return Status::Ok();
}

}  // namespace trifecta::daemon
