// A TCP socket, with TLS on it or without. Reads and writes return at once; waiting is a call of
// its own, so that no thread blocks by accident.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "net/tls/tls_session.h"
#include "storage/base/status.h"

namespace trifecta::net {

struct Endpoint;
struct SocketAddress;

class Socket {
 public:
  Socket() = default;
  explicit Socket(int fd) : fd_(fd) {}
  ~Socket() { Close(); }
  Socket(Socket&& other) noexcept
      : fd_(std::exchange(other.fd_, -1)), tls_(std::move(other.tls_)) {}
  Socket& operator=(Socket&& other) noexcept {
    std::swap(fd_, other.fd_);
    std::swap(tls_, other.tls_);
    return *this;
  }

  int fd() const { return fd_; }
  bool open() const { return fd_ >= 0; }

  // Begins to connect to the address, in place of what was there. Non-blocking, without Nagle's
  // delay. kUnavailable with the reason.
  Status StartConnect(const SocketAddress& address);
  // After each event of the socket: whether it is connected, and with `tls` the handshake for
  // `server` done. True, false (not yet), or kUnavailable; where TLS failed, its session says the
  // same.
  Result<bool> FinishConnect(const TlsContext* tls, const Endpoint& server);
  // Whether an idle connection is still open, and nothing has arrived on it.
  bool IsSilent();

  // From now on what is sent and received goes through `session`, which is of this descriptor.
  void StartTls(std::unique_ptr<TlsSession> session) { tls_ = std::move(session); }
  // Null without TLS.
  TlsSession* tls() const { return tls_.get(); }
  // Whether Receive has something to give though the descriptor may never become readable again.
  bool HasInput() const { return tls_ && tls_->HasInput(); }

  // What a transfer came to.
  enum class Outcome {
    kMoved,       // `count` bytes, at least one
    kWouldBlock,  // the other side has to do something first
    kEnd,         // it closed its direction, or the connection is broken
  };
  struct Transfer {
    Outcome outcome;
    size_t count = 0;
  };
  Transfer Receive(std::span<char> buffer);
  Transfer Send(std::string_view bytes);
  // The same as recv(2) and send(2) say it, never with EINTR: for those who tell why a connection
  // ended.
  ssize_t TryReceive(std::span<char> buffer);
  ssize_t TrySend(std::string_view bytes);

  // Waits until the next Receive or Send does not block; false when `patience` has passed.
  enum class Direction { kIn, kOut };
  bool Wait(Direction direction, std::chrono::steady_clock::duration patience);

  // The other side sends no more, or the connection is broken, whatever of it is still to be read.
  // Any thread, while the socket is open.
  bool OtherEndHasClosed() const;
  // The connection was reset or has failed. Any thread, as above.
  bool IsBroken() const;
  // The other side's kernel has acknowledged all that was sent.
  bool HasDelivered() const;

  // The other side sees the end of what we sent. With TLS, what it still sends is not deciphered
  // any more: it can only be dropped.
  void ShutdownOutput();
  void ShutdownBoth();  // wakes a thread that waits; the descriptor stays ours
  void Close();
  void Reset();  // Close, but the other side sees an error rather than an end
  // Also applies if the process is killed.
  void SetResetOnClose(bool resets);

 private:
  int fd_ = -1;
  std::unique_ptr<TlsSession> tls_;
};

// A listening socket, non-blocking, with SO_REUSEADDR (restart while old connections linger) and
// without SO_REUSEPORT (two daemons would share a port without a word).
// kAlreadyInUse, kPermissionDenied, kInvalidArgument (the host does not resolve) or kIoError.
Result<Socket> ListenOn(const std::string& host, uint16_t port);

// The address that ListenOn binds for `host`, without a port: "127.0.1.1" for a name that has it in
// /etc/hosts. Asks the system's resolver, like ListenOn, and fails as that does.
Result<std::string> AddressToListenOn(const std::string& host);

// The port that a socket is bound to; 0 when it is not.
uint16_t BoundPort(const Socket& socket);

// The next connection that waits, non-blocking and without Nagle's delay (it costs 40 ms a request
// on kept connections). Not open when there is none: errno says why, EAGAIN when none waits.
Socket AcceptFrom(const Socket& listener, std::string* remote);

}  // namespace trifecta::net
