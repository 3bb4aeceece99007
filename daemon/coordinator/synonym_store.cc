#include "daemon/coordinator/synonym_store.h"

#include <exception>
#include <utility>

namespace trifecta::daemon {
namespace {

std::chrono::steady_clock::time_point TimeOfDeadline(replication::Millis deadline) {
  return std::chrono::steady_clock::time_point(std::chrono::milliseconds(deadline));
}

Result<SynonymsPtr> HeldSynonyms(const storage::Store& store, std::span<const std::string> keys) {
  std::vector<Lookup> chunks;
  for (const std::string& key : keys) {
    Result<Lookup> chunk = store.Get(key);
    if (!chunk.ok()) return chunk.status();
    chunks.push_back(std::move(*chunk));
  }
  return replication::DecodeChunks(chunks);
}

}  // namespace

void SynonymStore::Get(const std::string& name, const OptionState& revision,
                       replication::Millis deadline, OnSynonyms done) {
  if (revision.value == 0) return done(SynonymsPtr());
  MutexLock lock(&mutex_);
  if (const auto found = cache_.find(name);
      found != cache_.end() && found->second.revision >= revision) {
    found->second.used_at = runtime_->LeaseNow();
    const SynonymsPtr synonyms = found->second.synonyms;
    lock.Unlock();
    return done(synonyms);
  }
  // Joins a load of this revision unless that could outlast the deadline.
  const Load own{name, revision, deadline};
  auto load = loads_.lower_bound({name, revision, 0});
  if (load == loads_.end() || own < load->first) {
    load = loads_.try_emplace(own).first;
    runtime_->Post([this, own] { Run(own); });
  }
  load->second.push_back({deadline, std::move(done)});
}

void SynonymStore::Run(const Load& load) {
  const Result<Cached> read = Read(load);
  MutexLock lock(&mutex_);
  std::vector<Waiter> waiters = std::move(loads_.extract(load).mapped());
  if (read.ok()) {
    std::erase_if(cache_, [&](const auto& one) {
      constexpr replication::Millis kUnusedTime = 3'600'000;
      return one.second.used_at + kUnusedTime < read->used_at;
    });
    if (Cached& cached = cache_[load.name]; cached.revision < read->revision) cached = *read;
  }
  lock.Unlock();
  const auto now = runtime_->Monotonic();
  for (Waiter& waiter : waiters) {
    if (read.ok()) {
      waiter.done(read->synonyms);
    } else if (TimeOfDeadline(load.deadline) <= now && now < TimeOfDeadline(waiter.deadline)) {
      Get(load.name, load.revision, waiter.deadline, std::move(waiter.done));
    } else {
      waiter.done(read.status().WithContext("cannot read the collection's synonyms"));
    }
  }
}

Result<SynonymStore::Cached> SynonymStore::Read(const Load& load) try {
  // Chunks never change, so any replica or mirror that has them will do.
  CallOptions options{Consistency::kOne, TimeOfDeadline(load.deadline)};
  OptionState revision = load.revision;
  if (const auto held = HeldSynonyms(runtime_->catch_up().store(), ChunkKeys(load.name, revision));
      held.ok())
    return Cached{revision, *held, runtime_->LeaseNow()};
  while (revision.value != 0) {
    const std::vector<std::string> keys = ChunkKeys(load.name, revision);
    const auto chunks =
        keys_->States(std::vector<std::string_view>(keys.begin(), keys.end()), options);
    if (!chunks.ok()) return chunks.status();
    const Result<SynonymsPtr> synonyms = replication::DecodeChunks(*chunks);
    if (synonyms.ok()) return Cached{revision, *synonyms, runtime_->LeaseNow()};
    if (synonyms.status().code() != StatusCode::kNotFound) return synonyms.status();
    if (std::exchange(options.consistency, Consistency::kQuorum) == Consistency::kOne) continue;
    // A replacement or a drop has deleted them since the record was leased.
    const Result<CatalogRecord> record = catalog_->Read(load.name, options);
    if (!record.ok()) return record.status();
    const OptionState current = record->stored(replication::Option::kSynonyms);
    if (current <= revision)
      return Status(StatusCode::kUnavailable, "a part of them is lost; replace them");
    revision = current;
  }
  return Cached{revision, nullptr, runtime_->LeaseNow()};
} catch (const std::exception& exception) {
  return Status(StatusCode::kInternal, exception.what());
}

Status SynonymStore::Write(const std::string& name, const OptionState& revision,
                           std::span<const Value> chunks, const CallOptions& options) {
  if (chunks.empty()) return Status::Ok();
  const std::vector<std::string> keys = ChunkKeys(name, revision);
  std::vector<Mutation> puts;
  for (size_t i = 0; i < keys.size(); ++i) puts.push_back({.key = keys[i], .value = chunks[i]});
  std::vector<MutationResult> written;
  return keys_->WriteAndWait(puts, options, &written);
}

void SynonymStore::DeleteBefore(const std::string& name, const OptionState& current,
                                const CallOptions& options) {
  constexpr size_t kDeletesMax = 1'000;
  {
    const MutexLock lock(&mutex_);
    cache_.erase(name);
  }
  const Result<SearchResult> stored = keys_->SearchAndWait(
      {.prefix = replication::ChunkPrefix(name), .limit = kDeletesMax}, options);
  if (!stored.ok()) return;
  const std::string end = ChunkPrefix(name, current);
  std::vector<Mutation> deletes;
  for (size_t i = 0; i < stored->page.size(); ++i) {
    if (stored->page.word(i) < end)
      deletes.push_back({MutationKind::kDelete, stored->page.word(i)});
  }
  std::vector<MutationResult> written;
  if (!deletes.empty()) (void)keys_->WriteAndWait(deletes, options, &written);
}

}  // namespace trifecta::daemon
