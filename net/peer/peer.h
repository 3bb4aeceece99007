// What the transport knows of one peer: how to reach it, its channels, what was counted.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "net/endpoint.h"
#include "net/peer/duration_counts.h"
#include "net/peer/peer_backoff.h"
#include "net/peer/peer_channel.h"
#include "net/peer/peer_transport.h"

namespace trifecta::net {

struct PeerCounters {
  std::atomic<uint64_t> requests{0}, items{0}, bytes_sent{0}, bytes_received{0}, failures{0},
      connects{0};

  static void Count(std::atomic<uint64_t>* counter, uint64_t by = 1) {
    counter->fetch_add(by, std::memory_order_relaxed);
  }
};

struct Peer {
  using TimePoint = std::chrono::steady_clock::time_point;

  Peer(PeerAddress peer_address, Endpoint peer_endpoint, PeerHost* host)
      : address(std::move(peer_address)),
        endpoint(std::move(peer_endpoint)),
        backoff(host->options().retry_first, host->options().retry_last),
        channels{PeerChannel{this, ItemClass::kProtocol, host},
                 PeerChannel{this, ItemClass::kRead, host},
                 PeerChannel{this, ItemClass::kWrite, host},
                 PeerChannel{this, ItemClass::kBackground, host},
                 PeerChannel{this, ItemClass::kUpdate, host},
                 PeerChannel{this, ItemClass::kSearch, host},
                 PeerChannel{this, ItemClass::kRound, host}} {}

  // What is resolved in order to connect.
  const Endpoint& target() const { return address.via ? *address.via : endpoint; }

  const PeerAddress address;
  const Endpoint endpoint;
  PeerBackoff backoff;
  PeerCounters counters;
  std::array<DurationCounter, kItemClasses> durations;  // by the class of the items
  std::atomic<int> refusal = 0;                         // as in PeerStats
  std::array<PeerChannel, kItemClasses> channels;

  // The loop's.
  TimePoint unused_since{};  // as far as the loop has looked; zero: it is in use
  std::string warning;       // the last refusal in the log
  TimePoint warn_at{};       // the same one is not written again before
  // Addresses of its name at which something else has responded, the most recent one last.
  std::vector<SocketAddress> wrong_addresses;
};

}  // namespace trifecta::net
