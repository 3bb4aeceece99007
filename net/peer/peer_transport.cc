#include "net/peer/peer_transport.h"

#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <span>
#include <thread>
#include <unordered_map>
#include <utility>

#include "net/limits.h"
#include "net/peer/peer.h"
#include "net/peer/peer_channel.h"
#include "net/peer/peer_resolver.h"
#include "storage/base/mutex.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;
using TimePoint = PeerTransport::TimePoint;
using ConnectionPtr = PeerHost::ConnectionPtr;

// The loop checks all deadlines this often at least, and sooner when one is due sooner.
constexpr std::chrono::seconds kCheckInterval{1};
constexpr Clock::rep kNever = TimePoint::max().time_since_epoch().count();
// A peer without connections and items is forgotten after this long.
constexpr std::chrono::minutes kKeepUnused{10};
// Peers known at a time: four times the members of the largest ring.
constexpr size_t kPeersMax = 16'384;

}  // namespace

class PeerTransport::Loop final : public PeerTransport, public PeerHost {
 public:
  using TimePoint = PeerTransport::TimePoint;

  explicit Loop(PeerTransportOptions options)
      : options_(std::move(options)), resolver_([this] { OnLookup(); }), scratch_(kReadBytes) {}
  ~Loop() override { Stop(); }

  Status Open();
  void Post(ItemKind kind, const PeerAddress& to, std::string bytes) override;
  void Call(ItemKind kind, ItemClass item_class, const PeerAddress& to, std::string bytes,
            TimePoint deadline, PeerReply done, std::string request_id, bool once) override;
  void SetCluster(const NodeId& cluster) override;
  std::vector<PeerStats> Stats() const override;
  void Stop() override;

  const PeerTransportOptions& options() const override { return options_; }
  NodeId cluster() const override;
  bool Hold(size_t bytes) override;
  void Release(size_t bytes) override { held_.fetch_sub(bytes, std::memory_order_relaxed); }
  bool AddConnection() override;
  void DropConnection() override { connections_.fetch_sub(1, std::memory_order_relaxed); }
  bool IsCrowded() const override {
    return connections_.load(std::memory_order_relaxed) > options_.connections_max / 4 * 3;
  }
  void WakeBy(TimePoint time) override;
  void QueueConnect(ConnectionPtr connection) override;
  void QueueEvent(ConnectionPtr connection) override;
  Status Watch(PeerConnection* connection) override;
  // Any thread may find that a connection has an outdated key.
  void Retire(ConnectionPtr connection) override {
    MutexLock lock(&tasks_mutex_);
    retired_.push_back(std::move(connection));
  }
  std::optional<Result<std::vector<SocketAddress>>> Resolve(const Endpoint& endpoint) override {
    return resolver_.Find(endpoint);
  }
  void ForgetName(const Endpoint& endpoint) override { resolver_.Forget(endpoint); }
  void ForgetRefusals(const Address& address) override;

 private:
  using PeerPtr = std::shared_ptr<Peer>;

  void FreeRetired() {
    std::vector<ConnectionPtr> freed;  // after the lock is released
    MutexLock lock(&tasks_mutex_);
    freed.swap(retired_);
  }

  // What other threads have queued for the loop.
  struct Tasks {
    std::vector<ConnectionPtr> connects, events;
    bool lookup = false;  // the addresses of a name were found

    bool empty() const { return connects.empty() && events.empty() && !lookup; }
  };

  void Submit(ItemClass item_class, const PeerAddress& to, PendingItem item);
  Result<PeerPtr> FindOrAdd(const PeerAddress& address);
  PeerPtr Find(const PeerAddress& address) const TRIFECTA_REQUIRES(peers_mutex_);
  // All that are known now. Channels are worked on without the lock, since they may take long.
  std::vector<PeerPtr> Peers() const;
  void OnLookup();

  void Run();
  void HandleEvents(std::span<const epoll_event> events);
  bool ProcessTasks();
  void CheckDeadlines(TimePoint now);
  void ForgetUnused(TimePoint now);
  void CloseAll();
  void Wake();

  const PeerTransportOptions options_;
  Socket epoll_;
  Socket wake_;
  Mutex run_mutex_;  // held while the loop is started or stopped
  std::thread thread_ TRIFECTA_GUARDED_BY(run_mutex_);
  std::atomic<bool> stopping_{false};

  mutable Mutex cluster_mutex_;
  NodeId cluster_ TRIFECTA_GUARDED_BY(cluster_mutex_);

  mutable Mutex peers_mutex_;
  // By id, since items name their receiver by it; few ids have several addresses.
  std::unordered_map<NodeId, std::vector<PeerPtr>> peers_ TRIFECTA_GUARDED_BY(peers_mutex_);
  bool closed_ TRIFECTA_GUARDED_BY(peers_mutex_) = false;  // no peer is added any more

  Mutex tasks_mutex_;
  Tasks tasks_ TRIFECTA_GUARDED_BY(tasks_mutex_);
  std::vector<ConnectionPtr> retired_ TRIFECTA_GUARDED_BY(tasks_mutex_);

  std::atomic<bool> woken_{false};
  // When the loop checks all deadlines next, and the earliest deadline before that which has been
  // added since the last check.
  std::atomic<Clock::rep> check_at_{0};
  std::atomic<Clock::rep> soonest_{kNever};
  std::atomic<size_t> held_{0};  // bytes of all items
  std::atomic<size_t> connections_{0};

  // The loop's own.
  PeerResolver resolver_;
  std::vector<char> scratch_;
};

Status PeerTransport::Loop::Open() {
  epoll_ = Socket(epoll_create1(EPOLL_CLOEXEC));
  if (!epoll_.open()) return ErrnoStatus(errno, "cannot create the peer event loop");
  wake_ = Socket(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!wake_.open()) return ErrnoStatus(errno, "cannot create the peer event loop");
  epoll_event event{.events = EPOLLIN, .data = {.ptr = nullptr}};
  if (epoll_ctl(epoll_.fd(), EPOLL_CTL_ADD, wake_.fd(), &event) != 0) {
    return ErrnoStatus(errno, "cannot watch the event descriptor");
  }
  MutexLock lock(&run_mutex_);
  thread_ = std::thread([this] { Run(); });
  return Status::Ok();
}

void PeerTransport::Loop::Stop() {
  MutexLock lock(&run_mutex_);
  if (!thread_.joinable()) return;
  stopping_.store(true);
  Wake();
  thread_.join();
}

// --- any thread

void PeerTransport::Loop::Post(ItemKind kind, const PeerAddress& to, std::string bytes) {
  if (bytes.size() > kPeerItemBytesMax) return;
  PendingItem item;
  item.kind = kind;
  item.bytes = std::move(bytes);
  item.deadline = Clock::now() + options_.one_way_patience;
  Submit(ItemClass::kProtocol, to, std::move(item));
}

void PeerTransport::Loop::Call(ItemKind kind, ItemClass item_class, const PeerAddress& to,
                               std::string bytes, TimePoint deadline, PeerReply done,
                               std::string request_id, bool once) {
  if (bytes.size() > kPeerItemBytesMax) {
    return done(
        Status(StatusCode::kTooLarge, StrCat("message of ", bytes.size(), " bytes for ", to.address,
                                             "; the limit is ", kPeerItemBytesMax, " bytes")));
  }
  if (deadline <= std::chrono::steady_clock::now()) {
    return done(Status(StatusCode::kTimeout,
                       StrCat(to.address, ": the deadline passed before the request was sent")));
  }
  PendingItem item;
  item.kind = kind;
  item.bytes = std::move(bytes);
  item.deadline = deadline;
  item.done = std::move(done);
  item.request_id = std::move(request_id);
  item.once = once;
  Submit(item_class, to, std::move(item));
}

PeerTransport::Loop::PeerPtr PeerTransport::Loop::Find(const PeerAddress& address) const {
  const auto known = peers_.find(address.id);
  if (known == peers_.end()) return nullptr;
  for (const PeerPtr& peer : known->second) {
    if (peer->address == address) return peer;
  }
  return nullptr;
}

Result<PeerTransport::Loop::PeerPtr> PeerTransport::Loop::FindOrAdd(const PeerAddress& address) {
  {
    MutexLock lock(&peers_mutex_);
    if (PeerPtr peer = Find(address)) return peer;
  }
  Result<Endpoint> endpoint = ParseEndpoint(address.address);
  if (!endpoint.ok()) return endpoint.status();
  MutexLock lock(&peers_mutex_);
  if (closed_) return Status(StatusCode::kCancelled, "node is shutting down");
  if (PeerPtr peer = Find(address)) return peer;
  if (peers_.size() >= kPeersMax) {
    return Status(StatusCode::kUnavailable,
                  StrCat(address.address, ": too many peers; the limit is ", kPeersMax));
  }
  auto peer = std::make_shared<Peer>(address, std::move(*endpoint), this);
  peers_[address.id].push_back(peer);
  return peer;
}

std::vector<PeerTransport::Loop::PeerPtr> PeerTransport::Loop::Peers() const {
  std::vector<PeerPtr> all;
  MutexLock lock(&peers_mutex_);
  for (const auto& [id, peers] : peers_) all.insert(all.end(), peers.begin(), peers.end());
  return all;
}

void PeerTransport::Loop::Submit(ItemClass item_class, const PeerAddress& to, PendingItem item) {
  PeerCallbacks callbacks;
  Result<PeerPtr> peer = FindOrAdd(to);
  if (peer.ok()) {
    const auto index = static_cast<size_t>(item_class);
    (*peer)->channels[index].Submit(std::move(item), &callbacks);
    SendBurst::Defer([peer = std::move(*peer), index] { peer->channels[index].Flush(); });
  } else if (item.done) {
    callbacks.Add(std::move(item.done), peer.status());
  }
}

// Nothing more may ever be sent under the id of a node that is gone, whose refusal would stay then.
void PeerTransport::Loop::ForgetRefusals(const Address& address) {
  MutexLock lock(&peers_mutex_);
  for (const auto& [id, peers] : peers_) {
    for (const PeerPtr& peer : peers) {
      if (peer->refusal != 0 && peer->address.address == address) peer->refusal = 0;
    }
  }
}

void PeerTransport::Loop::SetCluster(const NodeId& cluster) {
  MutexLock lock(&cluster_mutex_);
  cluster_ = cluster;
}

NodeId PeerTransport::Loop::cluster() const {
  MutexLock lock(&cluster_mutex_);
  return cluster_;
}

std::vector<PeerStats> PeerTransport::Loop::Stats() const {
  std::vector<PeerStats> all;
  for (const PeerPtr& peer : Peers()) {
    const PeerCounters& counters = peer->counters;
    PeerStats stats{peer->address,           counters.requests,
                    counters.items,          counters.bytes_sent,
                    counters.bytes_received, counters.failures,
                    counters.connects,       0,
                    peer->refusal,           {}};
    for (size_t i = 0; i < kItemClasses; ++i) stats.durations[i] = peer->durations[i].Read();
    for (const PeerChannel& channel : peer->channels) stats.waiting += channel.waiting();
    all.push_back(std::move(stats));
  }
  std::sort(all.begin(), all.end(), [](const PeerStats& a, const PeerStats& b) {
    return std::tie(a.peer.id, a.peer.address) < std::tie(b.peer.id, b.peer.address);
  });
  return all;
}

bool PeerTransport::Loop::Hold(size_t bytes) {
  if (held_.fetch_add(bytes, std::memory_order_relaxed) + bytes <= options_.held_bytes) return true;
  Release(bytes);
  return false;
}

bool PeerTransport::Loop::AddConnection() {
  if (connections_.fetch_add(1, std::memory_order_relaxed) < options_.connections_max) return true;
  DropConnection();
  return false;
}

// While the loop checks deadlines, `check_at_` is kNever, so that what comes meanwhile is noted
// here.
void PeerTransport::Loop::WakeBy(TimePoint time) {
  const Clock::rep count = time.time_since_epoch().count();
  if (count >= check_at_.load()) return;
  Clock::rep soonest = soonest_.load();
  while (count < soonest) {
    if (soonest_.compare_exchange_weak(soonest, count)) return Wake();
  }
}

void PeerTransport::Loop::QueueConnect(ConnectionPtr connection) {
  {
    MutexLock lock(&tasks_mutex_);
    tasks_.connects.push_back(std::move(connection));
  }
  Wake();
}

void PeerTransport::Loop::QueueEvent(ConnectionPtr connection) {
  {
    MutexLock lock(&tasks_mutex_);
    tasks_.events.push_back(std::move(connection));
  }
  Wake();
}

void PeerTransport::Loop::OnLookup() {
  {
    MutexLock lock(&tasks_mutex_);
    tasks_.lookup = true;
  }
  Wake();
}

void PeerTransport::Loop::Wake() {
  if (woken_.exchange(true)) return;
  const uint64_t one = 1;
  [[maybe_unused]] const ssize_t written = write(wake_.fd(), &one, sizeof one);
}

// --- the loop

// Edge-triggered and never changed: a connection costs one call in all of its life.
Status PeerTransport::Loop::Watch(PeerConnection* connection) {
  epoll_event event{.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET,
                    .data = {.ptr = connection}};
  if (epoll_ctl(epoll_.fd(), EPOLL_CTL_ADD, connection->fd(), &event) == 0) return Status::Ok();
  return ErrnoStatus(errno, "cannot watch the connection");
}

void PeerTransport::Loop::Run() {
  pthread_setname_np(pthread_self(), "peer-loop");
  epoll_event events[kEventsPerTurn];
  while (!stopping_.load()) {
    const auto left = TimePoint(Clock::duration(check_at_.load())) - Clock::now();
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(left).count();
    const int count = epoll_wait(epoll_.fd(), events, kEventsPerTurn,
                                 static_cast<int>(std::clamp<int64_t>(wait, 0, 1'000)));
    HandleEvents({events, static_cast<size_t>(std::max(count, 0))});
    while (ProcessTasks()) {
    }
    const TimePoint now = Clock::now();
    if (now.time_since_epoch().count() >= check_at_.load()) CheckDeadlines(now);
    const Clock::rep soonest = soonest_.exchange(kNever);
    if (soonest < check_at_.load()) check_at_.store(soonest);
    FreeRetired();
  }
  CloseAll();
}

void PeerTransport::Loop::HandleEvents(std::span<const epoll_event> events) {
  for (const epoll_event& event : events) {
    if (event.data.ptr == nullptr) {
      uint64_t times;
      [[maybe_unused]] const ssize_t taken = read(wake_.fd(), &times, sizeof times);
      woken_.store(false);  // before the tasks are taken
      continue;
    }
    auto* connection = static_cast<PeerConnection*>(event.data.ptr);
    PeerCallbacks callbacks;
    connection->channel->OnEvent(connection, scratch_, &callbacks);
  }
}

// False when there was no task.
bool PeerTransport::Loop::ProcessTasks() {
  Tasks tasks;
  {
    MutexLock lock(&tasks_mutex_);
    std::swap(tasks, tasks_);
  }
  PeerCallbacks callbacks;
  for (const ConnectionPtr& connection : tasks.connects) {
    connection->channel->ContinueConnect(connection, &callbacks);
  }
  for (const ConnectionPtr& connection : tasks.events) {
    connection->channel->OnEvent(connection.get(), scratch_, &callbacks);
  }
  if (tasks.lookup) {
    for (const PeerPtr& peer : Peers()) {
      for (PeerChannel& channel : peer->channels) channel.OnResolved(&callbacks);
    }
  }
  return !tasks.empty();
}

void PeerTransport::Loop::CheckDeadlines(TimePoint now) {
  check_at_.store(kNever);
  PeerCallbacks callbacks;
  TimePoint next = now + kCheckInterval;
  for (const PeerPtr& peer : Peers()) {
    for (PeerChannel& channel : peer->channels) {
      next = std::min(next, channel.Expire(now, &callbacks));
    }
  }
  check_at_.store(next.time_since_epoch().count());
  callbacks.Run();
  ForgetUnused(now);
}

void PeerTransport::Loop::ForgetUnused(TimePoint now) {
  const auto forgotten = [now](const PeerPtr& peer) {
    const bool unused = std::all_of(peer->channels.begin(), peer->channels.end(),
                                    [](const PeerChannel& channel) { return channel.unused(); });
    if (!unused) {
      peer->unused_since = {};
    } else if (peer->unused_since == TimePoint()) {
      peer->unused_since = now;
    }
    // A thread that is about to send something to the peer holds a pointer to it.
    return unused && now - peer->unused_since > kKeepUnused && peer.use_count() == 1;
  };
  MutexLock lock(&peers_mutex_);
  for (auto& [id, peers] : peers_) std::erase_if(peers, forgotten);
  std::erase_if(peers_, [](const auto& entry) { return entry.second.empty(); });
}

void PeerTransport::Loop::CloseAll() {
  PeerCallbacks callbacks;
  {
    MutexLock lock(&peers_mutex_);
    closed_ = true;
  }
  for (const PeerPtr& peer : Peers()) {
    for (PeerChannel& channel : peer->channels) channel.Close(&callbacks);
  }
  callbacks.Run();
  {
    MutexLock lock(&tasks_mutex_);
    tasks_ = {};
  }
  FreeRetired();
}

Result<std::unique_ptr<PeerTransport>> PeerTransport::Start(PeerTransportOptions options) {
  auto loop = std::make_unique<Loop>(std::move(options));
  if (Status status = loop->Open(); !status.ok()) return status;
  return std::unique_ptr<PeerTransport>(std::move(loop));
}

}  // namespace trifecta::net
