#include "daemon/cluster/ring_member.h"

#include <algorithm>

#include "daemon/cluster/own_status.h"
#include "daemon/cluster/processor_wait.h"
#include "daemon/cluster/write_slots.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/status_operation.h"
#include "daemon/search/fresh_search.h"
#include "net/peer/peer_refusal.h"
#include "net/ring/preference.h"
#include "storage/base/clock.h"

namespace trifecta::daemon {

using replication::Millis;
using replication::Topology;
using replication::ViewPtr;

namespace {

// Judges the copies of each partition by who is alive: 8,192 partitions take some 100 us.
void CountPartitions(const replication::ClusterView& view, ClusterStats* stats) {
  const net::Ring& ring = *view.ring;
  const auto live = [&view](std::span<const net::NodeNumber> owners) {
    return static_cast<size_t>(std::count_if(owners.begin(), owners.end(),
                                             [&](auto owner) { return view.IsLive(owner); }));
  };
  const size_t wanted = std::min<size_t>(ring.replication_factor, view.replica_count());
  stats->partitions = ring.partitions.size();
  for (const net::Partition& partition : ring.partitions) {
    const net::OwnerSets owners = net::OwnersFor(partition);
    const size_t readers = live(owners.read);
    const auto writes = [&](std::span<const net::NodeNumber> list) {
      return list.empty() || live(list) >= net::QuorumsOf(ring, list.size()).writes;
    };
    const bool works = readers >= net::QuorumsOf(ring, owners.read.size()).reads &&
                       writes(owners.write) && writes(owners.also_write);
    stats->under_replicated += readers < wanted;
    stats->without_quorum += !works;
  }
}

replication::ClockReport ReportClocks(const ClusterParts& parts) {
  const int64_t ahead = parts.clock->AheadOfWall(parts.clock->Latest());
  return {parts.time->machine_ahead(), static_cast<uint64_t>(std::max<int64_t>(ahead, 0)),
          parts.time->hold_left()};
}

// From what a peer answers (net/peer/peer_refusal.h).
PeerFault FaultBy(int answer) {
  switch (answer) {
    case net::kTokenRefused:
      return PeerFault::kToken;
    case net::kMisdirected:
      return PeerFault::kOtherNode;
    case net::kNoTls:
      return PeerFault::kTls;
    default:
      return PeerFault::kNone;
  }
}

}  // namespace

RingMember::RingMember(const ClusterParts& cluster, const NodeParts& node,
                       const replication::ClusterView& view)
    : cluster_(cluster),
      node_(node),
      stamper_(cluster.clock, view.self, cluster.logger, cluster.time),
      digests_(view.IsSearchNode() ? 0
                                   : std::min<size_t>(replication::kJournalBytesMax,
                                                      cluster.config->budget.memtable_size / 16)),
      sole_(cluster.store, cluster.clock, view.self, view.ring->k_factor),
      replica_({.store = cluster.store,
                .digests = &digests_,
                .status = [this] { return OwnReply(); },
                .lost = &lost_,
                .is_busy = WaitsForProcessors,
                .promises = sole_.promises(),
                .resume_expiry = [time = cluster.time] { time->EndHold(); },
                .grants = &grants_}),
      coordinator_({cluster.store, &sole_, node.gate, node.runner, &stamper_, &lost_, &digests_,
                    std::max(cluster.config->budget.search_threads, cluster.config->workers),
                    cluster.time,
                    view.IsSearchNode() ? replication::MirroredRanges(cluster.config->mirror)
                                        : std::vector<WordRange>(),
                    static_cast<Millis>(cluster.config->max_staleness.count()),
                    cluster.config->when_cut_off == WhenCutOff::kStale}),
      maintenance_({cluster.store, &digests_, node.runner, node.gate, cluster.logger, &stamper_,
                    &dead_, sole_.promises(), cluster.time},
                   *cluster.config, node.protocol, node.hints, &lost_, node.lacks_words,
                   &coordinator_, view),
      repair_({cluster.store, &digests_, node.runner, node.gate, cluster.logger}),
      change_(node.protocol, cluster.self, cluster.on_drain) {
  cluster.store->Observe(&digests_);
  lost_.Set(cluster.store->Stats().lost_ranges);  // from before the last stop
  TakeLexicon(*view.ring);
}

void RingMember::OnView(const ViewPtr& view) {
  TakeLexicon(*view->ring);
  {
    MutexLock lock(&pace_mutex_);
    pace_.OnRing(*view->ring, Uptime());
  }
  maintenance_.OnView(view);
  coordinator_.OnView(view);
}

void RingMember::Answer(const replication::ClusterView& view,
                        std::span<const std::string_view> requests,
                        std::vector<std::string>* replies,
                        const replication::Replica::Admission& admits,
                        replication::Replica::Deadlines deadlines, MemoryPool* memory) {
  rate_.Count(requests.size(), Uptime());
  std::vector<std::string_view> unwrapped;
  if (std::ranges::any_of(requests, replication::IsFreshSearch)) {
    unwrapped.assign(requests.begin(), requests.end());
    coordinator_.CatchUpFor(unwrapped, std::ranges::max(deadlines));
    requests = unwrapped;
  }
  replica_.Answer(view.ring, view.self, requests, replies, admits, deadlines, memory);
  if (std::any_of(requests.begin(), requests.end(), MayStore)) node_.protocol->OnStored();
}

void RingMember::TakeLexicon(const net::Ring& ring) {
  MutexLock lock(&lexicon_mutex_);
  if (lexicon_ != nullptr && ring.lexicon == lexicon_text_) return;
  lexicon_text_ = ring.lexicon;
  lexicon_ = std::make_shared<const Lexicon>(lexicon_text_);
}

std::shared_ptr<const Lexicon> RingMember::lexicon() const {
  MutexLock lock(&lexicon_mutex_);
  return lexicon_;
}

void RingMember::Stop() {
  maintenance_.Stop();
  repair_.Stop();
  coordinator_.Stop();
  cluster_.store->Observe(nullptr);
}

net::Millis RingMember::Uptime() const {
  using std::chrono::milliseconds;
  const auto uptime = SystemClock()->Monotonic() - cluster_.started;
  return static_cast<net::Millis>(std::chrono::duration_cast<milliseconds>(uptime).count());
}

replication::StatusReply RingMember::OwnReply() const {
  storage::StoreStats stats = cluster_.store->Stats();
  const std::optional<replication::MirrorStats> mirrors = Mirrors();
  if (mirrors) {
    stats.words = 0;
  } else if (const auto stored = CountStoredEntries(*cluster_.store); stored.ok()) {
    stats.words = stored->words + stored->items;
  }
  stats.disk_full |= node_.protocol->disk_full();
  replication::StatusReply status =
      OwnStatus(stats, cluster_.config->data_dir, TRIFECTA_VERSION, cluster_.started);
  status.mirrors = mirrors;
  status.clocks = ReportClocks(cluster_);
  status.mirror_patterns = cluster_.config->mirror;
  status.partitions = mirrors ? 0 : digests_.filled();
  status.requests_per_second = rate_.PerSecond(Uptime());
  status.hints = node_.hints->hints();
  status.ring_epoch = node_.gate->view()->ring->epoch;
  status.sealed = maintenance_.catalog().sealed();
  status.streams_left = maintenance_.streamer().left();
  if (*node_.lacks_words && status.reads && status.writes) {
    status.message =
        "words may be permanently lost because all of their replicas had lost data; restore a "
        "backup with 'trifecta restore --merge' or reload the words, then restart this node";
  } else if (status.reads && status.writes && maintenance_.warm_up().IsCatchingUp()) {
    status.catching_up = true;
    status.message = kCatchingUp;
  }
  return status;
}

bool RingMember::IsSwitching() const {
  return node_.gate->view()->IsAboutToReachFloor() && !node_.protocol->disk_full();
}

bool RingMember::IsAboutToBeReady() const {
  return IsWarmingUp() && !node_.gate->view()->IsSearchNode() && lost_.ranges() == nullptr;
}

std::optional<replication::MirrorStats> RingMember::Mirrors() const {
  if (!node_.gate->view()->IsSearchNode()) return std::nullopt;
  return coordinator_.mirror_stats();
}

ClusterSnapshot RingMember::LocalSnapshot() {
  ClusterSnapshot snapshot;
  snapshot.ring = node_.gate->view()->ring;
  snapshot.given_up = node_.gate->view()->given_up;
  snapshot.stranded = node_.gate->view()->stranded;
  snapshot.clocks = ReportClocks(cluster_);
  if (snapshot.ring->change) {
    MutexLock lock(&pace_mutex_);
    snapshot.progress = pace_.At(Uptime());
  }
  for (const net::Member& member : snapshot.ring->members) {
    if (member.state == net::MemberState::kLeft) continue;
    NodeSnapshot node{member, net::Liveness::kDead, member.id == cluster_.self, {}, {}, {}};
    if (node.self) node.status = OwnReply();
    snapshot.nodes.push_back(std::move(node));
  }
  const std::vector<net::PeerStats> peers = node_.transport->Stats();
  for (const net::PeerStats& peer : peers) {
    const PeerFault fault = FaultBy(peer.refusal);
    if (fault == PeerFault::kNone) continue;
    // Where it has moved, another node may run at its old address.
    const bool moved = std::any_of(peers.begin(), peers.end(), [&peer](const net::PeerStats& one) {
      return one.peer.id == peer.peer.id && !one.peer.id.is_zero() && one.refusal == 0;
    });
    if (moved) continue;
    for (NodeSnapshot& node : snapshot.nodes) {
      const bool meant = peer.peer.id.is_zero() ? node.member.address == peer.peer.address
                                                : node.member.id == peer.peer.id;
      // Another member that has moved to its address is in the right place.
      const bool succeeded =
          fault == PeerFault::kOtherNode && NodesAt(snapshot, node.member.address).size() > 1;
      if (meant && !succeeded) node.fault = fault;
    }
  }
  if (cluster_.token != nullptr) snapshot.refused_peer = cluster_.token->RefusedPeer();
  // The protocol thread knows who is alive.
  node_.protocol->PostAndWait([this, &snapshot](Topology* topology, Millis now) {
    const Millis corrected = topology->CorrectedTime(now);
    for (NodeSnapshot& node : snapshot.nodes) {
      const net::KnownNode* known = topology->members().Find(node.member.id);
      if (node.self) node.liveness = net::Liveness::kAlive;
      if (known != nullptr) {
        node.version = known->record.version;
        node.protocol = known->record.protocol;
      }
      if (known == nullptr || node.self) continue;
      node.liveness = known->record.liveness;
      if (net::IsLive(node.liveness) &&
          !net::IsRecentEnough(node.protocol, cluster_.protocol, snapshot.ring->protocol)) {
        node.fault = PeerFault::kTooOld;
      }
      if (known->heard_at > 0) node.heard_ms_ago = corrected - std::min(known->heard_at, corrected);
      if (known->measured_at > 0) node.clock_offset_ms = known->clock_offset;
    }
    for (const net::KnownNode& known : topology->members().nodes()) {
      const net::NodeRecord& node = known.record;
      if (!net::IsLive(node.liveness) || topology->ring()->Find(node.id) != nullptr) continue;
      snapshot.newcomers.push_back({node.id, node.address, node.zone, node.version});
    }
  });
  return snapshot;
}

ClusterSnapshot RingMember::Snapshot(std::chrono::steady_clock::time_point deadline) {
  while (true) {
    ClusterSnapshot snapshot = LocalSnapshot();
    const auto asking = std::make_shared<replication::StatusOperation>(
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline.time_since_epoch()).count());
    node_.runner->Run(asking);
    if (!asking->answered()) return snapshot;
    net::NodeId from;  // who has the latest ring document
    net::Epoch latest = snapshot.ring->epoch;
    for (NodeSnapshot& node : snapshot.nodes) {
      const auto reply = asking->replies().find(node.member.number);
      if (reply == asking->replies().end()) continue;
      node.status = reply->second;
      if (node.status->ring_epoch <= latest) continue;
      latest = node.status->ring_epoch;
      from = node.member.id;
    }
    if (latest == snapshot.ring->epoch || std::chrono::steady_clock::now() >= deadline) {
      return snapshot;
    }
    // By an older document than the others have, copies that are missing would not be missed.
    node_.protocol->Post(
        [from, latest](Topology* topology, Millis now) { topology->PullFrom(from, latest, now); });
    node_.gate->WaitForLater(latest - 1, deadline);
  }
}

void RingMember::ResumeExpiry(std::chrono::steady_clock::time_point deadline) {
  node_.runner->Run(std::make_shared<replication::StatusOperation>(
      CallOptions{.deadline = deadline}.DeadlineMillis(), true));
}

ClusterStats RingMember::LocalStats() const {
  const ViewPtr view = node_.gate->view();
  const replication::AntiEntropyStats compared = maintenance_.anti_entropy().stats();
  const replication::LostRanges lost = lost_.ranges();
  ClusterStats stats;
  stats.name = view->ring->cluster_name;
  stats.id = view->ring->cluster_id;
  stats.clocks = ReportClocks(cluster_);
  stats.members = view->replica_count();
  stats.mirrors = coordinator_.mirror_stats();
  const std::map<net::NodeId, int64_t> offsets = node_.protocol->ClockOffsets();
  for (const replication::NodeView& node : view->nodes) {
    if (node.is_search_node) continue;
    stats.members_live += node.live;
    if (node.number == view->self) continue;
    MemberStats& other = stats.others.emplace_back();
    other.address = node.address;
    other.live = node.live;
    if (const auto at = offsets.find(node.id); node.live && at != offsets.end()) {
      other.clock_offset_ms = at->second;
    }
  }
  CountPartitions(*view, &stats);
  stats.ring_epoch = view->ring->epoch;
  stats.operations = node_.runner->running();
  stats.lease_waits = node_.runner->lease_waits();
  stats.disk_full = node_.protocol->disk_full();
  stats.hints = node_.hints->hints();
  stats.streams_left = maintenance_.streamer().left();
  stats.lost_ranges = lost == nullptr ? 0 : lost->size();
  stats.exchanges = compared.exchanges;
  stats.exchange_failures = compared.failures;
  stats.pulled = compared.pulled;
  stats.pushed = compared.pushed;
  // Only members: strangers that say hello name addresses, and each would be a series of its own.
  stats.peers = node_.transport->Stats();
  std::erase_if(stats.peers, [&view](const net::PeerStats& peer) {
    return std::none_of(view->nodes.begin(), view->nodes.end(),
                        [&peer](const auto& node) { return node.address == peer.peer.address; });
  });
  return stats;
}

}  // namespace trifecta::daemon
