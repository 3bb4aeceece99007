#include "daemon/topology/cluster_time.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "net/ring/preference.h"

namespace trifecta::replication {
namespace {

// Larger steps suspend expiry. The first holds where no majority can outvote a running clock. The
// second outlasts a stop over the holidays.
constexpr int64_t kLargeClockStep = 3'600'000 + kClusterTimeError;
constexpr int64_t kHugeClockStep = int64_t{10} * 86'400'000;
constexpr uint64_t kExpiryHold = 86'400'000;
// The last use that a data directory records is up to a few seconds late.
constexpr uint64_t kLastUseError = 10'000;

bool IsNarrow(const OffsetRange& range) {
  return range.most - range.least <= 2 * kClusterTimeError;
}

// Moves as little as possible, unless the offset was so wrong that it tells nothing.
int64_t MovedInto(const OffsetRange& range, int64_t offset) {
  const int64_t nearest = std::clamp(offset, range.least, range.most);
  return IsNarrow(range) && std::abs(nearest - offset) > kClusterTimeError ? range.middle()
                                                                           : nearest;
}

std::vector<int64_t> SortedWalls(std::span<const ClockVote> votes, int64_t OffsetRange::*bound) {
  std::vector<int64_t> offsets;
  offsets.reserve(votes.size());
  for (const ClockVote& vote : votes) offsets.push_back(vote.wall.*bound);
  std::ranges::sort(offsets);
  return offsets;
}

}  // namespace

OffsetRange ClusterTime::ReadMachine() const {
  const uint64_t from = machine_.BootMilliseconds();
  const uint64_t wall = machine_.WallMilliseconds();
  return OffsetRange::Of(wall, from, machine_.BootMilliseconds());
}

void ClusterTime::NoteReached(uint64_t time) {
  const MutexLock lock(&mutex_);
  recorded_ = static_cast<int64_t>(time - BootMilliseconds());
}

int64_t ClusterTime::Follow(std::span<const ClockVote> votes, size_t polled, net::NodeNumber self) {
  const MutexLock lock(&mutex_);
  // Where the wall clocks leave a choice, all nodes follow the same one of them.
  ClockVote guide{self, {}, {offset_, offset_}, trust_};
  const std::optional<int64_t> reached_before = reached_;
  for (const ClockVote& vote : votes) {
    if (vote.node != self) has_heard_peer_ = true;
    if (vote.trust == TimeTrust::kOwnClock || vote.trust < guide.trust) continue;
    if (vote.trust > guide.trust || vote.node < guide.node) guide = vote;
  }
  int64_t offset = MovedInto(guide.cluster, offset_);
  TimeTrust trust = guide.trust;
  bool agreed = false;
  if (const size_t majority = net::Majority(polled); votes.size() >= majority) {
    const std::vector<int64_t> least = SortedWalls(votes, &OffsetRange::least);
    const std::vector<int64_t> most = SortedWalls(votes, &OffsetRange::most);
    const size_t early = votes.size() - majority, late = majority - 1;
    const OffsetRange possible{least[early], most[late]};
    agreed = IsNarrow(possible);
    if (trust == TimeTrust::kOwnClock && !agreed) {
      // A time that is too early does less harm, because versions cannot go back.
      const bool is_past = BootMilliseconds() + most[early] + kLastUseError < last_use_;
      const size_t chosen = is_past ? late : early;
      offset = MovedInto({least[chosen], most[chosen]}, offset);
    }
    offset = MovedInto(possible, offset);
    trust = std::max(trust, agreed ? TimeTrust::kAgreed : TimeTrust::kDisputed);
    reached_ = possible.least;
  }
  if (trust == TimeTrust::kAgreed || reached_ > offset) reached_ = offset;
  UpdateHold(reached_before, polled, agreed);
  const int64_t before = offset_.exchange(offset);
  trust_ = trust;
  return offset - before;
}

void ClusterTime::UpdateHold(std::optional<int64_t> before, size_t polled, bool agreed) {
  if (!reached_) return;
  const uint64_t now = BootMilliseconds();
  if (hold_ && agreed && polled >= kClocksMin) hold_->step_max = kHugeClockStep;
  if (hold_ && (HoldLeft(now) == 0 || *reached_ - hold_->offset <= hold_->step_max)) hold_.reset();
  const int64_t step_max = before && polled < kClocksMin ? kLargeClockStep : kHugeClockStep;
  if (!before) before = recorded_;
  if (!before || *reached_ - *before <= step_max) return;
  hold_ = hold_ ? Hold{now, hold_->offset, hold_->step_max} : Hold{now, *before, step_max};
}

void ClusterTime::EndHold() {
  const MutexLock lock(&mutex_);
  hold_.reset();
}

uint64_t ClusterTime::HoldLeft(uint64_t now) const {
  return hold_ ? kExpiryHold - std::min(kExpiryHold, now - hold_->since) : 0;
}

uint64_t ClusterTime::hold_left() const {
  const MutexLock lock(&mutex_);
  return HoldLeft(machine_.BootMilliseconds());
}

uint64_t ClusterTime::ReachedMilliseconds() {
  const MutexLock lock(&mutex_);
  const uint64_t now = BootMilliseconds();
  if (hold_ && HoldLeft(now) != 0) return hold_->since + hold_->offset;
  return reached_ ? now + *reached_ : 0;
}

}  // namespace trifecta::replication
