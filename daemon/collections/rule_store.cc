#include "daemon/collections/rule_store.h"

#include <exception>
#include <utility>

#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

std::chrono::steady_clock::time_point TimeOfDeadline(replication::Millis deadline) {
  return std::chrono::steady_clock::time_point(std::chrono::milliseconds(deadline));
}

}  // namespace

RulesPtr RuleStore::FindLocked(const std::string& name, const OptionState& revision) {
  const auto found = cache_.find(name);
  if (found == cache_.end() || found->second.revision < revision) return nullptr;
  found->second.used_at = runtime_->LeaseNow();
  return found->second.rules;
}

RulesPtr RuleStore::Find(const std::string& name, const OptionState& revision) {
  const MutexLock lock(&mutex_);
  return FindLocked(name, revision);
}

void RuleStore::Get(const std::string& name, const OptionState& revision,
                    replication::Millis deadline, OnRules done) {
  if (revision.value == 0) return done(RulesPtr());
  MutexLock lock(&mutex_);
  if (const RulesPtr rules = FindLocked(name, revision)) {
    lock.Unlock();
    return done(rules);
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

void RuleStore::Run(const Load& load) {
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
      waiter.done(read->rules);
    } else if (TimeOfDeadline(load.deadline) <= now && now < TimeOfDeadline(waiter.deadline)) {
      Get(load.name, load.revision, waiter.deadline, std::move(waiter.done));
    } else {
      waiter.done(read.status().WithContext(StrCat("cannot read the collection's ", list_.name)));
    }
  }
}

Result<RuleStore::Cached> RuleStore::Read(const Load& load) try {
  // Chunks never change, so any replica or mirror that has them will do.
  CallOptions options{Consistency::kOne, TimeOfDeadline(load.deadline)};
  OptionState revision = load.revision;
  if (const auto held = StoredRules(runtime_->catch_up().store(), load.name, list_, revision);
      held.ok())
    return Cached{revision, *held, runtime_->LeaseNow()};
  while (revision.value != 0) {
    const std::vector<std::string> keys = ChunkKeys(load.name, list_, revision);
    const auto chunks =
        keys_->States(std::vector<std::string_view>(keys.begin(), keys.end()), options);
    if (!chunks.ok()) return chunks.status();
    const Result<RulesPtr> rules = replication::DecodeChunks(list_, *chunks);
    if (rules.ok()) return Cached{revision, *rules, runtime_->LeaseNow()};
    if (rules.status().code() != StatusCode::kNotFound) return rules.status();
    if (std::exchange(options.consistency, Consistency::kQuorum) == Consistency::kOne) continue;
    // A replacement or a drop has deleted them since the record was leased.
    const Result<CatalogRecord> record = catalog_->Read(load.name, options);
    if (!record.ok()) return record.status();
    const OptionState current = record->stored(replication::OptionOf(list_));
    if (current <= revision)
      return Status(StatusCode::kUnavailable, "a part of them is lost; replace them");
    revision = current;
  }
  return Cached{revision, nullptr, runtime_->LeaseNow()};
} catch (const std::exception& exception) {
  return Status(StatusCode::kInternal, exception.what());
}

Status RuleStore::Write(const std::string& name, const OptionState& revision,
                        std::span<const Value> chunks, const CallOptions& options) {
  if (chunks.empty()) return Status::Ok();
  const std::vector<std::string> keys = ChunkKeys(name, list_, revision);
  std::vector<Mutation> puts;
  for (size_t i = 0; i < keys.size(); ++i) puts.push_back({.key = keys[i], .value = chunks[i]});
  std::vector<MutationResult> written;
  return keys_->WriteAndWait(puts, options, &written);
}

void RuleStore::DeleteBefore(const std::string& name, const OptionState& current,
                             const CallOptions& options) {
  constexpr size_t kDeletesMax = 1'000;
  {
    const MutexLock lock(&mutex_);
    cache_.erase(name);
  }
  const Result<SearchResult> stored = keys_->SearchAndWait(
      {.prefix = replication::ChunkPrefix(name, list_), .limit = kDeletesMax}, options);
  if (!stored.ok()) return;
  const std::string end = ChunkPrefix(name, list_, current);
  std::vector<Mutation> deletes;
  for (size_t i = 0; i < stored->page.size(); ++i) {
    if (stored->page.word(i) < end)
      deletes.push_back({MutationKind::kDelete, stored->page.word(i)});
  }
  std::vector<MutationResult> written;
  if (!deletes.empty()) (void)keys_->WriteAndWait(deletes, options, &written);
}

}  // namespace trifecta::daemon
