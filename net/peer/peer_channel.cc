#include "net/peer/peer_channel.h"

#include <algorithm>

#include "net/peer/peer.h"
#include "net/peer/peer_refusal.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

// How often the same refusal is written to the log while nobody mends its cause.
constexpr std::chrono::minutes kWarningInterval{1};
// After this long without a request a connection gives its buffers back.
constexpr std::chrono::seconds kKeepBuffers{1};

milliseconds PatienceLeft(Clock::time_point deadline, Clock::time_point now) {
  return std::clamp(std::chrono::duration_cast<milliseconds>(deadline - now), milliseconds(0),
                    kPeerPatienceMax);
}

}  // namespace

PeerChannel::PeerChannel(Peer* peer, ItemClass item_class, PeerHost* host)
    : peer_(peer),
      class_(item_class),
      host_(host),
      connections_max_(kPeerConnections[static_cast<size_t>(item_class)]) {}

// --- what comes in

void PeerChannel::Submit(PendingItem item, PeerCallbacks* callbacks) {
  const TimePoint deadline = item.deadline;
  {
    MutexLock lock(&mutex_);
    if (Status refusal = Admit(item); !refusal.ok()) {
      PeerCounters::Count(&peer_->counters.failures);
      if (item.done) callbacks->Add(std::move(item.done), std::move(refusal));
      return;
    }
    queue_.Add(std::move(item));
  }
  host_->WakeBy(deadline);
}

void PeerChannel::Flush() {
  PeerCallbacks callbacks;
  MutexLock lock(&mutex_);
  const Next next = PickNext(Clock::now(), &callbacks);
  lock.Unlock();
  Perform(next);
}

Status PeerChannel::Admit(const PendingItem& item) const {
  if (closed_) return {StatusCode::kCancelled, "node is shutting down"};
  const PeerTransportOptions& options = host_->options();
  if (queue_.items() >= options.waiting_items ||
      queue_.bytes() + item.bytes.size() > options.waiting_bytes) {
    return Failure(StatusCode::kUnavailable, "send queue for this peer is full");
  }
  if (!host_->Hold(item.bytes.size())) {
    return Failure(StatusCode::kUnavailable, "send queues for all peers are full");
  }
  return Status::Ok();
}

size_t PeerChannel::waiting() const {
  MutexLock lock(&mutex_);
  return queue_.items();
}

bool PeerChannel::unused() const {
  MutexLock lock(&mutex_);
  return queue_.empty() && connections_.empty();
}

// What the queue needs now: an idle connection takes the next batch, or another connection is made.
// Where no connection is left, and the peer is known to be away or there are too many connections,
// all waiting items fail.
PeerChannel::Next PeerChannel::PickNext(TimePoint now, PeerCallbacks* callbacks) {
  if (queue_.empty() || closed_) return {};
  if (const auto& tls = host_->options().tls) {
    const TlsContextPtr present = tls();
    const auto is_outdated = [&present](const ConnectionPtr& one) {
      return one->state == State::kIdle && !one->Suits(present.get());
    };
    for (auto at = connections_.begin();
         (at = std::ranges::find_if(connections_, is_outdated)) != connections_.end();)
      Remove(at->get());
  }
  bool connecting = false;
  for (const ConnectionPtr& connection : connections_) {
    if (connection->state == State::kIdle && StartBatch(connection.get(), now)) {
      return {connection, nullptr};
    }
    connecting |= connection->state == State::kConnecting;
  }
  if (connecting || connections_.size() == connections_max_) return {};
  std::optional<Status> blocked = peer_->backoff.Blocked(now);
  if (!blocked && host_->AddConnection()) return {nullptr, NewConnection(now)};
  if (!blocked) blocked = Failure(StatusCode::kUnavailable, "too many connections to other nodes");
  if (connections_.empty()) FinishQueued(*blocked, callbacks);
  return {};
}

// The next batch, if there is one for this connection: large items never take all connections.
bool PeerChannel::StartBatch(PeerConnection* connection, TimePoint now) {
  const auto carries_large = [](const ConnectionPtr& other) {
    return other->large && !other->batch.empty();
  };
  std::vector<PendingItem> batch =
      queue_.TakeBatch(std::none_of(connections_.begin(), connections_.end(), carries_large));
  if (batch.empty()) return false;
  connection->large = batch.front().large();
  connection->give_up = batch.front().deadline;
  for (const PendingItem& item : batch) {
    connection->give_up = std::max(connection->give_up, item.deadline);
  }
  connection->batch = std::move(batch);
  connection->state = State::kSending;
  connection->sent_at = now;
  return true;
}

PeerChannel::ConnectionPtr PeerChannel::NewConnection(TimePoint now) {
  auto connection = std::make_shared<PeerConnection>(this);
  connection->give_up = now + host_->options().connect_timeout;
  connections_.push_back(connection);
  return connection;
}

PeerChannel::ConnectionPtr PeerChannel::Find(const PeerConnection* connection) const {
  for (const ConnectionPtr& known : connections_) {
    if (known.get() == connection) return known;
  }
  return nullptr;
}

void PeerChannel::Remove(PeerConnection* connection) {
  connection->state = State::kClosed;
  const auto at =
      std::find_if(connections_.begin(), connections_.end(),
                   [&](const ConnectionPtr& known) { return known.get() == connection; });
  if (at == connections_.end()) return;
  host_->Retire(std::move(*at));
  connections_.erase(at);
  host_->DropConnection();
}

void PeerChannel::CountDuration(const PeerConnection& connection, TimePoint now) {
  peer_->durations[static_cast<size_t>(class_)].Count(now - connection.sent_at);
}

void PeerChannel::BecomeIdle(PeerConnection* connection, TimePoint now) {
  connection->state = State::kIdle;
  connection->idle_since = now;
  connection->give_up = now + host_->options().idle_timeout;
}

void PeerChannel::Perform(const Next& next) {
  if (next.transmit) Transmit(next.transmit);
  if (next.connect) host_->QueueConnect(next.connect);
}

// --- sending

std::string PeerChannel::RequestHead(size_t body_bytes) const {
  const std::string token = host_->options().token ? host_->options().token() : "";
  std::string head =
      StrCat("POST ", class_ == ItemClass::kProtocol ? kPeerProtocolPath : kPeerPath,
             " HTTP/1.1\r\nHost: ", peer_->address.address,
             "\r\nContent-Type: application/octet-stream\r\nContent-Length: ", body_bytes, "\r\n");
  if (!token.empty()) head += StrCat("Authorization: Bearer ", token, "\r\n");
  return head += "\r\n";
}

// The connection is kSending, and so ours; of the batch, its bytes, kinds and deadlines.
void PeerChannel::Transmit(const ConnectionPtr& connection) {
  const TimePoint now = Clock::now();
  // Whoever listens at an address may be of another cluster, and is to answer all the same.
  const NodeId cluster = peer_->address.id.is_zero() ? NodeId() : host_->cluster();
  PeerRequest request{cluster, host_->options().self, peer_->address.id, {}};
  if (const MarkFence* const fence = host_->options().fence) request.mark = fence->Of(request.to);
  request.items.reserve(connection->batch.size());
  for (const PendingItem& item : connection->batch) {
    request.items.push_back(
        {item.kind, PatienceLeft(item.deadline, now), item.bytes, item.request_id});
  }
  std::string body;
  EncodePeerRequest(request, &body);
  const size_t body_bytes = body.size();
  connection->Begin(RequestHead(body_bytes), std::move(body));
  connection->Send();

  PeerCounters::Count(&peer_->counters.requests);
  PeerCounters::Count(&peer_->counters.items, request.items.size());
  PeerCounters::Count(&peer_->counters.bytes_sent, body_bytes);
  bool missed = false;
  {
    MutexLock lock(&mutex_);
    if (connection->state != State::kSending) return;  // closed meanwhile
    connection->state = State::kWaiting;
    missed = std::exchange(connection->event_missed, false);
  }
  if (missed) host_->QueueEvent(connection);
}

// --- what the loop sees

void PeerChannel::OnEvent(PeerConnection* event, std::span<char> scratch,
                          PeerCallbacks* callbacks) {
  ConnectionPtr connection;
  State state;
  std::string refusal;
  {
    MutexLock lock(&mutex_);
    connection = Find(event);
    if (!connection) return;  // closed earlier in this turn
    state = connection->state;
    if (state == State::kSending) connection->event_missed = true;
    if (state == State::kIdle && !connection->StillIdle()) {
      refusal = connection->tls_problem();
      Remove(connection.get());
    }
  }
  if (!refusal.empty()) Refused(refusal);
  if (state == State::kConnecting) return FinishConnect(connection, callbacks);
  if (state != State::kWaiting) return;
  switch (connection->Receive(scratch)) {
    case HttpReplyParser::State::kMore:
      return connection->Send();
    case HttpReplyParser::State::kDone:
      return HandleAnswer(connection, callbacks);
    case HttpReplyParser::State::kBad:
      refusal = connection->tls_problem();
      if (!refusal.empty()) {
        Refused(refusal);
        AvoidAddress(*connection, Failure(StatusCode::kUnavailable, refusal));
      } else if (connection->reply().problem().code() == StatusCode::kInternal) {
        NoteOtherProgram(connection->problem());
        AvoidAddress(*connection, Failure(StatusCode::kUnavailable, connection->problem()));
      }
      return HandleLoss(connection, Failure(StatusCode::kUnavailable, connection->problem()),
                        callbacks);
  }
}

void PeerChannel::HandleAnswer(const ConnectionPtr& connection, PeerCallbacks* callbacks) {
  HttpReplyParser& reply = connection->reply();
  const std::string body = std::move(reply.body());
  const int http_status = reply.status();
  // An answer that came before the whole request was sent is a refusal; the rest is not sent.
  bool keep = reply.keep_alive() && connection->sent();
  connection->End();
  PeerCounters::Count(&peer_->counters.bytes_received, body.size());
  const bool was_refusing =
      peer_->refusal.exchange(IsLastingRefusal(http_status) ? http_status : 0) != 0;
  const Result<PeerAnswers> answers =
      http_status == 200
          ? DecodePeerAnswers(body)
          : Result<PeerAnswers>(Status(StatusCode::kUnavailable, PeerRefusal(http_status, body)));
  if (!answers.ok() && (http_status == 200 || SuggestsWrongAddress(http_status, body))) {
    keep = false;
    AvoidAddress(*connection, Failure(StatusCode::kUnavailable, answers.status().message()));
  } else if (was_refusing) {
    peer_->backoff.Reached();
  }

  std::vector<PendingItem> batch;
  Next next;
  {
    MutexLock lock(&mutex_);
    const TimePoint now = Clock::now();
    CountDuration(*connection, now);
    batch = std::move(connection->batch);
    connection->batch.clear();
    connection->used = true;
    if (keep) {
      BecomeIdle(connection.get(), now);
    } else {
      Remove(connection.get());
    }
    next = PickNext(now, callbacks);
  }
  Perform(next);
  if (answers.ok()) return Deliver(std::move(batch), *answers, callbacks);
  const std::string refusal = answers.status().message();
  if (http_status == 200) NoteOtherProgram(refusal);
  if (IsLastingRefusal(http_status)) {
    WarnAbout(StrCat("the node at ", peer_->address.address, " ", refusal));
  }
  // 503: it starts, stops, or has too much to do. Both are said before it looks at any item.
  const bool untouched = http_status == 503 || IsLastingRefusal(http_status);
  const StatusCode code = untouched ? StatusCode::kUnreachable : StatusCode::kUnavailable;
  FinishAll(std::move(batch), Failure(code, refusal), callbacks);
}

// With TLS 1.3 a node hears that its certificate is refused only once it takes itself for
// connected. So what counts as reached is not, and the next attempt has to wait as after any that
// failed.
void PeerChannel::Refused(const std::string& problem, int refusal) {
  peer_->backoff.Failed(Failure(StatusCode::kUnavailable, problem), Clock::now());
  peer_->refusal = refusal;
  WarnAbout(
      StrCat("cannot establish TLS with the node at ", peer_->address.address, ": ", problem));
}

// Writes the same refusal to the log once in a while.
void PeerChannel::WarnAbout(const std::string& refusal) {
  const TimePoint now = Clock::now();
  if (refusal == peer_->warning && now < peer_->warn_at) return;
  peer_->warning = refusal;
  peer_->warn_at = now + kWarningInterval;
  host_->options().logger->Warning(refusal);
}

void PeerChannel::NoteOtherProgram(std::string_view why) {
  peer_->refusal = kNoNode;
  WarnAbout(StrCat("the node at ", peer_->address.address, " ", PeerRefusal(kNoNode, ""), " (", why,
                   ")"));
}

// The connection has ended. Where the peer had closed a kept connection before it was used again,
// the items under way are sent once more over a new one; otherwise they fail.
void PeerChannel::HandleLoss(const ConnectionPtr& connection, const Status& failure,
                             PeerCallbacks* callbacks) {
  const bool repeat =
      connection->used && !connection->reply().began() && failure.code() != StatusCode::kTimeout;
  std::vector<PendingItem> failed;
  Next next;
  {
    MutexLock lock(&mutex_);
    std::vector<PendingItem> again;
    for (PendingItem& item : connection->batch) {
      const bool last = !repeat || item.once || std::exchange(item.repeated, true);
      (last ? failed : again).push_back(std::move(item));
    }
    connection->batch.clear();
    const TimePoint now = Clock::now();
    if (again.empty()) CountDuration(*connection, now);
    Remove(connection.get());
    queue_.PutBack(std::move(again));
    next = PickNext(now, callbacks);
  }
  Perform(next);
  FinishAll(std::move(failed), failure, callbacks);
}

PeerChannel::TimePoint PeerChannel::Expire(TimePoint now, PeerCallbacks* callbacks) {
  std::vector<ConnectionPtr> late;
  const Status timeout = Failure(StatusCode::kTimeout, "request timed out");
  TimePoint next;
  {
    MutexLock lock(&mutex_);
    FinishAll(queue_.TakeExpired(now), timeout, callbacks);
    next = queue_.NextDeadline();
    for (const ConnectionPtr& connection : connections_) {
      for (PendingItem& item : connection->batch) {
        if (item.finished) continue;
        if (item.deadline <= now) {
          Finish(&item, timeout, callbacks);
        } else {
          next = std::min(next, item.deadline);
        }
      }
      if (connection->state == State::kIdle && now - connection->idle_since > kKeepBuffers) {
        connection->ReleaseBuffers();
      }
      if (connection->state == State::kIdle && host_->IsCrowded()) {
        connection->give_up = std::min(
            connection->give_up, connection->idle_since + host_->options().scarce_idle_timeout);
      }
      if (connection->give_up <= now) {
        late.push_back(connection);
      } else {
        next = std::min(next, connection->give_up);
      }
    }
  }
  for (const ConnectionPtr& connection : late) GiveUp(connection, now, callbacks);
  return next;
}

// Ends a connection whose time is over, unless it was taken for another batch meanwhile.
void PeerChannel::GiveUp(const ConnectionPtr& connection, TimePoint now, PeerCallbacks* callbacks) {
  State state;
  {
    MutexLock lock(&mutex_);
    if (connection->give_up > now) return;
    state = connection->state;
    if (state == State::kIdle) Remove(connection.get());
  }
  if (state == State::kWaiting) {
    return HandleLoss(connection, Failure(StatusCode::kTimeout, "request timed out"), callbacks);
  }
  if (state == State::kConnecting) GiveUpAddress(connection, callbacks);
}

void PeerChannel::Close(PeerCallbacks* callbacks) {
  const Status stopping(StatusCode::kCancelled, "node is shutting down");
  MutexLock lock(&mutex_);
  closed_ = true;
  FinishAll(queue_.TakeAll(), stopping, callbacks);
  while (!connections_.empty()) {
    // A batch that is being sent belongs to the thread that sends it: its items fail, but stay.
    for (PendingItem& item : connections_.back()->batch) Finish(&item, stopping, callbacks);
    Remove(connections_.back().get());
  }
}

// --- replies

void PeerChannel::Deliver(std::vector<PendingItem> batch, const PeerAnswers& answers,
                          PeerCallbacks* callbacks) {
  const auto answered = std::count_if(
      batch.begin(), batch.end(), [](const PendingItem& item) { return IsAnswered(item.kind); });
  if (answers.answers.size() != static_cast<size_t>(answered)) {
    return FinishAll(
        std::move(batch),
        Failure(StatusCode::kUnavailable, "incomplete response: some items have no reply"),
        callbacks);
  }
  const MarkFence* const fence = host_->options().fence;
  if (answered > 0 && fence != nullptr && !fence->Admits(answers.mark)) {
    return FinishAll(std::move(batch), Failure(StatusCode::kUnavailable, MarkFence::kRefusal),
                     callbacks);
  }
  callbacks->Reserve(batch.size());
  std::vector<PendingItem> postponed;
  auto answer = answers.answers.begin();
  for (PendingItem& item : batch) {
    if (!IsAnswered(item.kind)) {
      Finish(&item, std::string(), callbacks);
      continue;
    }
    if (!answer->refused) {
      Finish(&item, std::string(answer->bytes), callbacks);
    } else if (answer->bytes.empty()) {
      postponed.push_back(std::move(item));
    } else {
      Finish(&item, Failure(StatusCode::kUnavailable, answer->bytes), callbacks);
    }
    ++answer;
  }
  if (postponed.empty()) return;
  MutexLock lock(&mutex_);  // only this thread closes the channel
  queue_.Postpone(std::move(postponed));
  const Next next = PickNext(Clock::now(), callbacks);
  lock.Unlock();
  Perform(next);
}

void PeerChannel::Finish(PendingItem* item, Result<std::string> reply, PeerCallbacks* callbacks) {
  if (std::exchange(item->finished, true)) return;
  host_->Release(item->bytes.size());
  if (!reply.ok()) PeerCounters::Count(&peer_->counters.failures);
  if (item->done) callbacks->Add(std::move(item->done), std::move(reply));
}

void PeerChannel::FinishAll(std::vector<PendingItem> items, const Status& failure,
                            PeerCallbacks* callbacks) {
  for (PendingItem& item : items) Finish(&item, failure, callbacks);
}

// There is no connection. What was sent once on one that has ended may have been carried out.
void PeerChannel::FinishQueued(const Status& failure, PeerCallbacks* callbacks) {
  const Status unsent(StatusCode::kUnreachable, failure.message());
  for (PendingItem& item : queue_.TakeAll()) {
    Finish(&item, item.repeated ? failure : unsent, callbacks);
  }
}

Status PeerChannel::Failure(StatusCode code, std::string_view text) const {
  return {code, StrCat(peer_->address.address, ": ", text)};
}

}  // namespace trifecta::net
