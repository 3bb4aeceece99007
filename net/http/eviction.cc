#include "net/http/eviction.h"

#include <algorithm>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "net/limits.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;

// A client that has just connected, or just got an answer, may be about to send its request.
constexpr std::chrono::seconds kSparePatience{1};

// A client that takes longer for a handshake has to go where others wait: two round trips around
// the earth.
constexpr std::chrono::seconds kHandshakePatience{1};
// One of so many is closed at a time, since each search looks at all connections.
constexpr size_t kHandshakeShare = 10;

}  // namespace

std::optional<WaitingConnection> WaitOf(ServerConnection* connection, Clock::time_point now,
                                        std::chrono::milliseconds idle_timeout,
                                        std::chrono::milliseconds handshake_timeout) {
  using State = ServerConnection::State;
  if (connection->own) return {};
  WaitingConnection waiting{.connection = connection, .spare = true};
  MutexLock lock(&connection->mutex);
  if (!ServerConnection::Parked(connection->state)) return {};
  if (connection->state == State::kHandshaking) {
    waiting.waited = now + handshake_timeout - connection->input_deadline;
  } else if (connection->state == State::kLingering) {
    waiting.waited = now + kLingerTime - connection->wake_at;
  } else if (connection->state == State::kWriting || connection->input_pending) {
    // The next request is looked at once there is room for its answer.
    waiting.spare = false;
    waiting.waited = now - connection->taken_at;
    if (waiting.waited < kReaderPatience) return {};
  } else if (connection->idle()) {
    waiting.waited = now + idle_timeout - connection->wake_at;
  } else {
    // Not since its last byte: a client could send one now and then.
    waiting.spare = false;
    waiting.waited = now - connection->request.began;
  }
  waiting.client = connection->client();
  return waiting;
}

std::vector<WaitingConnection> ChooseEvicted(std::vector<WaitingConnection> waiting,
                                             size_t wanted) {
  std::sort(waiting.begin(), waiting.end(), [](const auto& a, const auto& b) {
    return std::tie(a.client, a.waited) < std::tie(b.client, b.waited);
  });
  // Taking the oldest of the client that has the most, again and again, is the order of `rank`: how
  // much those of the same client have that are at least as young.
  struct Ranked {
    bool first;
    size_t rank;
    Clock::duration waited;
    size_t index;
  };
  std::vector<Ranked> order;
  order.reserve(waiting.size());
  for (size_t i = 0; i < waiting.size(); ++i) {
    const bool same = i > 0 && waiting[i - 1].client == waiting[i].client;
    order.push_back({waiting[i].spare && waiting[i].waited >= kSparePatience,
                     (same ? order.back().rank : 0) + waiting[i].gain, waiting[i].waited, i});
  }
  const auto stays = [](const Ranked& a, const Ranked& b) {
    return std::tie(a.first, a.rank, a.waited) < std::tie(b.first, b.rank, b.waited);
  };
  std::make_heap(order.begin(), order.end(), stays);  // few of many are taken
  std::vector<WaitingConnection> chosen;
  for (size_t given = 0; given < wanted && !order.empty(); given += chosen.back().gain) {
    std::pop_heap(order.begin(), order.end(), stays);
    chosen.push_back(waiting[order.back().index]);
    order.pop_back();
  }
  return chosen;
}

std::vector<WaitingConnection> ChooseHandshakes(std::vector<WaitingConnection> waiting,
                                                size_t newcomer, size_t handshakes_max) {
  std::unordered_map<size_t, size_t> held;
  for (const WaitingConnection& one : waiting) ++held[one.client];
  std::erase_if(waiting, [&](const WaitingConnection& one) {
    const bool greedy = one.client != newcomer && held[one.client] > handshakes_max / 2;
    return one.waited < kHandshakePatience && !greedy;
  });
  return ChooseEvicted(std::move(waiting), std::max<size_t>(1, handshakes_max / kHandshakeShare));
}

}  // namespace trifecta::net
