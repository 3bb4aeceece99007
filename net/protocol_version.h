// The version of what nodes say to each other, the ring document included: one number for all of
// it (docs/internals/wire-protocol.md, "Versions").
//
// A cluster speaks the version that its ring document names, which goes up once all members can
// speak a higher one, so nothing new is written while a member could not read it. A node opens a
// ring of any earlier version, so a stopped cluster of any release can be upgraded. Only nodes that
// run at the same time must have adjacent versions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta::net {

using ProtocolVersion = uint8_t;  // from 1 on

// That of this program. The first change after a release that nodes of that release could not read
// raises it.
inline constexpr ProtocolVersion kProtocolVersion = 7;
// That of the previous release. An older ring rises to it without waiting for dead members. Until
// then, requests follow the rules of this version, and no update or change of the catalog runs.
inline constexpr ProtocolVersion kProtocolFloor = 6;

// The versions up to the floor describe stored data, backups and older CLIs.

// The first version with named collections, values, blocks, conditional inserts and base files of
// format 4.
inline constexpr ProtocolVersion kCollectionsProtocol = 2;
// The first version with ranking by relevance, settings that change in place, and synonyms.
inline constexpr ProtocolVersion kRelevanceProtocol = 3;
// Updates under ballots, their stamps, and partial updates.
inline constexpr ProtocolVersion kUpdateProtocol = 3;
// The first version whose rings may have search nodes.
inline constexpr ProtocolVersion kSearchRoleProtocol = 4;
// The first version with the setting `fields`, details, and items of up to 64 tags and 16 KiB.
inline constexpr ProtocolVersion kRecordsProtocol = 4;
// The first version with entries that expire.
inline constexpr ProtocolVersion kExpiryProtocol = 4;
// The first version with the setting `language`, and with signs as synonyms.
inline constexpr ProtocolVersion kLanguageProtocol = 4;
// The first version with pins and query logs.
inline constexpr ProtocolVersion kCurationProtocol = 4;
// The first version whose `fields` may have the members that release 0.4.0 refuses.
inline constexpr ProtocolVersion kMappingProtocol = 5;
// The first version with conditional changes of settings, the provenance of items, and generations
// that can be abandoned.
inline constexpr ProtocolVersion kPolicyProtocol = 6;
// The first version whose details have names and up to 8 KiB, and match as an item's names do.
inline constexpr ProtocolVersion kDetailsProtocol = 6;
// The first version with the numbers of items, ranges, sorting, statistics and totals of any size.
inline constexpr ProtocolVersion kNumbersProtocol = 6;

// The first version with the setting `max_loss` and with masks, and whose nodes report that they
// are catching up.
inline constexpr ProtocolVersion kReloadProtocol = 7;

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
