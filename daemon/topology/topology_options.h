// What a node is configured for, as far as its cluster goes.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "daemon/topology/cluster_time.h"
#include "daemon/topology/ring_shaper.h"
#include "net/membership/detector_options.h"
#include "net/node.h"
#include "net/protocol_version.h"
#include "net/ring/ring_change.h"

namespace trifecta::replication {

using net::Address;
using net::Millis;
using net::NodeId;

// One of the addresses of a seed's name.
struct SeedAddress {
  Address place;  // how messages address it; opaque to the topology
  bool ipv6 = false;

  bool operator==(const SeedAddress&) const = default;
};

struct TopologyOptions {
  NodeId self;
  // A random number, never 0, that tells this process from another one with the same id.
  uint64_t process = 0;
  Address address;  // where peers reach this node
  net::Zone zone;
  net::Role role = net::Role::kReplica;
  std::string version;  // of the program
  net::ProtocolVersion protocol = net::kProtocolVersion;
  std::vector<Address> seeds;
  // For each seed that is a DNS name, its addresses by the latest lookup; empty before the first
  // one and after a failure. Each address counts as a seed. The only member that changes while a
  // node runs (Topology::OnResolved).
  std::map<Address, std::vector<SeedAddress>> resolved;
  // Asked before this node gives way to another cluster. Null: it holds none.
  std::function<bool()> holds_entries;
  // Not empty: why the node rejects writes from the start. See OtherClusters::Stranded.
  std::string stranded;
  // For a cluster that is founded here; its id is not taken from here but made at random. For a
  // cluster that is joined only the name counts.
  net::RingConstants constants;
  net::DetectorOptions detector;
  ShapeOptions shape;
  // From one question to a seed to the next. All other times of the topology follow from it.
  Millis interval = 1'000;
  // A search node that has been down for this long is dropped from the ring.
  Millis search_node_patience = net::kHourMs;
  ClusterTime* time = nullptr;  // is kept up to date; may be null

  bool is_search_node() const { return role == net::Role::kSearch; }
  // The seeds but for this node's own address. One of them may be this node under another name:
  // asking there tells.
  std::vector<Address> OtherSeeds() const;
  // The same with each resolved name replaced by its addresses.
  std::vector<Address> SeedPlaces() const;
  // SeedPlaces with at most a few addresses per name, different ones for each `turn`: enough for a
  // node that knows its cluster, even if one name covers a thousand nodes.
  std::vector<Address> SomeSeedPlaces(size_t turn) const;
};

}  // namespace trifecta::replication
