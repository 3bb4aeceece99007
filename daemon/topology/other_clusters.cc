#include "daemon/topology/other_clusters.h"

#include <string_view>

#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Intervals from one question to the next where several nodes are members: it is answered for
// nothing as long as all is well.
constexpr Millis kRareQuestions = 10;
// More clusters of one name are not told of.
constexpr size_t kToldMax = 100;

}  // namespace

bool Outranks(Standing standing, const NodeId& cluster, Standing other, const NodeId& other_id) {
  return standing != other ? standing > other : cluster < other_id;
}

void OtherClusters::OnRing(const net::Ring& ring) {
  cluster_ = ring.cluster_id;
  epoch_ = ring.epoch;
  protocol_ = ring.protocol;
  members_.clear();
  former_.clear();
  for (const net::Member& member : ring.members) {
    (member.state == net::MemberState::kLeft ? former_ : members_).insert(member.id);
  }
  // This node has followed it, or its members have removed that one.
  if (successor_ && (successor_->cluster == cluster_ || !members_.contains(successor_->member))) {
    successor_.reset();
  }
  // The last of several may have what nobody else has. A ring keeps the ids of all that were in it.
  standing_ = ring.members.size() > 1  ? Standing::kSeveral
              : options_.seeds.empty() ? Standing::kAlone
                                       : Standing::kYields;
  if (standing_ != Standing::kYields) stronger_.reset();
  for (const auto& [member, hello] : std::exchange(early_hellos_, {})) OnHello(member, hello);
}

void OtherClusters::Tick(Millis now) {
  if (now < ask_due_) return;
  ask_due_ = now + options_.interval * (standing_ == Standing::kSeveral ? kRareQuestions : 1);
  for (const Address& seed : options_.SomeSeedPlaces(turn_++)) Ask(seed);
}

Status OtherClusters::OnPeer(const net::RingPtr& saved, const NodeId& from,
                             const TopologyMessage& hello) {
  const bool in_force = epoch_ != 0;
  // A snapshot of the bootstrap node would merge into its own cluster, which has a new ID since a
  // recovery, and resurrect deleted words. Only a reply says whether that cluster knows this node.
  if (saved && saved->members.size() == 1 && from != options_.self &&
      hello.cluster != saved->cluster_id && hello.epoch > saved->epoch &&
      standing() != Standing::kAlone) {
    const bool is_reply = hello.kind == TopologyKind::kHelloReply;
    if (!is_reply && in_force) {
      Ask(hello.address);
      return Status::Ok();
    }
    if (is_reply && !hello.stranger) {
      return {StatusCode::kExcluded,
              StrCat("the data directory is stale: it predates the joining of other nodes, and the "
                     "cluster has since been recovered and continues with a node at ",
                     hello.address, "; start this node with an empty data directory")};
    }
  }
  if (in_force) {
    OnHello(from, hello);
  } else if (saved && saved->Find(from) != nullptr) {
    // An eviction must apply from the first request on, or this node would accept writes that no
    // reader finds.
    early_hellos_[from] = hello;
  }
  return Status::Ok();
}

void OtherClusters::Ask(const Address& place) const {
  TopologyMessage hello = HelloOf(options_, TopologyKind::kHello, place);
  hello.cluster = cluster_;
  hello.standing = standing();
  hello.epoch = epoch_;
  hello.ring_protocol = protocol_;
  SendTopologyMessage(hello, NodeId(), place, outbox_);
}

void OtherClusters::OnHello(const NodeId& from, const TopologyMessage& hello) {
  if (hello.standing == Standing::kNone || hello.stops || hello.cluster == cluster_ ||
      hello.cluster_name != options_.constants.cluster_name) {
    return;
  }
  // A search node may have outlived its replicas.
  if (hello.group == kSearchNodeGroup && hello.standing != Standing::kSeveral) return;
  NoteSuccessor(from, hello);
  if (standing_ == Standing::kYields &&
      Outranks(hello.standing, hello.cluster, standing_, cluster_) &&
      VersionConflictWith(hello, options_).empty()) {  // else this node could not join that one
    stronger_ = {hello.cluster, hello.address};
  } else if (options_.is_search_node()
                 ? !IsGivenUp()
                 : standing_ != Standing::kYields && hello.standing != Standing::kYields) {
    TellOnce(from, hello);
  }
}

// Only a recovery takes a member into another cluster. Where the ring of that one is not later, the
// member has not heard yet that its cluster was recovered, and this node has.
void OtherClusters::NoteSuccessor(const NodeId& from, const TopologyMessage& hello) {
  if (members_.contains(from) && hello.epoch > epoch_) {
    successor_ = {hello.cluster, from, hello.address};
  }
}

std::string OtherClusters::GivenUp() const {
  if (!IsGivenUp()) return "";
  return StrCat(
      "evicted: this node was down during 'cluster recover', and the cluster continues without it "
      "as ",
      successor_->cluster.ToString(), ", with a node at ", successor_->address,
      ". This node rejects writes; send requests to that node. Save any words that only this node "
      "has, then start it with an empty data directory (trifecta-cluster(7), \"A lost majority\")");
}

void OtherClusters::Strand() {
  if (!std::exchange(is_stranded_, true)) outbox_->Log(LogLevel::kWarning, Stranded());
}

std::string OtherClusters::Stranded() const {
  if (!is_stranded()) return options_.stranded;
  return StrCat(
      "this node holds entries, so it does not join the other cluster named '",
      options_.constants.cluster_name, "' at ", stronger_->address,
      ", and rejects writes. To move its data, run 'trifecta --node ", options_.address,
      " backup FILE' and 'trifecta --node ", stronger_->address,
      " restore --merge FILE', then start it with an empty data directory. Keep FILE, because that "
      "cluster keeps its own version of what both have. To keep the node apart, remove its seeds");
}

// Neither gives way by itself.
void OtherClusters::TellOnce(const NodeId& from, const TopologyMessage& hello) {
  if (told_.size() >= kToldMax || !told_.insert(hello.cluster).second) return;
  std::string_view advice =
      "they do not merge automatically; to merge them, copy the words of one into the other "
      "(trifecta backup, trifecta restore --merge), then restart the nodes of the first with empty "
      "data directories";
  if (options_.is_search_node()) {
    advice = "to make this search node follow that cluster, start it with an empty data directory";
  } else if (successor_ && successor_->cluster == hello.cluster) {
    advice =
        "this node was evicted by 'cluster recover', so it rejects writes and /ready returns 503";
  } else if (former_.contains(from)) {
    advice =
        "that node was evicted or removed and has returned; save any words that only it has, then "
        "start it with an empty data directory";
  } else if (standing_ == Standing::kAlone) {
    advice =
        "to make this node join that cluster, back up its data, and restart it with `seeds` and an "
        "empty data directory";
  } else if (hello.standing == Standing::kAlone) {
    advice =
        "to make that node join this cluster, back up its data, and restart it with `seeds` and an "
        "empty data directory";
  }
  outbox_->Log(LogLevel::kWarning,
               StrCat("found another cluster named '", hello.cluster_name, "', ",
                      hello.cluster.ToString(), ", with a node at ", hello.address,
                      "; this one is ", cluster_.ToString(), ": ", advice));
}

}  // namespace trifecta::replication
