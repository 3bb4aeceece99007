#include "daemon/cluster/maintenance.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "daemon/cluster/processor_wait.h"
#include "daemon/repair/entry_write.h"
#include "daemon/repair/hint_replay.h"
#include "daemon/replication/range_reader.h"
#include "daemon/topology/tombstone_horizon.h"
#include "net/ring/preference.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

using replication::kNever;
using replication::Millis;
using replication::ViewPtr;

namespace {

// Streams side by side; each fetches a partition.
constexpr size_t kStreamsAtOnce = 2;
// The longest sleep of a thread: damage, hints and peers that come back do not wake it.
constexpr Millis kMaintenanceBeat = 1'000;
// Fast enough that a node which missed an hour of writes has them in minutes, and slow enough that
// clients hardly notice: some 200,000 words a second.
constexpr uint64_t kHintBytesPerSecond = 4u << 20;
// A digest table that could not be filled is tried again after this.
constexpr std::chrono::seconds kFillRetry{5};
// Intervals of gossip that an older copy waits before it fetches. Folders are put back together,
// and the others may hear of theirs a little later. Until then they pass for whole: without this
// wait words were gone in silence in 4 of 9 runs with three such folders.
constexpr Millis kOthersNoticeIntervals = 2;

replication::StreamParts StreamPartsOf(const MaintenanceParts& parts) {
  replication::StreamParts streams;
  streams.store = parts.store;
  streams.digests = parts.digests;
  return streams;
}

}  // namespace

Maintenance::Maintenance(const MaintenanceParts& parts)
    : parts_(parts),
      hint_rate_(kHintBytesPerSecond),
      loads_(parts_.store, parts_.digests, parts_.shape),
      rebuild_({parts_.store, parts_.digests}),
      streams_(StreamPartsOf(parts_), kStreamsAtOnce),
      anti_entropy_({parts_.store, parts_.digests}, parts_.seed) {}

Maintenance::~Maintenance() { Stop(); }

void Maintenance::Start() {
  OnView(parts_.gate->view());
  threads_.emplace_back(&Maintenance::Fill, this);
  for (size_t i = 0; i < kStreamsAtOnce; ++i) threads_.emplace_back(&Maintenance::RunStreams, this);
  threads_.emplace_back(&Maintenance::RunExchanges, this);
  threads_.emplace_back(&Maintenance::RunHints, this);
  threads_.emplace_back(&Maintenance::RunPurges, this);
  threads_.emplace_back(&Maintenance::RunRebuild, this);
  threads_.emplace_back(&Maintenance::TellLoads, this);
}

void Maintenance::Stop() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
    changed_.NotifyAll();
  }
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

bool Maintenance::Sleep(Millis due) {
  const Millis now = NowMillis();
  if (!stopping_ && due > now) {
    changed_.WaitUntil(&mutex_, TimePointOf(std::min(due, now + kMaintenanceBeat)));
  }
  return !stopping_;
}

void Maintenance::OnView(const ViewPtr& view) {
  parts_.digests->SetRing(*view->ring);
  MutexLock lock(&mutex_);
  streams_.OnView(view);
  if (!parts_.digests->ready()) count_again_ = true;
  changed_.NotifyAll();
}

void Maintenance::Fill() {
  MutexLock lock(&mutex_);
  while (!stopping_) {
    count_again_ = false;
    lock.Unlock();
    const Status filled = parts_.digests->Fill(*parts_.store, stopping_);
    lock.Lock();
    if (filled.ok()) {
      while (!stopping_ && !count_again_) changed_.Wait(&mutex_);
      continue;
    }
    parts_.logger->Warning(StrCat("cannot build digests: ", filled.message(),
                                  "; anti-entropy is paused until the store is readable"));
    const auto retry_at = std::chrono::steady_clock::now() + kFillRetry;
    while (!stopping_ && !count_again_ && changed_.WaitUntil(&mutex_, retry_at)) {
    }
  }
}

void Maintenance::RunStreams() {
  MutexLock lock(&mutex_);
  do {
    const std::shared_ptr<replication::PartitionStream> stream = streams_.Next(NowMillis());
    if (stream != nullptr) {
      lock.Unlock();
      parts_.runner->RunToEnd(stream);
      lock.Lock();
      if (stopping_) return;
      streams_.OnEnded(*stream, NowMillis());
    }
    // The same ones again and again while the step lasts: a message about them may be lost.
    if (const std::vector<uint32_t> fetched = streams_.fetched(); !fetched.empty()) {
      parts_.protocol->Post(
          [session = streams_.session(), fetched](replication::Topology* topology, Millis now) {
            topology->StreamDone(session, fetched, now);
          });
    }
    if (stream != nullptr) continue;
  } while (Sleep(streams_.next_due()));
}

void Maintenance::RunExchanges() {
  MutexLock lock(&mutex_);
  do {
    const auto exchange =
        anti_entropy_.Next(parts_.gate->view(), SystemClock()->WallMilliseconds(), NowMillis());
    if (exchange == nullptr) continue;
    lock.Unlock();
    parts_.runner->RunToEnd(exchange);
    lock.Lock();
    if (stopping_) return;
    anti_entropy_.OnEnded(*exchange);
  } while (Sleep(anti_entropy_.next_due()));
}

void Maintenance::RunHints() {
  MutexLock lock(&mutex_);
  do {
    lock.Unlock();
    parts_.hints->Expire(SystemClock()->WallMilliseconds(), HintWindow());
    for (const replication::HintCount& count : parts_.hints->Counts()) {
      if (!stopping_) ReplayHints(count.node);
    }
    lock.Lock();
  } while (Sleep(kNever));
}

Millis Maintenance::HintWindow() const {
  return std::min(parts_.hint_window, replication::HintWindowMax(*parts_.gate->view()->ring));
}

void Maintenance::ReplayHints(net::NodeNumber node) {
  // Hints for a node that has left go to the owners of their words: after a majority was lost, they
  // may be the only copies.
  const ViewPtr view = parts_.gate->view();
  if (view->Find(node) != nullptr && !view->IsLive(node)) return;
  replication::HintReplay::Parts replay;
  replay.store = parts_.hints;
  replay.clock = SystemClock();
  replay.throttle = &hint_rate_;
  replay.window = HintWindow();
  replay.is_busy = WaitsForProcessors;
  parts_.runner->RunToEnd(std::make_shared<replication::HintReplay>(node, replay));
}

void Maintenance::Purge(net::RingPtr ring) {
  MutexLock lock(&mutex_);
  if (to_purge_ == nullptr || to_purge_->epoch < ring->epoch) to_purge_ = std::move(ring);
  changed_.NotifyAll();
}

void Maintenance::RunPurges() {
  MutexLock lock(&mutex_);
  do {
    if (to_purge_ == nullptr) {
      lock.Unlock();
      PurgeForgotten();
      lock.Lock();
      continue;
    }
    lock.Unlock();
    // An older copy gives away what is not its own before (GiveForeign).
    const bool whole = parts_.store->Stats().lost_ranges.empty();
    lock.Lock();
    if (!whole) continue;
    const net::RingPtr ring = std::exchange(to_purge_, nullptr);
    purging_ = true;
    lock.Unlock();
    PurgeNow(ring);
    lock.Lock();
    purging_ = false;
  } while (Sleep(kNever));
}

// A partition may come back while the store is purged, and then what is written must stay. Such
// writes come after the gate has the new epoch, and get into the store's files, which are what is
// purged, only between its looks at words; so a look that finds the old epoch looks at old entries.
void Maintenance::PurgeNow(const net::RingPtr& ring) {
  ViewPtr view = parts_.gate->view();
  const auto is_gone = [&view](const net::Ring& by, uint32_t partition) {
    // Also while it moves between others: nobody asks for this purge once more.
    return !net::IsConcerned(by.partitions[partition], view->self);
  };
  const Status purged = parts_.store->Purge([&](const Entry& entry) {
    if (parts_.gate->epoch() != view->ring->epoch) view = parts_.gate->view();
    return !is_gone(*ring, ring->PartitionOf(entry.word)) ||
           !is_gone(*view->ring, view->PartitionOfWord(entry.word));
  });
  // The store does not tell the digest table of entries that it drops.
  for (uint32_t i = 0; i < ring->partitions.size(); ++i) {
    if (is_gone(*ring, i)) CountAgain(ring->RangeOf(i));
  }
  if (purged.code() == StatusCode::kDataDamaged &&
      replication::HasOtherOwners(*view->ring, view->self)) {
    return Purge(ring);  // again, once that is mended
  }
  if (!purged.ok()) {
    parts_.logger->Warning(
        StrCat("cannot drop the words that moved to other nodes: ", purged.message()));
  }
}

// The digest table meets them as it counts by a new horizon. They are in nobody's way: where there
// is no room now, the next horizon will do.
void Maintenance::PurgeForgotten() {
  if (!parts_.digests->ready() || parts_.digests->TakeForgotten() == 0) return;
  const uint64_t horizon = parts_.gate->view()->ring->horizon;
  const Status purged = parts_.store->Purge(
      [horizon](const Entry& entry) { return !replication::IsForgotten(entry, horizon); });
  if (purged.ok()) return;
  parts_.logger->Warning(StrCat("cannot garbage-collect tombstones: ", purged.message()));
}

void Maintenance::CountAgain(const WordRange& range) {
  parts_.digests->Forget(range);
  MutexLock lock(&mutex_);
  count_again_ = true;
  changed_.NotifyAll();
}

void Maintenance::TellLoads() {
  MutexLock lock(&mutex_);
  do {
    lock.Unlock();
    const ViewPtr view = parts_.gate->view();
    std::vector<replication::PartitionLoad> loads = loads_.Measure(*view);
    const bool whole = parts_.store->Stats().lost_ranges.empty();
    lock.Lock();
    // What is not purged yet could come back with the partition.
    const uint64_t equal_at =
        whole && to_purge_ == nullptr && !purging_
            ? anti_entropy_.EqualAt(*view, SystemClock()->WallMilliseconds()).value_or(0)
            : 0;
    lock.Unlock();
    parts_.protocol->Post([loads = std::move(loads), equal_at, epoch = view->ring->epoch](
                              replication::Topology* topology, Millis now) {
      topology->SetLoads(loads, equal_at, epoch, now);
    });
    lock.Lock();
  } while (Sleep(kNever));
}

void Maintenance::RunRebuild() {
  MutexLock lock(&mutex_);
  do {
    lock.Unlock();
    LookForDamage();
    lock.Lock();
  } while (Sleep(fetch_at_ > NowMillis() ? fetch_at_ : kNever));
}

void Maintenance::LookForDamage() {
  const storage::StoreStats stats = parts_.store->Stats();
  if (stats.damaged_ranges.empty() && stats.lost_ranges.empty()) return;
  if (!stats.damaged_ranges.empty()) {
    const ViewPtr view = parts_.gate->view();
    if (!replication::HasOtherOwners(*view->ring, view->self) || !GiveUpDamage(stats)) return;
  }
  const std::vector<WordRange> lost = parts_.store->Stats().lost_ranges;
  if (fetch_at_ == 0 && HoldsAllWords(lost)) {
    fetch_at_ = NowMillis() + kOthersNoticeIntervals * parts_.interval;
  }
  if (!lost.empty() && NowMillis() >= fetch_at_) FetchLost(lost);
}

// The words are marked as lost before their entries go, so that no reader takes a lost word for one
// that never was there.
bool Maintenance::GiveUpDamage(const storage::StoreStats& stats) {
  std::vector<WordRange> lost = stats.lost_ranges;
  for (const WordRange& range : stats.damaged_ranges) AddRange(&lost, range);
  parts_.lost->Set(lost);
  TellOnce(
      "words in corrupt files are unreadable; discarding them and fetching them from other "
      "replicas");
  Status given_up;
  for (const WordRange& range : stats.damaged_ranges) {
    given_up = parts_.store->Discard(range);
    if (!given_up.ok()) break;
  }
  rebuild_.Begin();
  CountAgain({});
  if (!given_up.ok()) {
    TellOnce(StrCat("cannot discard the corrupt data yet: ", given_up.message()));
    return false;
  }
  const storage::StoreStats after = parts_.store->Stats();
  if (!after.damaged_ranges.empty()) return false;  // more was met meanwhile
  parts_.lost->Set(after.lost_ranges);
  return true;
}

void Maintenance::FetchLost(const std::vector<WordRange>& lost) {
  while (!stopping_) {
    // Before the flag is looked at, which is set before a new list is.
    const replication::LostRanges silent_about = parts_.lost->ranges();
    if (fetch_anew_.exchange(false)) rebuild_.Begin();
    const ViewPtr view = parts_.gate->view();
    if (rebuild_.IsEnough(*view)) return EndRebuild(lost);
    if (!parts_.digests->ready()) return;
    const auto exchange = rebuild_.Next(*view, lost, NowMillis());
    if (exchange == nullptr) return;
    parts_.runner->RunToEnd(exchange);
    if (!exchange->done()) return;  // the runner stops
    rebuild_.OnEnded(*exchange, parts_.gate->epoch(), NowMillis());
    if (silent_about != nullptr) {
      parts_.lost->Replace(silent_about, rebuild_.StillLost(*parts_.gate->view(), *silent_about));
    }
    if (!exchange->status().ok()) {
      TellOnce(StrCat("cannot fetch lost words from node ", view->Find(exchange->peer())->address,
                      " yet: ", exchange->status().message()));
    }
  }
}

// By an old ring it may have acknowledged words that belong to others by now, and that nobody else
// has. Where nothing moved meanwhile this finds nothing. What is from before the horizon all owners
// have had: where they lack it, it was deleted.
bool Maintenance::GiveForeign() {
  storage::Page page, foreign;
  WordRange rest;
  for (bool end = false; !end; rest.low = Behind(page.word(page.size() - 1))) {
    const Status read =
        replication::ReadRange(*parts_.store, rest, replication::kEntryWriteMax, &page, &end);
    if (!read.ok()) {
      TellOnce(StrCat("cannot scan for words that belong to other nodes: ", read.message()));
      return false;
    }
    if (page.empty()) return true;
    foreign.Clear();
    const ViewPtr view = parts_.gate->view();
    for (size_t i = 0; i < page.size(); ++i) {
      const net::Partition& partition = view->partition(view->PartitionOfWord(page.word(i)));
      const Entry entry = page.entry(i);
      const bool is_old = replication::IsUpToHorizon(entry, view->ring->horizon);
      if (!net::Holds(partition, view->self) && !is_old) foreign.Add(entry);
    }
    if (foreign.empty()) continue;
    const auto write = std::make_shared<replication::EntryWrite>(&foreign);
    parts_.runner->RunToEnd(write);
    if (!write->done()) return false;  // the runner stops
    if (!write->status().ok()) {
      TellOnce(StrCat("cannot yet hand over the words that belong to other nodes: ",
                      write->status().message()));
      return false;
    }
  }
  return true;
}

void Maintenance::EndRebuild(const std::vector<WordRange>& lost) {
  // Damage that was met while words were fetched begins it anew.
  if (!parts_.store->Stats().damaged_ranges.empty() || fetch_anew_ || !GiveForeign()) return;
  for (const WordRange& range : lost) {
    const Status refilled = parts_.store->Refilled(range);
    if (refilled.ok()) continue;
    return TellOnce(
        StrCat("cannot record that the lost words were recovered: ", refilled.message()));
  }
  parts_.lost->Set({});
  told_.clear();
  fetch_at_ = 0;
  if (rebuild_.MayLackWords(*parts_.gate->view())) {
    *parts_.lacks_words = true;
    return parts_.logger->Warning(StrCat(
        "words may be permanently lost: all of their replicas had lost data. ", rebuild_.pulled(),
        " were fetched from other nodes; restore a backup, or reload the words"));
  }
  parts_.logger->Info(
      StrCat("recovered the missing words: ", rebuild_.pulled(), " were fetched from other nodes"));
}

void Maintenance::TellOnce(std::string why) {
  if (why != told_) parts_.logger->Warning(why);
  told_ = std::move(why);
}

size_t Maintenance::streams_left() const {
  MutexLock lock(&mutex_);
  return streams_.left();
}

replication::AntiEntropyStats Maintenance::anti_entropy() const {
  MutexLock lock(&mutex_);
  return anti_entropy_.stats();
}

}  // namespace trifecta::daemon
