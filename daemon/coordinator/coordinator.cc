#include "daemon/coordinator/coordinator.h"

#include <algorithm>
#include <cassert>
#include <exception>
#include <future>
#include <unordered_set>
#include <utility>

#include "daemon/collections/block_list.h"
#include "daemon/collections/local_read.h"
#include "daemon/coordinator/time_slice.h"
#include "daemon/replication/ballot.h"
#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/single_call.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "daemon/search/count_operation.h"
#include "daemon/search/fresh_search.h"
#include "daemon/update/write_route.h"
#include "net/ring/preference.h"
#include "storage/base/expiry.h"
#include "storage/query/item_query.h"

namespace trifecta::daemon {
namespace {

// A thread waits for a log sync or, during an update, for other nodes. The limit matters only
// when many replica sets have an unresponsive member.
constexpr size_t kWriteThreadsMax = 64;

// In ascending order.
std::vector<net::NodeNumber> ReplicasOfKey(const replication::ClusterView& view,
                                           std::string_view key) {
  std::vector<net::NodeNumber> replicas =
      net::PreferenceList(view.partition(view.PartitionOfWord(key)));
  std::ranges::sort(replicas);
  return replicas;
}

}  // namespace

Coordinator::Coordinator(const CoordinatorParts& parts)
    : parts_(parts),
      catch_up_({.store = parts.store,
                 .digests = parts.digests,
                 .lost = parts.lost,
                 .clock = SystemClock(),
                 .start = std::bind_front(&OperationRunner::RunAsync, parts.runner),
                 .post = [this](auto task) { write_threads_.Post(std::move(task)); },
                 .wake_at = [this](replication::Millis time) { alarm_.Set(time); },
                 .mirrored = parts.mirrored,
                 .max_staleness = parts.max_staleness,
                 .is_stale_when_cut_off = parts.is_stale_when_cut_off}),
      searches_({.catch_up = &catch_up_,
                 .view = [this] { return parts_.gate->view(); },
                 .start = std::bind_front(&OperationRunner::RunAsync, parts.runner),
                 .post = [this](auto task) { search_threads_.Post(std::move(task)); },
                 .groups = &groups_,
                 .search_alone = [this](const CallOptions& options,
                                        SearchResult* result) -> std::optional<Status> {
                   const auto alone = parts_.EnterIfAlone();
                   if (!alone) return std::nullopt;
                   return parts_.local->Search(result->plan, options.partial, options, result);
                 },
                 .cluster_time = parts.clock}),
      updater_({.view = [this] { return parts_.gate->view(); },
                .now = NowMillis,
                .clock = parts.clock,
                .stamper = parts.stamper,
                .run = RunOn(parts.runner),
                .wait = [this](const auto& start) { runtime_.Wait(start); },
                .if_alone =
                    [this](net::Epoch ring, const auto& use) {
                      const auto alone = parts_.EnterIfAlone();
                      if (!alone || alone->view()->ring->epoch != ring) return false;
                      use({parts_.local->store(), parts_.local->promises()});
                      return true;
                    },
                .random = RandomSeed()}),
      queue_(std::bind_front(&TaskPool::Post, &write_threads_),
             std::bind_front(&Coordinator::Execute, this)),
      search_threads_("search", parts.search_threads),
      write_threads_("write", kWriteThreadsMax),
      runtime_(parts, &catch_up_) {}

void Coordinator::OnView(const replication::ViewPtr& view) {
  if (!view->IsSole() || view->nodes.size() > 1) alarm_.Start();
  catch_up_.OnView(view);
}

void Coordinator::Stop() {
  alarm_.Stop();
  write_threads_.Drain();
}

void Coordinator::CatchUpFor(std::span<std::string_view> requests,
                             std::chrono::steady_clock::time_point deadline) {
  // Two for each peer can come. The limit leaves workers for the rounds that peers are waiting for.
  constexpr size_t kWaitingMax = 200;
  const bool may_wait = ++waiting_peers_ <= kWaitingMax;
  const replication::Millis until =
      may_wait ? replication::EndOfPatience(NowMillis(),
                                            CallOptions{.deadline = deadline}.DeadlineMillis())
               : 0;
  runtime_.Wait([&](CatalogRuntime::Task wake) {
    UnwrapSearches(&catch_up_, parts_.gate->view(), requests, until, std::move(wake));
  });
  --waiting_peers_;
}

void Coordinator::Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) {
  LengthenTimeSlice();
  plan.deadline.at = options.deadline;
  searches_.Search(std::move(plan), options, std::move(done));
}

void Coordinator::Write(Mutations mutations, const CallOptions& options, OnWritten done) {
  // A batch of the queue has the options of its first write.
  if (mutations.size() != 1 || (mutations[0].patch && !options.returns_bodies)) {
    auto judge = [done = std::move(done)](const Status& status,
                                          std::span<const MutationResult> written) {
      done(OutcomeFor(status, written), written);
    };
    write_threads_.Post([this, mutations, options, judge = OnWritten(std::move(judge))] {
      Execute(mutations, options, judge);
    });
    return;
  }
  const Mutation& only = mutations[0];
  queue_.Add({only.kind, options.consistency, ReplicasOfKey(*parts_.gate->view(), only.key),
              RouteOf(mutations, options.consistency), options.returns_bodies},
             {only, options, std::move(done)});
}

void Coordinator::WriteIn(const Scope& scope, Mutations mutations, const CallOptions& options,
                          OnWritten done) {
  done = collections().UnlessSealed(scope, options, std::move(done));
  auto follow_up = [this, mutations, options, done = std::move(done)](
                       const Status& status, std::span<const MutationResult> written) {
    std::vector<Mutation> spared;
    for (size_t i = 0; status.ok() && i < written.size(); ++i) {
      if (written[i].state.blocked && mutations[i].yields_to_block())
        spared.emplace_back(mutations[i]).spares_block = true;
    }
    if (spared.empty()) return done(status, written);
    runtime_.Post([this, spared = std::move(spared), options, done,
                   results = std::vector(written.begin(), written.end())] {
      std::vector<MutationResult> unused;
      BlockList blocks(this, std::string(LeadOf(spared[0].key)), options);
      done(AfterPartStored(blocks.Write(spared, &unused)), results);
    });
  };
  Write(mutations, options, std::move(follow_up));
}

bool Coordinator::MayFollow(const Mutation& last, std::string_view key) const {
  // Each change of the leader takes a round, and all rounds of a batch share its deadline.
  const replication::ViewPtr view = parts_.gate->view();
  return ReplicasOfKey(*view, last.key) == ReplicasOfKey(*view, key);
}

void Coordinator::Execute(Mutations mutations, const CallOptions& options, const OnWritten& done) {
  thread_local std::vector<MutationResult> spare;  // keeps its memory; `done` may call Execute
  std::vector<MutationResult> written = std::exchange(spare, {});
  std::optional<Status> status;
  try {
    status = Start(mutations, options, done, &written);
  } catch (const std::exception& exception) {
    status = {StatusCode::kInternal, exception.what()};
  }
  if (status && !status->ok()) written.clear();
  if (status) done(*status, written);
  written.clear();
  spare = std::move(written);
}

std::optional<Status> Coordinator::Start(Mutations mutations, const CallOptions& options,
                                         const OnWritten& done,
                                         std::vector<MutationResult>* written) {
  if (const auto view = parts_.gate->view(); view->ring->protocol < net::kProtocolVersion)
    TRIFECTA_RETURN_IF_ERROR(view->CheckCarries(VocabularyOf(mutations)));
  const replication::WriteRoute route = RouteOf(mutations, options.consistency);
  if (route == replication::WriteRoute::kLeader) return Update(mutations, options, written);
  TRIFECTA_RETURN_IF_ERROR(DeleteDue(mutations, options));
  if (route == replication::WriteRoute::kPlain)
    return StartPlain(mutations, options, done, written);
  // The share outlasts a takeover, and leaves time for the other way.
  CallOptions share = options;
  const replication::Millis now = NowMillis();
  share.deadline = TimePointOf(now + (std::max(options.DeadlineMillis(), now) - now) * 2 / 5);
  const Status led = Update(mutations, share, written);
  if (led.ok()) return led;
  const std::optional<Status> status = ReadAndStartPlain(mutations, options, done, written);
  return status && !led.nothing_done() ? AfterPartStored(*status) : status;
}

std::optional<Status> Coordinator::ReadAndStartPlain(Mutations mutations,
                                                     const CallOptions& options,
                                                     const OnWritten& done,
                                                     std::vector<MutationResult>* written) {
  const Result<std::vector<Lookup>> states = States(KeysOf(mutations), options);
  if (!states.ok()) return states.status().WithNothingDone();
  replication::AppliedBatch applied =
      ApplyToStates(mutations, *states, parts_.clock->WallMilliseconds());
  *written = std::move(applied.results);
  if (applied.writes.empty()) return Status::Ok();
  return StartPlain(applied.writes, options, done, written);
}

std::optional<Status> Coordinator::StartPlain(Mutations mutations, const CallOptions& options,
                                              const OnWritten& done,
                                              std::vector<MutationResult>* written) {
  if (const auto alone = parts_.EnterIfAlone())
    return parts_.local->Write(mutations, options, written);
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted());
  const auto write = std::make_shared<replication::WriteOperation>(
      mutations, options.consistency, options.DeadlineMillis(), parts_.stamper);
  // The runner keeps the operation alive until it has called this.
  auto report = [write = write.get(), done, results = *written]() mutable {
    const Status outcome = OutcomeOf(*write);
    if (!outcome.ok()) return done(outcome, {});
    FillResults(write->existed(), write->abandoned(), write->MetBlocks(), &results);
    done(outcome, results);
  };
  parts_.runner->RunAsync(write, std::move(report), options.trace);
  return std::nullopt;
}

Status Coordinator::Update(Mutations mutations, const CallOptions& options,
                           std::vector<MutationResult>* written) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted());
  const StoreTimer timer(options);
  auto results = updater_.Apply(
      {{mutations.begin(), mutations.end()}, options.returns_bodies, options.stops_at_rejection},
      options.DeadlineMillis());
  if (!results.ok()) return results.status();
  *written = std::move(*results);
  const auto obeys_all = [](const Mutation& one) { return IsRepeatable(one.kind) || one.patch; };
  if (options.consistency != Consistency::kAll || std::ranges::none_of(mutations, obeys_all))
    return Status::Ok();
  return AfterPartStored(Spread(KeysOf(mutations), options));
}

Status Coordinator::Spread(std::span<const std::string_view> keys, const CallOptions& options) {
  std::unordered_set<std::string_view> seen;
  while (!keys.empty()) {
    const Result<std::vector<Lookup>> states = FirstStates(keys, kPageBytesMax / 2, options);
    if (!states.ok()) return states.status();
    std::vector<Entry> entries;
    for (size_t i = 0; i < states->size(); ++i) {
      if ((*states)[i].known && seen.insert(keys[i]).second)
        entries.emplace_back(keys[i], (*states)[i]);
    }
    keys = keys.subspan(states->size());
    TRIFECTA_RETURN_IF_ERROR(Copy(entries, options));
  }
  return Status::Ok();
}

Status Coordinator::Copy(std::span<const Entry> entries, const CallOptions& options) {
  while (!entries.empty()) {
    const std::span<const Entry> some = entries.first(std::min(entries.size(), kPageEntriesMax));
    TRIFECTA_RETURN_IF_ERROR(
        Read(std::make_shared<replication::WriteOperation>(
                 some, options.consistency, options.DeadlineMillis(), parts_.stamper),
             options));
    entries = entries.subspan(some.size());
  }
  return Status::Ok();
}

Status Coordinator::WriteAndWait(Mutations mutations, const CallOptions& options,
                                 std::vector<MutationResult>* written) {
  // Shared, because set_value may still be running when this thread returns.
  const auto outcome = std::make_shared<std::promise<Status>>();
  auto future = outcome->get_future();
  Write(mutations, options,
        [outcome, written](const Status& status, std::span<const MutationResult> each) {
          written->assign(each.begin(), each.end());
          outcome->set_value(status);
        });
  return future.get();
}

Result<std::vector<Lookup>> Coordinator::SettledStates(std::span<const std::string_view> words,
                                                       size_t bytes_max,
                                                       const CallOptions& options) {
  std::vector<uint32_t> unsettled;
  Result<std::vector<Lookup>> states = ReadFirstStates(words, bytes_max, options, &unsettled);
  if (!states.ok()) return states;
  for (const uint32_t place : unsettled) states->at(place) = Lookup();
  return states;
}

Result<std::vector<Lookup>> Coordinator::ReadFirstStates(std::span<const std::string_view> words,
                                                         size_t bytes_max,
                                                         const CallOptions& options,
                                                         std::vector<uint32_t>* unsettled) {
  std::vector<Lookup> states;
  if (const auto alone = parts_.EnterIfAlone()) {
    for (size_t i = 0, bytes = 0; i < words.size() && bytes <= bytes_max; ++i) {
      Result<Lookup> state = parts_.local->Find(words[i], options);
      if (!state.ok()) return state.status();
      if (unsettled != nullptr && !replication::IsFinalAt(*state, false)) unsettled->push_back(i);
      bytes += state->value.size();
      states.push_back(std::move(*state));
    }
    return states;
  }
  TRIFECTA_RETURN_IF_ERROR(replication::ReadStates(
      words, options.consistency, options.DeadlineMillis(),
      [&](const auto& operation) { return Run(operation, options); }, &states, nullptr, bytes_max,
      unsettled));
  return states;
}

Result<SearchResult> Coordinator::SearchAndWait(storage::SearchPlan plan,
                                                const CallOptions& options) {
  // Shared, because set_value may still be running when this thread returns.
  const auto result = std::make_shared<std::promise<Result<SearchResult>>>();
  auto future = result->get_future();
  if (plan.bytes_max != SIZE_MAX)
    plan.bytes_max = std::min(plan.bytes_max, parts_.store->PageBytes());
  Search(std::move(plan), options, [result](const Status& status, SearchResult&& found) {
    result->set_value(status.ok() ? Result<SearchResult>(std::move(found)) : status);
  });
  Result<SearchResult> found = future.get();
  std::vector<Entry> divergent;
  for (size_t i = 0; found.ok() && i < found->divergent.size(); ++i)
    divergent.push_back(found->divergent.entry(i));
  TRIFECTA_RETURN_IF_ERROR(Copy(divergent, options));
  return found;
}

Status Coordinator::Run(const std::shared_ptr<replication::Operation>& operation,
                        const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime());
  parts_.runner->Run(operation, options.trace);
  return CheckAnswered(*operation);
}

template <typename SomeOperation>
Status Coordinator::Read(const std::shared_ptr<SomeOperation>& read, const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(Run(read, options));
  return read->status();
}

Status Coordinator::DeleteDue(Mutations mutations, const CallOptions& options) {
  constexpr size_t kLookupsMax = 1'000;  // more would slow down a load
  if (options.consistency == Consistency::kOne) return Status::Ok();
  const bool has_due = parts_.store->EarliestExpiry() <= parts_.clock->WallMilliseconds() / 1000;
  const uint64_t reached = has_due ? parts_.clock->ReachedMilliseconds() : 0;
  replication::UpdateRequest due;
  std::vector<std::string_view> elsewhere;
  replication::ViewPtr view;
  for (const Mutation& one : mutations) {
    // Whatever else a write keeps of an expired word goes with its expiry, unless it replaces that.
    const bool ends_expiry = one.kind == MutationKind::kPut && one.kept_parts() == kValuePart;
    if (ends_expiry && view == nullptr) view = parts_.gate->view();
    if (ends_expiry && !net::Holds(view->partition(view->PartitionOfWord(one.key)), view->self)) {
      elsewhere.push_back(one.key);
    } else if (has_due && (ends_expiry || mutations.size() <= kLookupsMax)) {
      const Result<Lookup> state = parts_.store->Get(one.key);
      if (state.ok() && IsDue(one.key, *state, reached))
        due.updates.push_back({MutationKind::kSettle, one.key});
    }
  }
  const Status read = VisitStates(elsewhere, options, [&](size_t i, const Lookup& state) {
    if (IsDue(elsewhere[i], state, parts_.clock->ReachedMilliseconds()))
      due.updates.push_back({MutationKind::kSettle, elsewhere[i]});
    return Status::Ok();
  });
  if (!read.ok()) return read.WithNothingDone();
  if (due.updates.empty()) return Status::Ok();
  const Status status = updater_.Apply(due, options.DeadlineMillis()).status();
  return status.ok() || status.code() == StatusCode::kDiskFull ? Status::Ok()
                                                               : status.WithNothingDone();
}

Result<Lookup> Coordinator::Find(std::string_view word, const CallOptions& options) {
  if (std::optional<Lookup> hit = FindHit(&catch_up_, word, options, parts_.clock))
    return std::move(*hit);
  const bool has_last_resort = HasLastResort(catch_up_, options);
  const auto find_mirrored = [&] {
    return FindLocally(&catch_up_, word, Freshness::LastResort(), parts_.clock->WallMilliseconds());
  };
  if (has_last_resort && catch_up_.StandingOf(word).is_cut_off) {
    if (auto held = find_mirrored()) return std::move(*held);
  }
  bool is_full = false;
  Result<Lookup> found = FindStored(word, options, &is_full);
  if (has_last_resort && found.status().code() == StatusCode::kUnavailable) {
    if (auto held = find_mirrored()) return std::move(*held);
  }
  if (!found.ok() || ExpiryOf(found->value.bytes()) == 0) return found;
  const uint64_t now = parts_.clock->WallMilliseconds();
  const uint64_t reached = parts_.clock->ReachedMilliseconds();
  if (!ExpireIfDue(word, reached, &*found)) {
    if (reached != 0) ExpireIfDue(word, now, &*found);  // while expiry is suspended
    return found;
  }
  if (options.consistency == Consistency::kOne) return found;
  // The leader decides, so that the entry cannot return through a node whose clock is behind.
  const Result<Lookup> settled = updater_.Settle(word, options.DeadlineMillis());
  is_full |= parts_.store->IsDiskFull() || settled.status().code() == StatusCode::kDiskFull;
  return !settled.ok() && is_full ? found : settled;
}

Result<Lookup> Coordinator::FindFirstLive(std::span<const std::string_view> words,
                                          const CallOptions& options, size_t* index) {
  assert(words.front().starts_with(words.back()));
  std::vector<Lookup> states;  // of the words from `first` on
  std::vector<uint32_t> unsettled;
  const bool is_cut_off =
      HasLastResort(catch_up_, options) && catch_up_.StandingOf(words.front()).is_cut_off;
  SearchResult before;
  for (size_t i = 0, first = 0; i < words.size(); ++i) {
    if (const auto alone = parts_.EnterIfAlone(); alone && states.empty()) {
      // No prefix is stored that is longer than what the word shares with its predecessor.
      const storage::SearchPlan plan{.prefix = std::string(words.back()),
                                     .query = storage::ByteRange{.descending = true},
                                     .after = {Behind(words[i])},
                                     .limit = 1};
      TRIFECTA_RETURN_IF_ERROR(parts_.local->Search(plan, false, options, &before));
      if (before.page.empty()) break;
      while (!before.page.word(0).starts_with(words[i])) ++i;
    } else if (!is_cut_off && i >= first + states.size()) {
      unsettled.clear();
      auto read = ReadFirstStates(words.subspan(i), kPageBytesMax, options, &unsettled);
      if (!read.ok()) return read.status();
      states = std::move(*read);
      first = i;
    }
    const bool is_final = !states.empty() && std::ranges::count(unsettled, i - first) == 0 &&
                          ExpiryOf(states[i - first].value.bytes()) == 0;
    Result<Lookup> found = is_final ? std::move(states[i - first]) : Find(words[i], options);
    *index = i;
    if (!found.ok() || found->live()) return found;
  }
  return Lookup();
}

Result<Lookup> Coordinator::FindStored(std::string_view word, const CallOptions& options,
                                       bool* is_full) {
  if (const auto alone = parts_.EnterIfAlone()) return parts_.local->Find(word, options);
  const auto lookup = std::make_shared<replication::LookupOperation>(word, options.consistency,
                                                                     options.DeadlineMillis());
  TRIFECTA_RETURN_IF_ERROR(Read(lookup, options));
  *is_full = lookup->lacks_room();
  if (lookup->settled()) return lookup->lookup();
  Result<Lookup> settled = updater_.Settle(word, options.DeadlineMillis());
  // Reads continue while too many disks are full for any write.
  *is_full |= settled.status().code() == StatusCode::kDiskFull;
  return !settled.ok() && *is_full ? lookup->lookup() : settled;
}

Result<uint64_t> Coordinator::Count(std::string_view prefix, const CallOptions& options) {
  if (const auto alone = parts_.EnterIfAlone()) return parts_.local->Count(prefix, options);
  const auto count = std::make_shared<replication::CountOperation>(prefix, options.consistency,
                                                                   options.DeadlineMillis());
  TRIFECTA_RETURN_IF_ERROR(Read(count, options));
  return count->count();
}

Result<std::vector<std::string>> Coordinator::ShardRootsOf(net::NodeNumber node,
                                                           const CallOptions& options) {
  if (const auto alone = parts_.EnterIfAlone()) return parts_.local->ShardRoots(options);
  const auto call = std::make_shared<replication::SingleCall>(
      node, net::ItemClass::kRead, replication::EncodeShardsRequest(), options.DeadlineMillis(),
      "the node did not list its key prefixes in time");
  TRIFECTA_RETURN_IF_ERROR(Read(call, options));
  replication::ReplyHead head;
  replication::ShardsReply reply;
  TRIFECTA_RETURN_IF_ERROR(Decode(call->reply(), &head, &reply));
  return std::move(reply.roots);
}

}  // namespace trifecta::daemon
