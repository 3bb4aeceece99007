// Checks of a node's configuration against its data directory, its ring and its peers.
#pragma once

#include "daemon/topology/topology_messages.h"

namespace trifecta::replication {

// Whether the node may start from a directory with `ring` (null: none) and with or without peers'
// marks and words. Fails with kInvalidArgument, or as HasLeft.
Status CheckDataDirectory(const TopologyOptions& options, const net::RingPtr& ring, bool has_marks,
                          bool has_words);
// kInvalidArgument unless a directory of the role `stored` suits the configured one.
Status CheckRole(net::Role stored, net::Role configured);
// kExcluded, with the message for a node that has left its cluster.
Status HasLeft(const TopologyOptions& options);
// How to save the contents of a data directory that no node will open again.
std::string SalvageAdvice();

// Logs each configured value that the ring overrides.
void WarnOfOverrides(const TopologyOptions& options, const net::Ring& ring, net::Outbox* outbox);
// Logs a peer that advertises this node's address, or cannot speak the protocol of `ring`, which
// may be null.
void WarnOfPeer(const TopologyOptions& options, const net::RingPtr& ring, const NodeId& peer,
                const TopologyMessage& hello, net::Outbox* outbox);

}  // namespace trifecta::replication
