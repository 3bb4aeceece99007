#include "daemon/cluster/cluster.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "daemon/admin/cluster_setting.h"
#include "daemon/cluster/node_files.h"
#include "daemon/cluster/own_status.h"
#include "daemon/cluster/saved_ring.h"
#include "net/peer/peer_refusal.h"
#include "storage/base/check.h"
#include "storage/base/file_names.h"
#include "storage/base/random.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using replication::Millis;
using replication::Topology;
using replication::TopologyEvent;
using replication::ViewPtr;
using std::chrono::milliseconds;

// For goodbyes at a stop; a node that misses one finds out by itself.
constexpr milliseconds kGoodbyeTime{500};

// LAN times, as long or short as the interval that was configured.
net::DetectorOptions DetectorOf(Duration interval) {
  net::DetectorOptions options = net::kLanOptions;
  const auto scaled = [&](Millis millis) {
    return std::max<Millis>(1, millis * interval.count() / net::kLanOptions.probe_interval);
  };
  options.probe_interval = scaled(options.probe_interval);
  options.probe_timeout = scaled(options.probe_timeout);
  options.gossip_interval = scaled(options.gossip_interval);
  options.sync_interval = scaled(options.sync_interval);
  options.rejoin_interval = scaled(options.rejoin_interval);
  return options;
}

replication::TopologyOptions TopologyOf(const ClusterParts& parts) {
  const Config& config = *parts.config;
  replication::TopologyOptions options;
  options.self = parts.self;
  options.time = parts.time;
  options.process = RandomSeed() | 1;
  options.address = parts.address;
  options.zone = config.zone;
  options.role = config.role;
  options.version = TRIFECTA_VERSION;
  options.protocol = parts.protocol;
  for (const Endpoint& seed : config.seeds) options.seeds.push_back(seed.HostAndPort());
  options.holds_entries = [store = parts.store] { return HoldsEntries(*store); };
  options.stranded = UnmergedDataAdvice(config.data_dir);
  if (!options.stranded.empty()) parts.logger->Warning(options.stranded);
  options.constants = RingConstantsOf(config);
  options.detector = DetectorOf(config.gossip_interval);
  return options;
}

}  // namespace

Result<std::unique_ptr<Cluster>> Cluster::Start(ClusterParts parts) {
  std::unique_ptr<Cluster> cluster(new Cluster(std::move(parts)));
  TRIFECTA_RETURN_IF_ERROR(cluster->Begin());
  return cluster;
}

Cluster::Cluster(ClusterParts parts)
    : parts_(std::move(parts)), gate_([this] { AnnounceRing(); }) {}

Cluster::~Cluster() { Stop(); }

// Each part is made after those that it calls at once. Nothing runs before the last line but the
// threads of transport and runner, which have nothing to do yet.
Status Cluster::Begin() {
  net::PeerTransportOptions transport;
  transport.self = parts_.self;
  transport.token = [token = parts_.token] { return token->ForPeers(); };
  may_use_clear_text_ = SavedProtocol(parts_.config->data_dir) == net::kClearTextProtocol;
  transport.tls = [this] {
    if (parts_.tls != nullptr) return parts_.tls->Get();
    return may_use_clear_text_ ? nullptr : parts_.token->peer_tls();
  };
  transport.fence = &fence_;
  transport.logger = parts_.logger;
  transport.connections_max = parts_.peer_connections_max;
  transport.waiting_bytes = parts_.config->budget.peer_queue_bytes;
  transport.held_bytes = parts_.config->budget.peer_held_bytes;
  Result<std::unique_ptr<net::PeerTransport>> started =
      net::PeerTransport::Start(std::move(transport));
  if (!started.ok()) return started.status();
  transport_ = std::move(*started);

  replication::HintStoreOptions hints;
  hints.folder = PathIn(parts_.config->data_dir, kHintsFolder);
  hints.logger = parts_.logger;
  hints.seed = RandomSeed();
  hints.reserve = [store = parts_.store] { return store->BytesToKeepFree(); };
  Result<std::unique_ptr<replication::HintStore>> kept =
      replication::HintStore::Open(std::move(hints));
  if (!kept.ok()) return kept.status();
  hints_ = std::move(*kept);

  ProtocolParts protocol;
  protocol.topology = TopologyOf(parts_);
  protocol.folder = parts_.config->data_dir;
  protocol.has_words = parts_.store->Stats().words > 0;
  protocol.log_frames = [store = parts_.store] { return store->Stats().log_frames; };
  protocol.seed = RandomSeed();
  protocol.transport = transport_.get();
  protocol.fence = &fence_;
  protocol.logger = parts_.logger;
  protocol.on_event = [this](const TopologyEvent& event, Topology* topology) {
    OnEvent(event, topology);
  };
  Result<std::unique_ptr<ProtocolThread>> thread = ProtocolThread::Make(std::move(protocol));
  if (!thread.ok()) return thread.status();
  protocol_ = std::move(*thread);

  RunnerParts runner;
  runner.transport = transport_.get();
  runner.view = [this] { return gate_.view(); };
  runner.answer_locally = [this](std::string_view request,
                                 std::chrono::steady_clock::time_point deadline) {
    std::vector<std::string> replies;
    const RingGate::Guard guard = gate_.Enter();
    // The operation charges the reply to its client's request.
    member_->Answer(*guard.view(), {&request, 1}, &replies, {}, {&deadline, 1});
    return std::move(replies.front());
  };
  runner.pull = [this](net::NodeNumber node, net::Epoch epoch) { Pull(node, epoch); };
  runner.store_hints = [this](std::span<const replication::Hint> more) {
    hints_->Add(more, parts_.time->WallMilliseconds());
  };
  runner_ = std::make_unique<OperationRunner>(std::move(runner));

  peers_ = std::make_unique<PeerService>(
      parts_.self, &fence_, &gate_, protocol_.get(),
      [this](const replication::ClusterView& view, std::span<const std::string_view> requests,
             std::vector<std::string>* replies, const replication::Replica::Admission& admits,
             replication::Replica::Deadlines deadlines) {
        member_->Answer(view, requests, replies, admits, deadlines, parts_.memory);
      },
      [this](std::string_view request, std::chrono::steady_clock::time_point deadline) {
        return member_->coordinator()->updater().Serve(
            request, CallOptions{.deadline = deadline}.DeadlineMillis());
      });
  protocol_->Start();
  return Status::Ok();
}

void Cluster::SayGoodbye() {
  // Afterwards no write is sent to this node, so each would wait for the end of its read leases.
  if (ready())
    std::this_thread::sleep_for(milliseconds(member_->coordinator()->catch_up().StopLeasing()));
  // The others have to know all that this node has stored, should its folder be put back from an
  // older copy; the last round of gossip may not have told them.
  protocol_->Post([this](Topology* topology, Millis now) {
    topology->SetLogFrames(parts_.store->Stats().log_frames, now);
    topology->SayGoodbye(now);
  });
}

void Cluster::Leave() {
  if (peers_ == nullptr) return;
  if (ready()) member_->coordinator()->updater().Resign();
  SayGoodbye();
  const auto end = std::chrono::steady_clock::now() + kGoodbyeTime;
  bool said = false;
  while (!said && std::chrono::steady_clock::now() < end) {
    if (!protocol_->PostAndWait(
            [&said](Topology* topology, Millis) { said = topology->said_goodbye(); })) {
      break;
    }
    if (!said) std::this_thread::sleep_for(milliseconds(5));
  }
}

void Cluster::Stop() {
  if (std::exchange(stopped_, true) || peers_ == nullptr) return;
  Leave();
  // What gives work to others ends before them.
  protocol_->Stop();
  transport_->Stop();
  runner_->Stop();
  if (member_ != nullptr) member_->Stop();
}

void Cluster::OnEvent(const TopologyEvent& event, Topology* topology) {
  switch (event.kind) {
    case TopologyEvent::Kind::kRing:
      OnView(topology->View());
      return topology->RingInUse(gate_.oldest(), NowMillis());
    case TopologyEvent::Kind::kView:
      return OnView(topology->View());
    case TopologyEvent::Kind::kReady:
      ready_.store(true, std::memory_order_release);
      return parts_.on_ready();
    case TopologyEvent::Kind::kYield:
      return parts_.on_yield(event.address);
    case TopologyEvent::Kind::kPurge:
      // A request that still runs under an older ring may rely on what is purged.
      TRIFECTA_CHECK(gate_.oldest() >= event.ring->epoch);
      return member_->maintenance()->Purge(event.ring);
    case TopologyEvent::Kind::kFatal:
    case TopologyEvent::Kind::kLeft:
      if (event.status.ok()) return parts_.on_left();
      return parts_.on_failure(event.status);
    case TopologyEvent::Kind::kOutcome:
      return member_->change()->OnOutcome(event.status);
    case TopologyEvent::Kind::kDrain:
      return parts_.on_drain();
    case TopologyEvent::Kind::kOlderCopy:
      return OnOlderCopy(*event.ring);
  }
}

void Cluster::OnOlderCopy(const net::Ring& ring) {
  // The clock's file is older, too.
  const Status skipped = parts_.clock->SkipAhead(RandomSeed());
  if (!skipped.ok()) return parts_.on_failure(skipped);
  if (ring.replication_factor == 1) {
    lacks_words_ = true;
    fence_.Lift();
    return parts_.logger->Warning(
        "no other node has a replica of this node's words: the writes missing from its stale data "
        "directory are lost");
  }
  // A store does not open with words missing where, by the ring in the folder, nobody else has
  // them.
  if (!replication::HasOtherOwners(ring, ring.Find(parts_.self)->number)) {
    return parts_.on_failure(
        {StatusCode::kExcluded,
         "the data directory dates from when this node was the only replica of some words; start "
         "the node with an empty data directory, and it will rebuild from the other nodes"});
  }
  const Status noted = parts_.store->Lose({});
  if (!noted.ok()) return parts_.on_failure(noted);
  if (member_ != nullptr) member_->maintenance()->rebuilder().OnLoss();
  fence_.Lift();
}

void Cluster::OnView(const ViewPtr& view) {
  if (view == nullptr) return;
  // The cluster's id changes where the nodes that are left go on without a lost majority.
  if (member_ == nullptr || gate_.view()->ring->cluster_id != view->ring->cluster_id) {
    transport_->SetCluster(view->ring->cluster_id);
  }
  if (member_ == nullptr) {
    const NodeParts node{transport_.get(), protocol_.get(), &gate_,
                         hints_.get(),     runner_.get(),   &lacks_words_};
    member_ = std::make_unique<RingMember>(parts_, node, *view);
  }
  if (view->protocol() > net::kClearTextProtocol) may_use_clear_text_ = false;
  // A deletion stamped below the horizon would be forgotten before all owners have had it.
  parts_.clock->Observe(view->ring->horizon);
  // From here on requests begin under the new view; operations that wait for its ring go on.
  gate_.Install(view);
  runner_->OnView(view);
  member_->OnView(view);
}

void Cluster::AnnounceRing() {
  protocol_->Post(
      [this](Topology* topology, Millis now) { topology->RingInUse(gate_.oldest(), now); });
}

void Cluster::Pull(net::NodeNumber node, net::Epoch epoch) {
  const ViewPtr view = gate_.view();
  const replication::NodeView* from = view->Find(node);
  if (from == nullptr) return;
  protocol_->Post([id = from->id, epoch](Topology* topology, Millis now) {
    topology->PullFrom(id, epoch, now);
  });
}

RingMember* Cluster::member() {
  TRIFECTA_CHECK(ready());
  return member_.get();
}

std::string Cluster::Waiting() {
  std::string waiting = "node is shutting down";
  protocol_->PostAndWait([&](Topology* topology, Millis) { waiting = topology->Waiting(); });
  for (const net::PeerStats& peer : transport_->Stats()) {
    if (peer.refusal != net::kTokenRefused && !net::IsOfOtherProgram(peer.refusal)) continue;
    return StrCat(waiting, "; the node at ", peer.peer.address, " ",
                  net::PeerRefusal(peer.refusal, ""));
  }
  return waiting;
}

std::string Cluster::Summary() {
  const ViewPtr view = gate_.view();
  if (view->IsSearchNode()) {
    return StrCat("search node ", parts_.self.ToString(), " of cluster '", view->ring->cluster_name,
                  "', mirroring ", JoinList(parts_.config->mirror));
  }
  const size_t nodes = view->replica_count();
  std::string text = StrCat(
      "node ", parts_.self.ToString(), " of cluster '", view->ring->cluster_name, "', ",
      view->nodes.size() == 1 ? "its only node" : StrCat("one of ", view->nodes.size(), " nodes"));
  if (nodes < view->ring->replication_factor) {
    text += StrCat("; each word has ", nodes, " of its ", view->ring->replication_factor,
                   " replicas until more nodes join");
  }
  return text;
}

}  // namespace trifecta::daemon
