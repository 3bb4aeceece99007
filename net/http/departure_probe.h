// Finds out whether the client of a slow request has left.
//
// A client that has closed its socket looks like one that has only ended its output and still
// reads. They differ once something is sent: the first responds with a reset, which fails the next
// write. So such a client gets the beginning that all responses share, a byte at a time.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>

#include "net/socket.h"
#include "storage/base/mutex.h"

namespace trifecta::net {

// Thread-safe.
class DepartureProbe {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  enum class Verdict { kNone, kReads, kLeft };

  // Ordinary requests end sooner, and so cost no system call.
  static constexpr std::chrono::milliseconds kLookInterval{10};

  // For a request that was read at `since`. Nobody else may be using the socket.
  bool HasLeft(Socket* socket, TimePoint since, TimePoint now);
  // If the client has closed its end, waits for the verdict. Nobody else may be using the socket.
  void Resolve(Socket* socket);
  Verdict verdict() const { return verdict_; }
  // Ends the request, and returns how many bytes of its response have been sent.
  size_t Finish();

 private:
  struct State {
    TimePoint next_look{};
    std::chrono::milliseconds pause{1};  // after the next byte
    size_t sent = 0;
  };

  std::atomic<Verdict> verdict_ = Verdict::kNone;
  Mutex mutex_;
  State state_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::net
