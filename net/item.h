// What nodes send each other comes in items. The kind says which part of the receiver an item is
// for, the class which connections carry it.
#pragma once

#include <cstddef>
#include <cstdint>

namespace trifecta::net {

// Numbers up to kOneWayKindMax are one-way; items above are answered. A request may hold a kind
// that is not named here: the receiver refuses that item alone. On the wire: DO NOT CHANGE, only
// add.
enum class ItemKind : uint8_t {
  kMembership = 1,  // net/membership/failure_detector.h
  kRing = 2,        // agreement on the ring document: net/ring/ring_register.h
  kTopology = 3,    // finding a cluster, joining it, how far a change of members has come
  kReplica = 16,    // daemon/replication/messages.h
};
inline constexpr uint8_t kOneWayKindMax = 15;
constexpr bool IsAnswered(ItemKind kind) { return static_cast<uint8_t>(kind) > kOneWayKindMax; }

// Each class has connections of its own (net/peer/peer_channel.h), so that none waits for another.
enum class ItemClass : uint8_t {
  kProtocol,    // membership, ring: small, must not wait; served by workers of its own
  kRead,        // small answers that a client waits for
  kWrite,       // answered after a sync
  kBackground,  // streams, repair, hints: must delay neither of the above
  kUpdate,      // answered after reads and writes by the receiver, which must not queue behind it
  kSearch,      // may be answered only after a catch-up round by the receiver
  kRound,       // catch-up rounds, which overlap if the peer is far away
};
inline constexpr size_t kItemClasses = 7;

}  // namespace trifecta::net
