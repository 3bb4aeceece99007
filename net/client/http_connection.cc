#include "net/client/http_connection.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "net/name_lookup.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Deadline = HttpConnection::Deadline;

Status Unavailable(std::string text) { return {StatusCode::kUnavailable, std::move(text)}; }

// getaddrinfo knows no deadline and a dead name server keeps it for tens of seconds, so that names
// are looked up by a thread that is left behind when it takes too long.
Result<std::vector<SocketAddress>> LookUpWithin(const Endpoint& endpoint, Deadline deadline) {
  auto numeric = ReadAddress(endpoint);
  if (numeric.ok()) return numeric;
  std::packaged_task<Result<std::vector<SocketAddress>>()> task(
      [endpoint] { return LookUpName(endpoint); });
  auto found = task.get_future();
  std::thread(std::move(task)).detach();
  if (found.wait_until(deadline) != std::future_status::ready) {
    return Status(StatusCode::kTimeout, "name not known (the name server did not respond)");
  }
  return found.get();
}

Status ConnectTo(int fd, const SocketAddress& address, int cancel_fd, Deadline deadline) {
  if (connect(fd, address.get(), address.length) == 0) return Status::Ok();
  if (errno != EINPROGRESS) return Unavailable(ConnectionFailure(errno));
  auto ready = WaitFor(fd, POLLOUT, cancel_fd, deadline);
  if (!ready.ok()) return ready.status();
  int error = 0;
  socklen_t length = sizeof error;
  getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &length);
  return error == 0 ? Status::Ok() : Unavailable(ConnectionFailure(error));
}

}  // namespace

std::string TimeText(std::chrono::milliseconds time) {
  const auto ms = time.count();
  return ms % 1000 == 0 ? StrCat(ms / 1000, " s") : StrCat(ms, " ms");
}

Result<short> WaitFor(int fd, short events, int cancel_fd, Deadline deadline) {
  pollfd fds[2] = {{fd, events, 0}, {cancel_fd, POLLIN, 0}};
  for (;;) {
    const auto left = deadline - std::chrono::steady_clock::now();
    const auto ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
    const int count = poll(fds, 2, static_cast<int>(std::clamp<int64_t>(ms, 0, 3'600'000)));
    if (count < 0 && errno != EINTR) return ErrnoStatus(errno, "poll");
    if (count <= 0 && ms > 0) continue;
    if (fds[1].revents != 0) return Status(StatusCode::kCancelled, "interrupted");
    if (count <= 0) return Status(StatusCode::kTimeout, "timed out");
    return fds[0].revents;
  }
}

Result<std::unique_ptr<HttpConnection>> HttpConnection::Connect(const Endpoint& endpoint,
                                                                std::chrono::milliseconds timeout,
                                                                int cancel_fd,
                                                                const TlsContextPtr& tls) {
  const Deadline deadline = std::chrono::steady_clock::now() + timeout;
  auto addresses = LookUpWithin(endpoint, deadline);
  if (!addresses.ok()) return addresses.status();
  Status failure = Unavailable("name not known (it has no address)");
  for (const SocketAddress& address : *addresses) {
    Socket made(socket(address.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!made.open()) {
      failure = Unavailable(ConnectionFailure(errno));
      continue;
    }
    const int on = 1;
    setsockopt(made.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    failure = ConnectTo(made.fd(), address, cancel_fd, deadline);
    std::unique_ptr<HttpConnection> connection(new HttpConnection(std::move(made), cancel_fd));
    if (failure.ok() && endpoint.tls) failure = connection->StartTls(endpoint, tls, deadline);
    if (failure.ok()) return connection;
    if (failure.code() == StatusCode::kCancelled) return failure;
    if (failure.code() == StatusCode::kTimeout) {
      return Status(StatusCode::kTimeout, StrCat("no response within ", TimeText(timeout)));
    }
  }
  return failure;
}

Status HttpConnection::StartTls(const Endpoint& endpoint, const TlsContextPtr& tls,
                                Deadline deadline) {
  if (tls == nullptr) return {StatusCode::kPermissionDenied, "TLS is not configured"};
  socket_.StartTls(tls->Connect(socket_.fd(), endpoint.host, endpoint.port));
  if (socket_.tls() == nullptr) return {StatusCode::kInternal, "out of memory"};
  for (;;) {
    switch (socket_.tls()->Handshake()) {
      case TlsSession::Progress::kDone:
        return Status::Ok();
      case TlsSession::Progress::kFailed:
        errno = ECONNRESET;
        return Failure();
      case TlsSession::Progress::kWaits: {
        const short events = socket_.tls()->WantsOutput() ? POLLOUT : POLLIN;
        auto ready = WaitFor(socket_.fd(), events, cancel_fd_, deadline);
        if (!ready.ok()) return ready.status();
      }
    }
  }
}

Status HttpConnection::Failure() const {
  const int error = errno;
  if (socket_.tls() != nullptr && !socket_.tls()->problem().empty()) {
    return {StatusCode::kPermissionDenied, socket_.tls()->problem()};
  }
  return Unavailable(ConnectionFailure(error));
}

Result<short> HttpConnection::Wait(short events, Deadline deadline) {
  if (!grace_end_) {
    auto ready = WaitFor(socket_.fd(), events, cancel_fd_, deadline);
    if (ready.status().code() != StatusCode::kCancelled || grace_.count() == 0) return ready;
    grace_end_ = std::chrono::steady_clock::now() + grace_;
  }
  auto ready = WaitFor(socket_.fd(), events, -1, std::min(deadline, *grace_end_));
  if (ready.status().code() != StatusCode::kTimeout) return ready;
  return Status(StatusCode::kCancelled, "interrupted before the response arrived");
}

Result<bool> HttpConnection::Send(std::string_view bytes, Deadline deadline) {
  while (!bytes.empty()) {
    const ssize_t sent = socket_.TrySend(bytes);
    if (sent > 0) {
      bytes.remove_prefix(static_cast<size_t>(sent));
      continue;
    }
    // The peer may have answered ("too large") before it closed: its answer says more than EPIPE.
    if (errno == EPIPE || errno == ECONNRESET) return false;
    if (errno != EAGAIN) return Failure();
    auto ready = Wait(POLLIN | POLLOUT, deadline);
    if (!ready.ok()) return ready.status();
    // What comes may belong to TLS alone: a ticket for the next session.
    const bool answers = socket_.tls() == nullptr || !socket_.tls()->StillSilent();
    if ((*ready & POLLIN) != 0 && answers) return false;
  }
  return true;
}

Result<size_t> HttpConnection::Receive(std::span<char> buffer, Deadline deadline) {
  for (;;) {
    const ssize_t received = socket_.TryReceive(buffer);
    if (received >= 0) return static_cast<size_t>(received);
    if (errno != EAGAIN) return Failure();
    auto ready = Wait(POLLIN, deadline);
    if (!ready.ok()) return ready.status();
  }
}

}  // namespace trifecta::net
