#include "tests/sim/sim_cluster.h"

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/replication/range_reader.h"
#include "net/ring/preference.h"
#include "net/ring/ring_change.h"
#include "storage/base/check.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/search_options.h"

namespace trifecta::sim {

using replication::ClusterView;
using replication::Digest;
using replication::ViewPtr;

namespace {

// How often nodes hear who is up, where they do not find out.
constexpr Millis kViewPeriod = 300;
// From one question to the next where something is asked for until it is done.
constexpr Millis kAskAgain = 500;
// After how long a node is started again that has died of its disk.
constexpr Millis kRestartMin = 100, kRestartMax = 3'000;
// Seeds of each node: the first ones.
constexpr size_t kSeeds = 3;

net::Address AddressOf(NodeIndex index) { return StrCat("10.0.0.", index + 1, ":8000"); }

bool No(std::string* why, std::string text) {
  if (why != nullptr) *why = std::move(text);
  return false;
}

}  // namespace

SimCluster::SimCluster(uint64_t seed, ClusterOptions options)
    : options_(std::move(options)),
      network_(seed),
      calls_(&network_, [this](NodeIndex at, NodeIndex from, std::string request, Millis patience,
                               SimCalls::Reply reply) {
        nodes_[at]->Serve(from, std::move(request), patience, std::move(reply));
      }) {
  for (size_t i = 0; i < options_.nodes + options_.later + options_.mirrors.size(); ++i) AddNode();
  world_ = AddOutsider("world");
  if (options_.topology) return;
  // For nodes that run without a membership protocol.
  net::Ring ring;
  for (const auto& one : nodes_) {
    const net::NewMember member{one->options().id, one->options().address, one->options().zone};
    ring = ring.members.empty() ? net::SplitAt(*FoundRing(Constants(), member), options_.splits)
                                : net::RunOperation(*BeginJoin(ring, member));
  }
  ring_ = std::make_shared<const net::Ring>(std::move(ring));
}

net::RingConstants SimCluster::Constants() {
  net::RingConstants constants;
  constants.cluster_name = "sim";
  constants.cluster_id = RandomId(random());
  constants.partitions = options_.partitions;
  constants.replication_factor = options_.replication_factor;
  constants.k_factor = options_.k_factor;
  constants.tombstone_grace_ms = options_.tombstone_grace;
  return constants;
}

void SimCluster::AddNode() {
  SimNode::Options node;
  node.index = nodes_.size();
  node.id = RandomId(random());
  node.address = AddressOf(node.index);
  node.zone = StrCat("zone-", node.index % options_.zones);
  node.pace = options_.pace;
  node.flaws = options_.flaws;
  node.topology = options_.topology;
  for (NodeIndex seed = 0; seed < std::min(kSeeds, options_.nodes); ++seed) {
    node.seeds.push_back(AddressOf(seed));
  }
  node.constants = Constants();
  if (const size_t replicas = options_.nodes + options_.later; node.index >= replicas)
    node.mirror = {options_.mirrors[node.index - replicas]};
  node.max_staleness = options_.max_staleness;
  node.journal_bytes = options_.journal_bytes;
  node.page_bytes = options_.page_bytes;
  node.detector = options_.detector;
  network_.AddNode(node.address, [this, index = node.index](const SimMessage& message) {
    nodes_[index]->Receive(message);
  });
  network_.Crash(node.index);
  SimNode::Listener listener;
  listener.fault = [this](SimNode* died, const Status& status) { OnFault(died, status); };
  listener.ring = [this](SimNode* at, const net::RingPtr& ring) { OnRing(at, ring); };
  listener.left = [this](SimNode* gone) { members_.erase(gone->options().index); };
  listener.id_of = [this](NodeIndex index) { return nodes_[index]->options().id; };
  nodes_.push_back(std::make_unique<SimNode>(&network_, &calls_, node, listener));
}

NodeIndex SimCluster::AddOutsider(const std::string& name) {
  return network_.AddNode(name, [](const SimMessage&) {});
}

void SimCluster::After(Millis delay, SimNetwork::Task task) {
  network_.After(world_, delay, std::move(task));
}

void SimCluster::StartAll() {
  for (NodeIndex index = 0; index < options_.nodes; ++index) StartFirst(index);
  if (!options_.topology) RefreshViews();
}

void SimCluster::StartFirst(NodeIndex index) {
  members_.insert(index);
  ++started_;
  Start(index);
}

void SimCluster::Start(NodeIndex index) {
  if (node(index).running() || !members_.contains(index)) return;
  node(index).Start();
  if (!options_.topology && node(index).running()) node(index).TakeView(ViewOf(index));
}

void SimCluster::TakeOut(NodeIndex index) {
  if (node(index).is_search_node()) return;
  // Whoever is still to join knows the seeds alone: one of them has to stay a member.
  const bool all_joined =
      started_ >= size() && std::all_of(members_.begin(), members_.end(),
                                        [this](NodeIndex member) { return node(member).ready(); });
  const size_t seeds = std::min(kSeeds, options_.nodes);
  bool other_seed_stays = false;
  for (NodeIndex seed = 0; seed < seeds && ring_ != nullptr; ++seed) {
    const net::Member* const member = ring_->Find(node(seed).options().id);
    other_seed_stays |= seed != index && member != nullptr && net::Votes(*member);
  }
  if (index < seeds && !other_seed_stays && !all_joined) return;
  for (const NodeIndex asked : members_) {
    if (!node(asked).ready()) continue;
    if (node(asked).member()->BeginLeave(node(index).options().id).ok()) return;
  }
}

bool SimCluster::HasCopiesElsewhere(NodeIndex index) {
  const replication::ViewPtr& view = node(index).view();
  return view != nullptr && view->nodes.size() > 1 &&
         replication::HasOtherOwners(*view->ring, view->self);
}

// A node that starts from a copy of a time when it had the only copy of something ends, as it
// should.
bool SimCluster::TakeCopy(NodeIndex index) {
  if (!options_.topology || !node(index).ready() || !node(index).is_whole()) return false;
  if (node(index).is_search_node() || !HasCopiesElsewhere(index)) return false;
  copies_[index] = {node(index).disk().TakeCopy(), node(index).member()->DiskMark()};
  return true;
}

// Two nodes that lack something at once could be a quorum; and who was away cannot tell.
bool SimCluster::PutBackCopy(NodeIndex index) {
  const auto copy = copies_.find(index);
  if (copy == copies_.end() || !members_.contains(index) || !HasAllVoters()) return false;
  // What it was given since, nobody else may have.
  if (!replication::HasOtherOwners(*ring_, ring_->Find(node(index).options().id)->number)) {
    return false;
  }
  for (const NodeIndex other : members_) {
    if (other == index || node(other).is_search_node()) continue;
    if (!HasEverything(other)) return false;
    const replication::Topology& topology = node(other).member()->topology();
    if (topology.marks().Of(node(index).options().id) <= copy->second.mark) return false;
  }
  node(index).Kill();
  const Status status = node(index).disk().PutBack(copy->second.files);
  if (!status.ok()) Report(Rule::kDoesNotStart, status.ToString() + "\n");
  copies_.erase(copy);
  put_back_ = index;
  Start(index);
  return true;
}

bool SimCluster::HasEverything(NodeIndex index) {
  return node(index).ready() && node(index).is_whole() && node(index).member()->topology().votes();
}

// No member is dead for good, and none is joining.
bool SimCluster::HasAllVoters() const {
  std::set<NodeIndex> voters;
  for (const net::Member& member : ring_ ? ring_->members : std::vector<net::Member>()) {
    if (net::Votes(member)) voters.insert(*network_.Listener(member.address));
  }
  std::set<NodeIndex> replicas = members_;
  std::erase_if(replicas, [this](NodeIndex index) { return nodes_[index]->is_search_node(); });
  return voters == replicas;
}

void SimCluster::LoseForGood(NodeIndex index, Millis until) {
  if (now() > until) return;
  // Every member runs or will again, and none is joining. One may be leaving.
  const bool whole = HasAllVoters() && (!ring_->change || net::TakesOut(ring_->change->kind)) &&
                     (!put_back_ || *put_back_ == index || HasEverything(*put_back_));
  if (!whole) return After(kAskAgain, [this, index, until] { LoseForGood(index, until); });
  members_.erase(index);
  if (node(index).running()) node(index).Kill();
  TakeOutAtLast(index);
}

void SimCluster::TakeOutAtLast(NodeIndex index) {
  if (ring_->Find(node(index).options().id)->state == net::MemberState::kLeft) return;
  if (!ring_->change) TakeOut(index);
  After(kAskAgain, [this, index] { TakeOutAtLast(index); });
}

bool SimCluster::AllRun() {
  return std::all_of(members_.begin(), members_.end(),
                     [this](NodeIndex index) { return node(index).running(); });
}

// A disk that lost power, or filled up, is nobody's fault, nor is a node that stayed away for so
// long in the middle of its join that this was given up; a disk that cannot be read again is, and
// so is any other node that gives up.
void SimCluster::OnFault(SimNode* died, const Status& status) {
  const NodeIndex index = died->options().index;
  if (status.message().find("has permanently left the cluster") != std::string::npos) {
    members_.erase(index);
    return;
  }
  if (status.code() != StatusCode::kIoError && status.code() != StatusCode::kDiskFull) {
    Report(Rule::kDoesNotStart,
           StrCat("node ", index, " at ", now(), " ms: ", status.ToString(), "\n"));
    return;
  }
  After(kRestartMin + random()->Below(kRestartMax - kRestartMin), [this, index] { Start(index); });
}

void SimCluster::OnRing(SimNode* at, const net::RingPtr& ring) {
  const NodeIndex index = at->options().index;
  const auto [first, is_new] = rings_.try_emplace(ring->epoch, index, ring);
  if (!is_new && *first->second.second != *ring) {
    Report(Rule::kRingsDiffer, StrCat("epoch ", ring->epoch, ": node ", index,
                                      " has another ring than node ", first->second.first, "\n"));
  }
  if (ring_ != nullptr && ring_->epoch >= ring->epoch) return;
  if (ring_ != nullptr && ring->partitions.size() < ring_->partitions.size()) ++merges_;
  ring_ = ring;
}

// Views without a membership protocol -------------------------------------------------------------

ViewPtr SimCluster::ViewOf(NodeIndex index) {
  auto view = std::make_shared<ClusterView>();
  view->ring = ring_;
  view->self = ring_->Find(node(index).options().id)->number;
  for (const net::Member& member : ring_->members) {
    const NodeIndex other = *network_.Listener(member.address);
    const bool up = network_.running(other) && !network_.is_cut(other, index);
    view->nodes.push_back(
        {member.number, member.id, member.address, member.zone, other == index || up, 1});
  }
  view->Finish();
  return view;
}

void SimCluster::RefreshViews() {
  for (NodeIndex index = 0; index < size(); ++index) {
    if (node(index).running() && !network_.paused(index)) node(index).TakeView(ViewOf(index));
  }
  After(kViewPeriod, [this] { RefreshViews(); });
}

// The end -----------------------------------------------------------------------------------------

bool SimCluster::Converged(std::string* why) {
  if (!AllRun()) return No(why, "a node does not run");
  if (!AllAgree(why)) return false;
  for (uint32_t partition = 0; partition < ring_->partitions.size(); ++partition) {
    if (!OwnersAreEqual(partition, why)) return false;
  }
  return true;
}

bool SimCluster::AllAgree(std::string* why) {
  if (ring_ == nullptr) return No(why, "there is no ring");
  if (ring_->change) return No(why, "a change of the ring is under way");
  for (const NodeIndex index : members_) {
    if (!node(index).is_whole()) return No(why, StrCat("node ", index, " lacks what was damaged"));
    if (!node(index).ready()) {
      const SimMember* const member = node(index).running() ? node(index).member() : nullptr;
      return No(why, StrCat("node ", index, " is not ready: ",
                            member == nullptr ? "" : member->topology().Waiting()));
    }
    if (node(index).view() == nullptr || node(index).view()->ring->epoch != ring_->epoch) {
      return No(why, StrCat("node ", index, " has an older ring"));
    }
    if (node(index).catch_up().mirror_stats().behind > 0)
      return No(why, StrCat("node ", index, " is behind"));
    for (const replication::NodeView& other : node(index).view()->nodes) {
      if (!other.live) return No(why, StrCat("node ", index, " takes another one for dead"));
    }
  }
  return true;
}

bool SimCluster::OwnersAreEqual(uint32_t partition, std::string* why) {
  std::vector<std::pair<NodeIndex, Digest>> digests;
  std::vector<NodeIndex> holders;
  for (const net::NodeNumber owner : ring_->partitions[partition].owners)
    holders.push_back(*network_.Listener(ring_->Find(owner)->address));
  for (const NodeIndex index : members_) {
    if (node(index).is_search_node() &&
        node(index).catch_up().StandingOf(ring_->partitions[partition].begin).is_held)
      holders.push_back(index);
  }
  for (const NodeIndex index : holders) {
    // It died for good, and is not taken out yet.
    if (!node(index).running()) return No(why, StrCat("an owner, node ", index, ", does not run"));
    if (!node(index).digests().ready()) {
      return No(why, StrCat("node ", index, " has not made its digests"));
    }
    const std::optional<Digest> digest = node(index).digests().Of(ring_->RangeOf(partition));
    if (!digest) return No(why, StrCat("node ", index, " counts partition ", partition));
    digests.emplace_back(index, *digest);
  }
  for (const auto& [index, digest] : digests) {
    if (digest == digests.front().second) continue;
    return No(why, StrCat("partition ", partition, ": node ", index, " has ", digest.entries,
                          " entries, ", digest.live, " live; node ", digests.front().first, " ",
                          digests.front().second.entries, ", ", digests.front().second.live));
  }
  return true;
}

void SimCluster::CheckReplicas() {
  std::string why;
  if (!Converged(&why)) Report(Rule::kReplicasDiffer, why + "\n");
  for (const auto& one : nodes_) {
    if (one->versions_given_twice() > 0) {
      Report(Rule::kVersionTwice,
             StrCat("node ", one->options().index, ", ", one->versions_given_twice(), " times\n"));
    }
    if (one->ready() && one->digests().ready()) CheckDigests(one.get());
  }
}

void SimCluster::CheckDigests(SimNode* node) {
  const net::Ring& ring = *node->view()->ring;
  std::vector<Digest> counted(ring.partitions.size());
  storage::Page page;
  storage::SearchOptions search;
  search.limit = kPageEntriesMax;
  search.tombstones = true;
  if (!node->store().Search(search, &page).ok()) return;
  TRIFECTA_CHECK(page.size() < kPageEntriesMax);
  for (size_t i = 0; i < page.size(); ++i) {
    const Entry entry = page.entry(i);
    if (replication::IsForgotten(entry, ring.horizon)) continue;
    Digest& digest = counted[node->view()->PartitionOfWord(entry.word)];
    ++digest.entries;
    digest.live += !entry.tombstone;
    digest.sum += replication::EntryHash(entry);
  }
  for (uint32_t partition = 0; partition < counted.size(); ++partition) {
    const std::optional<Digest> kept = node->digests().Of(ring.RangeOf(partition));
    if (!kept || *kept == counted[partition]) continue;
    Report(Rule::kDigestWrong,
           StrCat("node ", node->options().index, ", partition ", partition, ": ", kept->entries,
                  " entries, ", counted[partition].entries, " are stored\n"));
  }
}

}  // namespace trifecta::sim
