#include "daemon/replication/promises.h"

#include <algorithm>
#include <utility>

namespace trifecta::replication {
namespace {

Status Outvoted() { return {StatusCode::kConflict, "the replica has promised a later ballot"}; }

}  // namespace

Promises::Promises(uint64_t persisted, Persist persist)
    : persist_(std::move(persist)),
      highest_(std::clamp(persisted >> 16, kBallotLag + 1, kBallotMax) - kBallotLag),
      least_(highest_) {}

Status Promises::Inherit(uint64_t number) {
  if (number <= highest_) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(persist_((number + kBallotLag) << 16));
  const MutexLock lock(&mutex_);
  highest_ = std::max(highest(), number);
  return Status::Ok();
}

Status Promises::Recall(uint64_t number) {
  TRIFECTA_RETURN_IF_ERROR(Inherit(number));
  const MutexLock lock(&mutex_);
  least_ = std::max(least_, number);
  return Status::Ok();
}

// Requests under the previous ring may still be running, for a set that has lost the partition.
Status Promises::EnterRing(net::Epoch ring) {
  if (ring < ring_) return {StatusCode::kStaleGeneration, "the ring changed during the request"};
  ring_ = ring;
  return Status::Ok();
}

Status Promises::Admit(Ballot* promise, net::Epoch ring, const Ballot& ballot) {
  TRIFECTA_RETURN_IF_ERROR(EnterRing(ring));
  if (ballot.number < std::max(least_, promise->number)) return Outvoted();
  *promise = ballot;
  return Status::Ok();
}

Result<Ballot> Promises::Probe(const QuorumSet& set, net::Epoch ring) {
  const MutexLock lock(&mutex_);
  TRIFECTA_RETURN_IF_ERROR(EnterRing(ring));
  return promises_[set];
}

Status Promises::Promise(const QuorumSet& set, net::Epoch ring, const Ballot& ballot,
                         uint64_t seen) {
  TRIFECTA_RETURN_IF_ERROR(Inherit(ballot.number));
  const MutexLock lock(&mutex_);
  Ballot& promise = promises_[set];
  const bool has_rival = promise.number > seen && promise.leader != ballot.leader;
  if (has_rival || ballot.number <= std::max(least_, promise.number)) return Outvoted();
  return Admit(&promise, ring, ballot);
}

Status Promises::AdmitRead(const QuorumSet& set, net::Epoch ring, const Ballot& ballot) {
  TRIFECTA_RETURN_IF_ERROR(Inherit(ballot.number));
  const MutexLock lock(&mutex_);
  Ballot* const promise = &promises_[set];
  TRIFECTA_RETURN_IF_ERROR(Admit(promise, ring, ballot));
  const auto is_earlier = [&](const Storing& write) {
    return write.ring < ring || (write.promise == promise && write.number < ballot.number);
  };
  while (std::ranges::any_of(storing_, is_earlier)) stored_.Wait(&mutex_);
  return Status::Ok();
}

Result<Promises::Ticket> Promises::AdmitWrite(const QuorumSet& set, net::Epoch ring,
                                              const Ballot& ballot) {
  TRIFECTA_RETURN_IF_ERROR(Inherit(ballot.number));
  std::list<Storing>::iterator write;
  {
    const MutexLock lock(&mutex_);
    Ballot* const promise = &promises_[set];
    TRIFECTA_RETURN_IF_ERROR(Admit(promise, ring, ballot));
    write = storing_.insert(storing_.end(), {promise, ballot.number, ring});
  }
  return Ticket(this, [write](Promises* promises) {
    const MutexLock lock(&promises->mutex_);
    promises->storing_.erase(write);
    promises->stored_.NotifyAll();
  });
}

}  // namespace trifecta::replication
