// The part of HttpAcceptor that begins TLS on connections.
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "net/http/http_acceptor.h"
#include "net/limits.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;

// Between two lines of the log about failed handshakes: of one reason, and of any.
constexpr milliseconds kRefusalInterval{60'000};
constexpr milliseconds kRefusalPause{1'000};
// Between two sweeps: a search through 20,000 connections takes up to 5 ms.
constexpr size_t kVainSearchesMax = 8;
// Another node begins so many at once: one for each of its connections.
constexpr size_t kFewHandshakes = 8;

}  // namespace

// A client that tries https:// is left to the HTTP parser, which tells it to use http://.
bool HttpAcceptor::BeginsPeerTls(ServerConnection* connection) {
  std::array<char, 4096> first;
  const ssize_t count = recv(connection->socket.fd(), first.data(), first.size(), MSG_PEEK);
  if (count <= 0) return false;
  connection->may_be_peer = false;
  connection->input_deadline = Clock::now() + options_.handshake_timeout;
  return TlsContext::MayBeFromPeer({first.data(), static_cast<size_t>(count)}) &&
         options_.peer_tls() != nullptr;
}

// Something has come: the beginning of a handshake, or what its next step waits for. A session,
// with all its memory, is made only for a client that has begun to speak TLS.
void HttpAcceptor::BeginHandshake(ServerConnection* connection) {
  if (connection->socket.tls() != nullptr) return delegate_->OnHandshake(connection);
  char first = 0;
  const ssize_t count = recv(connection->socket.fd(), &first, 1, MSG_PEEK);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
    return Park(connection, State::kHandshaking, connection->input_deadline);
  }
  if (count <= 0) return Close(connection);
  if (first != kTlsFirstByte) {
    EndHandshake(connection);
    return delegate_->OnPlainText(connection);
  }
  connection->deferred = !MayHandshake(*connection);
  if (connection->deferred)
    return Park(connection, State::kHandshaking, connection->input_deadline);
  const TlsContextPtr context = options_.tls ? options_.tls() : options_.peer_tls();
  std::unique_ptr<TlsSession> session =
      context ? context->Accept(connection->socket.fd()) : nullptr;
  if (session == nullptr) return Close(connection, true);
  connection->socket.StartTls(std::move(session));
  connection->handshaking = true;
  handshakes_.fetch_add(1, std::memory_order_relaxed);
  delegate_->OnHandshake(connection);
}

// Whether there is room for one more handshake, for which others may be closed.
bool HttpAcceptor::MayHandshake(const ServerConnection& newcomer) {
  if (handshakes_ < options_.handshakes_max) return true;
  const size_t client = newcomer.client();
  if (waiting_clients_.size() >= kVainSearchesMax || waiting_clients_.contains(client))
    return false;
  const auto now = Clock::now();
  std::vector<WaitingConnection> waiting;
  size_t own = 0;
  for (const auto& connection : connections_) {
    if (!connection->handshaking) continue;
    own += connection->address() == newcomer.address();
    const auto wait =
        WaitOf(connection.get(), now, options_.idle_timeout, options_.handshake_timeout);
    if (wait && connection->handshaking) waiting.push_back(*wait);
  }
  // Handshakes that wait for a worker cannot make room.
  const size_t spare = options_.handshakes_max / kHandshakesSpareShare;
  if (own < kFewHandshakes && handshakes_ < options_.handshakes_max + spare) return true;
  const auto chosen = ChooseHandshakes(std::move(waiting), client, options_.handshakes_max);
  Evict(chosen, "too many TLS handshakes");
  if (chosen.empty()) waiting_clients_.insert(client);
  return !chosen.empty();
}

void HttpAcceptor::Handshake(ServerConnection* connection) {
  const TlsSession::Progress progress = connection->socket.tls()->Handshake();
  if (progress == TlsSession::Progress::kWaits) {
    return Park(connection, State::kHandshaking, connection->input_deadline);
  }
  EndHandshake(connection);
  if (progress == TlsSession::Progress::kDone) {
    connection->socket.tls()->ReleaseBuffers();  // browsers connect long before they ask
    return ParkForInput(connection);
  }
  if (connection->socket.tls()->lacks_key() && options_.on_unknown_key)
    options_.on_unknown_key(connection->remote);
  WarnOfRefusal(*connection);
  Linger(connection);  // closing at once might destroy what tells the client why
}

void HttpAcceptor::EndHandshake(ServerConnection* connection) {
  if (!connection->handshaking.exchange(false)) return;
  handshakes_.fetch_sub(1, std::memory_order_relaxed);
}

// The log has each reason once a minute, and no more than one a second of whoever tries them all.
void HttpAcceptor::WarnOfRefusal(const ServerConnection& connection) {
  const std::string& reason = connection.socket.tls()->problem();
  if (reason.empty()) return;  // it just went away, as port scanners do
  const auto now = Clock::now();
  {
    MutexLock lock(&refusal_mutex_);
    if (now - refusal_at_ < (reason == refusal_ ? kRefusalInterval : kRefusalPause)) return;
    refusal_ = reason;
    refusal_at_ = now;
  }
  options_.logger->Warning(
      StrCat("TLS handshake failed with ", connection.address(), ": ", reason));
}

}  // namespace trifecta::net
