#include "daemon/coordinator/local_coordinator.h"

#include <algorithm>
#include <cassert>

#include "daemon/replication/replica.h"
#include "daemon/update/write_route.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/word.h"
#include "storage/match/deadline.h"
#include "storage/query/ranker.h"

namespace trifecta::daemon {
namespace {

// The version of an entry that has none yet; one that is not zero, since that says of a weight that
// there is none.
constexpr Version kUnstamped{1, 0};

// Puts a page of several shards in order, and cuts it to the limit.
void KeepBest(const storage::SearchPlan& search, storage::Page* page) {
  storage::Ranker ranker(&search);
  page->Sort([&](const Entry& a, const Entry& b) {
    return storage::ComesFirst(ranker.KeyOf(a.word, a), ranker.KeyOf(b.word, b));
  });
  page->Resize(std::min(page->size(), search.limit));
}

// Whether a search may go on without a shard that failed with this status.
bool IsUnreadable(const Status& status) {
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kDataDamaged;
}

}  // namespace

LocalCoordinator::LocalCoordinator(storage::Store* store, HybridClock* clock, uint16_t node,
                                   unsigned k_factor)
    : store_(store),
      clock_(clock),
      node_(node),
      k_factor_(k_factor),
      promises_(clock->Latest(), std::bind_front(&HybridClock::Persist, clock)) {}

Status LocalCoordinator::Write(Mutations mutations, const CallOptions& options,
                               std::vector<MutationResult>* written) {
  assert(mutations.size() <= kWriteEntriesMax);
  const StoreTimer timer(options);
  TRIFECTA_RETURN_IF_ERROR(options.CheckWanted(timer.began()));
  static thread_local WriteBuffers buffers;
  buffers.entries.clear();
  replication::WordBatch batch(mutations);
  for (uint32_t i = 0; i < batch.size(); ++i) {
    buffers.entries.emplace_back(batch.word(i), batch.StateOf(i, kUnstamped));
  }
  std::vector<bool> was_live(batch.size());
  TRIFECTA_RETURN_IF_ERROR(StampAndWrite(&buffers, batch.spares_blocks()));
  TRIFECTA_RETURN_IF_ERROR(TakeOutcomes(&buffers, &batch, &was_live));
  if (!buffers.entries.empty())
    TRIFECTA_RETURN_IF_ERROR(AfterPartStored(StampAndWrite(&buffers, false)));
  for (size_t i = 0; i < buffers.entries.size(); ++i) {
    was_live[buffers.places[i]] = buffers.outcomes[i].existed;
  }
  FillResults(batch.Existed([&](uint32_t word) -> bool { return was_live[word]; }), {},
              batch.MetBlocks(), written);
  return Status::Ok();
}

Status LocalCoordinator::StampAndWrite(WriteBuffers* buffers, bool spares_blocks) {
  const Result<uint64_t> time = clock_->Now();
  if (!time.ok()) return time.status();
  for (Entry& entry : buffers->entries) {
    entry.version = {*time, node_};
    if (entry.weight_version != Version()) entry.weight_version = entry.version;
  }
  if (spares_blocks) replication::SpareBlocks(*store_, buffers->entries);
  buffers->outcomes.resize(buffers->entries.size());
  return store_->Write(buffers->entries, buffers->outcomes);
}

Status LocalCoordinator::TakeOutcomes(WriteBuffers* buffers, replication::WordBatch* batch,
                                      std::vector<bool>* existed) {
  const uint64_t given = clock_->Latest();
  uint64_t newest = 0;
  const Version floor = replication::FloorOf(promises_.in_use() ? promises_.highest() : 0);
  buffers->places.clear();
  for (size_t i = 0; i < buffers->entries.size(); ++i) {
    const storage::WriteOutcome& outcome = buffers->outcomes[i];
    const auto word = static_cast<uint32_t>(i);
    const bool met_block = outcome.before.blocked && batch->spares_blocks();
    if (met_block) {
      if (batch->spares_block(word)) batch->KeepBlock(word);
      if (batch->spares_block(word) && outcome.newest.blocked) continue;
      buffers->entries[i] = {batch->word(word), batch->StateOf(word, kUnstamped)};
    }
    // No weight is newer than its word, so the word's version tells of both.
    const bool stands = outcome.newest.version <= buffers->entries[i].version;
    const bool concurrent =
        outcome.newest.version.node == node_ && outcome.newest.version.time <= given;
    if (!met_block && (stands || concurrent) && buffers->entries[i].version >= floor) {
      (*existed)[i] = outcome.existed;
    } else {
      newest = std::max(newest, outcome.newest.version.time);
      buffers->entries[buffers->places.size()] = buffers->entries[i];
      buffers->places.push_back(word);
    }
  }
  buffers->entries.resize(buffers->places.size());
  if (!clock_->Observe(newest)) {
    return {StatusCode::kUnavailable, "cannot update a word: its stored timestamp is out of range"};
  }
  return Status::Ok();
}

Status LocalCoordinator::WriteRecords(std::span<const replication::NamedRecord> records) {
  std::vector<std::string> keys;
  return store_->Write(replication::EncodeRecords(records, &keys), {});
}

Result<Lookup> LocalCoordinator::Find(std::string_view word, const CallOptions& options) {
  const StoreTimer timer(options);
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime(timer.began()));
  return store_->Get(word);
}

Status LocalCoordinator::Search(const storage::SearchPlan& search, bool partial,
                                const CallOptions& options, SearchResult* answer) {
  answer->missing.clear();
  const StoreTimer timer(options);
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime(timer.began()));
  std::optional<storage::SearchPlan> within;
  if (search.prefix.empty() && !search.is_ranked()) {
    std::get<storage::ByteRange>(within.emplace(search).query).within.low = kFirstDefaultKey;
  }
  const Status searched = store_->Search(within ? *within : search, &answer->page);
  if (!partial || !IsUnreadable(searched) || !search.delimiter.empty()) return searched;
  return SearchByShard(search, answer);
}

Status LocalCoordinator::SearchByShard(const storage::SearchPlan& search,
                                       SearchResult* answer) const {
  answer->page.Clear();
  if (HasLead(search.prefix)) {
    answer->missing.emplace_back(TextOf(search.prefix));
    return Status::Ok();
  }
  const std::string_view root = ShardRoot(search.prefix, k_factor_);
  Result<std::vector<std::string>> roots =
      store_->ShardRoots(search.prefix, k_factor_, search.deadline.at);
  if (roots.status().code() == StatusCode::kTimeout) return roots.status();
  if (!root.empty() || !roots.ok()) {
    answer->missing.emplace_back(root.empty() ? search.prefix : root);
    return Status::Ok();
  }
  // The words of the shard "", shorter than a root, lie between the others and cannot be read apart
  // from them.
  answer->missing.emplace_back();
  if (search.order() == storage::Order::kDescending) std::reverse(roots->begin(), roots->end());
  const bool ranked = search.is_ranked();
  storage::Page found;
  for (const std::string& shard : *roots) {
    if (shard.empty()) continue;
    storage::SearchPlan one = search;
    one.prefix = shard;
    one.bytes_max = SIZE_MAX;
    if (!ranked) one.limit = search.limit - answer->page.size();
    if (std::chrono::steady_clock::now() >= search.deadline.at)
      return storage::Deadline::Exceeded();
    const Status searched = store_->Search(one, &found);
    if (searched.code() == StatusCode::kTimeout) return searched;
    if (!searched.ok()) {
      answer->missing.push_back(shard);
      continue;
    }
    for (size_t i = 0; i < found.size(); ++i) answer->page.Add(found.entry(i));
    if (ranked) {
      KeepBest(search, &answer->page);
    } else if (answer->page.size() == search.limit) {
      break;
    }
  }
  return Status::Ok();
}

Result<uint64_t> LocalCoordinator::Count(std::string_view prefix, const CallOptions& options) {
  const StoreTimer timer(options);
  TRIFECTA_RETURN_IF_ERROR(options.CheckTime(timer.began()));
  return store_->CountWithin(RangeOfSearch(prefix));
}

Result<std::vector<std::string>> LocalCoordinator::ShardRoots(const CallOptions& options) {
  return store_->ShardRoots("", k_factor_, options.deadline);
}

}  // namespace trifecta::daemon
