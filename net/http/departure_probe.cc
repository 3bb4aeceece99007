#include "net/http/departure_probe.h"

#include <utility>

#include "net/http/response_writer.h"

namespace trifecta::net {

bool DepartureProbe::HasLeft(Socket* socket, TimePoint since, TimePoint now) {
  // Ordinary requests end sooner, and so cost no system call.
  constexpr std::chrono::milliseconds kLookInterval{10};
  if (now - since < kLookInterval) return false;
  const MutexLock lock(&mutex_);
  if (state_.has_left || now < state_.next_look) return state_.has_left;
  state_.next_look = now + kLookInterval;
  if (state_.sent == kResponseStart.size() || !socket->OtherEndHasClosed()) return false;
  const Socket::Transfer transfer = socket->Send(kResponseStart.substr(state_.sent, 1));
  if (transfer.outcome == Socket::Outcome::kMoved) {
    ++state_.sent;
    state_.next_look = now + state_.pause;
    state_.pause *= 3;  // the bytes must outlast a round trip
  }
  state_.has_left = transfer.outcome == Socket::Outcome::kEnd;
  return state_.has_left;
}

size_t DepartureProbe::Finish() {
  const MutexLock lock(&mutex_);
  return std::exchange(state_, {}).sent;
}

}  // namespace trifecta::net
