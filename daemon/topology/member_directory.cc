#include "daemon/topology/member_directory.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "net/ring/ring_proposal.h"

namespace trifecta::replication {
namespace {

// The maximum age, in intervals, of a view's round-trip times. They only order replicas.
constexpr Millis kViewIntervals = 10;
// How long a new member is presumed live, in intervals. A gossip table exchange takes one.
constexpr Millis kPresumedIntervals = 5;

}  // namespace

std::vector<const net::Member*> PeersIn(const net::Ring& ring, const NodeId& self) {
  std::vector<const net::Member*> peers;
  for (const net::Member& member : ring.members) {
    if (member.is_replica() && member.id != self) peers.push_back(&member);
  }
  return peers;
}

// Existing members are not presumed live again: one that has been silent since this node started
// would be assigned replicas and lose them again without end.
void MemberDirectory::OnRing(net::RingPtr ring, Millis now) {
  const net::RingPtr before = std::exchange(ring_, std::move(ring));
  for (const net::Member& member : ring_->members) {
    if (before && before->Find(member.number) != nullptr) continue;
    presumed_.insert(member.id);
    presumed_until_ = now + kPresumedIntervals * options_.interval;
    refresh_due_ = std::min(refresh_due_, presumed_until_);
  }
}

void MemberDirectory::Tick(Millis now) {
  if (now >= presumed_until_) presumed_.clear();
}

bool MemberDirectory::IsLive(const NodeId& node) const {
  if (node == options_.self) return true;
  const net::KnownNode* known = gossip_.Find(node);
  if (known == nullptr) return presumed_.contains(node);
  // A member that is too old still gossips, but cannot serve or vote.
  return net::IsLive(known->record.liveness) &&
         (!ring_ ||
          net::IsRecentEnough(known->record.protocol, options_.protocol, ring_->protocol));
}

bool MemberDirectory::IsPresumedLive(const NodeId& node) const {
  return gossip_.Find(node) == nullptr && IsLive(node);
}

bool MemberDirectory::IsAlive(const NodeId& node) const {
  const net::KnownNode* known = gossip_.Find(node);
  return node == options_.self ||
         (known != nullptr && known->record.liveness == net::Liveness::kAlive);
}

// The address that a node gossips is newer than the ring's.
Address MemberDirectory::AddressOf(const NodeId& node, const net::RingPtr& ring) const {
  if (node == options_.self) return options_.address;
  if (const auto former = former_.find(node); former != former_.end()) return former->second;
  if (const net::KnownNode* known = gossip_.Find(node)) return known->record.address;
  const net::Member* member = ring ? ring->Find(node) : nullptr;
  return member == nullptr ? "" : member->address;
}

// A node that has left still gets a view: it coordinates requests for `drain_wait`.
ViewPtr MemberDirectory::View(std::string given_up, std::string stranded) const {
  const net::Member* own = ring_ ? ring_->Find(options_.self) : nullptr;
  if (own == nullptr) return nullptr;
  auto view = std::make_shared<ClusterView>();
  view->ring = ring_;
  view->self = own->number;
  view->given_up = std::move(given_up);
  view->stranded = std::move(stranded);
  for (const net::Member& member : ring_->members) {
    if (member.state == net::MemberState::kLeft) continue;
    const net::KnownNode* known = gossip_.Find(member.id);
    view->nodes.push_back({member.number, member.id, AddressOf(member.id, ring_), member.zone,
                           IsLive(member.id), known == nullptr ? 0 : known->round_trip,
                           known != nullptr ? known->record.protocol : net::ProtocolVersion{0},
                           member.is_search_node()});
  }
  view->Finish();
  return view;
}

std::vector<NodeNumber> MemberDirectory::Down() const {
  std::vector<NodeNumber> down;
  for (const net::Member* peer : PeersIn(*ring_, options_.self)) {
    if (!IsLive(peer->id)) down.push_back(peer->number);
  }
  return down;
}

std::vector<NodeId> MemberDirectory::Unresponsive() const {
  std::vector<NodeId> all, suspects;
  for (const net::Member& peer : ring_->members) {
    if (peer.state == net::MemberState::kLeft || IsAlive(peer.id)) continue;
    if (peer.is_replica()) all.push_back(peer.id);
    if (IsLive(peer.id) && !IsPresumedLive(peer.id)) suspects.push_back(peer.id);
  }
  return suspects.empty() ? all : suspects;
}

bool MemberDirectory::HasMajority() const {
  const std::vector<NodeId> voters = net::VotersOf(*ring_);
  const auto alive = std::ranges::count_if(
      voters, [this](auto& voter) { return IsAlive(voter) && IsLive(voter); });
  return static_cast<size_t>(alive) >= net::Majority(voters.size());
}

bool MemberDirectory::TakeRefresh(Millis now) {
  if (now < refresh_due_) return false;
  refresh_due_ = now + kViewIntervals * options_.interval;
  if (now < presumed_until_) refresh_due_ = std::min(refresh_due_, presumed_until_);
  return true;
}

}  // namespace trifecta::replication
