#include "daemon/topology/topology_messages.h"

#include "daemon/topology/peer_marks.h"
#include "net/membership/gossip_message.h"
#include "net/wire_fields.h"
#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::replication {
namespace {

constexpr uint8_t kFormatVersion = 1;

void PutText(std::string* to, std::string_view text, size_t most) {
  PutBytes(to, text.substr(0, most));
}

// A field that is not what it must be makes ok() false for good.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : from_(bytes) {}

  bool ok() const { return ok_ && from_.ok(); }
  bool at_end() const { return from_.empty(); }

  uint8_t Byte(uint8_t least, uint8_t most) {
    const auto value = from_.Fixed<uint8_t>();
    return Check(value >= least && value <= most) ? value : least;
  }
  net::NodeId Id() { return net::ReadNodeId(&from_); }
  uint64_t Fixed64() { return from_.Fixed<uint64_t>(); }
  uint64_t Number(uint64_t most) {
    const uint64_t value = from_.Varint();
    return Check(value <= most) ? value : 0;
  }
  std::string Text(size_t most) {
    const std::string_view text = from_.LengthPrefixed();
    return Check(text.size() <= most && ValidatePrefix(text).ok()) ? std::string(text) : "";
  }
  std::vector<uint32_t> Partitions() {
    std::vector<uint32_t> partitions;
    for (uint64_t left = Number(net::kPartitionsMax); left > 0 && ok(); --left) {
      const auto partition = static_cast<uint32_t>(Number(net::kPartitionsMax - 1));
      Check(partitions.empty() || partitions.back() < partition);
      partitions.push_back(partition);
    }
    return partitions;
  }
  std::vector<PartitionLoad> Loads() {
    std::vector<PartitionLoad> loads;
    for (uint64_t left = Number(net::kPartitionsMax); left > 0 && ok(); --left) {
      PartitionLoad load;
      load.partition = static_cast<uint32_t>(Number(net::kPartitionsMax - 1));
      load.bytes = Number(UINT64_MAX);
      load.middle = from_.LengthPrefixed().substr(0, net::kKeyBorderBytesMax + 1);
      Check(net::IsValidBorder(load.middle));
      load.full = Byte(0, 1) == 1;
      Check(loads.empty() || loads.back().partition < load.partition);
      loads.push_back(std::move(load));
    }
    return loads;
  }

 private:
  bool Check(bool right) {
    ok_ = ok_ && right;
    return ok_;
  }

  Decoder from_;
  bool ok_ = true;
};

}  // namespace

TopologyMessage HelloOf(const TopologyOptions& options, TopologyKind kind, const Address& asked) {
  TopologyMessage hello;
  hello.kind = kind;
  hello.cluster_name = options.constants.cluster_name;
  hello.address = options.address;
  hello.asked = asked;
  hello.process = options.process;
  hello.protocol = options.protocol;
  hello.version = options.version;
  if (options.is_search_node()) hello.group = kSearchNodeGroup;
  return hello;
}

TopologyMessage JoinRequestOf(const TopologyOptions& options, const NodeId& cluster) {
  TopologyMessage join;
  join.kind = options.is_search_node() ? TopologyKind::kSearchJoin : TopologyKind::kJoin;
  join.cluster = cluster;
  join.cluster_name = options.constants.cluster_name;
  join.address = options.address;
  join.zone = options.zone;
  return join;
}

std::string VersionConflictWith(const TopologyMessage& hello, const TopologyOptions& options) {
  if (hello.ring_protocol == 0) return "";
  const auto conflict =
      net::ConflictingVersion(options.protocol, hello.protocol, hello.ring_protocol);
  if (!conflict) return "";
  return net::VersionConflict(
      StrCat("this node (Trifecta ", options.version, ")"), options.protocol,
      StrCat("the cluster of ", hello.address, " (Trifecta ", hello.version, ")"), *conflict);
}

std::string EncodeTopologyMessage(const TopologyMessage& message) {
  std::string bytes;
  PutFixed(&bytes, kFormatVersion);
  PutFixed(&bytes, static_cast<uint8_t>(message.kind));
  bytes.append(message.cluster.bytes());
  switch (message.kind) {
    case TopologyKind::kHello:
    case TopologyKind::kHelloReply:
      PutText(&bytes, message.cluster_name, net::kClusterNameBytesMax);
      PutText(&bytes, message.address, net::kAddressBytesMax);
      PutText(&bytes, message.asked, net::kAddressBytesMax);
      PutFixed(&bytes, message.group);
      PutFixed(&bytes, message.process);
      PutFixed(&bytes, static_cast<uint8_t>(message.standing));
      PutVarint(&bytes, message.epoch);
      PutFixed(&bytes, message.protocol);
      PutText(&bytes, message.version, net::kVersionTextBytesMax);
      PutFixed(&bytes, message.ring_protocol);
      if (message.kind == TopologyKind::kHello) break;
      PutVarint(&bytes, message.incarnation);
      PutFixed(&bytes, static_cast<uint8_t>(message.stops));
      PutText(&bytes, message.elsewhere, net::kAddressBytesMax);
      PutVarint(&bytes, message.heard_ago);
      PutVarint(&bytes, message.mark);
      PutFixed(&bytes, static_cast<uint8_t>(message.stranger));
      PutVarint(&bytes, message.life);
      break;
    case TopologyKind::kJoin:
    case TopologyKind::kSearchJoin:
      PutText(&bytes, message.cluster_name, net::kClusterNameBytesMax);
      PutText(&bytes, message.address, net::kAddressBytesMax);
      PutText(&bytes, message.zone, net::kZoneBytesMax);
      if (message.kind == TopologyKind::kSearchJoin) PutVarint(&bytes, message.number);
      break;
    case TopologyKind::kJoinReply:
      PutFixed(&bytes, static_cast<uint8_t>(message.answer));
      PutVarint(&bytes, message.epoch);
      PutText(&bytes, message.text, kTopologyTextBytesMax);
      break;
    case TopologyKind::kProgress:
      PutVarint(&bytes, message.epoch);
      PutVarint(&bytes, message.session);
      PutVarint(&bytes, message.streamed.size());
      for (const uint32_t partition : message.streamed) PutVarint(&bytes, partition);
      break;
    case TopologyKind::kGiveUp:
      PutVarint(&bytes, message.session);
      break;
    case TopologyKind::kDrain:
      break;
    case TopologyKind::kClock:
    case TopologyKind::kClockReply:
      PutFixed(&bytes, message.poll);
      if (message.kind == TopologyKind::kClock) break;
      PutVarint(&bytes, message.wall_clock);
      PutVarint(&bytes, message.cluster_time);
      PutFixed(&bytes, static_cast<uint8_t>(message.trust));
      break;
    case TopologyKind::kLoad:
      PutVarint(&bytes, message.epoch);
      PutVarint(&bytes, message.equal_at);
      PutVarint(&bytes, message.loads.size());
      for (const PartitionLoad& load : message.loads) {
        PutVarint(&bytes, load.partition);
        PutVarint(&bytes, load.bytes);
        PutText(&bytes, load.middle, net::kKeyBorderBytesMax);
        PutFixed(&bytes, static_cast<uint8_t>(load.full));
      }
      break;
  }
  return bytes;
}

void SendTopologyMessage(const TopologyMessage& message, const net::NodeId& to,
                         const net::Address& address, net::Outbox* outbox) {
  outbox->messages.push_back(
      {net::ItemKind::kTopology, to, address, EncodeTopologyMessage(message)});
}

Result<TopologyMessage> DecodeTopologyMessage(std::string_view bytes) {
  const auto unknown = [](const char* what, unsigned number) {
    return Status(StatusCode::kInvalidArgument, StrCat("unsupported topology message ", what, " ",
                                                       number, "; upgrade this node"));
  };
  const auto damaged = [] {
    return Status(StatusCode::kDataDamaged, "malformed topology message");
  };
  if (bytes.size() > kTopologyBytesMax || bytes.size() < 2) return damaged();
  const auto version = static_cast<uint8_t>(bytes[0]);
  const auto kind = static_cast<uint8_t>(bytes[1]);
  if (version != kFormatVersion) return unknown("format", version);
  if (kind == 0) return damaged();
  if (kind > static_cast<uint8_t>(TopologyKind::kSearchJoin)) return unknown("kind", kind);

  Reader from(bytes.substr(2));
  TopologyMessage message;
  message.kind = static_cast<TopologyKind>(kind);
  message.cluster = from.Id();
  switch (message.kind) {
    case TopologyKind::kHello:
    case TopologyKind::kHelloReply:
      message.cluster_name = from.Text(net::kClusterNameBytesMax);
      message.address = from.Text(net::kAddressBytesMax);
      message.asked = from.Text(net::kAddressBytesMax);
      message.group = from.Fixed64();
      message.process = from.Fixed64();
      message.standing =
          static_cast<Standing>(from.Byte(0, static_cast<uint8_t>(Standing::kSeveral)));
      message.epoch = from.Number(net::kEpochMax);
      message.protocol = from.Byte(1, UINT8_MAX);
      message.version = from.Text(net::kVersionTextBytesMax);
      message.ring_protocol = from.Byte(0, UINT8_MAX);
      if (message.kind == TopologyKind::kHello) break;
      message.incarnation = from.Number(net::kIncarnationMax);
      message.stops = from.Byte(0, 1) == 1;
      message.elsewhere = from.Text(net::kAddressBytesMax);
      message.heard_ago = from.Number(net::kGoneMax);
      message.mark = from.Number(PeerMarks::kMarkMax);
      message.stranger = from.Byte(0, 1) == 1;
      message.life = from.Number(PeerMarks::kLifeMax);
      break;
    case TopologyKind::kJoin:
    case TopologyKind::kSearchJoin:
      message.cluster_name = from.Text(net::kClusterNameBytesMax);
      message.address = from.Text(net::kAddressBytesMax);
      message.zone = from.Text(net::kZoneBytesMax);
      if (message.kind == TopologyKind::kJoin) break;
      message.number = static_cast<net::NodeNumber>(from.Number(UINT16_MAX));
      break;
    case TopologyKind::kJoinReply:
      message.answer = static_cast<JoinAnswer>(from.Byte(1, 3));
      message.epoch = from.Number(net::kEpochMax);
      message.text = from.Text(kTopologyTextBytesMax);
      break;
    case TopologyKind::kProgress:
      message.epoch = from.Number(net::kEpochMax);
      message.session = from.Number(net::kEpochMax);
      message.streamed = from.Partitions();
      break;
    case TopologyKind::kGiveUp:
      message.session = from.Number(net::kEpochMax);
      break;
    case TopologyKind::kDrain:
      break;
    case TopologyKind::kClock:
    case TopologyKind::kClockReply:
      message.poll = from.Fixed64();
      if (message.kind == TopologyKind::kClock) break;
      message.wall_clock = from.Number(net::kClockMax);
      message.cluster_time = from.Number(net::kClockMax);
      message.trust =
          static_cast<TimeTrust>(from.Byte(0, static_cast<uint8_t>(TimeTrust::kAgreed)));
      break;
    case TopologyKind::kLoad:
      message.epoch = from.Number(net::kEpochMax);
      message.equal_at = from.Number(Version{net::kHorizonMax, 0}.milliseconds());
      message.loads = from.Loads();
      break;
  }
  // Nodes that cannot speak to each other have to learn that from a hello: so later versions only
  // append to one.
  const bool may_go_on =
      message.kind == TopologyKind::kHello || message.kind == TopologyKind::kHelloReply;
  if (!from.ok() || (!from.at_end() && !may_go_on)) return damaged();
  return message;
}

}  // namespace trifecta::replication
