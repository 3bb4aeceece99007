#include "tests/sim/sim_node.h"

#include <algorithm>
#include <atomic>
#include <string_view>
#include <utility>

#include "daemon/replication/messages.h"
#include "daemon/search/fresh_search.h"
#include "net/ring/preference.h"
#include "tests/sim/collections/sim_collections.h"

namespace trifecta::sim {

using replication::DigestTable;
using replication::ViewPtr;

namespace {

// Small, so that some hundred words make several files.
constexpr uint64_t kSegmentBytes = 16 * 1024;
constexpr uint64_t kTabletBytes = 1024;
constexpr uint64_t kMemtableBytes = 1u << 20;

// For one node: a few hundred hints.
constexpr uint64_t kHintBytesMax = 16 * 1024;

// How long a request with a later ring than this node's waits for that ring, and how often it
// looks.
constexpr Millis kBehindWait = 300;
constexpr Millis kBehindLook = 10;

net::NodeNumber NumberOf(const ViewPtr& view) {
  return view == nullptr ? net::kNoNodeNumber : view->self;
}

// The same views, in which one owner is enough for a read.
std::function<ViewPtr()> OneSource(std::function<ViewPtr()> real) {
  return [real = std::move(real)]() -> ViewPtr {
    const ViewPtr view = real();
    if (view == nullptr) return nullptr;
    auto copy = std::make_shared<replication::ClusterView>(*view);
    auto ring = std::make_shared<net::Ring>(*view->ring);
    ring->read_quorum = 1;
    copy->ring = std::move(ring);
    return copy;
  };
}

// The node's clock and number; every version is also told to `given`.
class SimStamper : public replication::Stamper {
 public:
  SimStamper(daemon::HybridClock* clock, std::function<net::NodeNumber()> number, bool hasty,
             const replication::ClusterTime* polled)
      : clock_(clock), number_(std::move(number)), hasty_(hasty), polled_(polled) {}

  Result<Version> Stamp() override {
    const net::NodeNumber number = number_();
    if (number == net::kNoNodeNumber) {
      return Status(StatusCode::kUnavailable, "this node has no number yet");
    }
    const Result<uint64_t> time = clock_->Now();
    if (!time.ok()) return time.status();
    return Version{*time, number};
  }
  void Observe(const Version& version) override { clock_->Observe(version.time); }
  int64_t AheadOfTime(const Version& version) override {
    return hasty_ ? Stamper::AheadOfTime(version) : clock_->AheadOfWall(version.time);
  }
  bool AwaitsPeerClock() const override { return polled_ != nullptr && polled_->awaits_peer(); }

 private:
  daemon::HybridClock* const clock_;
  const std::function<net::NodeNumber()> number_;
  const bool hasty_;
  const replication::ClusterTime* const polled_;  // null if nothing polls the clocks
};

// A boot clock that starts at 0, and runs at any rate.
class GrantClock : public Clock {
 public:
  explicit GrantClock(const SimNetwork* time) : time_(time), began_(time->now()) {}

  void set_percent(uint64_t percent) { percent_ = percent; }
  void Skip(Millis time) { skipped_ += time; }

  uint64_t WallMilliseconds() override { return 0; }
  std::chrono::steady_clock::time_point Monotonic() override { return {}; }
  uint64_t BootMilliseconds() override {
    return skipped_ + (time_->now() - began_) * percent_ / 100;
  }

 private:
  const SimNetwork* const time_;
  const Millis began_;
  uint64_t percent_ = 100;
  Millis skipped_ = 0;
};

class WatchedStamper : public replication::Stamper {
 public:
  WatchedStamper(std::unique_ptr<replication::Stamper> real, std::function<void(uint64_t)> given)
      : real_(std::move(real)), given_(std::move(given)) {}

  Result<Version> Stamp() override {
    Result<Version> version = real_->Stamp();
    if (version.ok()) given_(version->time);
    return version;
  }
  void Observe(const Version& version) override { real_->Observe(version); }
  int64_t AheadOfTime(const Version& version) override { return real_->AheadOfTime(version); }
  bool AwaitsPeerClock() const override { return real_->AwaitsPeerClock(); }

 private:
  const std::unique_ptr<replication::Stamper> real_;
  const std::function<void(uint64_t)> given_;
};

}  // namespace

SimNode::SimNode(SimNetwork* network, SimCalls* calls, Options options, Listener listener)
    : network_(network),
      calls_(calls),
      options_(std::move(options)),
      listener_(std::move(listener)),
      disk_(options_.flaws.forgetful_disk),
      clock_(network) {}

SimNode::~SimNode() = default;

// A life --------------------------------------------------------------------------------------

void SimNode::Start() {
  dead_.clear();
  if (disk_.power_lost()) disk_.LosePower(network_->random());
  network_->Restart(options_.index);
  const Status status = StartProcess();
  if (status.ok() && !disk_.power_lost()) return;
  const bool power = disk_.power_lost();
  EndProcess();
  listener_.fault(this, power ? Status(StatusCode::kIoError, "power lost") : status);
}

Status SimNode::StartProcess() {
  process_ = std::make_unique<Process>();
  Process* const process = process_.get();
  process->time = std::make_unique<replication::ClusterTime>(&clock_);
  TRIFECTA_RETURN_IF_ERROR(OpenStore(process));
  TRIFECTA_RETURN_IF_ERROR(OpenHints(process));
  Result<std::unique_ptr<daemon::HybridClock>> clock =
      daemon::HybridClock::Open(disk_.folder(), disk_.files(), time(), network_->random()->Next());
  if (!clock.ok()) return clock.status();
  process->hybrid_clock = std::move(*clock);
  process->time->NoteLastUse(Version{process->hybrid_clock->Latest()}.milliseconds());
  process->hybrid_clock->OnFailure([process](const Status&) { process->failed = true; });

  const auto number = [process] { return NumberOf(process->view); };
  std::unique_ptr<replication::Stamper> stamper =
      options_.flaws.no_ceiling
          ? ForgetfulStamper(&clock_, number)
          : std::make_unique<SimStamper>(process->hybrid_clock.get(), number,
                                         options_.flaws.hasty_errors,
                                         options_.topology ? process->time.get() : nullptr);
  process->stamper = std::make_unique<WatchedStamper>(
      std::move(stamper), [this](uint64_t time) { given_twice_ += !given_.insert(time).second; });
  process->promises = std::make_unique<replication::Promises>(
      process->hybrid_clock->Latest(),
      std::bind_front(&daemon::HybridClock::Persist, process->hybrid_clock.get()));
  auto grant_clock = std::make_unique<GrantClock>(network_);
  process->grants = std::make_unique<replication::ReadGrants>(grant_clock.get());
  if (options_.flaws.forgets_grants) grant_clock->Skip(replication::kReadGrantTime);
  // As far from the holders' clocks as the margin allows.
  grant_clock->set_percent(options_.flaws.hasty_grants ? 10'000 : 94 + 6 * (options_.index % 3));
  process->grant_clock = std::move(grant_clock);
  process->replica = std::make_unique<replication::Replica>(
      replication::Replica::Parts{.store = process->store.get(),
                                  .digests = process->digests.get(),
                                  .status = {},
                                  .lost = &process->lost,
                                  .promises = process->promises.get(),
                                  .grants = process->grants.get()});
  const auto view = [process] { return process->view; };
  process->runner = MakeRunner(view, true);
  process->read_runner = MakeRunner(view, !options_.flaws.no_repair);
  process->stream_runner = MakeRunner(options_.flaws.one_source ? OneSource(view) : view, true);
  StartRounds();
  process->upkeep = MakeUpkeep();
  process->rebuild = MakeRebuild();
  process->collections = std::make_unique<SimCollections>(SimCollections::Parts{
      network_, this, &process->dead, std::bind_front(&SimNode::PurgeDead, this)});
  FillDigestsLater();
  CheckpointLater();
  if (!options_.topology) return Status::Ok();
  process->member = MakeMember();
  return process->member->Start(process->store->Stats());
}

Status SimNode::OpenStore(Process* process) {
  process->digests = std::make_unique<DigestTable>(is_search_node() ? 0 : options_.journal_bytes);
  storage::StoreOptions options;
  options.folder = disk_.folder();
  options.file_system = disk_.files();
  options.memtable_bytes = kMemtableBytes;
  options.tablet_bytes = kTabletBytes;
  options.log_segment_bytes = kSegmentBytes;
  options.page_bytes = options_.page_bytes;
  options.background = false;
  options.tolerate_damage = true;
  options.observer = process->digests.get();
  Result<std::unique_ptr<storage::Store>> store = storage::Store::Open(options);
  if (!store.ok()) return store.status();
  process->store = std::move(*store);
  process->store->OnFailure([process](const Status&) { process->failed = true; });
  return Status::Ok();
}

Status SimNode::OpenHints(Process* process) {
  replication::HintStoreOptions options;
  options.folder = disk_.folder() + "/hints";
  options.file_system = disk_.files();
  options.seed = network_->random()->Next();
  options.node_bytes_max = kHintBytesMax;
  Result<std::unique_ptr<replication::HintStore>> hints =
      replication::HintStore::Open(std::move(options));
  if (!hints.ok()) return hints.status();
  process->hints = std::move(*hints);
  return Status::Ok();
}

void SimNode::Kill() {
  if (running()) EndProcess();
}

void SimNode::LosePower() {
  Kill();
  dead_.clear();
  disk_.LosePower(network_->random());
}

void SimNode::LosePowerSoon(uint64_t changes) {
  disk_.LosePowerAt(1 + network_->random()->Below(changes));
}

bool SimNode::Survived() {
  if (process_ == nullptr) return false;
  if (!process_->failed && !disk_.power_lost()) return true;
  EndProcess();
  listener_.fault(this, {StatusCode::kIoError, "the disk failed"});
  return false;
}

// It may be one of the process's own calls that ends it, so its parts stay until the next start.
void SimNode::EndProcess() {
  network_->Crash(options_.index);
  calls_->Forget(options_.index);
  dead_.push_back(std::move(process_));
}

// What it does by itself --------------------------------------------------------------------------

void SimNode::FillDigestsLater() {
  network_->After(options_.index, Within(options_.pace.fill_max), [this] {
    static const std::atomic<bool> never = false;
    const Status filled = process_->digests->Fill(*process_->store, never);
    // What is damaged may be given up and fetched.
    if (!Survived()) return;
    if (!filled.ok()) return FillDigestsLater();
    if (process_->digests->TakeForgotten() > 0) PurgeForgottenLater();
  });
}

void SimNode::CheckpointLater() {
  network_->After(options_.index, Within(options_.pace.checkpoint_max), [this] {
    (void)process_->store->Checkpoint();
    if (Survived()) CheckpointLater();
  });
}

void SimNode::StartRounds() {
  Process* const process = process_.get();
  const auto start_on = [](SimRunner* runner) {
    return [runner](const auto& operation, SimNetwork::Task answered, net::RequestTrace*) {
      runner->Run(operation, std::move(answered));
    };
  };
  const auto post = [this](SimNetwork::Task task) {
    network_->After(options_.index, Within(options_.pace.serve_max),
                    [this, task = std::move(task)] {
                      task();
                      (void)Survived();
                    });
  };
  const auto wake_at = [this, process](Millis time) {
    process->tick_at = time;
    network_->After(options_.index, time - network_->now(), [process, time] {
      if (process->tick_at == time) process->catch_up->Tick();
    });
  };
  process->catch_up = std::make_unique<replication::CatchUp>(replication::CatchUp::Parts{
      process->store.get(), process->digests.get(), &process->lost, &clock_,
      start_on(process->runner.get()), post, wake_at,
      is_search_node() ? replication::MirroredRanges(options_.mirror) : std::vector<WordRange>(),
      options_.max_staleness * (options_.flaws.stretches_bound ? 10 : 1)});
  process->searches = std::make_unique<daemon::SearchRouter>(
      daemon::SearchRouter::Parts{process->catch_up.get(), [process] { return process->view; },
                                  start_on(process->read_runner.get()), post});
}

std::unique_ptr<SimUpkeep> SimNode::MakeUpkeep() {
  Process* const process = process_.get();
  SimUpkeep::Parts parts;
  parts.network = network_;
  parts.node = options_.index;
  parts.store = process->store.get();
  parts.digests = process->digests.get();
  parts.promises = process->promises.get();
  parts.dead = &process->dead;
  parts.hints = process->hints.get();
  parts.clock = time();
  parts.view = [process] { return process->view; };
  parts.runner = process->runner.get();
  parts.stream_runner = process->stream_runner.get();
  parts.repairs = !options_.flaws.no_repair;
  parts.streamed = [process](net::Epoch session, uint32_t partition) {
    if (process->member) process->member->StreamDone(session, {&partition, 1});
  };
  parts.tell_loads = [process](std::vector<replication::PartitionLoad> loads, uint64_t equal_at,
                               net::Epoch epoch) {
    const bool whole = process->store->Stats().lost_ranges.empty() && !process->purging;
    if (process->member) process->member->SetLoads(std::move(loads), whole ? equal_at : 0, epoch);
  };
  parts.shape = kSimShape;
  return std::make_unique<SimUpkeep>(std::move(parts));
}

std::unique_ptr<SimRebuild> SimNode::MakeRebuild() {
  Process* const process = process_.get();
  SimRebuild::Parts parts;
  parts.network = network_;
  parts.node = options_.index;
  parts.store = process->store.get();
  parts.digests = process->digests.get();
  parts.promises = process->promises.get();
  parts.lost = &process->lost;
  parts.runner = process->runner.get();
  parts.view = [process] { return process->view; };
  parts.count_again = [this, process] {
    process->digests->Forget({});
    FillDigestsLater();
  };
  parts.survived = [this] { return Survived(); };
  return std::make_unique<SimRebuild>(std::move(parts));
}

void SimNode::TakeView(ViewPtr view) {
  if (!options_.topology) process_->ready = true;
  process_->view = std::move(view);
  process_->digests->SetRing(*process_->view->ring);
  process_->hybrid_clock->Observe(process_->view->ring->horizon);
  if (!process_->digests->ready()) FillDigestsLater();
  process_->catch_up->OnView(process_->view);
  for (SimRunner* const runner :
       {process_->runner.get(), process_->read_runner.get(), process_->stream_runner.get()}) {
    runner->OnView();
    if (process_ == nullptr) return;  // what went on has met the end of the disk
  }
  process_->upkeep->OnView();
}

// Its cluster -------------------------------------------------------------------------------------

std::unique_ptr<SimMember> SimNode::MakeMember() {
  SimMember::Parts parts;
  parts.network = network_;
  parts.node = options_.index;
  parts.disk = &disk_;
  parts.clock = &clock_;
  parts.id_of = listener_.id_of;
  parts.log_frames = [process = process_.get()] { return process->store->Stats().log_frames; };
  parts.take = [this](const replication::TopologyEvent& event) { Take(event); };
  parts.survived = [this] { return Survived(); };
  replication::TopologyOptions options;
  options.self = options_.id;
  options.process = network_->random()->Next() | 1;
  options.address = options_.address;
  options.zone = options_.zone;
  options.version = "0.2.0";
  if (is_search_node()) options.role = net::Role::kSearch;
  options.seeds = options_.seeds;
  options.constants = options_.constants;
  options.detector = options_.detector;
  options.shape = kSimShape;
  options.time = process_->time.get();
  return std::make_unique<SimMember>(std::move(parts), std::move(options));
}

void SimNode::Receive(const SimMessage& message) {
  if (process_ != nullptr && process_->member) process_->member->Receive(message);
}

void SimNode::Take(const replication::TopologyEvent& event) {
  using Kind = replication::TopologyEvent::Kind;
  switch (event.kind) {
    case Kind::kRing:
      listener_.ring(this, event.ring);
      network_->After(options_.index, Within(options_.pace.view_max),
                      [this, epoch = event.ring->epoch] {
                        // None once it has left.
                        if (ViewPtr view = process_->member->topology().View())
                          TakeView(std::move(view));
                        // Requests are answered whole, at one instant.
                        if (process_ != nullptr) process_->member->RingInUse(epoch);
                      });
      return;
    case Kind::kView:
      network_->After(options_.index, Within(options_.pace.view_max), [this] {
        if (ViewPtr view = process_->member->topology().View()) TakeView(std::move(view));
      });
      return;
    case Kind::kReady:
      process_->ready = true;
      return;
    case Kind::kPurge:
      if (is_search_node()) return;
      process_->purging = true;
      network_->After(options_.index, 0, [this, event] { Purge(event.ring); });
      return;
    case Kind::kFatal:
      listener_.fault(this, {StatusCode::kInternal, event.status.message()});
      return;
    case Kind::kLeft:
      network_->After(options_.index, 0, [this] {
        EndProcess();
        listener_.left(this);
      });
      return;
    case Kind::kOlderCopy:
      return NoteLoss();
    case Kind::kYield:    // there is one cluster
    case Kind::kDrain:    // nobody asks for it here
    case Kind::kOutcome:  // whoever asks looks at the ring
      return;
  }
}

// As the daemon does it; where the disk is full, the node ends, and finds out again.
void SimNode::NoteLoss() {
  ++older_copies_;
  if (options_.flaws.trusts_copies) return;
  Status noted = process_->hybrid_clock->SkipAhead(network_->random()->Next());
  if (noted.ok()) noted = process_->store->Lose({});
  if (!Survived()) return;
  process_->rebuild->BeginAnew();
  if (noted.ok()) return;
  network_->After(options_.index, 0, [this, noted] {
    EndProcess();
    listener_.fault(this, noted);
  });
}

// Requests ----------------------------------------------------------------------------------------

void SimNode::Serve(NodeIndex from, std::string request, Millis patience, SimCalls::Reply reply) {
  if (process_->view != nullptr && replication::IsUpdateRequest(request)) {
    return collections().Lead(std::move(request), network_->now() + patience, std::move(reply));
  }
  Waiting waiting{from, std::move(request), network_->now() + patience, std::move(reply)};
  if (replication::FreshSearchRequest fresh;
      options_.flaws.trusts_searchers && Decode(waiting.request, &fresh).ok())
    waiting.request = std::string(fresh.search);
  if (view() == nullptr || !replication::IsFreshSearch(waiting.request))
    return Enqueue(std::move(waiting));
  const auto held = std::make_shared<Waiting>(std::move(waiting));
  const auto search = std::make_shared<std::string_view>(held->request);
  UnwrapSearches(&catch_up(), view(), {search.get(), 1},
                 replication::EndOfPatience(network_->now(), held->until), [this, held, search] {
                   Enqueue({held->from, std::string(*search), held->until, held->reply});
                 });
}

void SimNode::Enqueue(Waiting waiting) {
  const bool idle = process_->waiting.empty();
  process_->waiting.push_back(std::move(waiting));
  if (idle) WorkAfter(Within(options_.pace.serve_max));
}

void SimNode::WorkAfter(Millis delay) {
  network_->After(options_.index, delay, [this] { Work(); });
}

void SimNode::Work() {
  std::vector<Waiting> waiting = std::exchange(process_->waiting, {});
  std::erase_if(waiting, [this](const Waiting& one) { return one.until < network_->now(); });
  if (!waiting.empty()) Answer(std::move(waiting));
}

void SimNode::Answer(std::vector<Waiting> waiting) {
  const ViewPtr& view = process_->view;
  net::RingPtr ring = view == nullptr ? nullptr : view->ring;
  if (options_.flaws.no_fence && ring) ring = OwningAll(*ring, view->self);
  for (Waiting& one : waiting) {
    if (options_.flaws.no_fence && ring) one.request = WithFencesOf(*ring, one.request);
    if (options_.flaws.last_by_arrival) {
      one.request = WithLaterVersions(*process_->store, one.request);
    }
  }
  std::vector<std::string_view> requests;
  for (const Waiting& one : waiting) requests.push_back(one.request);
  std::vector<std::string> replies;
  process_->replica->Answer(ring, NumberOf(view), requests, &replies);
  if (!Survived()) return;
  for (size_t i = 0; i < waiting.size(); ++i) {
    if (WaitsForRing(&waiting[i], replies[i])) continue;
    network_->After(
        options_.index, Within(options_.pace.reply_max),
        [reply = std::move(waiting[i].reply), bytes = std::move(replies[i])] { reply(bytes); });
  }
}

bool SimNode::WaitsForRing(Waiting* waiting, const std::string& reply) {
  replication::ReplyHead head;
  replication::StatesReply none;
  const Status decoded = Decode(reply, &head, &none);
  if (!decoded.ok() || head.refusal != replication::Refusal::kBehind || !process_->member) {
    return false;
  }
  const Millis now = network_->now();
  if (waiting->behind_until == 0) {
    waiting->behind_until = std::min(waiting->until, now + kBehindWait);
    process_->member->PullFrom(waiting->from, head.epoch + 1);
  }
  if (now >= waiting->behind_until) return false;
  const bool idle = process_->waiting.empty();
  process_->waiting.push_back(std::move(*waiting));
  if (idle) WorkAfter(kBehindLook);
  return true;
}

// Operations --------------------------------------------------------------------------------------

std::unique_ptr<SimRunner> SimNode::MakeRunner(std::function<ViewPtr()> view, bool repairs) {
  Process* const process = process_.get();
  SimRunner::Parts parts;
  parts.network = network_;
  parts.node = options_.index;
  parts.view = std::move(view);
  parts.call = [this, repairs](const replication::ClusterView& seen, replication::Call call,
                               SimCalls::Done done) {
    const auto pretended = repairs ? std::nullopt : PretendToStore(call.request);
    if (!pretended) return Call(seen, std::move(call), std::move(done));
    network_->After(options_.index, 1,
                    [done = std::move(done), reply = *pretended] { done(reply); });
  };
  parts.pull = [this, process](net::NodeNumber node, net::Epoch epoch) {
    const replication::NodeView* from = process->view->Find(node);
    const auto at = from == nullptr ? std::nullopt : network_->Listener(from->address);
    if (at && process->member) process->member->PullFrom(*at, epoch);
  };
  parts.store_hints = [this, process](std::span<const replication::Hint> hints) {
    process->hints->Add(hints, time()->WallMilliseconds());
  };
  parts.alive = [this, process] { return Survived() && process_.get() == process; };
  return std::make_unique<SimRunner>(std::move(parts));
}

// To itself it goes without the network, but not at once.
void SimNode::Call(const replication::ClusterView& view, replication::Call call,
                   SimCalls::Done done) {
  const Millis now = network_->now();
  const replication::NodeView* to = view.Find(call.to);
  const auto target = to == nullptr ? std::nullopt : network_->Listener(to->address);
  if (target && *target != options_.index) {
    return calls_->Call(options_.index, *target, std::move(call.request), call.deadline,
                        std::move(done), call.once);
  }
  if (!target) {
    network_->After(options_.index, 0, [done = std::move(done)] {
      done(Status(StatusCode::kUnavailable, "the node is no member any more"));
    });
    return;
  }
  Serve(options_.index, std::move(call.request), call.deadline > now ? call.deadline - now : 0,
        [done = std::move(done)](std::string reply) { done(reply); });
}

}  // namespace trifecta::sim
