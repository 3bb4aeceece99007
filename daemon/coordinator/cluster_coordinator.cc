#include "daemon/coordinator/cluster_coordinator.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "daemon/coordinator/increment_sums.h"
#include "daemon/replication/agreed_search.h"
#include "daemon/replication/count_operation.h"
#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/search_operation.h"
#include "daemon/replication/shards_operation.h"
#include "daemon/replication/write_operation.h"
#include "net/ring/preference.h"
#include "storage/match/deadline.h"

namespace trifecta::daemon {
namespace {

using replication::Millis;
using replication::WriteOperation;

// The time of a request that names none: that of a client's (Config::request_timeout).
constexpr Millis kDefaultTime = 10'000;

Millis DeadlineOf(const CallOptions& options) {
  if (options.deadline == std::chrono::steady_clock::time_point::max()) {
    return NowMillis() + kDefaultTime;
  }
  return std::chrono::duration_cast<std::chrono::milliseconds>(options.deadline.time_since_epoch())
      .count();
}

Status CheckAnswered(const replication::Operation& operation) {
  if (operation.answered()) return Status::Ok();
  return {StatusCode::kUnavailable, "node is shutting down; retry on another node"};
}

std::vector<Written> WrittenBy(const WriteOperation& write) {
  std::vector<Written> written;
  written.reserve(write.existed().size());
  for (const bool existed : write.existed()) written.push_back({existed});
  return written;
}

}  // namespace

ClusterCoordinator::ClusterCoordinator(const CoordinatorParts& parts)
    : parts_(parts),
      comparisons_([runner = parts.runner](
                       const std::shared_ptr<replication::PartitionComparison>& comparison,
                       std::function<void()> answered, net::RequestTrace* trace) {
        runner->RunOn(comparison, std::move(answered), trace);
      }),
      increments_([gate = parts.gate] { return gate->view(); }, parts.stamper),
      queue_([this](WriteKind kind, const WordList& list, const CallOptions& options,
                    const WriteQueue::OnGroup& done) { WriteOn(kind, list, options, done); }) {}

ClusterCoordinator::Sole ClusterCoordinator::EnterSole() const {
  RingGate::Guard guard = parts_.gate->Enter();
  Coordinator* const sole = guard.view()->IsSole() ? parts_.sole : nullptr;
  return {std::move(guard), sole};
}

Status ClusterCoordinator::RunToAnswer(const std::shared_ptr<replication::Operation>& operation,
                                       const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime());
  parts_.runner->Run(operation, options.trace);
  return CheckAnswered(*operation);
}

template <typename SomeOperation>
Status ClusterCoordinator::Run(const std::shared_ptr<SomeOperation>& operation,
                               const CallOptions& options) {
  TRIFECTA_RETURN_IF_ERROR(RunToAnswer(operation, options));
  return operation->status();
}

std::shared_ptr<WriteOperation> ClusterCoordinator::OperationFor(WriteKind kind,
                                                                 const WordList& list,
                                                                 const CallOptions& options) const {
  return std::make_shared<WriteOperation>(list.words, kind == WriteKind::kDelete,
                                          options.consistency, DeadlineOf(options), parts_.stamper,
                                          list.weights);
}

Status ClusterCoordinator::Write(WriteKind kind, const WordList& list, const CallOptions& options,
                                 std::vector<Written>* done) {
  if (const Sole sole = EnterSole()) return sole->Write(kind, list, options, done);
  TRIFECTA_RETURN_IF_ERROR(options.CheckClient());
  if (IsIncrement(kind)) {
    return Increment(list, kind == WriteKind::kIncrementExisting, options, done);
  }
  const std::shared_ptr<WriteOperation> write = OperationFor(kind, list, options);
  TRIFECTA_RETURN_IF_ERROR(Run(write, options));
  *done = WrittenBy(*write);
  return Status::Ok();
}

void ClusterCoordinator::WriteOn(WriteKind kind, const WordList& list, const CallOptions& options,
                                 const WriteQueue::OnGroup& done) {
  if (IsIncrement(kind) || parts_.gate->view()->IsSole()) {
    std::vector<Written> written;
    const Status status = Write(kind, list, options, &written);
    return done(status, written);
  }
  const std::shared_ptr<WriteOperation> write = OperationFor(kind, list, options);
  // The runner holds the operation until it has called this.
  const auto tell = [operation = write.get(), done] {
    const Status answered = CheckAnswered(*operation);
    const Status& status = answered.ok() ? operation->status() : answered;
    done(status, status.ok() ? WrittenBy(*operation) : std::vector<Written>());
  };
  parts_.runner->RunOn(write, tell, options.trace);
}

bool ClusterCoordinator::WriteOne(WriteKind kind, std::string_view word, uint64_t weight,
                                  const CallOptions& options, bool may_wait, OnWritten done) {
  const replication::ViewPtr view = parts_.gate->view();
  std::vector<net::NodeNumber> owners =
      net::PreferenceList(view->partition(view->PartitionOfWord(word)));
  std::sort(owners.begin(), owners.end());  // the order is for readers
  return queue_.Add({kind, options.consistency, std::move(owners)},
                    {std::string(word), weight, options, std::move(done)}, may_wait);
}

Status ClusterCoordinator::Increment(const WordList& list, bool existing,
                                     const CallOptions& options, std::vector<Written>* done) {
  const IncrementSums sums(list);
  std::vector<Lookup> before, after;
  TRIFECTA_RETURN_IF_ERROR(increments_.Apply(
      sums.words(), existing, NowMillis(), DeadlineOf(options),
      [&](const auto& operation) { return RunToAnswer(operation, options); }, &before, &after));
  sums.Answer(before, after, done);
  return Status::Ok();
}

Result<Lookup> ClusterCoordinator::Find(std::string_view word, const CallOptions& options) {
  if (const Sole sole = EnterSole()) return sole->Find(word, options);
  const auto lookup = std::make_shared<replication::LookupOperation>(word, options.consistency,
                                                                     DeadlineOf(options));
  TRIFECTA_RETURN_IF_ERROR(Run(lookup, options));
  return lookup->lookup();
}

Status ClusterCoordinator::Search(const storage::SearchOptions& search, bool partial,
                                  const CallOptions& options, SearchAnswer* answer) {
  if (const Sole sole = EnterSole()) return sole->Search(search, partial, options, answer);
  const auto running = std::make_shared<replication::SearchOperation>(
      search, partial, options.consistency, DeadlineOf(options));
  TRIFECTA_RETURN_IF_ERROR(Run(running, options));
  answer->page = running->page();
  answer->missing = running->missing();
  return Status::Ok();
}

// What is needed once another owner has answered: the request may have gone by then. One piece of
// memory, since each search takes it.
struct ClusterCoordinator::Searched {
  storage::Page page;
  storage::SearchOptions search;
  std::string prefix, after;
  bool partial = false;
  CallOptions options;
  OnFound found;
  replication::Agreement agreement;
  std::optional<replication::AgreedSearch> operation;
};

void ClusterCoordinator::SearchOn(const storage::SearchOptions& search, bool partial,
                                  const CallOptions& options, const OnFound& found) {
  if (const Status in_time = options.CheckTime(); !in_time.ok()) return found(in_time, {}, {});
  if (SearchHere(search, partial, options, found)) return;
  SearchEverywhere(search, partial, options, found);
}

bool ClusterCoordinator::SearchHere(const storage::SearchOptions& search, bool partial,
                                    const CallOptions& options, const OnFound& found) {
  constexpr size_t kUsualWordBytes = 16;
  const auto searched = std::make_shared<Searched>();
  // The store decodes each word where the longest one would fit.
  searched->page.Reserve(search.limit + 1, (search.limit + 1) * kUsualWordBytes + kWordBytesMax);
  storage::SearchOptions bounded = search;
  bounded.deadline = options.deadline;
  std::optional<replication::Agreement> agreement;
  {
    const RingGate::Guard guard = parts_.gate->Enter();
    const auto began = std::chrono::steady_clock::now();
    agreement =
        replication::SearchOwnStore(*guard.view(), *parts_.store, *parts_.lost, parts_.digests,
                                    bounded, options.consistency, &searched->page);
    if (options.trace != nullptr) {
      options.trace->store += std::chrono::steady_clock::now() - began;
    }
  }
  if (!agreement) {
    if (options.CheckTime().ok()) return false;
    found(storage::Deadline::Exceeded(), {}, {});
    return true;
  }
  if (agreement->with.empty()) {
    found(Status::Ok(), searched->page, {});
    return true;
  }
  searched->prefix = search.prefix;
  searched->after = search.after;
  searched->search = search;
  searched->search.prefix = searched->prefix;
  searched->search.after = searched->after;
  searched->partial = partial;
  searched->options = options;
  searched->found = found;
  searched->agreement = std::move(*agreement);
  searched->agreement.request.scan.prefix = searched->prefix;
  searched->agreement.request.scan.after = searched->after;

  // 1. Mostly another owner holds the same in all partitions that were searched.
  const replication::Agreement& asked = searched->agreement;
  if (!asked.digests.empty() && comparisons_.IsWorthAsking(asked.with.front())) {
    const auto compared = [this, searched](bool same) {
      if (!same) return AskToAgree(searched);
      searched->found(Status::Ok(), searched->page, {});
    };
    comparisons_.Ask(asked.with.front(),
                     {asked.request.scan.fences, asked.digests, options.trace, compared});
  } else {
    AskToAgree(searched);
  }
  return true;
}

// 2. Where it does not, or while words are written, it may still find the same.
void ClusterCoordinator::AskToAgree(const std::shared_ptr<Searched>& searched) {
  searched->operation.emplace(searched->agreement, DeadlineOf(searched->options));
  // The runner holds the operation, and so all of `searched`, until it has called this.
  const auto tell = [this, all = searched.get()] {
    const Status answered = CheckAnswered(*all->operation);
    if (answered.ok() && !all->operation->agreed()) {
      return SearchEverywhere(all->search, all->partial, all->options, all->found);
    }
    all->found(answered, all->page, {});
  };
  parts_.runner->RunOn({searched, &*searched->operation}, tell, searched->options.trace);
}

void ClusterCoordinator::SearchEverywhere(const storage::SearchOptions& search, bool partial,
                                          const CallOptions& options, const OnFound& found) {
  const auto running = std::make_shared<replication::SearchOperation>(
      search, partial, options.consistency, DeadlineOf(options));
  // The runner holds the operation until it has called this.
  const auto tell = [operation = running.get(), found] {
    const Status answered = CheckAnswered(*operation);
    found(answered.ok() ? operation->status() : answered, operation->page(), operation->missing());
  };
  parts_.runner->RunOn(running, tell, options.trace);
}

Result<uint64_t> ClusterCoordinator::Count(std::string_view prefix, const CallOptions& options) {
  if (const Sole sole = EnterSole()) return sole->Count(prefix, options);
  const auto count = std::make_shared<replication::CountOperation>(prefix, options.consistency,
                                                                   DeadlineOf(options));
  TRIFECTA_RETURN_IF_ERROR(Run(count, options));
  return count->count();
}

Result<std::vector<std::string>> ClusterCoordinator::ShardRootsOf(net::NodeNumber node,
                                                                  const CallOptions& options) {
  if (const Sole sole = EnterSole()) return sole->ShardRootsOf(node, options);
  const auto shards = std::make_shared<replication::ShardsOperation>(node, DeadlineOf(options));
  TRIFECTA_RETURN_IF_ERROR(Run(shards, options));
  return shards->roots();
}

}  // namespace trifecta::daemon
