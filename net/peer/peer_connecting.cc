// How a channel comes to a connection: name, addresses one after the other, and what follows when
// none of them answers.
#include <algorithm>
#include <utility>

#include "net/peer/peer.h"
#include "net/peer/peer_channel.h"
#include "net/time_text.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;

// Moves the `wrong` addresses to the end, in their order, and forgets those that the name has lost.
void TryWrongOnesLast(std::vector<SocketAddress>* wrong, std::vector<SocketAddress>* addresses) {
  std::erase_if(*wrong, [&](const SocketAddress& one) { return std::erase(*addresses, one) == 0; });
  addresses->insert(addresses->end(), wrong->begin(), wrong->end());
}

}  // namespace

void PeerChannel::ContinueConnect(const ConnectionPtr& connection, PeerCallbacks* callbacks) {
  if (connection->resolved) return;
  auto found = host_->Resolve(peer_->target());
  {
    MutexLock lock(&mutex_);
    if (connection->state != State::kConnecting) return;
    host_->WakeBy(connection->give_up);
  }
  if (!found) return;
  if (!found->ok()) return ConnectFailed(connection, found->status(), callbacks);
  connection->resolved = true;
  connection->addresses = std::move(**found);
  TryWrongOnesLast(&peer_->wrong_addresses, &connection->addresses);
  std::reverse(connection->addresses.begin(), connection->addresses.end());
  connection->address_timeout =
      host_->options().connect_timeout / std::max<size_t>(connection->addresses.size(), 1);
  TryConnect(connection, {StatusCode::kUnavailable, "name not known (it has no address)"},
             callbacks);
}

void PeerChannel::OnResolved(PeerCallbacks* callbacks) {
  std::vector<ConnectionPtr> connecting;
  {
    MutexLock lock(&mutex_);
    for (const ConnectionPtr& connection : connections_) {
      if (connection->state == State::kConnecting) connecting.push_back(connection);
    }
  }
  for (const ConnectionPtr& connection : connecting) ContinueConnect(connection, callbacks);
}

// Goes on with the next address of the peer's name; `failure` is of the one before.
void PeerChannel::TryConnect(const ConnectionPtr& connection, Status failure,
                             PeerCallbacks* callbacks) {
  std::vector<SocketAddress>& addresses = connection->addresses;
  while (!addresses.empty()) {
    const SocketAddress address = addresses.back();
    {
      MutexLock lock(&mutex_);
      connection->give_up = Clock::now() + connection->address_timeout;
      host_->WakeBy(connection->give_up);
    }
    addresses.pop_back();
    connection->remote = address;
    failure = connection->StartConnect(address);
    if (failure.ok()) failure = host_->Watch(connection.get());
    if (failure.ok()) return;
  }
  host_->ForgetName(peer_->target());
  ConnectFailed(connection, std::move(failure), callbacks);
}

void PeerChannel::GiveUpAddress(const ConnectionPtr& connection, PeerCallbacks* callbacks) {
  const std::string text =
      connection->resolved
          ? StrCat("no response within ", TimeText(host_->options().connect_timeout))
          : std::string("name not known (the name server does not answer)");
  TryConnect(connection, {StatusCode::kUnavailable, text}, callbacks);
}

void PeerChannel::FinishConnect(const ConnectionPtr& connection, PeerCallbacks* callbacks) {
  const auto& tls = host_->options().tls;
  const Result<bool> connected =
      connection->FinishConnect(tls ? tls().get() : nullptr, peer_->endpoint);
  if (!connected.ok()) {
    const std::string problem = connection->tls_problem();
    const int refusal = connection->lacks_key() ? kTokenRefused : kNoTls;
    TryConnect(connection, connected.status(), callbacks);
    // Now, since a connection that fails has no refusal.
    if (!problem.empty()) Refused(problem, refusal);
    return;
  }
  if (!*connected) return;
  // After a refusal only a response shows that the peer is back.
  if (peer_->refusal == 0) peer_->backoff.Reached();
  PeerCounters::Count(&peer_->counters.connects);
  Next next;
  {
    MutexLock lock(&mutex_);
    if (connection->state != State::kConnecting) return;
    const TimePoint now = Clock::now();
    BecomeIdle(connection.get(), now);
    next = PickNext(now, callbacks);
  }
  Perform(next);
}

void PeerChannel::ConnectFailed(const ConnectionPtr& connection, Status failure,
                                PeerCallbacks* callbacks) {
  failure = Failure(StatusCode::kUnavailable, failure.message());
  peer_->backoff.Failed(failure, Clock::now());
  if (connection->tls_problem().empty()) host_->ForgetRefusals(peer_->address.address);
  MutexLock lock(&mutex_);
  Remove(connection.get());
  if (connections_.empty()) FinishQueued(failure, callbacks);
}

// Container platforms reassign addresses, and name caches lag. The next connection resolves the
// name again, after a backoff, and prefers its other addresses (RFC 9110, 15.5.20).
void PeerChannel::AvoidAddress(const PeerConnection& connection, const Status& failure) {
  std::erase(peer_->wrong_addresses, connection.remote);
  peer_->wrong_addresses.push_back(connection.remote);
  host_->ForgetName(peer_->target());
  peer_->backoff.Failed(failure, Clock::now());
  for (PeerChannel& channel : peer_->channels) channel.CloseIdle(connection.remote);
}

void PeerChannel::CloseIdle(const SocketAddress& remote) {
  MutexLock lock(&mutex_);
  for (const ConnectionPtr& connection : std::vector(connections_)) {
    if (connection->state == State::kIdle && connection->remote == remote) Remove(connection.get());
  }
}

}  // namespace trifecta::net
