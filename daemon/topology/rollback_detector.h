// Detects that this node's data directory was restored from a snapshot. Gossips the node's durable
// high-water mark, compares it with what peers remember, and records the peers' marks so that they
// can do the same. daemon/topology/peer_marks.h defines marks and the file that holds them.
//
// Pure; one caller at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "daemon/topology/peer_marks.h"
#include "daemon/topology/topology_event.h"
#include "daemon/topology/topology_messages.h"
#include "net/membership/failure_detector.h"
#include "net/ring/ring_register.h"

namespace trifecta::replication {

class RollbackDetector {
 public:
  // All of it outlives the detector.
  struct Parts {
    const TopologyOptions* options = nullptr;
    net::RingRegister* ring_register = nullptr;  // stops voting after a rollback
    net::Outbox* outbox = nullptr;
    std::vector<TopologyEvent>* events = nullptr;  // gets kOlderCopy
  };
  // `seed` identifies this run of the process.
  RollbackDetector(const Parts& parts, uint64_t seed)
      : parts_(parts), life_(1 + seed % PeerMarks::kLifeMax) {}

  // Loads the file `marks`. Call first, after restoring the register.
  Status Restore(std::string_view bytes, uint64_t log_frames);
  const PeerMarks& marks() const { return marks_; }

  void SetLogFrames(uint64_t frames) { log_frames_ = frames; }
  uint64_t own_mark() const { return base_ + log_frames_ + parts_.ring_register->epoch(); }
  // Publishes own_mark(). Peers would remember it in place of the mark that they knew, so call it
  // only after they have had the chance to report that one.
  void Announce(net::FailureDetector* gossip, Millis now);

  // Compares the mark that a peer remembers for this node. If the peer has a newer ring, the
  // verdict is deferred, because only that ring says who the replicas are.
  void OnHelloReply(const NodeId& from, const TopologyMessage& reply);
  // Gives a deferred verdict once that ring has arrived or is no longer awaited.
  void JudgeDeferred(bool awaits_ring);
  // Records the mark in a member's own gossip message. Returns true, at most once per Beat, if the
  // member was rolled back and must be told.
  bool OnGossip(const net::NodeRecord& member);
  // Forgets former members.
  void OnRing(const net::Ring& ring);
  // Records marks that were relayed by others, and completes the recovery from a rollback.
  void Beat(const net::Ring& ring, const net::Membership& gossip);

  // Stores the eviction record, which shares the file, at once if it has changed.
  void SetSuccessor(const std::optional<Successor>& successor, Millis now);
  bool changed() const { return changed_; }
  // When to Save. The first change after a quiet period is due at once.
  Millis save_due() const;
  void Save(Millis now);
  // Returns true if the save has raised own_mark().
  bool OnSaved(uint64_t token);

 private:
  struct Deferred {
    uint64_t mark = 0;  // 0: no verdict is deferred
    net::Epoch epoch = 0;
    NodeId peer;
    Address address;
  };

  void OnRollback(uint64_t known_mark, const Address& peer);

  const Parts parts_;
  const uint64_t life_;
  PeerMarks marks_;
  bool records_marks_ = true;

  uint64_t log_frames_ = 0;
  uint64_t base_ = 0;        // marks_.base as it is on disk
  uint64_t first_mark_ = 0;  // at startup, or after it was raised
  uint64_t announced_ = 0;   // the highest mark announced in this run

  Deferred deferred_;
  uint64_t known_mark_ = 0;    // if not 0: a higher mark that peers knew
  uint64_t raised_token_ = 0;  // if not 0: the save that raises the base above it
  bool reported_rollback_ = false;
  bool reported_divergence_ = false;
  std::set<NodeId> notified_;  // of their rollback, since the last Beat

  bool changed_ = false;  // since the last Save
  uint64_t token_ = 0;    // of the last Save
  uint64_t saved_token_ = 0;
  Millis save_due_ = 0;
};

}  // namespace trifecta::replication
