// Takes the ring change under way through its steps: says which document to propose next, once
// the last step is recorded by enough nodes and its work is done (net/ring/ring.h, MoveStep).
//
// Any member can drive; the one with a vote that is live and has the lowest number does. Two at a
// time, who do not know of each other, do no harm: the register lets one document through. All
// that it knows comes anew from what nodes say, so another one can take over at any step.
//
// Partitions that are at the same step go on together, so that a change takes some ten
// documents, not ten for each partition. Those that are held back, by owners that are down or by a
// long stream, do not hold the others back for longer than a patience. A quarter of it is given to
// owners and targets that are not needed for the step: without it requests would run into nodes
// that are about to learn of it.
//
// No change waits for a node that is gone for good. Where a target is gone, the other partitions
// finish first; then those that it holds up are planned anew, with others in its place. Where too
// many owners are gone, so that a step can never be recorded, a leave is given up after a while; a
// join waits for them, since a node whose join was given up has to start again with another id.
//
// Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "net/node.h"
#include "net/ring/preference.h"
#include "net/ring/ring.h"
#include "net/ring/ring_messages.h"

namespace trifecta::replication {

class RingChangeDriver {
 public:
  // `patience`: how long partitions that could go on wait for others of their step. `lease_time`:
  // how long a replica's read leases may last after it has learned of a move.
  explicit RingChangeDriver(net::Millis patience, net::Millis lease_time = 0)
      : patience_(patience), lease_time_(lease_time) {}

  // The document in force; what is known of other changes is forgotten.
  void OnRing(net::RingPtr ring);
  // The node has the document of `epoch` on disk, and no request under an older one runs there.
  void NoteRecorded(net::NodeNumber node, net::Epoch epoch);
  // The node has all that was there before of these partitions.
  void NoteStreamed(net::NodeNumber node, net::Epoch session, std::span<const uint32_t> partitions);
  // The members that are gone, as far as anyone can tell for good: nothing is expected of them.
  void SetGone(std::vector<net::NodeNumber> gone) { gone_ = std::move(gone); }
  // The change is to be given up, if it is the one of `session`.
  void GiveUp(net::Epoch session);

  // The document to propose after the one in force, if it is time for one. Call again about every
  // 100 ms, and when something was noted.
  std::optional<net::Ring> Next(net::Millis now);

  bool under_way() const { return ring_ && ring_->change; }
  // A sentence about the step that the change has come to, and what it waits for; empty when
  // none is under way.
  std::string Describe() const;

 private:
  struct Batch {
    std::vector<uint32_t> ready;
    bool all = true;     // of the step
    bool smooth = true;  // by every owner and target, more than it takes
  };

  bool IsGone(net::NodeNumber node) const { return net::Contains(gone_, node); }
  bool IsUndecided() const;
  bool Has(net::NodeNumber node, net::Epoch epoch) const;
  bool IsRecorded(const net::Partition& partition) const;
  bool IsRecordedByAll(const net::Partition& partition) const;
  bool IsStreamed(uint32_t index) const;
  bool HasFetched(uint32_t index, net::NodeNumber target) const;
  bool IsDone(uint32_t index) const;
  Batch ReadyAt(net::MoveStep step) const;
  std::optional<net::Ring> Advance(net::Millis now);
  bool WaitsForGone(uint32_t index) const;
  std::optional<net::Ring> GoOnWithout(net::Millis now);
  bool CanGoBack(uint32_t index) const;
  std::optional<net::Ring> StepTowardsGivingUp() const;
  std::optional<net::Ring> Finish() const;

  const net::Millis patience_, lease_time_;
  net::RingPtr ring_;
  net::Epoch session_ = 0;  // of the change under way; 0: none
  bool giving_up_ = false;
  bool saw_all_ = false;  // every document of session_ so far
  std::vector<net::NodeNumber> gone_;
  std::optional<net::Millis> held_up_since_;  // by owners that are gone
  std::set<uint32_t> read_new_;  // partitions that were at kWriteBothReadNew in one of them
  std::map<net::NodeNumber, net::Epoch> recorded_;
  std::map<net::NodeNumber, std::set<uint32_t>> streamed_;  // in session_
  // Since when some partitions at a step could go on; by step.
  std::map<net::MoveStep, net::Millis> waiting_since_;
  // The partitions that were last ready to leave the first step, and when their leases have ended.
  std::vector<uint32_t> planned_;
  net::Millis leases_end_ = 0;
};

}  // namespace trifecta::replication
