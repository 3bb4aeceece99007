#include "tests/sim/collections/sim_collections.h"

#include <string_view>
#include <utility>

#include "daemon/replication/count_operation.h"
#include "daemon/replication/increments.h"
#include "daemon/replication/inserts.h"
#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/partition_comparison.h"
#include "daemon/replication/search_operation.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::sim {

using replication::CatalogRecord;
using replication::LeasedRecord;

namespace {

// As in the daemon.
constexpr Millis kSurveyInterval = 3'000, kCatalogReadTime = 10'000;

Status Stale() { return {StatusCode::kStaleGeneration, "the generation is dead"}; }

}  // namespace

SimCollections::SimCollections(Parts parts)
    : parts_(std::move(parts)),
      node_(*parts_.node),
      flaws_(node_.options().flaws),
      run_(std::bind_front(&SimCollections::Run, this)) {
  if (!flaws_.no_sweep) After(kSurveyInterval, [this] { fibers_.Spawn([this] { Sweep(); }); });
}

void SimCollections::After(Millis delay, Fibers::Task task) {
  parts_.network->After(node_.options().index, delay, std::move(task));
}

void SimCollections::Sleep(Millis duration) {
  fibers_.Wait([&](Fibers::Task resume) { After(duration, std::move(resume)); });
}

Status SimCollections::Run(const std::shared_ptr<replication::Operation>& operation) {
  fibers_.Wait([&](Fibers::Task resume) { node_.runner().Run(operation, std::move(resume)); });
  return Status::Ok();
}

template <typename SomeOperation>
Status SimCollections::Await(const std::shared_ptr<SomeOperation>& operation) {
  TRIFECTA_RETURN_IF_ERROR(Run(operation));
  return operation->status();
}

void SimCollections::Execute(CollectionRequest* request, std::function<void(Outcome)> done) {
  fibers_.Spawn([this, request, done = std::move(done)] {
    const Status status = Serve(request);
    if (status.ok() || request->not_found) return done(Outcome::kOk);
    request->failure = status.ToString();
    done(status.nothing_done() ? Outcome::kFailed : Outcome::kUnknown);
  });
}

Status SimCollections::Serve(CollectionRequest* request) {
  if (node_.view() == nullptr) {
    return Status(StatusCode::kUnavailable, "this node is not ready").WithNothingDone();
  }
  TRIFECTA_RETURN_IF_ERROR(node_.view()->CheckHasCollections());
  if (request->verb >= Verb::kDrop) return ChangeGeneration(request);
  while (true) {
    const Result<Scope> scope = Resolve(request);
    if (!scope.ok()) return scope.status().WithNothingDone();
    if (WritesWords(request->verb)) {
      const Status status = Write(request, scope->lead);
      request->outlived_lease = now() >= scope->safe_until;
      return status;
    }
    TRIFECTA_RETURN_IF_ERROR(Read(request, scope->lead));
    if (now() < scope->safe_until) return Status::Ok();
    // The generation may have been purged during the read.
    const Result<LeasedRecord> leased = Lease(request->name, false, request->deadline);
    if (!leased.ok() || leased->record.generation <= request->generation) return leased.status();
  }
}

// The catalog -------------------------------------------------------------------------------------

Result<CatalogRecord> SimCollections::ReadRecord(const std::string& name, Millis deadline) {
  const std::string_view names[] = {name};
  const auto records = replication::ReadRecords(names, deadline, run_);
  if (!records.ok()) return records.status();
  return records->front();
}

Status SimCollections::WriteRecord(const replication::NamedRecord& record, Millis deadline) {
  return replication::WriteRecords({&record, 1}, deadline, node_.stamper(), run_);
}

Result<LeasedRecord> SimCollections::Fetch(const std::string& name, bool create, Millis deadline) {
  const Millis began = now();
  Result<CatalogRecord> record = ReadRecord(name, deadline);
  if (!record.ok()) return record.status();
  if (create && !record->exists) {
    record->exists = record->on_quorum = true;
    if (!flaws_.no_creation) TRIFECTA_RETURN_IF_ERROR(WriteRecord({name, *record}, deadline));
  }
  leases_.Note(name, *record, began);
  return LeasedRecord{*record, began + replication::kCatalogLease};
}

Result<LeasedRecord> SimCollections::Lease(const std::string& name, bool create, Millis deadline) {
  const std::optional<LeasedRecord> leased = leases_.Find(name);
  if (!leased || now() >= leased->until) return Fetch(name, create, deadline);
  if (leases_.BeginRenewal(name, now())) {
    After(0, [this, name] {
      fibers_.Spawn([this, name] { (void)Fetch(name, false, now() + kCatalogReadTime); });
    });
  }
  return *leased;
}

Result<SimCollections::Scope> SimCollections::Resolve(CollectionRequest* request) {
  const bool create =
      WritesWords(request->verb) && request->verb != Verb::kDelete && !request->hidden;
  const Result<LeasedRecord> leased = Lease(request->name, create, request->deadline);
  if (!leased.ok()) return leased.status();
  const Generation generation = request->hidden.value_or(leased->record.generation);
  if (generation < leased->record.generation) return Stale();
  request->generation = generation;
  request->not_found = !leased->record.exists && !request->hidden;
  if (request->not_found) return Status(StatusCode::kCollectionNotFound, "it does not exist");
  if (WritesWords(request->verb) && !request->hidden) {
    TRIFECTA_RETURN_IF_ERROR(CheckOnQuorum(leased->record));
  }
  const std::string name = flaws_.short_names ? request->name.substr(0, 4) : request->name;
  return Scope{LeadOfWords(name, generation), leased->until};
}

Status SimCollections::ChangeGeneration(CollectionRequest* request) {
  const std::string& name = request->name;
  Result<CatalogRecord> record = ReadRecord(name, request->deadline);
  if (!record.ok()) return record.status().WithNothingDone();
  const Generation generation = request->hidden.value_or(replication::NextGeneration(
      record->generation, node_.clock().WallMilliseconds(), parts_.network->random()->Next()));
  if (generation < record->generation) return Stale().WithNothingDone();
  request->generation = generation;
  if (request->verb == Verb::kNewGeneration) return Status::Ok();
  const bool publishes = request->verb == Verb::kPublish;
  TRIFECTA_RETURN_IF_ERROR(WriteRecord({name, {generation, publishes, {}}}, request->deadline));
  if (publishes) {
    record = ReadRecord(name, request->deadline);
    if (!record.ok()) return AfterPartStored(record.status());
    if (record->generation != generation) return Stale();
  }
  if (!flaws_.no_lease_wait) Sleep(replication::kCatalogLeaseWait);
  return Status::Ok();
}

void SimCollections::Sweep() {
  for (;; Sleep(kSurveyInterval)) {
    const auto stored = replication::StoredCollections(node_.store(), "", 1'000);
    if (node_.view() == nullptr || !stored.ok() || stored->empty()) continue;
    const auto dead =
        replication::FindDeadRanges(*stored, now() + kCatalogReadTime, node_.stamper(), run_);
    if (!dead.ok()) continue;
    parts_.dead->Add(*dead, now());
    if (dead->empty()) continue;
    if (!flaws_.early_purge) Sleep(replication::kCatalogLeaseWait);
    After(0, [this, dead = *dead] { parts_.purge(dead); });
  }
}

// Writes ------------------------------------------------------------------------------------------

Status SimCollections::Write(CollectionRequest* request, const std::string& lead) {
  if (request->verb == Verb::kIncrement) return Increment(request, lead);
  if (request->verb == Verb::kInsert) return Insert(request, lead);
  if (request->verb == Verb::kBlock) {
    TRIFECTA_RETURN_IF_ERROR(Put(*request, LeadOfBlocks(lead), Verb::kPut));
  }
  return Put(*request, lead, request->verb);
}

Status SimCollections::Put(const CollectionRequest& request, const std::string& lead, Verb verb) {
  std::vector<std::string> keys;
  for (const std::string& word : request.words) keys.push_back(lead + word);
  const std::vector<std::string_view> views(keys.begin(), keys.end());
  const size_t added = verb == Verb::kPut ? keys.size() : 0;
  const std::vector<uint64_t> weights(added, request.weight);
  const std::vector<Value> values(added, request.value);
  return Await(std::make_shared<replication::WriteOperation>(
      views, verb != Verb::kPut, Consistency::kQuorum, request.deadline, node_.stamper(), weights,
      values, verb == Verb::kBlock));
}

Status SimCollections::Increment(CollectionRequest* request, const std::string& lead) {
  const std::string key = lead + request->words.front();
  const replication::WordIncrement increment{key, 1, {}, {}, request->value};
  const bool existing = request->name == kItemsCollection && request->value.empty();
  std::vector<Lookup> before, after;
  TRIFECTA_RETURN_IF_ERROR(replication::ApplyIncrements(
      {&increment, 1}, existing, request->deadline, node_.stamper(), run_, &before, &after));
  if (after.front().known) request->entries.Add({key, after.front()});
  if (flaws_.increment_adds && after.front().live()) return Put(*request, lead, Verb::kPut);
  return Status::Ok();
}

Status SimCollections::Insert(CollectionRequest* request, const std::string& lead) {
  if (node_.view()->stamper != node_.view()->self) {
    return Status(StatusCode::kUnavailable, "the clock skew is too large").WithNothingDone();
  }
  if (flaws_.unordered_inserts) {
    TRIFECTA_RETURN_IF_ERROR(Read(request, lead));
    request->inserted = request->entries.empty();
    return request->inserted ? Put(*request, lead, Verb::kPut) : Status::Ok();
  }
  const std::string key = lead + request->words.front();
  const replication::WordInsert insert{key, request->weight, request->value};
  std::vector<bool> inserted;
  const Status status =
      replication::ApplyInserts({&insert, 1}, request->deadline, node_.stamper(), run_, &inserted);
  request->inserted = status.ok() && inserted.front();
  if (flaws_.blind_retry && !status.ok() && !status.nothing_done()) {
    request->deadline = now() + kCatalogReadTime;
    (void)Put(*request, lead, Verb::kPut);
  }
  return status;
}

// Reads -------------------------------------------------------------------------------------------

Status SimCollections::Read(CollectionRequest* request, const std::string& lead) {
  const std::string key = lead + request->words.front();
  request->entries.Clear();
  if (request->verb == Verb::kSearch) return Search(request, key);
  if (request->verb == Verb::kCount) {
    const auto count =
        std::make_shared<replication::CountOperation>(key, Consistency::kQuorum, request->deadline);
    TRIFECTA_RETURN_IF_ERROR(Await(count));
    request->count = count->count();
    return Status::Ok();
  }
  const auto lookup =
      std::make_shared<replication::LookupOperation>(key, Consistency::kQuorum, request->deadline);
  TRIFECTA_RETURN_IF_ERROR(Await(lookup));
  if (lookup->lookup().known) request->entries.Add({key, lookup->lookup()});
  return Status::Ok();
}

// As daemon/coordinator/search_router.cc does.
Status SimCollections::Search(CollectionRequest* request, const std::string& prefix) {
  const std::string after = request->after.empty() ? "" : prefix + request->after;
  const storage::SearchOptions search{.prefix = prefix,
                                      .after = after,
                                      .limit = request->limit,
                                      .order = request->order,
                                      .after_weight = request->after_weight,
                                      .fold = request->fold,
                                      .typos = request->typos,
                                      .items = request->items};
  const auto agreement =
      replication::SearchOwnStore(*node_.view(), node_.store(), node_.lost(), &node_.digests(),
                                  search, Consistency::kQuorum, &request->entries);
  if (agreement && (flaws_.trusts_own_store || ReplicasAgree(*agreement, request->deadline))) {
    return Status::Ok();
  }
  const auto merge = std::make_shared<replication::SearchOperation>(
      search, false, Consistency::kQuorum, request->deadline);
  TRIFECTA_RETURN_IF_ERROR(Await(merge));
  request->entries = merge->page();
  return Status::Ok();
}

bool SimCollections::ReplicasAgree(const replication::Agreement& agreement, Millis deadline) {
  if (agreement.with.empty()) return true;
  if (!agreement.digests.empty()) {
    const auto& fences = agreement.request.scan.fences;
    const auto digests = std::make_shared<replication::PartitionComparison>(agreement.with.front(),
                                                                            fences, deadline);
    bool same = Run(digests).ok();
    for (size_t i = 0; i < fences.size(); ++i) {
      same = same && digests->Matches(fences[i], agreement.digests[i]);
    }
    if (same) return true;
  }
  const auto results = std::make_shared<replication::AgreedSearch>(agreement, deadline);
  return Run(results).ok() && results->agreed();
}

}  // namespace trifecta::sim
