#include "net/socket.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "net/limits.h"
#include "net/name_lookup.h"
#include "net/tls/tls_context.h"
#include "storage/base/descriptor.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

Socket::Transfer ToTransfer(ssize_t count) {
  if (count > 0) return {Socket::Outcome::kMoved, static_cast<size_t>(count)};
  if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return {Socket::Outcome::kWouldBlock};
  return {Socket::Outcome::kEnd};
}

void SetOption(int fd, int level, int name, int value) {
  setsockopt(fd, level, name, &value, sizeof value);
}

Status ListenError(int error, const std::string& host, uint16_t port) {
  const std::string where = StrCat("cannot listen on ", host, ":", port);
  if (error == EADDRINUSE) {
    return {StatusCode::kAlreadyInUse,
            StrCat(where, ": another process is listening there; stop it or choose another port")};
  }
  if (error == EADDRNOTAVAIL) {
    return {StatusCode::kInvalidArgument, StrCat(where, ": this machine has no such address")};
  }
  return ErrnoStatus(error, where);
}

}  // namespace

Status Socket::StartConnect(const SocketAddress& address) {
  const auto failure = [] { return Status(StatusCode::kUnavailable, ConnectionFailure(errno)); };
  *this = Socket(socket(address.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!open()) return failure();
  SetOption(fd_, IPPROTO_TCP, TCP_NODELAY, 1);
  const int done = connect(fd_, address.get(), address.length);
  return done == 0 || errno == EINPROGRESS || errno == EINTR ? Status::Ok() : failure();
}

Result<bool> Socket::FinishConnect(const TlsContext* tls, const Endpoint& server) {
  if (tls_ == nullptr) {
    if (!Wait(Direction::kOut, {})) return false;
    int error = 0;
    socklen_t length = sizeof error;
    getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &length);
    if (error != 0) return Status(StatusCode::kUnavailable, ConnectionFailure(error));
    if (tls == nullptr) return true;
    tls_ = tls->Connect(fd_, server.host, server.port);
    if (tls_ == nullptr) return Status(StatusCode::kUnavailable, "out of memory");
  }
  const TlsSession::Progress progress = tls_->Handshake();
  if (progress != TlsSession::Progress::kFailed) return progress == TlsSession::Progress::kDone;
  const std::string& problem = tls_->problem();
  return Status(StatusCode::kUnavailable,
                problem.empty() ? "connection closed during the TLS handshake" : problem);
}

bool Socket::IsSilent() {
  if (tls_) return tls_->StillSilent();
  char byte;
  return recv(fd_, &byte, 1, MSG_PEEK) < 0 && (errno == EAGAIN || errno == EINTR);
}

ssize_t Socket::TryReceive(std::span<char> buffer) {
  if (tls_) return tls_->Receive(buffer);
  return Uninterrupted([&] { return recv(fd_, buffer.data(), buffer.size(), 0); });
}

ssize_t Socket::TrySend(std::string_view bytes) {
  if (tls_) return tls_->Send(bytes);
  return Uninterrupted([&] { return send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL); });
}

Socket::Transfer Socket::Receive(std::span<char> buffer) { return ToTransfer(TryReceive(buffer)); }

Socket::Transfer Socket::Send(std::string_view bytes) { return ToTransfer(TrySend(bytes)); }

bool Socket::Wait(Direction direction, std::chrono::steady_clock::duration patience) {
  pollfd waited{fd_, static_cast<short>(direction == Direction::kIn ? POLLIN : POLLOUT), 0};
  constexpr int64_t kSecond = 1'000'000'000;
  const auto nanoseconds =
      std::clamp<int64_t>(std::chrono::nanoseconds(patience).count(), 0, 1'000 * kSecond);
  const timespec timeout{nanoseconds / kSecond, nanoseconds % kSecond};
  return Uninterrupted([&] { return ppoll(&waited, 1, &timeout, nullptr); }) > 0;
}

bool Socket::OtherEndHasClosed() const {
  pollfd asked{fd_, POLLRDHUP, 0};
  return Uninterrupted([&] { return poll(&asked, 1, 0); }) > 0;  // errors and hang-ups, too
}

bool Socket::IsBroken() const {
  pollfd asked{fd_, 0, 0};
  return Uninterrupted([&] { return poll(&asked, 1, 0); }) > 0;
}

bool Socket::HasDelivered() const {
  int unacknowledged = 0;
  return ioctl(fd_, SIOCOUTQ, &unacknowledged) == 0 && unacknowledged == 0;
}

void Socket::ShutdownOutput() {
  if (tls_) tls_->SayGoodbye();
  tls_.reset();
  shutdown(fd_, SHUT_WR);
}

void Socket::ShutdownBoth() { shutdown(fd_, SHUT_RDWR); }

void Socket::Close() {
  if (tls_) tls_->SayGoodbye();
  tls_.reset();
  if (fd_ >= 0) close(std::exchange(fd_, -1));
}

void Socket::Reset() {
  tls_.reset();  // without a goodbye: it would be an orderly end
  if (fd_ >= 0) SetResetOnClose(true);
  Close();
}

void Socket::SetResetOnClose(bool resets) {
  const linger option{resets ? 1 : 0, 0};
  setsockopt(fd_, SOL_SOCKET, SO_LINGER, &option, sizeof option);
}

Result<Socket> ListenOn(const std::string& host, uint16_t port) {
  const Result<SocketAddress> address = LookUpListener({host, port});
  if (!address.ok()) return address.status();
  Socket listener(
      socket(address->storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!listener.open()) return ListenError(errno, host, port);
  SetOption(listener.fd(), SOL_SOCKET, SO_REUSEADDR, 1);
  if (bind(listener.fd(), address->get(), address->length) != 0 ||
      listen(listener.fd(), kListenBacklog) != 0) {
    return ListenError(errno, host, port);
  }
  return listener;
}

Result<std::string> AddressToListenOn(const std::string& host) {
  const Result<SocketAddress> address = LookUpListener({host, 0});
  const Result<Endpoint> numeric = address.ok() ? NumericEndpoint(*address) : address.status();
  if (!numeric.ok()) return numeric.status();
  return numeric->host;
}

uint16_t BoundPort(const Socket& socket) {
  sockaddr_storage address{};
  socklen_t length = sizeof address;
  if (getsockname(socket.fd(), reinterpret_cast<sockaddr*>(&address), &length) != 0) return 0;
  return ntohs(address.ss_family == AF_INET6
                   ? reinterpret_cast<const sockaddr_in6*>(&address)->sin6_port
                   : reinterpret_cast<const sockaddr_in*>(&address)->sin_port);
}

Socket AcceptFrom(const Socket& listener, std::string* remote) {
  SocketAddress address{{}, sizeof(sockaddr_storage)};
  Socket accepted(static_cast<int>(Uninterrupted([&] {
    return accept4(listener.fd(), reinterpret_cast<sockaddr*>(&address.storage), &address.length,
                   SOCK_NONBLOCK | SOCK_CLOEXEC);
  })));
  if (accepted.open()) {
    SetOption(accepted.fd(), IPPROTO_TCP, TCP_NODELAY, 1);
    const Result<Endpoint> numeric = NumericEndpoint(address);
    *remote = numeric.ok() ? numeric->HostAndPort() : "unknown";
  }
  return accepted;
}

}  // namespace trifecta::net
