// What a node's topology tells the program around it.
#pragma once

#include "net/node.h"
#include "net/ring/ring_messages.h"
#include "storage/base/status.h"

namespace trifecta::replication {

struct TopologyEvent {
  enum class Kind {
    // `ring` is in force: agreed on, and on disk here. The caller lets requests begin under it
    // (Topology::View), and calls Topology::RingInUse once no request that began under an older one
    // runs any more.
    kRing,
    // Topology::View differs in something else: who is live.
    kView,
    // This node has become an active member; comes once.
    kReady,
    // By `ring` there are partitions of which this node is neither an owner nor a target any more,
    // and no request that might ask for them runs here: the store can drop those that are not this
    // node's again by a later ring. Comes after a start, too.
    kPurge,
    // This node cannot go on: `status` says why and what to do. kExcluded where the cluster does
    // not take it.
    kFatal,
    // This node is not a member any more. `status` is ok where it handed over its words while it
    // ran; else it says that the node was removed while it was away, and what to do.
    kLeft,
    // This node is alone in its cluster and gives way to another one of its name, which has a node
    // at `address`. It holds no entries. The caller starts with an empty data folder, and joins
    // that cluster. Nothing more comes of this topology.
    // A search node gets it when it cannot stay the member that it was, and keeps nothing.
    kYield,
    // The result of Topology::Propose: `status`.
    kOutcome,
    // Another member was asked to have this node take no more requests.
    kDrain,
    // The data folder is an older copy of this node's: what it has stored and acknowledged since is
    // missing. The caller notes that on the disk before it returns, and serves no word before it
    // has merged what the other owners have. `ring` is the one that the folder has. Comes before
    // the first kRing, or later where nobody could tell until then.
    kOlderCopy,
  };
  Kind kind = Kind::kView;
  net::RingPtr ring{};
  Status status{};
  net::Address address{};
};

}  // namespace trifecta::replication
