// The version of what nodes say to each other, the ring document included: one number for all of
// it (docs/internals/wire-protocol.md, "Versions").
//
// A node speaks its own version and the one before. A cluster speaks the version that its ring
// document names, which goes up once all members can speak a higher one. So nodes are upgraded one
// after the other while the cluster serves, and nothing new is written while a member could not
// read it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace trifecta::net {

using ProtocolVersion = uint8_t;  // from 1 on

// That of this program. The first change after a release that nodes of that release could not read
// raises it.
inline constexpr ProtocolVersion kProtocolVersion = 2;
// The first version with named collections, values, blocks, conditional inserts and base files of
// format 4.
inline constexpr ProtocolVersion kCollectionsProtocol = 2;

// Whether a node whose version is `node` can be in a cluster that speaks `cluster`.
constexpr bool Speaks(ProtocolVersion node, ProtocolVersion cluster) {
  return cluster == node || cluster + 1 == node;
}

// Why such a node cannot be in such a cluster, and what to do: a sentence, in which both have these
// names.
std::string VersionConflict(std::string_view node_name, ProtocolVersion node,
                            std::string_view cluster_name, ProtocolVersion cluster);

}  // namespace trifecta::net
