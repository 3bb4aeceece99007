// A replica's promises to refuse the updates of lower ballots.
//
// Only an upper bound of all promises is durable. After a restart it applies to every replica set,
// which is safe, and costs each leader one new ballot.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "daemon/replication/ballot.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// Thread-safe. `ring` is the epoch under which a request is served. Requests fail with kConflict if
// a promise forbids them, and with kStaleGeneration if one was served under a later ring.
class Promises {
 public:
  // Makes a time of the hybrid clock durable.
  using Persist = std::function<Status(uint64_t time)>;
  // Held from the admission of a write until it is visible in the store.
  using Ticket = std::shared_ptr<void>;

  // `persisted` is at least every time that an earlier process has persisted.
  Promises(uint64_t persisted, Persist persist);

  // At least 1, and at least every ballot that was promised or inherited.
  uint64_t highest() const { return highest_; }
  // Whether this process has served any request about ballots.
  bool in_use() const { return ring_ != 0; }

  // The set's latest promise; none after a restart.
  Result<Ballot> Probe(const QuorumSet& set, net::Epoch ring);
  // Promises each number at most once. It also refuses if a rival has got a ballot above `seen`,
  // which the candidate's probe found, so that simultaneous candidates do not depose each other.
  Status Promise(const QuorumSet& set, net::Epoch ring, const Ballot& ballot, uint64_t seen);
  // Both promise the ballot if they have missed its takeover. A read then waits for the tickets of
  // earlier leaders, so its thread must hold none.
  Status AdmitRead(const QuorumSet& set, net::Epoch ring, const Ballot& ballot);
  Result<Ticket> AdmitWrite(const QuorumSet& set, net::Epoch ring, const Ballot& ballot);

  // Takes over highest() of a node from which this one streams a partition.
  Status Inherit(uint64_t number);
  // The same for a node that may have lost promises of its own: it refuses all lower ballots.
  Status Recall(uint64_t number);

 private:
  struct Storing {
    const Ballot* promise;  // of its set
    uint64_t number;
    net::Epoch ring;
  };

  Status EnterRing(net::Epoch ring) TRIFECTA_REQUIRES(mutex_);
  Status Admit(Ballot* promise, net::Epoch ring, const Ballot& ballot) TRIFECTA_REQUIRES(mutex_);

  const Persist persist_;
  Mutex mutex_;
  Condition stored_;
  std::atomic<uint64_t> highest_;  // this and the next are written under mutex_
  std::atomic<net::Epoch> ring_ = 0;
  uint64_t least_ TRIFECTA_GUARDED_BY(mutex_);  // promised for every set
  std::map<QuorumSet, Ballot> promises_ TRIFECTA_GUARDED_BY(mutex_);
  std::list<Storing> storing_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
