// The way of a connection from its answer to its next request.
#include <algorithm>
#include <cstddef>
#include <utility>

#include "net/http/http_acceptor.h"

namespace trifecta::net {
namespace {

// Most requests that have late answers come in one piece of this size; the loop reads the rest.
constexpr size_t kPieceBytes = 2048;
// The next answer finds the buffer of one up to this size: ten words or one write take some 400.
constexpr size_t kKeptAnswerBytes = 2048;
// Requests that follow each other within this time are a program's, which will send another: a
// write takes 1 to 4 ms.
constexpr std::chrono::milliseconds kKeepsAsking{10};

}  // namespace

void HttpAcceptor::Answer(ServerConnection* connection, std::string bytes, After after) {
  connection->after = after;
  AnswerRound* const round = AnswerRound::Current();
  if (round != nullptr && after == After::kKeep && connection->input.empty()) {
    connection->output = std::move(bytes);
    round->Add([this, connection](AnswerRound::Step step) { return TakeStep(connection, step); });
  } else if (Send(connection, std::move(bytes))) {
    FinishAnswer(connection);
  }
}

// As AnswerRound::Step::kReceive, once there is something to receive or `patience` has passed.
bool HttpAcceptor::Await(ServerConnection* connection, Clock::duration patience) {
  return connection->socket.Wait(Socket::Direction::kIn, patience) &&
         TakeStep(connection, AnswerRound::Step::kReceive);
}

// False: the connection is closed, or the loop has it and sends the rest.
bool HttpAcceptor::Send(ServerConnection* connection, std::string bytes) {
  std::string_view rest = bytes;
  while (!rest.empty()) {
    const Socket::Transfer transfer = connection->socket.Send(rest);
    if (transfer.outcome == Socket::Outcome::kEnd) {
      Close(connection);
      return false;
    }
    if (transfer.outcome == Socket::Outcome::kWouldBlock) break;
    rest.remove_prefix(transfer.count);
  }
  if (rest.empty()) {
    bytes.clear();
    if (bytes.capacity() <= kKeptAnswerBytes) connection->output = std::move(bytes);
    return true;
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
  return false;
}

void HttpAcceptor::FinishAnswer(ServerConnection* connection) {
  switch (connection->after) {
    case After::kClose:
      return Close(connection);
    case After::kLinger:
      return Linger(connection);
    case After::kKeep:
      PrepareForRequest(connection);
      return ParkForInput(connection);
  }
}

void HttpAcceptor::PrepareForRequest(ServerConnection* connection) {
  connection->input_pending = !connection->input.empty();
  connection->request.gives_way = connection->input_pending;
  // The next request finds the buffers of this one, unless memory is short.
  if (!Account(connection, connection->held()) && connection->idle()) {
    connection->ReleaseBuffers();
    Account(connection, connection->held());
  }
}

// The part of the event loop's work that a thread does itself in a round of answers.
bool HttpAcceptor::TakeStep(ServerConnection* connection, AnswerRound::Step step) {
  switch (step) {
    case AnswerRound::Step::kSend:
      if (!Send(connection, std::exchange(connection->output, {}))) return false;
      PrepareForRequest(connection);
      return true;
    case AnswerRound::Step::kAwait:
      return connection->request.since_last < kKeepsAsking &&
             Await(connection, AnswerRound::kPatience);
    case AnswerRound::Step::kReceive: {
      char bytes[kPieceBytes];
      const Socket::Transfer transfer = connection->socket.Receive(bytes);
      connection->input.append(bytes, transfer.count);
      return transfer.outcome != Socket::Outcome::kWouldBlock;
    }
    case AnswerRound::Step::kServe:
      if (connection->input.empty()) {  // what was received is the connection's end
        Close(connection);
        return true;
      }
      if (delegate_->OnInput(connection) == Delegate::Next::kTaken) return true;
      // The loop bounds what requests hold that are not all there.
      connection->input_pending = true;
      break;
    case AnswerRound::Step::kLeave:
      break;
  }
  ParkForInput(connection);
  return true;
}

}  // namespace trifecta::net
