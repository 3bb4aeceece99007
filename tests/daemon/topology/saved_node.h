// The options and ring register of node 1 of three, restarted with its ring on disk.
#pragma once

#include "daemon/topology/topology_messages.h"
#include "net/ring/ring_register.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {

struct SavedNode {
  SavedNode() {
    options.self = net::SampleId(1);
    options.address = net::SampleMember(1).address;
    net::RingState state;
    state.committed = ring;
    REQUIRE(ring_register.Restore(net::EncodeRingState(state)).ok());
  }
  // A hello reply from a node with the same ring.
  TopologyMessage Reply() const {
    TopologyMessage reply;
    reply.kind = TopologyKind::kHelloReply;
    reply.cluster = ring->cluster_id;
    reply.epoch = ring->epoch;
    return reply;
  }

  const net::RingPtr ring = std::make_shared<const net::Ring>(net::SampleRing(3));
  TopologyOptions options;
  net::Outbox outbox;
  net::RingRegister ring_register{net::SampleId(1), ring->cluster_name, 1, &outbox};
};

}  // namespace trifecta::replication
