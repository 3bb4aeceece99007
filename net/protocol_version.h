// The version of what nodes say to each other, the ring document included: one number for all of
// it (docs/internals/wire-protocol.md, "Versions").
//
// A cluster speaks the version that its ring document names, which goes up once all members can
// speak a higher one, so nothing new is written while a member could not read it. A node opens a
// ring of any earlier version, so a stopped cluster of any release can be upgraded. Only nodes that
// run at the same time must have adjacent versions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta::net {

using ProtocolVersion = uint8_t;  // from 1 on

// That of this program. The first change after a release that nodes of that release could not read
// raises it.
inline constexpr ProtocolVersion kProtocolVersion = 8;
// That of the previous release. An older ring rises to it without waiting for dead members. Until
// then, reads follow the rules of this version, and writes are refused.
inline constexpr ProtocolVersion kProtocolFloor = 7;
// The last one whose nodes send their token in clear if they have no certificates.
inline constexpr ProtocolVersion kClearTextProtocol = 7;
// The first one with read leases.
inline constexpr ProtocolVersion kReadLeaseProtocol = 8;

// How many rows of each table a release knows, or a request needs. The tables only grow, so a row
// beyond those of the previous release waits for kProtocolVersion without a check of its own.
struct Vocabulary {
  size_t settings = 0;        // of kSettings
  size_t rule_lists = 0;      // of kRuleLists
  size_t item_members = 0;    // of kItemMembers
  size_t mutation_kinds = 0;  // of MutationKind

  constexpr bool Covers(const Vocabulary& other) const {
    return settings >= other.settings && rule_lists >= other.rule_lists &&
           item_members >= other.item_members && mutation_kinds >= other.mutation_kinds;
  }
};
inline constexpr Vocabulary kFloorVocabulary{
    .settings = 15, .rule_lists = 2, .item_members = 7, .mutation_kinds = 15};
// What a request needs that is new in this release, and has no row in those tables.
inline constexpr Vocabulary kNewInThisRelease{.settings = SIZE_MAX};

// Whether a node whose version is `node` can read a ring of version `ring` and serve under it.
constexpr bool Speaks(ProtocolVersion node, ProtocolVersion ring) { return ring <= node; }

// Whether `node` sends requests to `peer` under a ring of version `ring`. A peer that is too old
// was unreachable when the node started, or when the ring rose.
constexpr bool IsRecentEnough(ProtocolVersion peer, ProtocolVersion node, ProtocolVersion ring) {
  return Speaks(peer, ring) && peer + 1 >= node;
}

// Empty if `node` may run beside the live node `peer`, whose ring has version `ring`. Otherwise the
// version that keeps it out: the lowest permitted one if it is too old, or `peer` if it is too new.
std::optional<ProtocolVersion> ConflictingVersion(ProtocolVersion node, ProtocolVersion peer,
                                                  ProtocolVersion ring);

// Why version `cluster` keeps `node` out, and what to do: a sentence, in which both have these
// names.
std::string VersionConflict(std::string_view node_name, ProtocolVersion node,
                            std::string_view cluster_name, ProtocolVersion cluster);

}  // namespace trifecta::net
