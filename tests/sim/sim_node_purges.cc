// What a simulated node drops from its store, as daemon/cluster/maintenance.cc does.
#include "daemon/replication/range_reader.h"
#include "net/ring/preference.h"
#include "tests/sim/sim_node.h"

namespace trifecta::sim {
namespace {

constexpr Millis kPurgeAgain = 500;

}  // namespace

void SimNode::Purge(const net::RingPtr& ring) {
  const net::RingPtr newest = process_->member->topology().ring();
  const net::NodeNumber self = ring->Find(options_.id)->number;
  const auto is_gone = [self](const net::Ring& by, uint32_t partition) {
    return !net::IsConcerned(by.partitions[partition], self);
  };
  const Status status = process_->store->Purge([&](const Entry& entry) {
    return !is_gone(*ring, ring->PartitionOf(entry.word)) ||
           !is_gone(*newest, newest->PartitionOf(entry.word));
  });
  if (!Survived()) return;
  process_->purging = !status.ok();
  // The digests are not told what went.
  for (uint32_t i = 0; i < ring->partitions.size(); ++i) {
    if (is_gone(*ring, i)) process_->digests->Forget(ring->RangeOf(i));
  }
  FillDigestsLater();
  // A full disk may have room again.
  if (!status.ok()) {
    network_->After(options_.index, kPurgeAgain, [this, ring] { Purge(ring); });
  }
}

void SimNode::PurgeForgottenLater() {
  network_->After(options_.index, Within(options_.pace.checkpoint_max), [this] {
    const uint64_t horizon = process_->view->ring->horizon;
    (void)process_->store->Purge([&](Entry entry) {
      if (options_.flaws.forgets_blocks) entry.blocked = false;
      return !replication::IsForgotten(entry, horizon);
    });
    (void)Survived();
  });
}

// After a failure the next survey finds the ranges again.
Status SimNode::PurgeDead(const std::vector<WordRange>& ranges) {
  Status status = process_->store->PurgeRanges(ranges);
  if (!Survived()) return status;
  for (const WordRange& range : ranges) process_->digests->Forget(range);
  FillDigestsLater();
  return status;
}

}  // namespace trifecta::sim
