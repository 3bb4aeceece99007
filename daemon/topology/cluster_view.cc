#include "daemon/topology/cluster_view.h"

#include <algorithm>
#include <tuple>

#include "net/ring/ring_proposal.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

size_t Needed(size_t copies, Consistency consistency, size_t quorum) {
  if (consistency == Consistency::kOne) return std::min<size_t>(1, copies);
  return consistency == Consistency::kAll ? copies : quorum;
}

bool BelongsTo(const net::Partition& partition, NodeNumber node) {
  return partition.step == net::MoveStep::kNone && partition.owners.size() == 1 &&
         partition.owners.front() == node;
}

}  // namespace

const NodeView* ClusterView::Find(NodeNumber number) const {
  const auto at = std::lower_bound(
      nodes.begin(), nodes.end(), number,
      [](const NodeView& node, NodeNumber wanted) { return node.number < wanted; });
  return at != nodes.end() && at->number == number ? &*at : nullptr;
}

bool ClusterView::IsLive(NodeNumber number) const {
  const NodeView* node = Find(number);
  return node != nullptr && node->live;
}

bool ClusterView::IsSearchNode() const {
  const net::Member* own = ring->Find(self);
  return own != nullptr && own->is_search_node();
}

std::string ClusterView::NameOf(NodeNumber number) const {
  const NodeView* node = Find(number);
  return node == nullptr ? StrCat(number) : node->address;
}

Status ClusterView::NoReadQuorum(uint32_t index, size_t needed, std::string_view why) const {
  std::string text =
      StrCat("no read quorum: too few replicas of partition ", index, " can be read");
  // Next to a mirror, "1 of 1" would read as if the one copy were there.
  if (!IsSearchNode())
    text +=
        StrCat(" (", needed, " of ", net::OwnersFor(partition(index)).read.size(), " required)");
  if (!why.empty()) text += StrCat(" (", why, ")");
  return {StatusCode::kUnavailable, text + CutOffAdvice()};
}

std::string ClusterView::CutOffAdvice() const {
  if (!IsSearchNode()) return "";
  std::vector<std::string> down;
  for (const NodeView& node : nodes) {
    if (!node.live && !node.is_search_node) down.push_back(node.address);
  }
  return StrCat("; check that this search node can reach ",
                down.empty() ? "the replicas" : StrJoin(down, ", "),
                ", or use another node; a search with consistency=one needs only a complete "
                "mirror, but may be stale");
}

Status ClusterView::CheckCarries(const net::Vocabulary& needed) const {
  const bool is_new = !of_floor.Covers(needed);
  if (ring->protocol >= (is_new ? net::kProtocolVersion : net::kProtocolFloor)) return Status::Ok();
  std::vector<std::string> behind;
  for (const NodeView& node : nodes) {
    if (node.number == self ||
        (node.live ? node.protocol > net::kProtocolFloor : node.is_search_node))
      continue;
    behind.push_back(node.live ? node.address : StrCat(node.address, " (down)"));
  }
  const bool switches = behind.empty() || (!is_new && IsAboutToReachFloor());
  const std::string remedy = switches
                                 ? "the cluster is about to switch; retry"
                                 : StrCat("upgrade and start these nodes: ", StrJoin(behind, ", "));
  return Status(StatusCode::kUnavailable,
                StrCat(is_new ? "the features that came with " TRIFECTA_VERSION : "writes",
                       " are unavailable while the cluster uses the protocol of an older release; ",
                       remedy))
      .WithNothingDone();
}

bool ClusterView::IsAboutToReachFloor() const {
  const auto may_raise = [this](const NodeView& node) {
    return node.live && !node.is_search_node &&
           (node.number == self || node.protocol > net::kProtocolFloor);
  };
  if (ring->protocol >= net::kProtocolFloor || std::ranges::none_of(nodes, may_raise)) return false;
  const auto votes = std::ranges::count_if(ring->members, [this](const net::Member& member) {
    return net::Votes(member) && IsLive(member.number);
  });
  return static_cast<size_t>(votes) >= net::Majority(net::VotersOf(*ring).size());
}

size_t ClusterView::ReadsNeeded(size_t copies, Consistency consistency) const {
  return Needed(copies, consistency, net::QuorumsOf(*ring, copies).reads);
}

size_t ClusterView::WritesNeeded(size_t copies, Consistency consistency) const {
  return Needed(copies, consistency, net::QuorumsOf(*ring, copies).writes);
}

bool ClusterView::Fetches(const net::Partition& partition) const {
  return net::Fetches(partition, self, net::QuorumsOf(*ring, partition.owners.size()),
                      net::QuorumsOf(*ring, partition.targets.size()));
}

std::vector<NodeNumber> ClusterView::NearestFirst(std::span<const NodeNumber> owners) const {
  const NodeView* own = Find(self);
  const auto distance = [&](NodeNumber number) {
    const NodeView* node = Find(number);
    const bool live = node != nullptr && node->live;
    const bool near = live && own != nullptr && node->zone == own->zone;
    return std::tuple(!live, number != self, !near, live ? node->round_trip : 0);
  };
  std::vector<NodeNumber> sorted(owners.begin(), owners.end());
  std::stable_sort(sorted.begin(), sorted.end(),
                   [&](NodeNumber a, NodeNumber b) { return distance(a) < distance(b); });
  return sorted;
}

void ClusterView::Finish() {
  sole = std::all_of(ring->partitions.begin(), ring->partitions.end(),
                     [this](const net::Partition& one) { return BelongsTo(one, self); });
}

}  // namespace trifecta::replication
