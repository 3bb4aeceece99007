#include "daemon/cluster/maintenance.h"

#include <algorithm>
#include <utility>

namespace trifecta::daemon {

Maintenance::Maintenance(const MaintenanceParts& parts, const Config& config,
                         ProtocolThread* protocol, replication::HintStore* hints,
                         replication::LostWords* lost, std::atomic<bool>* lacks_words,
                         Coordinator* coordinator, const replication::ClusterView& first)
    : digests_(parts),
      streamer_(parts, protocol),
      anti_entropy_(parts),
      hints_(parts, hints, config.hint_window.count()),
      purger_(parts, &digests_),
      sweeper_({parts.store, parts.stamper, parts.dead, parts.logger, NowMillis,
                RunOn(parts.runner),
                std::bind_front(&Maintenance::PurgeRanges, this, parts.store)}),
      expiry_({parts.store, parts.dead, parts.clock, &coordinator->expiry_stats(), NowMillis,
               [gate = parts.gate] { return gate->view(); },
               std::bind_front(&replication::Updater::Apply, &coordinator->updater())}),
      derivation_({parts.store, NowMillis, [gate = parts.gate] { return gate->view(); },
                   RunOn(parts.runner),
                   std::bind_front(&replication::Updater::Apply, &coordinator->updater()),
                   [coordinator] { return coordinator->collections().mapping_changes(); },
                   &coordinator->rederived_items()}),
      catalog_(parts.store, coordinator, &coordinator->collections(), NowMillis),
      rebuilder_(parts, &digests_, lost, lacks_words, config.gossip_interval.count()),
      loads_(parts, {.words_max = config.max_shard_words}, protocol, &anti_entropy_, &purger_),
      patterns_(config.mirror, &coordinator->collections(), parts.logger),
      leases_{coordinator->catch_up().max_staleness() > 0 ? &coordinator->collections() : nullptr},
      warm_up_({&coordinator->catch_up(), [gate = parts.gate] { return gate->view(); },
                [store = parts.store] { return store->Stats().index.lag_ms; },
                [this] { return anti_entropy_.Lag(); }, [this] { return sweeper_.IsSettled(); },
                parts.logger},
               first) {
  constexpr size_t kMirrorKeepers = 4;  // they hide each other's round trips
  while (coordinator->catch_up().is_mirror() && mirrors_.size() < kMirrorKeepers) {
    mirrors_.emplace_back(replication::MirrorKeeper::Parts{
        &coordinator->catch_up(), parts.store, parts.digests, parts.dead, RunOn(parts.runner),
        std::bind_front(&Maintenance::PurgeRanges, this, parts.store)});
  }
}

Status Maintenance::PurgeRanges(storage::Store* store, const std::vector<WordRange>& ranges) {
  Status purged = store->PurgeRanges(ranges);
  for (const WordRange& range : ranges) digests_.Invalidate(range);
  return purged;
}

template <typename... Tasks>
void Maintenance::Spawn(Tasks*... tasks) {
  // The longest sleep: corruption and new hints wake no thread.
  constexpr net::Millis kPollInterval = 1'000;
  threads_.emplace_back([this, tasks...] {
    MutexLock lock(&mutex_);
    while (!stopping_) {
      const uint64_t seen = wakeups_;
      lock.Unlock();
      const net::Millis due = std::min({tasks->Step()...});
      lock.Lock();
      if (wakeups_ != seen) continue;
      woken_.WaitUntil(&mutex_, TimePointOf(std::min(due, NowMillis() + kPollInterval)));
    }
  });
}

void Maintenance::OnView(const replication::ViewPtr& view) {
  digests_.OnRing(*view->ring);
  streamer_.OnView(view);
  if (!threads_.empty()) return Wake();
  digests_.Start();
  for (size_t i = 0; i < Streamer::kStreams; ++i) Spawn(&streamer_);
  Spawn(&anti_entropy_);
  Spawn(&hints_);
  Spawn(&purger_);
  mirrors_.empty() ? Spawn(&sweeper_, &derivation_) : Spawn(&sweeper_);
  mirrors_.empty() ? Spawn(&expiry_, &catalog_) : Spawn(&expiry_);
  Spawn(&rebuilder_);
  Spawn(&warm_up_, &loads_);  // neither waits for a peer
  if (leases_.collections != nullptr) Spawn(&leases_);
  for (replication::MirrorKeeper& keeper : mirrors_) Spawn(&keeper);
  if (!mirrors_.empty()) Spawn(&patterns_);
}

void Maintenance::Purge(net::RingPtr ring) {
  if (!mirrors_.empty()) return;  // they drop what is not mirrored
  purger_.Request(std::move(ring));
  Wake();
}

void Maintenance::Wake() {
  MutexLock lock(&mutex_);
  ++wakeups_;
  woken_.NotifyAll();
}

void Maintenance::Stop() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
  }
  Wake();
  digests_.Stop();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

}  // namespace trifecta::daemon
