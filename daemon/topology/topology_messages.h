// What nodes say to each other about which cluster they belong to and how far a change of members
// has come; the bytes are described in docs/internals/wire-protocol.md, "Topology". One-way
// messages (net::ItemKind::kTopology): each may be lost, and is sent again by the node that waits
// for its effect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/topology/ring_shaper.h"
#include "daemon/topology/topology_options.h"
#include "net/node.h"
#include "net/outbox.h"
#include "net/protocol_version.h"
#include "net/ring/ring.h"
#include "storage/base/status.h"

namespace trifecta::replication {

// DO NOT CHANGE the numbers: they are on the wire. Only add.
enum class TopologyKind : uint8_t {
  kHello = 1,        // who are you, which cluster is yours, and what do you know of me?
  kHelloReply = 2,   // the answer
  kJoin = 3,         // from a node that wants to be a member to one that is
  kJoinReply = 4,    // the answer
  kProgress = 5,     // how far the sender has come with a change, to the member that drives it
  kGiveUp = 6,       // to the member that drives: give the change up
  kDrain = 7,        // somebody asked the sender to have the receiver take no more requests
  kLoad = 8,         // what the sender holds, to the member that drives
  kClock = 9,        // what do your clocks show?
  kClockReply = 10,  // the answer
  kSearchJoin = 11,  // as kJoin, from a search node
};

// The `group` in every hello of a search node. The hashes of real groups are odd.
inline constexpr uint64_t kSearchNodeGroup = 2;

// What a member tells a node that asks to join.
enum class JoinAnswer : uint8_t {
  kWait = 1,     // ask again
  kMember = 2,   // the ring of `epoch` has it as joining: fetch it
  kRefused = 3,  // never: `text` says why
};

// Which of two clusters of one name gives way (daemon/topology/other_clusters.h): never the one
// with the higher number.
enum class Standing : uint8_t {
  kNone = 0,     // the sender is not a member of a cluster
  kGivenUp = 1,  // one of several that were given up for lost; the others go on as another cluster
  kYields = 2,   // its only member, and was told of others
  kAlone = 3,    // its only member, and was told of no others
  kStuck = 4,    // one of several, too few of which answer to agree on anything
  kSeveral = 5,  // one of several, most of which answer, or the last that is left of them
};

struct TopologyMessage {
  TopologyKind kind = TopologyKind::kHello;
  net::NodeId cluster;  // zero: the sender does not belong to one yet

  std::string cluster_name;  // kHello, kHelloReply, kJoin: what the sender is configured for
  net::Address address;      // kHello, kHelloReply, kJoin: where the sender listens
  net::Address asked;        // kHello, kHelloReply: the address that the Hello went to
  // kHello, kHelloReply: ClusterSearch::Group of the sender, 0 where it searches no cluster.
  uint64_t group = 0;

  uint64_t process = 0;  // kHello, kHelloReply: TopologyOptions::process of the sender
  Standing standing = Standing::kNone;  // kHello, kHelloReply: of the sender in `cluster`
  // kHello, kHelloReply: what the sender can speak, the version of its program for people, and what
  // its cluster speaks; 0 where it has no ring.
  net::ProtocolVersion protocol = net::kProtocolVersion;
  std::string version;
  net::ProtocolVersion ring_protocol = 0;

  // kHelloReply. The sender's incarnation in the membership, 0 where it takes no part yet.
  uint64_t incarnation = 0;
  bool stops = false;  // kHelloReply: the sender has said goodbye to the others and ends soon
  // kHelloReply: where the sender knows the asker's id to be alive, if not at the asker's address,
  // and how long ago it last heard the id from there.
  net::Address elsewhere;
  net::Millis heard_ago = 0;
  // kHelloReply: how far the asker was on its disk when the sender last heard of it
  // (daemon/topology/peer_marks.h), and in which life of the asker that was; 0 where not known.
  uint64_t mark = 0;
  uint64_t life = 0;
  bool stranger = false;  // kHelloReply: the sender has a ring, and the asker was never in it

  net::Zone zone;  // kJoin
  // kSearchJoin, which also has the fields of kJoin: the sender's number before it was dropped.
  net::NodeNumber number = net::kNoNodeNumber;

  JoinAnswer answer = JoinAnswer::kWait;  // kJoinReply
  std::string text;                       // kJoinReply: a sentence

  // kHello, kHelloReply, kJoinReply, kLoad: of the ring that the sender has on disk, 0 where there
  // is none or the question is about the receiver alone. kProgress: no request under an older ring
  // than this one's is under way at the sender, which has it on disk.
  net::Epoch epoch = 0;

  net::Epoch session = 0;          // kProgress, kGiveUp: the change
  std::vector<uint32_t> streamed;  // kProgress: ascending; the sender has all that was there before

  std::vector<PartitionLoad> loads;  // kLoad: by ascending partition
  // kLoad: what the sender or another owner of its partitions had when the sender's wall clock said
  // this, milliseconds since 1970, both have. 0: not known.
  uint64_t equal_at = 0;

  uint64_t poll = 0;  // kClock, kClockReply: a number that the asker has chosen
  uint64_t wall_clock = 0, cluster_time = 0;  // kClockReply: milliseconds since 1970
  TimeTrust trust = TimeTrust::kOwnClock;     // kClockReply

  bool operator==(const TopologyMessage&) const = default;
};

inline constexpr size_t kTopologyTextBytesMax = 512;
// Middles in one message. The largest partitions come first; the others' are told later.
inline constexpr size_t kMiddlesMax = 64;
// The loads of all partitions, ten bytes each, and 64 middles at their longest.
inline constexpr size_t kTopologyBytesMax = 96 * 1024;

// A kHello or kHelloReply with all that a node says of itself whoever asks. `asked` is where the
// hello goes, or went.
TopologyMessage HelloOf(const TopologyOptions& options, TopologyKind kind, const Address& asked);

// The request to join `cluster` in this node's role.
TopologyMessage JoinRequestOf(const TopologyOptions& options, const NodeId& cluster);

// Why this node cannot be in the cluster of the node that has sent `hello`, and what to do: a
// sentence. "" where it can, or where that node has no ring.
std::string VersionConflictWith(const TopologyMessage& hello, const TopologyOptions& options);

std::string EncodeTopologyMessage(const TopologyMessage& message);
// Appends it to the outbox. `to` zero: whichever node listens at `address`; `address` empty: where
// the membership or the ring says that `to` listens.
void SendTopologyMessage(const TopologyMessage& message, const net::NodeId& to,
                         const net::Address& address, net::Outbox* outbox);
// kDataDamaged for bytes that are not a message; kInvalidArgument for a version or kind that this
// program does not know.
Result<TopologyMessage> DecodeTopologyMessage(std::string_view bytes);

}  // namespace trifecta::replication
