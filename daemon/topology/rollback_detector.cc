#include "daemon/topology/rollback_detector.h"

#include <algorithm>
#include <string>
#include <utility>

#include "daemon/topology/member_directory.h"
#include "storage/base/text.h"

namespace trifecta::replication {

Status RollbackDetector::Restore(std::string_view bytes, uint64_t log_frames) {
  TRIFECTA_RETURN_IF_ERROR(marks_.Decode(bytes));
  base_ = marks_.base;
  log_frames_ = log_frames;
  first_mark_ = announced_ = own_mark();
  known_mark_ = marks_.missed;
  if (known_mark_ != 0) parts_.ring_register->OnRolledBack();
  return Status::Ok();
}

void RollbackDetector::Announce(net::FailureDetector* gossip, Millis now) {
  // An old mirror is merely behind.
  if (parts_.options->is_search_node()) return;
  announced_ = std::max(announced_, own_mark());
  gossip->SetMarks(announced_, first_mark_, life_, now);
}

// Without a rollback, a mark from this run is at most the announced one, and a mark from an earlier
// run is at most the one that this run began with.
void RollbackDetector::OnHelloReply(const NodeId& from, const TopologyMessage& reply) {
  const net::RingPtr& ring = parts_.ring_register->ring();
  if (!ring || from == parts_.options->self || reply.cluster != ring->cluster_id) return;
  const bool from_earlier_run = reply.life != 0 && reply.life != life_;
  if (reply.mark <= (from_earlier_run ? first_mark_ : announced_)) return;
  if (reply.epoch > ring->epoch) {
    deferred_ = {std::max(deferred_.mark, reply.mark), std::max(deferred_.epoch, reply.epoch), from,
                 reply.address};
    return;
  }
  if (ring->Find(from) != nullptr) return OnRollback(reply.mark, reply.address);
  if (parts_.ring_register->is_changing() || std::exchange(reported_divergence_, true)) return;
  parts_.outbox->Log(
      LogLevel::kWarning,
      StrCat("the data directory is stale, and this node has diverged from its cluster: ",
             reply.address,
             " is a member of the cluster but not of this node's ring. Start this node with an "
             "empty data directory; the old one holds the writes that it has accepted since"));
}

void RollbackDetector::JudgeDeferred(bool awaits_ring) {
  const net::RingPtr& ring = parts_.ring_register->ring();
  if (deferred_.mark == 0 || ring->Find(deferred_.peer) == nullptr) return;
  if (ring->epoch < deferred_.epoch && awaits_ring) return;
  OnRollback(std::exchange(deferred_.mark, 0), deferred_.address);
}

void RollbackDetector::OnRollback(uint64_t known_mark, const Address& peer) {
  known_mark_ = std::max(known_mark_, known_mark);
  if (std::exchange(reported_rollback_, true)) return;
  parts_.outbox->Log(
      LogLevel::kWarning,
      StrCat("the data directory is stale: node ", peer,
             " has seen a higher high-water mark from this node. Fetching the missing writes from "
             "other replicas before serving words again"));
  parts_.ring_register->OnRolledBack();
  marks_.missed = known_mark_;
  Save(0);
  parts_.events->push_back(
      {.kind = TopologyEvent::Kind::kOlderCopy, .ring = parts_.ring_register->ring()});
}

// A single replica has nowhere to rebuild from, so its search nodes let it return to a snapshot.
void RollbackDetector::OnRing(const net::Ring& ring) {
  records_marks_ = !parts_.options->is_search_node() || ring.CountReplicas() > 1;
  changed_ |= records_marks_ ? marks_.Keep(ring) : marks_.Keep({});
}

bool RollbackDetector::OnGossip(const net::NodeRecord& member) {
  if (!records_marks_) return false;
  const PeerMarks::Heard heard = marks_.Note(member.id, member.vitals);
  changed_ |= heard == PeerMarks::Heard::kNews;
  return heard == PeerMarks::Heard::kOlderCopy && notified_.insert(member.id).second;
}

void RollbackDetector::Beat(const net::Ring& ring, const net::Membership& gossip) {
  notified_.clear();
  // A node that was down while a member stored a write is the one that could form a quorum with
  // that member's snapshot, so it must learn the mark second-hand.
  for (const net::Member* peer : PeersIn(ring, parts_.options->self)) {
    const net::KnownNode* known = gossip.Find(peer->id);
    if (known == nullptr || !records_marks_) continue;
    changed_ |= marks_.Note(peer->id, known->record.vitals) == PeerMarks::Heard::kNews;
  }
  // The store has recorded its lost ranges and the register its recovered promises. Raise the mark
  // above the known one, so that the next start detects only a new rollback.
  if (known_mark_ == 0 || raised_token_ != 0 || !parts_.ring_register->votes()) return;
  marks_.base = base_ + known_mark_ - std::min(known_mark_, announced_) + 1;
  marks_.missed = 0;
  Save(0);
  raised_token_ = token_;
}

void RollbackDetector::SetSuccessor(const std::optional<Successor>& successor, Millis now) {
  if (marks_.successor == successor) return;
  marks_.successor = successor;
  Save(now);
}

Millis RollbackDetector::save_due() const {
  return changed_ && saved_token_ == token_ ? save_due_ : net::FailureDetector::kNever;
}

void RollbackDetector::Save(Millis now) {
  save_due_ = std::max(save_due_, now + kSaveMarksIntervals * parts_.options->interval);
  changed_ = false;
  parts_.outbox->persists.push_back({std::string(PeerMarks::kFileName), marks_.Encode(), ++token_});
}

bool RollbackDetector::OnSaved(uint64_t token) {
  saved_token_ = std::max(saved_token_, token);
  if (raised_token_ == 0 || token < raised_token_) return false;
  base_ = marks_.base;
  known_mark_ = raised_token_ = 0;
  first_mark_ = own_mark();
  return true;
}

}  // namespace trifecta::replication
