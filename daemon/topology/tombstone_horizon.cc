#include "daemon/topology/tombstone_horizon.h"

#include <algorithm>
#include <utility>

#include "storage/base/entry.h"

namespace trifecta::replication {
namespace {

// Steps in a tombstone_grace.
constexpr uint64_t kSteps = 16;

}  // namespace

void TombstoneHorizon::Note(net::NodeNumber member, uint64_t equal_at) {
  equal_at_[member] = equal_at;
}

uint64_t TombstoneHorizon::Highest(const net::Ring& ring) const {
  uint64_t earliest = Version{net::kHorizonMax, 0}.milliseconds();
  for (const net::Member& member : ring.members) {
    if (!member.is_replica()) continue;
    const auto told = equal_at_.find(member.number);
    if (told == equal_at_.end()) return 0;
    earliest = std::min(earliest, told->second);
  }
  if (earliest <= ring.tombstone_grace_ms) return 0;
  return (earliest - ring.tombstone_grace_ms) << 16;  // as Version::time has it
}

std::optional<uint64_t> TombstoneHorizon::Next(const net::Ring& ring, net::Millis now) {
  const uint64_t highest = Highest(ring);
  if (found_ == 0 || highest == 0) {
    found_ = highest;
    found_at_ = now;
  }
  if (found_ == 0 || now < found_at_ + ring.tombstone_grace_ms / kSteps) return std::nullopt;
  const uint64_t next = std::min(std::exchange(found_, 0), highest);
  return next > ring.horizon ? std::optional(next) : std::nullopt;
}

}  // namespace trifecta::replication
