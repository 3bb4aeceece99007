#include "daemon/coordinator/coordinator.h"

#include <algorithm>
#include <exception>
#include <future>
#include <unordered_set>
#include <utility>

#include "daemon/replication/count_operation.h"
#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/shards_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "net/ring/preference.h"
#include "storage/base/item.h"
#include "storage/search/item_query.h"

namespace trifecta::daemon {
namespace {

// A thread waits for a log sync or, during an update, for other nodes. The limit matters only
// when many replica sets have an unresponsive member.
constexpr size_t kWriteThreadsMax = 64;

// Older nodes neither index long tags nor accept them in a query.
Status CheckTagLengths(const CoordinatorParts& parts, const auto& tags) {
  constexpr size_t kShortBytesMax = 64;
  if (std::ranges::all_of(tags,
                          [](std::string_view tag) { return tag.size() <= kShortBytesMax; })) {
    return Status::Ok();
  }
  return parts.gate->view()->CheckProtocol(net::kLongTagsProtocol, "tags of more than 64 bytes");
}

Status CheckPeersAccept(const CoordinatorParts& parts, const storage::SearchPlan& plan) {
  const auto* const items = std::get_if<storage::TermQuery>(&plan.query);
  if (items == nullptr) return Status::Ok();
  for (const storage::TagFilter& filter : items->parsed->filters())
    TRIFECTA_RETURN_IF_ERROR(CheckTagLengths(parts, filter));
  if (items->parsed->is_listing())
    return parts.gate->view()->CheckProtocol(net::kListingProtocol, "counts and exports by tag");
  if (!plan.has_relevance_or_many_terms()) return Status::Ok();
  return parts.gate->view()->CheckProtocol(net::kRelevanceProtocol,
                                           "relevance and queries of more than 8 terms");
}

using replication::UpdateKind;

std::optional<UpdateKind> UpdateKindOf(WriteKind kind) {
  constexpr std::pair<WriteKind, UpdateKind> kUpdates[] = {
      {WriteKind::kIncrement, UpdateKind::kIncrement},
      {WriteKind::kIncrementExisting, UpdateKind::kIncrementExisting},
      {WriteKind::kInsert, UpdateKind::kInsert},
      {WriteKind::kRewrite, UpdateKind::kPut},
      {WriteKind::kPatch, UpdateKind::kPatch},
      {WriteKind::kBlockAndRemember, UpdateKind::kBlock},
      {WriteKind::kUnblockWord, UpdateKind::kUnblockWord},
      {WriteKind::kUnblockItem, UpdateKind::kUnblockItem}};
  for (const auto& [write, update] : kUpdates) {
    if (write == kind) return update;
  }
  return std::nullopt;
}

// Searches are exact only if every write of a body sets the weight (ranked_scan.h), so such a write
// must read it.
bool HasItemWithoutWeight(const WordList& list) {
  for (size_t i = 0; i < list.values.size(); ++i) {
    if (list.weight(i) == kNoWeight && IsItemBody(list.values[i].bytes())) return true;
  }
  return false;
}

Status CompleteWeights(KeySpace* space, const CallOptions& options, WordList* list,
                       std::vector<uint64_t>* weights) {
  const auto lacks_weight = [list](size_t i) {
    return list->weight(i) == kNoWeight && IsItemBody(list->values[i].bytes());
  };
  std::vector<std::string_view> keys;
  for (size_t i = 0; i < list->values.size(); ++i) {
    if (lacks_weight(i)) keys.push_back(list->words[i]);
  }
  if (keys.empty()) return Status::Ok();
  const Result<std::vector<Lookup>> states = space->States(keys, options);
  if (!states.ok()) return states.status().WithNothingDone();
  std::unordered_map<std::string_view, uint64_t> latest;
  for (size_t i = 0; i < keys.size(); ++i) latest[keys[i]] = (*states)[i].weight;
  for (size_t i = 0; i < list->words.size(); ++i) {
    const auto known = latest.find(list->words[i]);
    weights->push_back(lacks_weight(i) ? known->second : list->weight(i));
    if (known != latest.end() && weights->back() != kNoWeight) known->second = weights->back();
  }
  list->weights = *weights;
  return Status::Ok();
}

}  // namespace

Coordinator::Coordinator(const CoordinatorParts& parts)
    : parts_(parts),
      searches_(parts),
      updater_({.view = [this] { return parts_.gate->view(); },
                .now = NowMillis,
                .wall = [this] { return parts_.clock->WallMilliseconds(); },
                .stamper = parts.stamper,
                .run = RunOn(parts.runner),
                .wait = [this](const auto& start) { runtime_.Wait(start); },
                .if_alone =
                    [this](net::Epoch ring, const auto& use) {
                      const auto alone = parts_.EnterIfAlone();
                      if (!alone || alone->view()->ring->epoch != ring) return false;
                      use({parts_.local->store(), parts_.local->promises()});
                      return true;
                    }}),
      queue_(std::bind_front(&TaskPool::Post, &write_threads_),
             std::bind_front(&Coordinator::Execute, this)),
      write_threads_("write", kWriteThreadsMax),
      runtime_(parts) {}

void Coordinator::Search(storage::SearchPlan plan, const CallOptions& options, OnFound done) {
  if (const Status known = CheckPeersAccept(parts_, plan); !known.ok()) return done(known, {});
  searches_.Search(std::move(plan), options, std::move(done));
}

void Coordinator::Write(WriteKind kind, const WordList& list, const CallOptions& options,
                        OnWritten done) {
  for (size_t i = 0; i < list.values.size(); ++i) {
    const std::string_view body = list.values[i].bytes();
    if (!IsItemBody(body)) continue;
    if (const Status known = CheckTagLengths(parts_, ItemView({}, body).tags()); !known.ok()) {
      write_threads_.Post([known, done = std::move(done)] { done(known, {}); });
      return;
    }
  }
  if (kind == WriteKind::kAdd && HasItemWithoutWeight(list)) kind = WriteKind::kRewrite;
  // A batch of the queue has the options of its first write.
  if (list.words.size() != 1 || (kind == WriteKind::kPatch && !options.returns_bodies)) {
    write_threads_.Post([this, kind, list, options, done = std::move(done)] {
      Execute(kind, list, options, done);
    });
    return;
  }
  const replication::ViewPtr view = parts_.gate->view();
  const net::Partition& partition = view->partition(view->PartitionOfWord(list.words[0]));
  std::vector<net::NodeNumber> replicas = net::PreferenceList(partition);
  std::sort(replicas.begin(), replicas.end());
  queue_.Add({kind, options.consistency, std::move(replicas)},
             {list.words[0], list.weight(0), options, std::move(done), list.value(0)});
}

void Coordinator::Execute(WriteKind kind, const WordList& list, const CallOptions& options,
                          const OnWritten& done) {
  std::vector<Written> written;
  std::optional<Status> status;
  try {
    status = Start(kind, list, options, done, &written);
  } catch (const std::exception& exception) {
    status = {StatusCode::kInternal, exception.what()};
  }
  if (status) done(*status, written);
}

std::optional<Status> Coordinator::Start(WriteKind kind, WordList list, const CallOptions& options,
                                         const OnWritten& done, std::vector<Written>* written) {
  std::vector<uint64_t> weights;
  if (kind == WriteKind::kRewrite && options.consistency == Consistency::kOne) {
    TRIFECTA_RETURN_IF_ERROR(CompleteWeights(this, options, &list, &weights));
    kind = WriteKind::kAdd;
  }
  if (const std::optional<UpdateKind> update = UpdateKindOf(kind)) {
    return Update(*update, list, options, written);
  }
  if (const auto alone = parts_.EnterIfAlone()) {
    return parts_.local->Write(kind, list, options, written);
  }
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted());
  const auto write = std::make_shared<replication::WriteOperation>(
      list.words, kind != WriteKind::kAdd, options.consistency, options.DeadlineMillis(),
      parts_.stamper, list.weights, list.values, kind == WriteKind::kBlock);
  // The runner keeps the operation alive until it has called this.
  const auto report = [write = write.get(), done] {
    const Status outcome = OutcomeOf(*write);
    if (!outcome.ok()) return done(outcome, {});
    std::vector<Written> each;
    for (const bool existed : write->existed()) each.push_back({existed});
    done(outcome, each);
  };
  parts_.runner->RunAsync(write, report, options.trace);
  return std::nullopt;
}

Status Coordinator::Update(UpdateKind kind, const WordList& list, const CallOptions& options,
                           std::vector<Written>* written) {
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted());
  replication::UpdateRequest request{kind, {}, options.returns_bodies};
  request.updates.reserve(list.words.size());
  for (size_t i = 0; i < list.words.size(); ++i) {
    request.updates.push_back({list.words[i], list.weight(i), list.value(i)});
  }
  const StoreTimer timer(options);
  const auto results = updater_.Apply(request, options.DeadlineMillis());
  if (!results.ok()) return results.status();
  written->reserve(results->size());
  for (const replication::UpdateResult& result : *results) {
    const bool blocked = result.state.blocked && kind != UpdateKind::kInsert;
    written->push_back({result.existed, result.state.weight, blocked, result.half_life,
                        result.state.value, result.problem});
  }
  const bool spreads = options.consistency == Consistency::kAll &&
                       (IsRepeatable(kind) || kind == UpdateKind::kPatch);
  return spreads ? AfterPartStored(Spread(list.words, options)) : Status::Ok();
}

Status Coordinator::Spread(std::span<const std::string_view> keys, const CallOptions& options) {
  const Result<std::vector<Lookup>> states = States(keys, options);
  if (!states.ok()) return states.status();
  std::unordered_set<std::string_view> seen;
  std::vector<Entry> entries;
  for (size_t i = 0; i < keys.size(); ++i) {
    if ((*states)[i].known && seen.insert(keys[i]).second)
      entries.emplace_back(keys[i], (*states)[i]);
  }
  if (entries.empty()) return Status::Ok();
  return Read(std::make_shared<replication::WriteOperation>(
                  entries, Consistency::kAll, options.DeadlineMillis(), parts_.stamper),
              options);
}

Status Coordinator::WriteAndWait(WriteKind kind, const WordList& list, const CallOptions& options,
                                 std::vector<Written>* written) {
  // Shared, because set_value may still be running when this thread returns.
  const auto outcome = std::make_shared<std::promise<Status>>();
  auto future = outcome->get_future();
  Write(kind, list, options,
        [outcome, written](const Status& status, std::span<const Written> each) {
          written->assign(each.begin(), each.end());
          outcome->set_value(status);
        });
  return future.get();
}

Result<std::vector<Lookup>> Coordinator::States(std::span<const std::string_view> words,
                                                const CallOptions& options) {
  std::vector<Lookup> states;
  if (const auto alone = parts_.EnterIfAlone()) {
    for (const std::string_view word : words) {
      Result<Lookup> state = parts_.local->Find(word, options);
      if (!state.ok()) return state.status();
      states.push_back(std::move(*state));
    }
    return states;
  }
  TRIFECTA_RETURN_IF_ERROR(replication::ReadStates(
      words, options.consistency, options.DeadlineMillis(),
      [&](const auto& operation) { return Run(operation, options); }, &states));
  return states;
}

Result<SearchResult> Coordinator::SearchAndWait(storage::SearchPlan plan,
                                                const CallOptions& options) {
  // Shared, because set_value may still be running when this thread returns.
  const auto result = std::make_shared<std::promise<Result<SearchResult>>>();
  auto future = result->get_future();
  Search(std::move(plan), options, [result](const Status& status, SearchResult&& found) {
    result->set_value(status.ok() ? Result<SearchResult>(std::move(found)) : status);
  });
  return future.get();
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

Result<Lookup> Coordinator::Find(std::string_view word, const CallOptions& options) {
  if (const auto alone = parts_.EnterIfAlone()) return parts_.local->Find(word, options);
  const auto lookup = std::make_shared<replication::LookupOperation>(word, options.consistency,
                                                                     options.DeadlineMillis());
  TRIFECTA_RETURN_IF_ERROR(Read(lookup, options));
  if (lookup->settled()) return lookup->lookup();
  Result<Lookup> settled = updater_.Settle(word, options.DeadlineMillis());
  // Reads continue while too many disks are full for any write.
  const bool is_full = lookup->met_full_disk() || settled.status().code() == StatusCode::kDiskFull;
  return !settled.ok() && is_full ? lookup->lookup() : settled;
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
  const auto shards =
      std::make_shared<replication::ShardsOperation>(node, options.DeadlineMillis());
  TRIFECTA_RETURN_IF_ERROR(Read(shards, options));
  return shards->roots();
}

}  // namespace trifecta::daemon
