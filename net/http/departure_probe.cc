#include "net/http/departure_probe.h"

#include <thread>
#include <utility>

#include "net/http/response_writer.h"

namespace trifecta::net {

bool DepartureProbe::HasLeft(Socket* socket, TimePoint since, TimePoint now) {
  if (now - since < kLookInterval) return false;
  const MutexLock lock(&mutex_);
  if (verdict_ == Verdict::kLeft || now < state_.next_look) return verdict_ == Verdict::kLeft;
  state_.next_look = now + kLookInterval;
  if (state_.sent == kResponseStart.size() || !socket->OtherEndHasClosed()) return false;
  const Socket::Transfer transfer = socket->Send(kResponseStart.substr(state_.sent, 1));
  if (transfer.outcome == Socket::Outcome::kMoved) {
    ++state_.sent;
    state_.next_look = now + state_.pause;
    state_.pause *= 3;  // the bytes must outlast a round trip
  }
  if (transfer.outcome == Socket::Outcome::kEnd) verdict_ = Verdict::kLeft;
  return verdict_ == Verdict::kLeft;
}

void DepartureProbe::Resolve(Socket* socket) {
  constexpr std::chrono::seconds kPatience{2};
  if (verdict_ != Verdict::kNone || !socket->OtherEndHasClosed()) return;
  TimePoint now = std::chrono::steady_clock::now();
  const TimePoint end = now + kPatience;
  // HasLeft sends the byte. The client's kernel acknowledges it, or responds with a reset.
  for (bool has_left = HasLeft(socket, {}, now); !has_left && now < end;) {
    if (socket->HasDelivered()) {
      verdict_ = Verdict::kReads;
      return;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
    now = std::chrono::steady_clock::now();
    has_left = socket->IsBroken();
  }
  verdict_ = Verdict::kLeft;
}

size_t DepartureProbe::Finish() {
  const MutexLock lock(&mutex_);
  verdict_ = Verdict::kNone;
  return std::exchange(state_, {}).sent;
}

}  // namespace trifecta::net
