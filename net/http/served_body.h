// A request's body as its handler reads it, and the socket as a streamed answer is written to it.
// Both wait for a client that is slow, and give up on one that is too slow. They hold a worker of
// `lane` meanwhile: while that turns others away, a client that does nothing for kReaderPatience is
// given up, too.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "net/http/http.h"
#include "net/http/rate_guard.h"
#include "net/http/server_connection.h"
#include "net/http/worker_lane.h"

namespace trifecta::net {

// Gives out what the event loop has buffered, then reads on from the connection. The connection
// must be owned by the calling thread. Once `ended` is set, it receives nothing more.
class ServedBody : public BodyReader {
 public:
  ServedBody(ServerConnection* connection, RateGuard guard, WorkerLane* lane,
             const std::atomic<bool>* ended)
      : connection_(connection), guard_(guard), lane_(lane), ended_(ended) {}

  Result<size_t> Read(std::span<char> buffer) override;
  std::optional<std::string_view> Whole() const override;
  void SetDeadline(std::chrono::steady_clock::time_point deadline) override {
    deadline_ = deadline;
  }

  // Whether the body was read to its end, so that what follows is the next request.
  bool complete() const;

 private:
  Result<size_t> ReadOn(std::span<char> buffer);
  Result<size_t> Receive(std::span<char> buffer);
  size_t Decode(std::span<char> buffer);

  ServerConnection* const connection_;
  RateGuard guard_;
  WorkerLane* const lane_;
  const std::atomic<bool>* const ended_;
  std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::time_point::max();
  size_t given_ = 0;  // of the buffered body
  Status failure_;    // what every further Read answers
  std::vector<char> raw_;
};

class SocketWriter : public BodyWriter {
 public:
  SocketWriter(Socket* socket, RateGuard guard, WorkerLane* lane,
               std::chrono::steady_clock::time_point deadline)
      : socket_(socket), guard_(guard), lane_(lane), deadline_(deadline) {}
  bool Write(std::string_view bytes) override;

 private:
  Socket* const socket_;
  RateGuard guard_;
  WorkerLane* const lane_;
  const std::chrono::steady_clock::time_point deadline_;
};

}  // namespace trifecta::net
