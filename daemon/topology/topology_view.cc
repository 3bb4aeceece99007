// What a Topology tells of the cluster as its node knows it now.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "daemon/topology/stamper_choice.h"
#include "daemon/topology/topology.h"
#include "net/ring/preference.h"
#include "net/ring/ring_proposal.h"
#include "storage/base/text.h"

namespace trifecta::replication {

using net::Member;
using net::MemberState;

bool Topology::IsLive(const NodeId& node) const {
  if (node == options_.self) return true;
  const net::KnownNode* known = members().Find(node);
  return known == nullptr ? hoped_for_.contains(node) : net::IsLive(known->record.liveness);
}

bool Topology::wants_knocks() const {
  if (identity_ || (joining_ && !joining_->founding())) return true;
  const auto nodes = members().nodes();
  return std::any_of(nodes.begin(), nodes.end(), [](const net::KnownNode& node) {
    return node.record.liveness == net::Liveness::kSuspect;
  });
}

// Whether most of those that agree on rings are known to be alive.
bool Topology::HasMajority() const {
  const std::vector<NodeId> voters = net::VotersOf(*ring_);
  const auto alive = std::count_if(voters.begin(), voters.end(), [this](const NodeId& voter) {
    const net::KnownNode* known = members().Find(voter);
    return voter == options_.self ||
           (known != nullptr && known->record.liveness == net::Liveness::kAlive);
  });
  return static_cast<size_t>(alive) >= net::Majority(voters.size());
}

NodeNumber Topology::Stamper() const {
  const Member* own = ring_ ? ring_->Find(options_.self) : nullptr;
  if (own == nullptr) return net::kNoNodeNumber;
  std::vector<ClockReading> readings;
  for (const Member& member : ring_->members) {
    const net::KnownNode* known = members().Find(member.id);
    if (member.id == options_.self || member.state != MemberState::kActive || known == nullptr) {
      continue;
    }
    // A reading is right to within half of the round trip.
    const bool measured = known->measured_at != 0 && known->round_trip <= kClockOffsetMax;
    if (measured && net::IsLive(known->record.liveness)) {
      readings.push_back({member.number, known->clock_offset});
    }
  }
  return ChooseStamper(own->number, readings);
}

// A node that has left still takes requests for `drain_wait`: it asks the owners for everything,
// and has to know who they are, whatever moves meanwhile.
ViewPtr Topology::View() const {
  const Member* own = ring_ ? ring_->Find(options_.self) : nullptr;
  if (own == nullptr) return nullptr;
  auto view = std::make_shared<ClusterView>();
  view->ring = ring_;
  view->self = own->number;
  view->stamper = Stamper();
  view->given_up = others_.GivenUp();
  for (const Member& member : ring_->members) {
    if (member.state == MemberState::kLeft) continue;
    const net::KnownNode* known = members().Find(member.id);
    view->nodes.push_back({member.number, member.id, AddressOf(member.id), member.zone,
                           IsLive(member.id), known == nullptr ? 0 : known->round_trip});
  }
  view->Finish();
  return view;
}

// A node's own word about its address is newer than the ring's.
Address Topology::AddressOf(const NodeId& node) const {
  if (node == options_.self) return options_.address;
  if (const auto former = former_at_.find(node); former != former_at_.end()) return former->second;
  if (const net::KnownNode* known = members().Find(node)) return known->record.address;
  const net::RingPtr& ring = ring_ ? ring_ : register_.ring();
  if (const Member* member = ring ? ring->Find(node) : nullptr) return member->address;
  return joining_ ? joining_->AddressOf(node) : "";
}

NodeId Topology::cluster() const {
  if (register_.ring()) return register_.ring()->cluster_id;
  return joining_ ? joining_->cluster() : NodeId();
}

std::string Topology::Waiting() const {
  if (ready_) return "";
  if (!ring_ && identity_) return identity_->reason();
  if (!ring_) return joining_ ? joining_->Waiting() : "the node has not started yet";
  return StrCat("joining the cluster: ",
                moves_.session() != 0 ? moves_.Describe() : "this node is not a voting member yet");
}

}  // namespace trifecta::replication
