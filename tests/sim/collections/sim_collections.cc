#include "tests/sim/collections/sim_collections.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "daemon/cluster/generation_sweeper.h"
#include "daemon/collections/local_read.h"
#include "daemon/repair/mirror_keeper.h"
#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "daemon/search/count_operation.h"
#include "daemon/update/write_route.h"
#include "tests/support/search_options.h"

namespace trifecta::sim {
namespace {

using replication::MutationKind;

daemon::CallOptions OptionsOf(const CollectionRequest& request) {
  return {.deadline =
              std::chrono::steady_clock::time_point(std::chrono::milliseconds(request.deadline))};
}

}  // namespace

SimCollections::SimCollections(Parts parts)
    : parts_(std::move(parts)),
      node_(*parts_.node),
      flaws_(node_.options().flaws),
      run_(std::bind_front(&SimCollections::Run, this)),
      updater_({.view = [this] { return view(); },
                .now = [this] { return now(); },
                .clock = this,
                .stamper = node_.stamper(),
                .run = run_,
                .wait = std::bind_front(&SimCollections::Wait, this),
                .random = RandomBits()}) {
  if (!flaws_.no_sweep) Post([this] { Sweep(); });
  if (node_.is_search_node()) Post([this] { KeepMirrors(); });
  if (node_.options().max_staleness > 0)
    Post([this] { Repeat([this] { return collections_.RenewLeases(); }); });
}

void SimCollections::After(Millis delay, Fibers::Task task) {
  parts_.network->After(node_.options().index, delay, std::move(task));
}

void SimCollections::Post(Task task) {
  After(0, [this, task = std::move(task)] {
    context_ = {};
    fibers_.Spawn(task);
  });
}

void SimCollections::Wait(const std::function<void(Task)>& start) {
  Context own = context_;
  bool is_woken = false;
  Task resume;
  start([&] {
    is_woken = true;
    own.read = context_.read;
    if (resume) After(0, resume);
  });
  if (!is_woken) fibers_.Wait([&](Task task) { resume = std::move(task); });
  context_ = std::move(own);
}

Status SimCollections::Run(const std::shared_ptr<replication::Operation>& operation) {
  Context own = context_;
  fibers_.Wait([&](Fibers::Task resume) { node_.runner().Run(operation, std::move(resume)); });
  context_ = std::move(own);
  return Status::Ok();
}

template <typename SomeOperation>
Status SimCollections::Await(const std::shared_ptr<SomeOperation>& operation) {
  TRIFECTA_RETURN_IF_ERROR(Run(operation));
  return operation->status();
}

void SimCollections::Execute(CollectionHistory* history, CollectionRequest* request,
                             std::function<void(Outcome)> done) {
  fibers_.Spawn([this, history, request, done = std::move(done)] {
    context_ = {history, request};
    const Status status = Serve(request);
    request->not_found = status.code() == StatusCode::kCollectionNotFound;
    if (request->not_found) request->generation = context_.read.at(request->name);
    if (status.ok() || request->not_found) return done(Outcome::kOk);
    request->failure = status.ToString();
    done(status.nothing_done() ? Outcome::kFailed : Outcome::kUnknown);
  });
}

void SimCollections::Call(std::function<Status(daemon::Collections&)> call,
                          std::function<void(const Status&)> done) {
  Post([this, call = std::move(call), done = std::move(done)] {
    const Status status = call(collections_);
    if (status.ok()) Wait([this](Task wake) { collections_.AfterLeases(std::move(wake)); });
    done(status);
  });
}

void SimCollections::Lead(std::string request, Millis deadline, SimCalls::Reply reply) {
  if (replication::UpdateRequest late;
      flaws_.late_forwards && Decode(request, &late).ok() && late.valid_until != 0U) {
    late.valid_until.reset();
    request = Encode(late);
  }
  if (replication::UpdateRequest slow; flaws_.ignores_overtaking && Decode(request, &slow).ok()) {
    slow.lifetime = 0;
    request = Encode(slow);
  }
  Post([this, request = std::move(request), deadline, reply = std::move(reply)] {
    reply(updater_.Serve(request, deadline));
  });
}

Status SimCollections::Serve(CollectionRequest* request) {
  if (node_.view() == nullptr) {
    return Status(StatusCode::kUnavailable, "this node is not ready").WithNothingDone();
  }
  if (request->verb >= Verb::kDrop) return ChangeGeneration(request);
  if (request->verb == Verb::kCounter) {
    const std::string lead = LeadOfWords(request->name, 0);
    if (request->update == MutationKind::kIncrement) return Increment(request, lead);
    const bool reads = request->update == MutationKind::kSettle;
    return reads ? Read(request, lead, OptionsOf(*request))
                 : Update(request->update, request, lead);
  }
  if (request->verb == Verb::kParts) {
    const std::string lead = LeadOfWords(request->name, 0);
    return request->update == MutationKind::kSettle ? Read(request, lead, OptionsOf(*request))
                                                    : WriteParts(request, lead);
  }
  using enum daemon::Access;
  daemon::CollectionRef collection{request->name, request->hidden};
  if (request->name == kItemsCollection) collection.type = daemon::CollectionType::kItems;
  const auto serve = [&](const daemon::Scope& scope) {
    request->generation = scope.generation;
    const std::string lead =
        flaws_.short_names ? LeadOfWords(scope.name.substr(0, 4), scope.generation) : scope.lead;
    if (WritesWords(request->verb)) return Write(request, lead);
    CallOptions options = OptionsOf(*request);
    options.may_use_mirror = true;
    options.is_bounded = request->begin % 3 != 0;
    return Read(request, lead, flaws_.ignores_publish ? options : scope.ForRead(options));
  };
  if (!WritesWords(request->verb))
    return collections_.Read(collection, kReadWords, OptionsOf(*request), serve);
  const Result<daemon::Scope> scope = collections_.ResolveAndWait(
      collection, request->verb == Verb::kDelete ? kChangeWords : kAddWords, OptionsOf(*request));
  if (!scope.ok()) return scope.status().WithNothingDone();
  const Status status = serve(*scope);
  request->outlived_lease = now() >= scope->safe_until;
  return status;
}

// The catalog -------------------------------------------------------------------------------------

Result<std::vector<replication::CatalogRecord>> SimCollections::ReadRecords(
    Reader read, std::span<const std::string_view> names, Millis deadline) {
  auto records = read(names, deadline, run_);
  for (size_t i = 0; records.ok() && i < names.size(); ++i) {
    context_.read[std::string(names[i])] = (*records)[i].generation;
  }
  return records;
}

Status SimCollections::WriteRecords(std::span<const replication::NamedRecord> records,
                                    Millis deadline) {
  const bool creates = context_.request == nullptr;
  if (creates && flaws_.no_creation) return Status::Ok();
  if (!creates) context_.request->generation = records.front().record.generation;
  return replication::WriteRecords(records, deadline, node_.stamper(), run_);
}

Status SimCollections::ChangeGeneration(CollectionRequest* request) {
  const CallOptions options = OptionsOf(*request);
  if (request->verb == Verb::kNewGeneration) {
    const Result<Generation> generation = collections_.NewGeneration(request->name, options);
    if (generation.ok()) request->generation = *generation;
    return generation.status();
  }
  const std::optional<Generation> hidden = request->hidden;
  if (hidden) request->generation = hidden;  // a block may complete the publish from its intent
  TRIFECTA_RETURN_IF_ERROR(hidden ? collections_.Publish(request->name, *hidden, {}, options)
                                  : collections_.Drop(request->name, options).status());
  if (!flaws_.no_lease_wait) Wait([this](Task wake) { collections_.AfterLeases(std::move(wake)); });
  return Status::Ok();
}

void SimCollections::Sweep() {
  Millis skipped = 0;
  const auto clock = [&] { return now() + skipped; };
  const auto purge = [this](const std::vector<WordRange>& dead) {
    After(0, [this, dead] { (void)parts_.purge(dead); });  // a process cannot die within its fiber
    return Status::Ok();
  };
  daemon::GenerationSweeper sweeper(
      {&node_.store(), node_.stamper(), parts_.dead, NullLogger(), clock, run_, purge});
  while (true) {
    const Millis due =
        view() == nullptr ? clock() + replication::kCatalogLeaseWait : sweeper.Step();
    if (flaws_.early_purge && view() != nullptr) skipped += replication::kCatalogLeaseWait;
    Wait([&](Task wake) { After(due - std::min(due, clock()), std::move(wake)); });
  }
}

void SimCollections::KeepMirrors() {
  const auto purge = [this](const std::vector<WordRange>& ranges) {
    Status status;
    Wait([&](const Task& wake) {
      After(0, [&, wake] {
        status = parts_.purge(ranges);
        if (node_.running()) wake();
      });
    });
    return status;
  };
  replication::MirrorKeeper keeper(
      {&catch_up(), &node_.store(), &node_.digests(), parts_.dead, run_, purge});
  Repeat([&] { return keeper.Step(); });
}

void SimCollections::Repeat(const std::function<Millis()>& step) {
  while (true) {
    const Millis due = view() == nullptr ? now() + replication::kRoundPeriod : step();
    Wait([&](Task wake) { After(due - std::min(due, now()), std::move(wake)); });
  }
}

// What BlockList needs ----------------------------------------------------------------------------

Status SimCollections::WriteAndWait(daemon::Mutations mutations, const CallOptions& options,
                                    std::vector<daemon::MutationResult>* written) {
  using enum replication::WriteRoute;
  const replication::WriteRoute route = RouteOf(mutations, options.consistency);
  if (route == kLeader && !flaws_.no_ballots) {
    auto results =
        updater_.Apply({{mutations.begin(), mutations.end()}, true}, options.DeadlineMillis());
    if (results.ok()) *written = std::move(*results);
    return OutcomeFor(results.status(), *written);
  }
  replication::AppliedBatch applied;
  if (route != kPlain) {
    const Result<std::vector<Lookup>> states = States(KeysOf(mutations), options);
    if (!states.ok()) return states.status().WithNothingDone();
    applied = ApplyToStates(mutations, *states, WallMilliseconds());
    mutations = applied.writes;
  }
  const auto write = std::make_shared<replication::WriteOperation>(
      mutations, options.consistency, options.DeadlineMillis(), node_.stamper());
  if (!mutations.empty()) TRIFECTA_RETURN_IF_ERROR(Await(write));
  *written = std::move(applied.results);
  FillResults(write->existed(), write->abandoned(), write->MetBlocks(), written);
  return OutcomeFor(Status::Ok(), *written);
}

Status SimCollections::WriteEntries(std::span<const Entry> entries, Millis deadline) {
  const auto write = std::make_shared<replication::WriteOperation>(entries, Consistency::kQuorum,
                                                                   deadline, node_.stamper());
  if (context_.request == nullptr || !entries.front().blocked) return Await(write);
  CollectionRequest& copy = context_.history->requests.emplace_back(*context_.request);
  copy.verb = Verb::kBlock;
  copy.generation = copy.hidden;
  copy.outcome = Outcome::kUnknown;
  for (const Entry& entry : entries) copy.words.emplace_back(TextOf(entry.word));
  TRIFECTA_RETURN_IF_ERROR(Await(write));
  copy.outcome = Outcome::kOk;
  copy.end = ++context_.history->events;
  copy.ended_at = now();
  return Status::Ok();
}

Result<std::vector<Lookup>> SimCollections::FirstStates(std::span<const std::string_view> words,
                                                        size_t bytes_max,
                                                        const CallOptions& options) {
  std::vector<Lookup> states;
  TRIFECTA_RETURN_IF_ERROR(replication::ReadStates(
      words, options.consistency, options.DeadlineMillis(), run_, &states, nullptr, bytes_max));
  return states;
}

Result<daemon::SearchResult> SimCollections::SearchAndWait(storage::SearchPlan plan,
                                                           const CallOptions& options) {
  CollectionRequest search{.limit = plan.limit,
                           .after = std::string(TextOf(plan.after.key)),
                           .deadline = options.DeadlineMillis()};
  TRIFECTA_RETURN_IF_ERROR(Search(&search, plan.prefix, options));
  return daemon::SearchResult{.page = std::move(search.entries), .plan = plan, .missing = {}};
}

void SimCollections::Search(storage::SearchPlan plan, const CallOptions& options,
                            daemon::OnFound done) {
  Result<daemon::SearchResult> result = SearchAndWait(std::move(plan), options);
  done(result.status(), result.ok() ? std::move(*result) : daemon::SearchResult());
}

Result<uint64_t> SimCollections::Count(std::string_view prefix, const CallOptions& options) {
  const auto count = std::make_shared<replication::CountOperation>(prefix, options.consistency,
                                                                   options.DeadlineMillis());
  TRIFECTA_RETURN_IF_ERROR(Await(count));
  return count->count();
}

// Writes ------------------------------------------------------------------------------------------

Status SimCollections::Write(CollectionRequest* request, const std::string& lead) {
  if (request->verb == Verb::kIncrement) return Increment(request, lead);
  if (request->verb == Verb::kInsert) return Insert(request, lead);
  // Without the reads of BlockList::Block, during which racing increments would finish.
  if (request->verb == Verb::kBlock) {
    TRIFECTA_RETURN_IF_ERROR(Put(*request, LeadOfBlocks(lead), Verb::kPut));
    return Update(MutationKind::kBlock, request, lead);
  }
  return Put(*request, lead, request->verb);
}

Status SimCollections::Put(const CollectionRequest& request, const std::string& lead, Verb verb) {
  daemon::MutationBatch batch;
  if (!flaws_.ignores_departures) batch.set_client(&request.link);
  for (const std::string& word : request.words) {
    batch.Add(lead, {verb == Verb::kPut ? MutationKind::kPut : MutationKind::kDelete, word,
                     request.weight, request.value});
  }
  std::vector<daemon::MutationResult> results;
  return WriteAndWait(batch.all(), OptionsOf(request), &results);
}

Status SimCollections::Update(MutationKind kind, CollectionRequest* request,
                              const std::string& lead) {
  daemon::MutationBatch batch;
  if (!flaws_.ignores_departures) batch.set_client(&request->link);
  for (const std::string& word : request->words) {
    batch.Add(lead, {kind, word, kind == MutationKind::kInsert ? request->weight : kNoWeight,
                     request->patch ? Value() : request->value, 1, request->patch});
    // So that mixed batches meet faults too.
    if (request->patch && request->begin % 2 == 0) batch.Add(lead, {MutationKind::kSettle, word});
  }
  std::vector<daemon::MutationResult> results;
  TRIFECTA_RETURN_IF_ERROR(WriteAndWait(batch.all(), OptionsOf(*request), &results));
  const daemon::MutationResult& first = results.front();
  request->inserted = kind == MutationKind::kInsert && !first.existed;
  if (first.state.known) request->entries.Add({batch.all()[0].key, first.state});
  return Status::Ok();
}

Status SimCollections::WriteParts(CollectionRequest* request, const std::string& lead) {
  const std::string& word = request->words.front();
  const Item parts = request->parts();
  daemon::Mutation write{.kind = request->update, .key = word, .amount = 1};
  write.keeps = replication::kKeepsBlockAndAbsence;
  if (!flaws_.whole_writes) write.keeps |= kBothParts & ~request->named;
  if (write.kind == MutationKind::kPatch) {
    write.patch = ParseWordPatch(
                      WordJson({word, {}, {}, parts.value, {}, {parts.expiry()}, request->removed}))
                      ->patch;
  } else {
    write.value = EncodeWordValue(parts);
  }
  daemon::MutationBatch batch;
  batch.set_client(&request->link);
  batch.Add(lead, std::move(write));
  std::vector<daemon::MutationResult> results;
  TRIFECTA_RETURN_IF_ERROR(WriteAndWait(batch.all(), OptionsOf(*request), &results));
  if (results[0].state.known) request->entries.Add({batch.all()[0].key, results[0].state});
  return Status::Ok();
}

Status SimCollections::Increment(CollectionRequest* request, const std::string& lead) {
  const bool existing = request->name == kItemsCollection && request->value.empty();
  TRIFECTA_RETURN_IF_ERROR(Update(
      existing ? MutationKind::kIncrementExisting : MutationKind::kIncrement, request, lead));
  const bool is_live = !request->entries.empty() && !request->entries.state(0).tombstone;
  if (flaws_.increment_adds && is_live) return Put(*request, lead, Verb::kPut);
  return Status::Ok();
}

Status SimCollections::Insert(CollectionRequest* request, const std::string& lead) {
  if (flaws_.unordered_inserts) {
    TRIFECTA_RETURN_IF_ERROR(Read(request, lead, OptionsOf(*request)));
    request->inserted = request->entries.empty();
    return request->inserted ? Put(*request, lead, Verb::kPut) : Status::Ok();
  }
  const Status status = Update(MutationKind::kInsert, request, lead);
  if (flaws_.blind_retry && !status.ok() && !status.nothing_done()) {
    request->deadline = now() + 10'000;
    (void)Put(*request, lead, Verb::kPut);
  }
  return status;
}

// Reads -------------------------------------------------------------------------------------------

Status SimCollections::Read(CollectionRequest* request, const std::string& lead,
                            const CallOptions& options) {
  const std::string key = lead + request->words.front();
  request->entries.Clear();
  request->staleness = options.is_bounded ? node_.options().max_staleness : 0;
  if (request->verb == Verb::kSearch) return Search(request, key, options);
  if (const auto hit = request->verb == Verb::kLookup ? FindHit(&catch_up(), key, options, this)
                                                      : std::nullopt) {
    request->entries.Add({key, *hit});
    return Status::Ok();
  }
  request->staleness = 0;
  if (request->verb == Verb::kCount) {
    const Result<uint64_t> count = Count(key, OptionsOf(*request));
    if (count.ok()) request->count = *count;
    return count.status();
  }
  const auto lookup =
      std::make_shared<replication::LookupOperation>(key, Consistency::kQuorum, request->deadline);
  TRIFECTA_RETURN_IF_ERROR(Await(lookup));
  if (!lookup->settled()) return Update(MutationKind::kSettle, request, lead);
  request->lacked_room = lookup->lacks_room();
  if (lookup->lookup().known) request->entries.Add({key, lookup->lookup()});
  return Status::Ok();
}

Status SimCollections::Search(CollectionRequest* request, const std::string& prefix,
                              CallOptions options) {
  const std::string after = request->after.empty() ? "" : prefix + request->after.key;
  const storage::SearchOptions search{.prefix = prefix,
                                      .after = after,
                                      .limit = request->limit,
                                      .order = request->order,
                                      .after_weight = request->after.score,
                                      .fold = request->fold,
                                      .typos = request->typos,
                                      .items = request->items,
                                      .after_tier = request->after.tier,
                                      .after_length = request->after.length};
  if (flaws_.trusts_own_store) options.consistency = Consistency::kOne;
  Status outcome;
  Wait([&](const Task& wake) {
    node_.searches().Search(search, options,
                            [&, wake](const Status& status, daemon::SearchResult&& found) {
                              outcome = status;
                              request->entries = std::move(found.page);
                              wake();
                            });
  });
  return outcome;
}

}  // namespace trifecta::sim
