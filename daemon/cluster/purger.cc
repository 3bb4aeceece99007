#include "daemon/cluster/purger.h"

#include <algorithm>
#include <utility>

#include "daemon/repair/rebuild.h"
#include "daemon/replication/range_reader.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

void Purger::Request(net::RingPtr ring) {
  MutexLock lock(&mutex_);
  if (pending_ == nullptr || pending_->epoch < ring->epoch) pending_ = std::move(ring);
}

bool Purger::pending() const {
  MutexLock lock(&mutex_);
  return pending_ != nullptr;
}

net::Millis Purger::Step() {
  MutexLock lock(&mutex_);
  const net::RingPtr ring = pending_;
  lock.Unlock();
  if (ring == nullptr) {
    DropTombstones();
  } else if (Now() >= retry_at_ && parts_.store->Stats().lost_ranges.empty() &&
             DropPartitions(*ring)) {
    lock.Lock();
    if (pending_ == ring) pending_ = nullptr;
  }
  return replication::kNever;
}

// A partition may return during the purge, and its new writes must survive. They arrive after the
// gate has the new epoch, and reach the files being purged only between two calls of the filter.
// A call that sees the old epoch therefore sees an old entry.
bool Purger::DropPartitions(const net::Ring& ring) {
  // An attempt reads the whole store, so attempts take about a tenth of the time at most.
  constexpr net::Millis kRetryPauseMin = 10'000, kRetryIdleFactor = 10;
  const net::Millis began = Now();
  replication::ViewPtr view = parts_.gate->view();
  // Includes partitions that are moving between other nodes: no later purge would cover them.
  const auto is_gone = [&view](const net::Ring& by, uint32_t partition) {
    return !net::IsConcerned(by.partitions[partition], view->self);
  };
  const Status purged = parts_.store->Purge([&](const Entry& entry) {
    if (parts_.gate->epoch() != view->ring->epoch) view = parts_.gate->view();
    return !is_gone(ring, ring.PartitionOf(entry.word)) ||
           !is_gone(*view->ring, view->PartitionOfWord(entry.word));
  });
  for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
    if (is_gone(ring, i)) digests_->Invalidate(ring.RangeOf(i));
  }
  if (purged.code() == StatusCode::kDataDamaged &&
      replication::HasOtherOwners(*view->ring, view->self)) {
    return false;  // a rebuild will fix the corruption
  }
  if (!purged.ok()) {
    parts_.logger->Warning(
        StrCat("cannot drop the words that moved to other nodes: ", purged.message()));
  }
  if (purged.code() != StatusCode::kDiskFull) return true;
  const net::Millis now = Now();
  retry_at_ = now + std::max(kRetryPauseMin, kRetryIdleFactor * (now - began));
  return false;
}

// The digest table counts expired tombstones when the horizon advances. They are harmless, so a
// failed purge waits for the next horizon.
void Purger::DropTombstones() {
  if (!parts_.digests->ready() || parts_.digests->TakeForgotten() == 0) return;
  const uint64_t horizon = parts_.gate->view()->ring->horizon;
  const Status purged = parts_.store->Purge(
      [horizon](const Entry& entry) { return !replication::IsForgotten(entry, horizon); });
  if (purged.ok()) return;
  parts_.logger->Warning(StrCat("cannot garbage-collect tombstones: ", purged.message()));
}

}  // namespace trifecta::daemon
