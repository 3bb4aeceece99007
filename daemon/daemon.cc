#include "daemon/daemon.h"

#include <algorithm>
#include <ctime>
#include <future>
#include <utility>

#include "daemon/algolia/response.h"
#include "daemon/cluster/directory_role.h"
#include "daemon/cluster/node_files.h"
#include "daemon/cluster/own_status.h"
#include "daemon/cluster/write_slots.h"
#include "daemon/config/sandbox.h"
#include "daemon/data_folder.h"
#include "daemon/notify.h"
#include "daemon/reload.h"
#include "daemon/self_check.h"
#include "net/client_address.h"
#include "net/socket.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

// How often the status line is renewed and the disk looked at where no watchdog asks for more. An
// operator who fills a disk looks at the log soon after; a beat costs one datagram.
constexpr milliseconds kBeat = seconds(2);
// During recovery: how often the manager hears of it.
constexpr milliseconds kRecoveryBeat = seconds(5);
// The time that the manager is asked for, again and again, while the node starts or while it still
// serves before a stop.
constexpr seconds kExtension{60};
// The health lane answers within 100 ms; a machine that swaps may take longer and still be alive.
constexpr milliseconds kLivePatience = seconds(5);

// While a drain waits for requests under way.
constexpr milliseconds kDrainBeat{50};
// While the node serves, but has not caught up yet.
constexpr milliseconds kWarmUpBeat{10};
constexpr std::string_view kAskedToStop = "draining: the node is shutting down";

net::HttpServerOptions ServerOptions(const Config& config, const DaemonParts& parts,
                                     const ApiContext& context, Metrics* metrics,
                                     SlowLog* slow_log) {
  net::HttpServerOptions options;
  options.host = config.listen.host;
  options.port = config.listen.port;
  options.client = {config.workers, config.max_queue};
  options.peer.workers = kPeerWorkersMax;
  options.stream = {config.max_streams, 0};
  options.connections_max = std::min<size_t>(config.max_connections, parts.connections_max);
  options.buffer_bytes_max = config.budget.connection_buffer_bytes;
  options.memory = context.memory;
  options.handshakes_max = config.budget.handshakes;
  options.request_deadline = config.request_timeout;
  options.idle_timeout = config.idle_timeout;
  options.logger = parts.log;
  options.admit_unrouted = AdmitUnrouted(context);
  options.routed_path = algolia::WithoutHostSuffix;
  options.rewrite_error = algolia::RewriteError;
  options.on_request = [metrics, slow_log](const net::AccessRecord& record) {
    metrics->Observe(record);
    slow_log->Observe(record);
  };
  return options;
}

}  // namespace

Daemon::Daemon(Config config, DaemonParts parts)
    : config_(std::move(config)),
      parts_(std::move(parts)),
      log_(parts_.log),
      credentials_(log_),
      heap_trimmer_(config_.budget.heap_kept_bytes),
      metrics_(TRIFECTA_VERSION),
      slow_log_(log_) {
  slow_log_.SetThreshold(config_.slow_request);
  visitors_.Configure(config_.search_key_rate, config_.search_key_budget,
                      *net::ParseIpNetworks(config_.trusted_proxies));
  context_.visitors = &visitors_;
  context_.query_log = &query_log_;
  context_.bulk_window = &bulk_window_;
  context_.bulk_pacer = std::make_shared<BulkPacer>(config_.budget.cpus);
  context_.memory = &memory_;
  context_.readiness = &readiness_;
  context_.metrics = &metrics_;
  context_.slow_log = &slow_log_;
  context_.token = &credentials_.token();
  context_.clock = &time_;
  context_.logger = log_;
  context_.cluster = config_.cluster;
  context_.zone = config_.zone;
  context_.data_dir = config_.data_dir;
  context_.tls = config_.tls();
  context_.certified_peers = !config_.tls_ca_file.empty();
  context_.request_timeout = config_.request_timeout;
  context_.batch_words = config_.budget.batch_words;
  // The names that clients and the other nodes may have for this one.
  context_.site.AllowHost(config_.listen.host);
  for (const Endpoint& seed : config_.seeds) context_.site.AllowHost(seed.host);
  for (const std::string& host : config_.allow_hosts) context_.site.AllowHost(host);
  for (const std::string& origin : config_.allow_origins) context_.site.AllowOrigin(origin);
}

Daemon::~Daemon() { query_log_.Stop(); }

ExitStatus Daemon::Listen() {
  if (!credentials_.Read(config_)) return kExitConfiguration;
  net::HttpServerOptions options = ServerOptions(config_, parts_, context_, &metrics_, &slow_log_);
  if (config_.tls()) {
    metrics_.SetCertificateExpiry(credentials_.tls().Get()->Expiry());
    options.tls = [this] { return credentials_.tls().Get(); };
  } else {
    const AccessToken* const token = &credentials_.token();
    options.peer_tls = [token] { return token->peer_tls(); };
    options.on_unknown_key = [token](std::string_view remote) { token->NoteRefusedPeer(remote); };
  }
  options.more_headers = [this](const net::HttpHead& head) {
    return AnswerHeaders(context_, head);
  };
  Result<std::unique_ptr<net::HttpServer>> server =
      net::HttpServer::Listen(std::move(options), in_flight_.Count(ApiRoutes(context_)));
  if (!server.ok()) {
    log_->Error(server.status().message());
    return kExitUnavailable;
  }
  server_ = std::move(*server);
  context_.server = server_.get();
  bound_ = {config_.listen.host, server_->port(), config_.tls()};
  const Endpoint advertised = AdvertisedEndpoint(config_, server_->port());
  context_.address = advertised.HostAndPort();
  context_.site.AllowHost(advertised.host);
  // A name may be another address here than on the other machines.
  const Result<std::string> found = net::AddressToListenOn(config_.listen.host);
  const std::string address = found.ok() ? *found : config_.listen.host;
  log_->Info(StrCat(
      "listening on ", bound_.ToString(),
      address == bound_.host ? "" : StrCat(", which resolves to ", address, " on this host")));
  const std::string unreachable = UnreachableWarning(config_, address);
  if (!unreachable.empty()) log_->Warning(unreachable);
  return kExitClean;
}

ExitStatus Daemon::Run() {
  server_->Serve();
  ExitStatus status = Open();
  if (status == kExitClean && !stop_deadline_) status = Join();
  if (status != kExitClean) return status;
  if (!stop_deadline_ && !failed() && cluster_->ready()) {
    BecomeReady();
    Serve();
  }
  if (!stop_deadline_ && !failed() && yields_) return GiveWay();
  if (!stop_deadline_ && !failed()) BeginStopAsLeft();
  return Stop();
}

ExitStatus Daemon::Open() {
  std::future<Result<std::unique_ptr<LocalNode>>> opening =
      std::async(std::launch::async, [this, config = config_] {
        auto node = LocalNode::Open(config, parts_.protocol, parts_.open_store, &time_, log_);
        parts_.events->Wake();
        return node;
      });
  while (opening.wait_for(seconds(0)) != std::future_status::ready) {
    if (HandleStartupEvent(kRecoveryBeat, "recovering") == Event::kWake) opening.wait();
  }
  Result<std::unique_ptr<LocalNode>> node = opening.get();
  if (!node.ok()) {
    const bool full = node.status().code() == StatusCode::kDiskFull;
    const std::string advice =
        full ? FullDisk(config_.data_dir) : AdviceOnReadOnly(config_.data_dir);
    log_->Error(StrCat(node.status().message(), advice.empty() ? "" : "; ", advice));
    server_->Stop(milliseconds(0));
    return ExitStatusForFolder(node.status());
  }
  node_ = std::move(*node);
  time_.NoteLastUse(Version{node_->clock()->Latest()}.milliseconds());
  time_file_.emplace(config_.data_dir, &time_, log_);
  node_->OnFailure([this](const Status& failure) { Fail(failure); });
  return kExitClean;
}

ExitStatus Daemon::Join() {
  ClusterParts parts;
  parts.config = &config_;
  parts.address = context_.address;
  parts.self = *net::NodeId::Parse(node_->id());
  parts.protocol = parts_.protocol;
  parts.store = node_->store();
  parts.clock = node_->clock();
  parts.time = &time_;
  parts.memory = &memory_;
  parts.token = &credentials_.token();
  if (config_.tls()) parts.tls = &credentials_.tls();
  parts.logger = log_;
  parts.started = context_.started;
  parts.peer_connections_max = parts_.peer_connections_max;
  parts.on_ready = [this] {
    UnmarkDecommissioned(config_.data_dir);
    parts_.events->Wake();
  };
  parts.on_failure = [this](const Status& failure) { FailCluster(failure); };
  DrainParts drain;
  drain.readiness = &readiness_;
  drain.in_flight = &in_flight_;
  drain.say_goodbye = [this] { cluster_->SayGoodbye(); };
  drain.checkpoint = [this] { return node_->store()->Checkpoint(); };
  drain.wake = [this] { parts_.events->Wake(); };
  drain.logger = log_;
  drain_.emplace(std::move(drain));
  parts.on_drain = [this] { drain_->Ask(); };
  parts.on_left = [this] {
    const Status marked = MarkDecommissioned(config_.data_dir);
    if (!marked.ok()) log_->Warning(StrCat("cannot record the decommission: ", marked.message()));
    left_ = true;
    parts_.events->Wake();
  };
  parts.on_yield = [this](const net::Address& contact) {
    contact_ = contact;
    yields_ = true;
    parts_.events->Wake();
  };
  Result<std::unique_ptr<Cluster>> cluster = Cluster::Start(std::move(parts));
  if (!cluster.ok()) {
    log_->Error(cluster.status().message());
    server_->Stop(milliseconds(0));
    return ExitStatusForFolder(cluster.status());
  }
  cluster_ = std::move(*cluster);
  context_.peers = cluster_->peers();
  while (!cluster_->ready() && !stop_deadline_ && !failed() && !left_ && !yields_) {
    TellWaiting();
    HandleStartupEvent(kBeat, waiting_);
  }
  return kExitClean;
}

void Daemon::TellWaiting() {
  WatchDisk();
  const std::string waiting = cluster_->Waiting();
  if (waiting.empty()) return;
  // What a node gets as it joins may not fit, and then nothing else ends the waiting.
  readiness_.Set(Phase::kRecovering,
                 disk_full_ ? StrCat(FullDisk(config_.data_dir),
                                     "; startup then continues automatically: ", waiting)
                            : waiting);
  if (std::exchange(waiting_, waiting) != waiting) log_->Info(waiting);
}

void Daemon::BecomeReady() {
  RingMember* const member = cluster_->member();
  context_.coordinator = member->coordinator();
  context_.members = member;
  context_.admin = member->change();
  context_.repair = member->repair();
  context_.node_id = node_->id();
  query_log_.Start();
  time_file_->Tick();
  readiness_.Set(Phase::kReady, "");
  log_->Info(cluster_->Summary());
  ReportReady();
}

// Scripts take the log's line and systemd's notification to mean that /ready succeeds.
void Daemon::ReportReady() {
  if (reported_ready_ || cluster_->member()->IsAboutToBeReady()) return;
  log_->Info(Summary());
  notify::Ready(Summary());
  reported_ready_ = true;
}

void Daemon::Serve() {
  const milliseconds beat = std::min(kBeat, notify::WatchdogPeriod().value_or(kBeat));
  steady_clock::time_point beat_due = steady_clock::now() + beat;
  while (!failed() && !yields_) {
    milliseconds most = beat;
    if (!reported_ready_) most = std::min(most, kWarmUpBeat);
    if (drain_->under_way()) most = std::min(most, kDrainBeat);
    if (refuse_from_ && *refuse_from_ > steady_clock::now()) {
      most = std::min(most, std::chrono::ceil<milliseconds>(*refuse_from_ - steady_clock::now()));
    }
    switch (parts_.events->Wait(most)) {
      case Event::kStop:
        // Whoever asks a second time does not want to wait for load balancers.
        if (std::exchange(stop_asked_, true)) return BeginStop(kAskedToStop);
        break;
      case Event::kReload:
        Reload();
        break;
      case Event::kTimeout:
        if (steady_clock::now() < beat_due && (refuse_from_ || !reported_ready_)) break;
        beat_due = steady_clock::now() + beat;
        Beat();
        break;
      case Event::kWake:
        break;
    }
    ReportReady();

    // A drain, a stop and the end of a node that has left its cluster begin in the same way: load
    // balancers have to notice. A node that has drained stops at once.
    if (!stop_asked_ && !drain_->asked() && !left_) continue;
    if (!refuse_from_) BeginLeaving();
    if (steady_clock::now() < *refuse_from_) continue;
    if (left_) return;
    if (stop_asked_) return BeginStop(kAskedToStop);
    drain_->Step();
  }
}

void Daemon::BeginLeaving() {
  const Duration wait = config_.drain_wait;
  refuse_from_ = steady_clock::now() + wait;
  if (wait.count() == 0) return;
  readiness_.Set(Phase::kLeaving,
                 "draining: send requests to other nodes; this node keeps serving until drain_wait "
                 "has elapsed");
  log_->Info(StrCat("/ready now returns 503; other requests are served for another ",
                    ShowDuration(wait), " (drain_wait)"));
}

Event Daemon::HandleStartupEvent(milliseconds timeout, std::string_view activity) {
  const Event event = parts_.events->Wait(timeout);
  if (event == Event::kStop) BeginStop(kAskedToStop);
  if (event == Event::kReload) Reload();
  if (event == Event::kTimeout) notify::Extend(kExtension, activity);
  return event;
}

void Daemon::BeginStopAsLeft() {
  log_->Info(StrCat("decommissioned: this node has left the cluster '", config_.cluster,
                    config_.role == net::Role::kSearch
                        ? "'"
                        : "', and its partitions have moved to the other nodes",
                    "; to reuse this machine, start it with an empty data directory"));
  BeginStop("draining: the node has left its cluster and is shutting down");
}

void Daemon::BeginStop(std::string_view why) {
  if (stop_deadline_) return;
  parts_.events->LetSignalsKill();
  stop_deadline_.emplace(
      parts_.times.total, kExitClean,
      "shutdown timed out: no acknowledged write is lost, but the next startup will replay the log",
      parts_.log);
  readiness_.Set(Phase::kDraining, why);
  log_->Info("stopping: finishing requests in progress and rejecting new ones");
  notify::Stopping("stopping");
}

// A load that is cut off is told how far it has come, while the cluster still takes its last batch.
void Daemon::AwaitRequests() {
  if (in_flight_.WaitForNone(parts_.times.drain)) return;
  log_->Warning("aborting requests that are still in progress");
  server_->EndUploads();
  in_flight_.WaitForNone(parts_.times.hang_up / 2);
}

ExitStatus Daemon::Stop() {
  if (failed()) {
    notify::Stopping("stopping after a failure");
    server_->Stop(parts_.times.hang_up);
    return FailureExit();
  }
  const auto deadline = steady_clock::now() + parts_.times.drain + parts_.times.hang_up;
  AwaitRequests();
  query_log_.Stop();
  if (cluster_ != nullptr) cluster_->Leave();
  // A request that was not at its handler yet has what is left of the time.
  server_->Stop(std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now()));
  if (cluster_ != nullptr) cluster_->Stop();
  if (drain_) drain_->Finish();
  return Close();
}

ExitStatus Daemon::Close() {
  time_file_->Save();
  const Status closed = node_->Close();
  if (failed()) return FailureExit();
  if (closed.ok()) {
    log_->Info("stopped: checkpoint complete");
    return kExitClean;
  }
  log_->Warning(StrCat("stopped, but the final checkpoint failed: ", closed.message(),
                       "; no data is lost, and the next startup will replay the log"));
  // A full disk does not make the stop a failure: what was acknowledged is in the log.
  return closed.code() == StatusCode::kDiskFull ? kExitClean : ExitStatusForFolder(closed);
}

// A write that has arrived meanwhile keeps the node where it is. A signal to stop ends the next
// life.
ExitStatus Daemon::GiveWay() {
  const bool is_search_node = config_.role == net::Role::kSearch;
  const std::string_view activity =
      is_search_node ? "joining the cluster as a new search node"
                     : "joining an older cluster: this node was the only member of its own";
  readiness_.Set(Phase::kDraining, activity);
  notify::ShowStatus(activity);
  AwaitRequests();
  query_log_.Stop();
  server_->Stop(parts_.times.hang_up);
  cluster_->Stop();
  drain_->Finish();
  const bool stays = !is_search_node && HoldsEntries(*node_->store());
  const Status closed = node_->Close();
  if (failed()) return FailureExit();
  if (!closed.ok()) log_->Warning(closed.message());  // the log has the rest
  cluster_.reset();
  node_.reset();
  const Status aside = is_search_node ? AbandonMirrors(config_.data_dir)
                       : stays        ? Status::Ok()
                                      : DiscardNodeFiles(config_.data_dir);
  if (!aside.ok()) {
    log_->Error(aside.message());
    return ExitStatusForFolder(aside);
  }
  next_life_ = config_;
  next_life_->listen.port = bound_.port;
  // The configured seeds may be the replicas that were lost, or not know that cluster.
  const Result<Endpoint> contact = net::ParseEndpoint(contact_);
  if (contact.ok() && std::ranges::count(config_.seeds, *contact) == 0)
    next_life_->seeds.push_back(*contact);
  return kExitClean;
}

void Daemon::Reload() {
  notify::Reloading();
  log_->Info("reloading the configuration");
  const Effective fresh = parts_.reload();
  for (const std::string& error : fresh.errors) log_->Error(error);
  if (fresh.errors.empty()) {
    TakeConfig(fresh);
  } else {
    log_->Error("reload failed: the configuration has errors; keeping the current configuration");
  }
  // READY=1 ends a reload, but it would also end a startup that is still in progress.
  if (!reported_ready_) return;
  const std::vector<std::string> reasons = readiness_.Reasons();
  notify::Ready(reasons.empty() ? Summary() : reasons.front());
}

void Daemon::TakeConfig(const Effective& fresh) {
  for (const std::string& warning : fresh.warnings) log_->Warning(warning);
  Config before = config_;
  ReloadReport report = TakeReloadable(fresh.config, &config_);
  if (!credentials_.ReadAgain(config_, &report.changed)) {
    config_ = std::move(before);
    log_->Error(
        "reload failed: cannot read the tokens or revoked keys; keeping the current configuration");
    return;
  }
  if (config_.tls()) metrics_.SetCertificateExpiry(credentials_.tls().Get()->Expiry());
  parts_.log->SetLevel(config_.log_level);
  parts_.log->SetFormat(config_.log_format);
  slow_log_.SetThreshold(config_.slow_request);
  visitors_.Configure(config_.search_key_rate, config_.search_key_budget,
                      *net::ParseIpNetworks(config_.trusted_proxies));
  for (const std::string& line : report.changed) log_->Info(line);
  for (const std::string& line : report.needs_restart) log_->Warning(line);
  log_->Info(StrCat("reloaded: ", report.changed.size(), " changed, ", report.needs_restart.size(),
                    " need a restart"));
}

void Daemon::Beat() {
  if (notify::WatchdogPeriod()) {
    const Status live = CheckLive(server_.get(), kLivePatience);
    if (live.ok()) {
      notify::Watchdog();
    } else {
      log_->Error(StrCat("watchdog ping skipped: the node is not responding: ", live.message()));
    }
  }
  WatchDisk();
  time_file_->Tick();
  slow_log_.Tick(steady_clock::now());
  heap_trimmer_.Tick(steady_clock::now());
  credentials_.WatchExpiry(std::time(nullptr));
  const std::vector<std::string> reasons = readiness_.Reasons();
  if (stop_asked_) return notify::Extend(kExtension, reasons.front());
  if (!reported_ready_) return notify::Extend(kExtension, kCatchingUp);
  notify::ShowStatus(reasons.empty() ? Summary() : reasons.front());
}

void Daemon::WatchDisk() {
  const bool full = node_->Stats().disk_full;
  if (std::exchange(disk_full_, full) == full) return;
  if (full) {
    log_->Warning(ServesWithFullDisk(config_.data_dir));
  } else {
    log_->Info(
        StrCat("disk space is available again for ", config_.data_dir, ": accepting writes"));
  }
}

void Daemon::Fail(const Status& status) {
  if (status.code() == StatusCode::kAlreadyInUse) {
    readiness_.Set(Phase::kFailed, "failed: another process may be using the data directory");
    return EndWith(status.WithContext("exiting"), kExitCannotCreate);
  }
  readiness_.Set(Phase::kFailed, "failed: cannot write to the disk");
  EndWith(status.WithContext("exiting because the state of the disk is unknown until recovery"),
          kExitIoError);
}

void Daemon::FailCluster(const Status& status) {
  if (status.code() == StatusCode::kIoError || status.code() == StatusCode::kDiskFull) {
    return Fail(status);
  }
  readiness_.Set(Phase::kFailed, StrCat("failed: ", status.message()));
  EndWith(status.WithContext("exiting"), ExitStatusForFolder(status));
}

void Daemon::EndWith(const Status& status, ExitStatus exit_status) {
  {
    MutexLock lock(&failure_mutex_);
    if (failure_exit_ != kExitClean) return;
    failure_exit_ = exit_status;
    failure_deadline_.emplace(parts_.times.failure, exit_status,
                              "shutdown after a failure timed out; exiting now", parts_.log);
  }
  log_->Error(status.message());
  parts_.events->Wake();
}

ExitStatus Daemon::FailureExit() {
  MutexLock lock(&failure_mutex_);
  return failure_exit_;
}

std::string Daemon::Summary() const {
  const storage::StoreStats stats = node_->Stats();
  const Result<StoredEntries> counted = CountStoredEntries(*node_->store());
  const auto [words, items] = counted.ok() ? *counted : StoredEntries{stats.words, 0};
  return StrCat("ready on ", bound_.ToString(), ": ", words, words == 1 ? " word" : " words",
                items == 0 ? "" : StrCat(" and ", items, items == 1 ? " item" : " items"), " in ",
                config_.data_dir, stats.disk_full ? "; the disk is full" : "");
}

}  // namespace trifecta::daemon
