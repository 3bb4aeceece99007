#include "daemon/replication/read_leases.h"

#include <algorithm>
#include <cassert>

namespace trifecta::replication {

ReadGrants::ReadGrants(Clock* clock)
    : clock_(clock), records_{{LeaseHolder::kAny, {clock->BootMilliseconds() + kReadGrantTime}}} {}

bool ReadGrants::Grant(NodeNumber holder) {
  assert(holder != LeaseHolder::kAny);
  const MutexLock lock(&mutex_);
  const Millis now = clock_->BootMilliseconds();
  std::erase_if(records_, [now](const auto& one) {
    const Record& record = one.second;
    return now >= record.granted_until &&
           (record.pause == 0 || now >= record.refused_until + kLeasePauseMax);
  });
  Record& record = records_[holder];
  if (now < record.refused_until) return false;
  record.granted_until = now + kReadGrantTime;
  return true;
}

void ReadGrants::Refuse(NodeNumber holder) {
  const MutexLock lock(&mutex_);
  const Millis now = clock_->BootMilliseconds();
  Record& record = records_[holder];
  if (now < record.refused_until) return;  // many writes have waited for the same lease
  if (now >= record.refused_until + kLeasePauseMax) record.pause = 0;
  record.pause = std::clamp(2 * record.pause, kLeasePauseMin, kLeasePauseMax);
  record.refused_until = now + record.pause;
}

std::vector<LeaseHolder> ReadGrants::Holders() const {
  std::vector<LeaseHolder> holders;
  const MutexLock lock(&mutex_);
  const Millis now = clock_->BootMilliseconds();
  for (const auto& [node, record] : records_) {
    if (now < record.granted_until) holders.push_back({node, record.granted_until - now});
  }
  return holders;
}

void NamedLeases::Note(std::span<const LeaseHolder> holders, Millis now) {
  for (const LeaseHolder& holder : holders) ends_.push_back({holder.node, now + holder.left});
}

Millis NamedLeases::EndOf(NodeNumber node) const {
  Millis time = 0;
  for (const End& end : ends_) {
    if (end.node == node || end.node == LeaseHolder::kAny) time = std::max(time, end.time);
  }
  return time;
}

}  // namespace trifecta::replication
