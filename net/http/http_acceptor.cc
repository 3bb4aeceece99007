#include "net/http/http_acceptor.h"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "net/limits.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;

// How exactly timeouts are kept. A sweep over 10,000 connections takes about a millisecond.
constexpr milliseconds kSweepInterval{250};
// While stopping, the loop looks this often for connections that have become idle.
constexpr milliseconds kStopInterval{20};
// After this long without a request a connection gives its buffers back.
constexpr milliseconds kKeepBuffers{1'000};
// One connection of so many is closed at a time where there are too many: a search through 20,000
// takes up to 5 ms, and makes room for 201.
constexpr size_t kEvictionShare = 100;
// After a search in vain the next one waits so long for each connection: some 20 times its cost.
constexpr std::chrono::microseconds kVainSearchPause{2};
constexpr std::chrono::seconds kComplaintInterval{10};
// The next answer finds the buffer of one up to this size: ten words or one write take some 400.
constexpr size_t kKeptAnswerBytes = 2048;

Socket OpenReserve() { return Socket(open("/dev/null", O_RDONLY | O_CLOEXEC)); }

uint32_t EventsFor(const ServerConnection& connection, ServerConnection::State state) {
  if (state == ServerConnection::State::kWriting) return EPOLLOUT | EPOLLONESHOT;
  if (connection.deferred) return EPOLLONESHOT;
  const TlsSession* const tls = connection.socket.tls();
  // Input that we hold already makes no event of its own: being writable makes one at once.
  const bool output = state == ServerConnection::State::kHandshaking
                          ? tls != nullptr && tls->WantsOutput()
                          : connection.input_pending || connection.socket.HasInput();
  return EPOLLIN | EPOLLONESHOT | (output ? uint32_t{EPOLLOUT} : 0);
}

}  // namespace

HttpAcceptor::HttpAcceptor(Socket listener, HttpServerOptions options, Delegate* delegate)
    : options_(std::move(options)),
      delegate_(delegate),
      listener_(std::move(listener)),
      reserve_(OpenReserve()),
      scratch_(kReadBytes) {}

Result<std::unique_ptr<HttpAcceptor>> HttpAcceptor::Create(Socket listener,
                                                           HttpServerOptions options,
                                                           Delegate* delegate) {
  std::unique_ptr<HttpAcceptor> acceptor(
      new HttpAcceptor(std::move(listener), std::move(options), delegate));
  if (Status status = acceptor->Open(); !status.ok()) return status;
  return acceptor;
}

Status HttpAcceptor::Open() {
  epoll_ = Socket(epoll_create1(EPOLL_CLOEXEC));
  if (!epoll_.open()) return ErrnoStatus(errno, "cannot create the event loop");
  wake_ = Socket(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!wake_.open()) return ErrnoStatus(errno, "cannot create the event loop");
  epoll_event event{.events = EPOLLIN, .data = {.ptr = &wake_}};
  if (epoll_ctl(epoll_.fd(), EPOLL_CTL_ADD, wake_.fd(), &event) != 0) {
    return ErrnoStatus(errno, "cannot watch the event descriptor");
  }
  event.data.ptr = &listener_;
  if (epoll_ctl(epoll_.fd(), EPOLL_CTL_ADD, listener_.fd(), &event) != 0) {
    return ErrnoStatus(errno, "cannot watch the listening socket");
  }
  return Status::Ok();
}

// --- the loop

void HttpAcceptor::Run() {
  epoll_event events[kEventsPerTurn];
  while (true) {
    const auto patience = stopping() ? kStopInterval : kSweepInterval;
    const int count =
        epoll_wait(epoll_.fd(), events, kEventsPerTurn, static_cast<int>(patience.count()));
    for (int i = 0; i < count; ++i) Handle(events[i].data.ptr);
    const auto now = Clock::now();
    stalls_.Note(now);
    if (stopping()) StopStep(now);
    if (stopping() || now >= sweep_at_) Sweep(now);
    FreeClosed();
    if (stopping() && !listener_.open() && connections_.empty()) return;
  }
}

void HttpAcceptor::Handle(void* tag) {
  if (tag == &wake_) {
    uint64_t count;
    while (read(wake_.fd(), &count, sizeof count) > 0) {
    }
    TakeAdopted();
  } else if (tag == &listener_) {
    Accept();
  } else {
    HandleEvent(static_cast<ServerConnection*>(tag));
  }
}

void HttpAcceptor::HandleEvent(ServerConnection* connection) {
  State state;
  Clock::time_point wake_at;
  {
    MutexLock lock(&connection->mutex);
    state = connection->state;
    wake_at = connection->wake_at;
    if (!ServerConnection::Parked(state)) return;  // it was closed earlier in this turn
    connection->state = State::kOwned;
  }
  if (state == State::kHandshaking || (connection->may_be_peer && BeginsPeerTls(connection))) {
    BeginHandshake(connection);
  } else if (state == State::kWriting) {
    Write(connection, wake_at);
  } else if (state == State::kLingering) {
    Drop(connection, wake_at);
  } else if (std::exchange(connection->input_pending, false)) {
    Consider(connection);
  } else {
    Read(connection);
  }
}

void HttpAcceptor::Read(ServerConnection* connection) {
  const Socket::Transfer transfer = connection->socket.Receive(scratch_);
  switch (transfer.outcome) {
    case Socket::Outcome::kMoved:
      connection->input.append(scratch_.data(), transfer.count);
      return Consider(connection);
    case Socket::Outcome::kWouldBlock:
      return ParkForInput(connection);
    case Socket::Outcome::kEnd:
      return Close(connection);
  }
}

void HttpAcceptor::Consider(ServerConnection* connection) {
  if (delegate_->OnInput(connection) == Delegate::Next::kTaken) return;
  const bool fits = Account(connection, connection->held());
  if (loop_bytes_ > bytes_max_ - bytes_spare_) MakeMemory();
  if (!fits && loop_bytes_ > bytes_max_) return delegate_->OnOverload(connection);
  ParkForInput(connection);
}

void HttpAcceptor::Write(ServerConnection* connection, Clock::time_point wake_at, bool must_move) {
  const std::string_view rest = std::string_view(connection->output).substr(connection->sent);
  const Socket::Transfer transfer = connection->socket.Send(rest);
  if (transfer.outcome == Socket::Outcome::kEnd) return Close(connection);
  if (must_move && transfer.count == 0) return Close(connection, true);
  connection->sent += transfer.count;
  if (transfer.count < rest.size()) return Park(connection, State::kWriting, wake_at);
  ReleaseMemory(&connection->output);
  FinishAnswer(connection);
}

void HttpAcceptor::Drop(ServerConnection* connection, Clock::time_point wake_at) {
  const Socket::Transfer transfer = connection->socket.Receive(scratch_);
  connection->lingered += transfer.count;
  if (transfer.outcome == Socket::Outcome::kEnd || connection->lingered > kLingerBytesMax) {
    return Close(connection);
  }
  Park(connection, State::kLingering, wake_at);
}

// --- accepting

void HttpAcceptor::Accept() {
  for (int i = 0; i < kAcceptsPerTurn && listener_.open(); ++i) {
    std::string remote;
    Socket socket = AcceptFrom(listener_, &remote);
    if (socket.open()) {
      Admit(std::move(socket), std::move(remote));
    } else if (errno == EAGAIN || errno == EWOULDBLOCK) {
      return;
    } else if (errno != ECONNABORTED) {
      return AcceptFailed(errno);
    }
  }
}

// Whatever the reason, the listener lives on.
void HttpAcceptor::AcceptFailed(int error) {
  Complain(ErrnoStatus(error, "cannot accept a connection").message());
  if (error != EMFILE && error != ENFILE) return WatchListener(false);  // until the next sweep
  if (MakeRoom()) return;
  // The client would wait in the backlog for ever, and the listener would wake us without end.
  reserve_.Close();
  std::string remote;
  AcceptFrom(listener_, &remote).Close();
  reserve_ = OpenReserve();
}

void HttpAcceptor::Admit(Socket socket, std::string remote) {
  if (OpenConnections() >= options_.connections_max && !MakeRoom()) {
    return Complain(
        StrCat("refused a connection from ", remote, ": ", connections_.size(),
               " connections are open and all are busy; consider raising max_connections"));
  }
  ServerConnection* const connection = Add(std::move(socket), std::move(remote));
  connection->may_be_peer = !options_.tls && options_.peer_tls;
  if (!options_.tls) return ParkForInput(connection);
  connection->input_deadline = Clock::now() + options_.handshake_timeout;
  Park(connection, State::kHandshaking, connection->input_deadline);
}

ServerConnection* HttpAcceptor::Add(Socket socket, std::string remote) {
  auto connection = std::make_unique<ServerConnection>(options_.memory);
  connection->socket = std::move(socket);
  connection->remote = std::move(remote);
  connection->index = connections_.size();
  connection->stalls = &stalls_;
  connections_.push_back(std::move(connection));
  return connections_.back().get();
}

void HttpAcceptor::Adopt(Socket socket) {
  {
    MutexLock lock(&adopted_mutex_);
    adopted_.push_back(std::move(socket));
  }
  Wake();
}

void HttpAcceptor::TakeAdopted() {
  std::vector<Socket> adopted;
  {
    MutexLock lock(&adopted_mutex_);
    adopted.swap(adopted_);
  }
  for (Socket& socket : adopted) {
    ServerConnection* const connection = Add(std::move(socket), "this process");
    connection->own = true;
    ParkForInput(connection);
  }
}

// Closes some of the connections that wait for their clients; false when there are none.
bool HttpAcceptor::MakeRoom() {
  const auto now = Clock::now();
  if (now < search_at_) return false;
  std::vector<WaitingConnection> waiting;
  for (const auto& connection : connections_) {
    const auto wait =
        WaitOf(connection.get(), now, options_.idle_timeout, options_.handshake_timeout);
    if (wait) waiting.push_back(*wait);
  }
  if (waiting.empty()) search_at_ = now + connections_.size() * kVainSearchPause;
  const size_t count = 1 + connections_.size() / kEvictionShare;
  const auto chosen = ChooseEvicted(std::move(waiting), count);
  Evict(chosen, "too many connections");
  return !chosen.empty();
}

// Idle connections give their buffers back; if that is not enough, some of those whose clients keep
// the server waiting are closed.
void HttpAcceptor::MakeMemory() {
  const auto now = Clock::now();
  if (now < search_at_) return;
  std::vector<WaitingConnection> waiting;
  for (const auto& connection : connections_) {
    auto wait = WaitOf(connection.get(), now, options_.idle_timeout, options_.handshake_timeout);
    if (!wait) continue;
    wait->gain = connection->accounted;
    if (!wait->spare) {
      waiting.push_back(*wait);
    } else if (wait->gain > 0) {
      connection->ReleaseBuffers();
      Account(connection.get(), 0);
    }
  }
  if (loop_bytes_ <= bytes_max_ - bytes_spare_) return;
  const auto chosen = ChooseEvicted(waiting, bytes_spare_);
  Evict(chosen, "too many incomplete requests");
  if (chosen.size() == waiting.size()) search_at_ = now + connections_.size() * kVainSearchPause;
}

void HttpAcceptor::Evict(const std::vector<WaitingConnection>& chosen, std::string_view why) {
  for (const WaitingConnection& one : chosen) {
    if (!one.spare) {
      Complain(StrCat(why, ": closed the connection from ", one.connection->remote,
                      ", which had stalled in the middle of a request"));
    }
    Close(one.connection);
  }
}

void HttpAcceptor::WatchListener(bool on) {
  if (listening_ == on || !listener_.open()) return;
  epoll_event event{.events = on ? uint32_t{EPOLLIN} : 0, .data = {.ptr = &listener_}};
  if (epoll_ctl(epoll_.fd(), EPOLL_CTL_MOD, listener_.fd(), &event) == 0) listening_ = on;
}

void HttpAcceptor::Complain(std::string_view text) {
  const auto now = Clock::now();
  if (now < complain_at_) return;
  complain_at_ = now + kComplaintInterval;
  options_.logger->Warning(text);
}

// --- handing over

void HttpAcceptor::Answer(ServerConnection* connection, std::string bytes, After after) {
  connection->after = after;
  connection->memory.Settle(bytes.size());
  std::string_view rest = bytes;
  while (!rest.empty()) {
    const Socket::Transfer transfer = connection->socket.Send(rest);
    if (transfer.outcome == Socket::Outcome::kEnd) return Close(connection);
    if (transfer.outcome == Socket::Outcome::kWouldBlock) break;
    rest.remove_prefix(transfer.count);
  }
  if (rest.empty()) {
    bytes.clear();
    if (bytes.capacity() <= kKeptAnswerBytes) connection->output = std::move(bytes);
    return FinishAnswer(connection);
  }
  // A slow reader: the loop waits for it, not a worker.
  const std::chrono::milliseconds needed(rest.size() * 1'000 /
                                         std::max<size_t>(options_.least_rate, 1));
  const auto give_up = Clock::now() + options_.rate_window + needed;
  connection->sent = bytes.size() - rest.size();
  if (connection->idle()) connection->ReleaseBuffers();
  connection->output = std::move(bytes);
  if (Account(connection, connection->held())) {
    Park(connection, State::kWriting, give_up);
  } else {
    Close(connection, true);
  }
}

void HttpAcceptor::FinishAnswer(ServerConnection* connection) {
  connection->memory.Settle(0);
  switch (connection->after) {
    case After::kClose:
      return Close(connection);
    case After::kLinger:
      return Linger(connection);
    case After::kKeep:
      break;
  }
  connection->input_pending = !connection->input.empty();
  connection->request.gives_way = connection->input_pending;
  // The next request finds the buffers of this one, unless memory is short.
  if (!Account(connection, connection->held()) && connection->idle()) {
    connection->ReleaseBuffers();
    Account(connection, connection->held());
  }
  ParkForInput(connection);
}

void HttpAcceptor::Linger(ServerConnection* connection) {
  connection->socket.ShutdownOutput();
  connection->ReleaseBuffers();
  connection->lingered = 0;
  Account(connection, connection->held());
  Park(connection, State::kLingering, Clock::now() + kLingerTime);
}

void HttpAcceptor::ParkForInput(ServerConnection* connection) {
  const bool waits_for_request = connection->idle() || connection->input_pending;
  Park(connection, State::kReading,
       waits_for_request ? Clock::now() + options_.idle_timeout : connection->input_deadline);
}

// The connection may belong to another thread before this returns.
void HttpAcceptor::Park(ServerConnection* connection, State state, Clock::time_point wake_at) {
  MutexLock lock(&connection->mutex);
  connection->state = state;
  connection->wake_at = wake_at;
  if (state == State::kWriting || connection->input_pending) connection->taken_at = Clock::now();
  epoll_event event{.events = EventsFor(*connection, state), .data = {.ptr = connection}};
  const int operation = connection->watched ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
  connection->watched = true;
  // Fails only for want of kernel memory, for a new connection: its timeout will then close it.
  epoll_ctl(epoll_.fd(), operation, connection->socket.fd(), &event);
}

// Counts `bytes` for the connection from now on. False when all connections together hold too much.
bool HttpAcceptor::Account(ServerConnection* connection, size_t bytes) {
  const auto change = static_cast<int64_t>(bytes) - static_cast<int64_t>(connection->accounted);
  if (change == 0) return true;
  connection->accounted = bytes;
  return loop_bytes_.fetch_add(change) + change <= bytes_max_ || change < 0;
}

void HttpAcceptor::Close(ServerConnection* connection, bool reset) {
  Account(connection, 0);
  connection->memory.Settle(0);
  EndHandshake(connection);
  {
    MutexLock lock(&connection->mutex);
    connection->state = State::kClosed;
    // Closing would do, but for a child between fork and exec that holds a copy.
    epoll_ctl(epoll_.fd(), EPOLL_CTL_DEL, connection->socket.fd(), nullptr);
    if (reset) {
      connection->socket.Reset();
    } else {
      connection->socket.Close();
    }
  }
  {
    MutexLock lock(&closed_mutex_);
    closed_.push_back(connection);
  }
  if (stopping()) Wake();
}

size_t HttpAcceptor::OpenConnections() {
  MutexLock lock(&closed_mutex_);
  return connections_.size() - closed_.size();
}

void HttpAcceptor::FreeClosed() {
  std::vector<ServerConnection*> closed;
  {
    MutexLock lock(&closed_mutex_);
    closed.swap(closed_);
  }
  for (const ServerConnection* connection : closed) {
    const size_t index = connection->index;
    std::swap(connections_[index], connections_.back());
    connections_[index]->index = index;
    connections_.pop_back();
  }
}

// --- timeouts and the end

void HttpAcceptor::Sweep(Clock::time_point now) {
  sweep_at_ = now + kSweepInterval;
  WatchListener(true);
  waiting_clients_.clear();
  if (loop_bytes_ > bytes_max_ - bytes_spare_) MakeMemory();
  const uint64_t refusals = options_.memory == nullptr ? 0 : options_.memory->stats().refusals;
  const bool is_pool_short = std::exchange(pool_refusals_, refusals) != refusals;
  for (size_t i = 0; i < connections_.size(); ++i)
    SweepOne(connections_[i].get(), now, is_pool_short);
}

void HttpAcceptor::SweepOne(ServerConnection* connection, Clock::time_point now,
                            bool is_pool_short) {
  State state;
  std::optional<Clock::time_point> hoards_until;
  {
    MutexLock lock(&connection->mutex);
    state = connection->state;
    if (!ServerConnection::Parked(state)) return;
    const bool idle = connection->BetweenRequests(state);
    const bool served = connection->request.head.headers.capacity() > 0;
    if (idle && served && now + options_.idle_timeout - connection->wake_at > kKeepBuffers) {
      connection->ReleaseBuffers();
      Account(connection, connection->held());
    }
    const bool goes = now >= connection->wake_at || (stopping() && idle) || cut();
    if (!goes && is_pool_short && state == State::kWriting && connection->memory.charged() > 0 &&
        now - connection->taken_at > options_.rate_window)
      hoards_until = connection->wake_at;
    if (!goes && !connection->deferred && !hoards_until) return;
    connection->state = State::kOwned;
    if (!goes) state = State::kOwned;
  }
  // Epoll reports room only once a third of the socket's buffer is free, so a slow reader may have
  // moved all the same.
  if (hoards_until) return Write(connection, *hoards_until, true);
  if (state == State::kOwned) return BeginHandshake(connection);
  Expire(connection, state);
}

void HttpAcceptor::Expire(ServerConnection* connection, State state) {
  if (cut() || connection->BetweenRequests(state)) return Close(connection);
  if (state == State::kReading) {
    connection->input_pending = false;
    return delegate_->OnInputTimeout(connection);
  }
  Close(connection, state == State::kWriting);
}

void HttpAcceptor::Stop(Clock::time_point cut_at) {
  cut_at_.store(cut_at.time_since_epoch().count());
  stopping_.store(true);
  Wake();
}

void HttpAcceptor::StopStep(Clock::time_point now) {
  if (listener_.open()) {
    epoll_ctl(epoll_.fd(), EPOLL_CTL_DEL, listener_.fd(), nullptr);
    listener_.Close();
  }
  if (!cut() && now.time_since_epoch().count() >= cut_at_.load()) CutAll();
}

// Parked connections are closed by the sweep that follows; workers notice that theirs are dead.
void HttpAcceptor::CutAll() {
  cut_.store(true);
  for (const auto& connection : connections_) {
    MutexLock lock(&connection->mutex);
    if (connection->state == State::kOwned) connection->socket.ShutdownBoth();
  }
}

void HttpAcceptor::Wake() {
  const uint64_t one = 1;
  // A full counter means that the loop is awake anyway.
  [[maybe_unused]] const ssize_t written = write(wake_.fd(), &one, sizeof one);
}

}  // namespace trifecta::net
