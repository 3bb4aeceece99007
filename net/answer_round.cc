#include "net/answer_round.h"

#include <cassert>
#include <utility>

namespace trifecta::net {
namespace {

thread_local AnswerRound* current = nullptr;

}  // namespace

AnswerRound::AnswerRound() {
  assert(current == nullptr);
  current = this;
  unsent_.reserve(kBatch);
  answered_.reserve(4 * kBatch);
}

AnswerRound::~AnswerRound() {
  current = nullptr;  // requests that are refused at once are of no round
  Flush();
  int misses = 0, waits = 0;
  size_t served = 0;  // the clients before this one are no longer the round's
  const auto serve_up_to = [&](size_t end) {
    while (served < end) answered_[served++](Step::kServe);
  };
  for (size_t i = 0; i < answered_.size(); ++i) {
    const Client& client = answered_[i];
    if (i - served == kBatch) serve_up_to(i);
    bool received = misses < kMissesMax && client(Step::kReceive);
    if (!received && served < i) {
      serve_up_to(i);  // which gives this client the time to send
      received = client(Step::kReceive);
    }
    if (!received && misses == 0 && waits++ < kWaitsMax) received = client(Step::kAwait);
    if (received) continue;
    client(Step::kLeave);
    served = i + 1;
    ++misses;
  }
  serve_up_to(answered_.size());
}

AnswerRound* AnswerRound::Current() { return current; }

void AnswerRound::Add(Client client) {
  unsent_.push_back(std::move(client));
  if (unsent_.size() == kBatch) Flush();
}

void AnswerRound::Flush() {
  for (Client& client : unsent_) {
    if (client(Step::kSend)) answered_.push_back(std::move(client));
  }
  unsent_.clear();
}

}  // namespace trifecta::net
