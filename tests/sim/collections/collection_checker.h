// Judges the history of named collections, and what their stores hold in the end.
//
// Generations: a request that begins after a drop or publish was acknowledged uses that generation
// or a later one, a drop or publish supersedes every write acknowledged before it, and a collection
// exists once a write or publish has been acknowledged.
//
// Within a generation each word is a regular register: a read returns the state of a write that no
// acknowledged write had replaced when the read began. Values are unique, so each names its write.
// A write with an unknown outcome may take effect at any later time, but once its client has an
// error or has left, it undoes no write that begins afterwards.
//
// The writes, updates and lookups of each key also have one order (tests/sim/key_order.h).
// A member that a patch has set stays until another patch sets it.
//
// A page of items is held against a scan of all IDs: each result matches, in order and after the
// cursor, and no item is omitted that matches and ranks within the page, unless a concurrent write
// changes its rank. So consecutive pages join up.
#pragma once

#include <string>
#include <vector>

#include "tests/sim/checker.h"
#include "tests/sim/collections/collection_history.h"
#include "tests/sim/sim_cluster.h"

namespace trifecta::sim {

// `strict`: clocks agreed and no replica lost data. Then an increment that creates a word must also
// lose to every concurrent write, and an insert that failed must not overwrite the winner.
std::vector<Violation> CheckCollections(const CollectionHistory& history, bool strict);

// Describes an entry of a dead generation that a running node still stores; empty if there is none.
std::string FindDeadEntry(SimCluster* cluster);

}  // namespace trifecta::sim
