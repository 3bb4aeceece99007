// Which connections make room where the server has as many as it may have, or they hold as much
// memory as they may.
//
// Whoever asks for something and never sends the rest holds a connection at no cost, and a server
// that closed idle ones alone would have none left for anybody else. So every connection that waits
// for its client may be closed; one whose request is worked on, or whose client reads its answer,
// is not.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "net/http/server_connection.h"
#include "net/limits.h"

namespace trifecta::net {

// A parked connection whose client has to do something next.
struct WaitingConnection {
  ServerConnection* connection = nullptr;
  size_t client = 0;   // a hash of the client's address, without its port
  size_t gain = 1;     // what closing it gives back: one connection, or so many bytes
  bool spare = false;  // no request is lost with it: none has begun, or its answer is sent
  // Since the request began, if one has; since its client last took some of an unfinished answer.
  std::chrono::steady_clock::duration waited{0};
};

// Nothing where the connection does not wait for its client. Both timeouts are those that it was
// parked with. Called by the event loop.
std::optional<WaitingConnection> WaitOf(ServerConnection* connection,
                                        std::chrono::steady_clock::time_point now,
                                        std::chrono::milliseconds idle_timeout,
                                        std::chrono::milliseconds handshake_timeout);

// Those of `waiting` to be closed so that they give back `wanted` together, or all if that is less.
// Spare ones that have waited for a second go first; after them always the one that has waited
// longest of the client that has the most. So neither a client that has just come, nor one of many,
// pays for a flood.
std::vector<WaitingConnection> ChooseEvicted(std::vector<WaitingConnection> waiting, size_t wanted);

// Those of `waiting`, all in their TLS handshakes, to be closed where there are too many for one
// more of the client `newcomer`. Who has waited for a second may go; of another client that has
// more than half of all, the oldest go at once. Whoever connects again and again keeps nobody else
// out so, and one that has a thousand users behind it is not cut while it is alone.
std::vector<WaitingConnection> ChooseHandshakes(std::vector<WaitingConnection> waiting,
                                                size_t newcomer,
                                                size_t handshakes_max = kHandshakesMax);

}  // namespace trifecta::net
