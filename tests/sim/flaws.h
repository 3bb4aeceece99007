// What nodes can be made to do wrongly on purpose: each of these is a mistake that the protocol is
// there to prevent, and that the checker must find. They are in the simulation only; the product
// has no such switch.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "daemon/replication/stamper.h"
#include "net/ring/ring_messages.h"
#include "storage/base/clock.h"
#include "storage/store.h"

namespace trifecta::sim {

struct Flaws {
  bool forgetful_disk = false;   // writes are acknowledged before they are synced
  bool no_repair = false;        // no read repair, hints or anti-entropy
  bool no_fence = false;         // a replica serves requests of any epoch
  bool last_by_arrival = false;  // the entry that comes last takes the place of what is there
  bool one_source = false;       // a partition is streamed from one of its old owners
  bool trusts_copies = false;    // an older copy of the disk counts as having everything
  bool no_ceiling = false;     // a clock begins with the machine's time, whatever was given before
  bool own_clocks = false;     // a node dates its writes by its machine's clock
  bool hasty_errors = false;   // a write fails without waiting for the time to pass its version
  bool late_forwards = false;  // a leader applies forwarded updates however late they arrive
  bool ignores_departures = false;  // a node carries on with a write whose client has left
  bool ignores_overtaking = false;  // a leader applies a forwarded update behind its repeat
  bool hasty_grants = false;        // a grantor takes a read lease for ended at once
  bool forgets_grants = false;      // a grantor names no holder after a restart

  // Of named collections, values, blocks and conditional inserts.
  bool no_lease_wait = false;      // a drop or publish is acknowledged while leases are running
  bool early_purge = false;        // a dead generation is purged while leases are running
  bool no_sweep = false;           // dead generations are never purged
  bool no_creation = false;        // a first write does not store the catalog record
  bool short_names = false;        // leads have only the first four characters of a name
  bool increment_adds = false;     // an increment adds its word again, without the value
  bool whole_writes = false;       // a write of a word removes the parts that it does not name
  bool no_ballots = false;         // an update is a read followed by a plain write
  bool forgets_blocks = false;     // blocks are garbage-collected like other tombstones
  bool unordered_inserts = false;  // an insert is a lookup followed by an add
  bool blind_retry = false;        // an insert whose outcome is unknown is retried as an add
  bool trusts_own_store = false;   // a replica that coordinates a search asks no other
  bool trusts_searchers = false;   // a node searches for another one without catching up
  bool stretches_bound = false;    // a node allows ten times its staleness bound
  bool ignores_publish = false;    // a bounded read may be older than its generation
};

// A write request with versions that replace whatever the store holds; others as they are.
std::string WithLaterVersions(const storage::Store& store, const std::string& request);

// The request with the fences that `ring` has, and that ring with `self` among the owners of every
// partition: so no replica refuses a request for its epoch.
std::string WithFencesOf(const net::Ring& ring, const std::string& request);
net::RingPtr OwningAll(const net::Ring& ring, net::NodeNumber self);

// What a replica says that has stored what a write request brings; nothing for other requests.
std::optional<std::string> PretendToStore(const std::string& request);

// Stamps by the machine's clock alone: it forgets at a restart what it gave.
std::unique_ptr<replication::Stamper> ForgetfulStamper(Clock* clock,
                                                       std::function<net::NodeNumber()> number);

}  // namespace trifecta::sim
