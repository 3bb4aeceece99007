#include "daemon/protocol2/insert_fence.h"

#include <algorithm>
#include <utility>

namespace trifecta::replication {
namespace {

// Whether `self` decides inserts under `ring` for words that it did not decide under `before`.
bool TakesOverInserts(const net::Ring& before, const net::Ring& ring, net::NodeNumber self) {
  for (uint32_t i = 0; i < ring.partitions.size(); ++i) {
    if (ring.partitions[i].changed <= before.epoch || InserterOf(ring.partitions[i]) != self) {
      continue;
    }
    const auto is_new = [&](uint32_t part) { return InserterOf(before.partitions[part]) != self; };
    if (std::ranges::any_of(before.Within(ring.RangeOf(i)), is_new)) return true;
  }
  return false;
}

}  // namespace

net::NodeNumber InserterOf(const net::Partition& partition) {
  const net::NodeNumber first = partition.owners.front();
  const bool stays =
      partition.step <= net::MoveStep::kStreaming || partition.targets.front() == first;
  return stays ? first : net::kNoNodeNumber;
}

void InsertFence::OnRing(net::RingPtr ring, net::NodeNumber self, uint64_t wall_milliseconds,
                         net::Millis now) {
  constexpr uint64_t kClockSkewMax = 1'000;
  // A wall clock that is far ahead must not hold inserts back for as long.
  constexpr net::Millis kHoldTimeMax = 5'000;
  const MutexLock lock(&mutex_);
  if (ring_ == nullptr || (ring != ring_ && TakesOverInserts(*ring_, *ring, self))) {
    not_before_ = wall_milliseconds + kClockSkewMax;
    lifted_at_ = now + kHoldTimeMax;
  }
  ring_ = std::move(ring);
}

bool InsertFence::Admits(net::Epoch epoch, Version version, net::Millis now) const {
  const MutexLock lock(&mutex_);
  if (ring_ == nullptr || ring_->epoch < epoch) return false;
  return version.milliseconds() >= not_before_ || now >= lifted_at_;
}

}  // namespace trifecta::replication
