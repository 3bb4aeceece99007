#include "daemon/topology/decommission_witness.h"

#include <algorithm>

#include "net/ring/preference.h"

namespace trifecta::replication {
namespace {

// A process that was paused for this long may have missed a whole decommission. When it resumes, it
// reads every step from the backlog of its sockets.
constexpr Millis kLongPause = 2'000;
constexpr Millis kBacklogTime = 1'000;

bool IsHandedOver(const net::Ring& ring, const net::Member& own) {
  return ring.change && ring.change->kind == net::RingChangeKind::kLeave &&
         ring.change->node == own.id &&
         std::ranges::none_of(ring.partitions, [&own](const net::Partition& partition) {
           return net::Contains(partition.owners, own.number) &&
                  partition.step < net::MoveStep::kWriteBothReadNew;
         });
}

}  // namespace

void DecommissionWitness::Tick(Millis now) {
  if (now_ && now > *now_ + options_.interval + kLongPause) backlog_until_ = now + kBacklogTime;
  now_ = now;
}

void DecommissionWitness::OnRing(const net::Ring& ring) {
  const net::Member& own = *ring.Find(options_.self);
  if (ring.cluster_id != witnessed_in_) witnessed_in_ = {};   // a recovery changes the ID
  if (own.is_search_node()) witnessed_in_ = ring.cluster_id;  // it has nothing to hand over
  if (!own.is_replica()) return;
  if (!IsHandedOver(ring, own)) {
    witnessed_in_ = {};
  } else if (now_ >= backlog_until_) {
    witnessed_in_ = ring.cluster_id;
  }
}

}  // namespace trifecta::replication
