// A connection of the server, and the request that is being read from it or answered on it.
//
// Exactly one thread owns a connection at any time: the event loop while it is parked, the worker
// while it has the request. Handing it over is a change of `state` under `mutex`; everything else
// belongs to the owner.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "net/client_link.h"
#include "net/http/body_decoder.h"
#include "net/http/departure_probe.h"
#include "net/http/http.h"
#include "net/http/http_head.h"
#include "net/http/stall_watch.h"
#include "net/release_memory.h"
#include "net/socket.h"
#include "storage/base/memory_pool.h"
#include "storage/base/mutex.h"

namespace trifecta::net {

// A request, as far as it has arrived.
struct PendingRequest {
  bool begun = false;      // its first byte was seen, at `began`
  bool gives_way = false;  // that was there before the request ahead of it was answered
  size_t scanned = 0;      // of the input, for FindHeadEnd
  std::string head_bytes;
  HttpHead head;  // views of head_bytes; empty until the head is complete
  const Route* route = nullptr;
  BodyDecoder decoder;
  std::string body;  // what was decoded so far
  std::chrono::steady_clock::time_point began;
  std::chrono::steady_clock::time_point arrived;  // once it is there as far as it is buffered
  std::chrono::steady_clock::time_point deadline;
  RequestTrace trace;  // without an id: a request of another node, or none that could be read
  std::shared_ptr<const void> held;  // Response::held

  bool head_complete() const { return !head_bytes.empty(); }

  // For the next request of the connection; keeps what memory there is.
  void Clear() {
    begun = gives_way = false;
    scanned = 0;
    head_bytes.clear();
    head.Clear();
    route = nullptr;
    decoder = {};
    body.clear();
    trace.Clear();
    held = nullptr;
  }
};

struct ServerConnection final : ClientLink {
  using TimePoint = std::chrono::steady_clock::time_point;

  enum class State {
    kHandshaking,  // parked: the loop waits for the next step of the TLS handshake
    kReading,      // parked: the loop waits for input
    kWriting,      // parked: the loop sends the rest of an answer
    kLingering,    // parked: the loop drops input until the client has closed
    kOwned,        // a worker, or the loop itself, works on it
    kClosed,       // nobody may touch it but the loop, to free it
  };

  // What becomes of a connection after an answer.
  enum class After {
    kKeep,  // the next request
    kClose,
    kLinger,  // close, but first let the client read the answer: it may still be sending
  };

  explicit ServerConnection(MemoryPool* pool = nullptr) : memory(pool) {}

  Mutex mutex;
  State state TRIFECTA_GUARDED_BY(mutex) = State::kOwned;
  // When the loop gives up on a parked connection.
  TimePoint wake_at TRIFECTA_GUARDED_BY(mutex){};
  // When the client last took some of its answers, while the loop waits for it to take more.
  TimePoint taken_at TRIFECTA_GUARDED_BY(mutex){};

  Socket socket;
  std::string remote;
  std::string input;  // received and not yet consumed; it begins with what comes after head_bytes
  bool input_pending = false;  // input holds the beginning of another request to look at
  std::string output;          // an answer that is not sent yet; else empty, with room for one
  size_t sent = 0;             // of output
  After after = After::kKeep;
  size_t lingered = 0;                 // bytes dropped
  size_t accounted = 0;                // of the loop's byte budget
  size_t index = 0;                    // in the loop's table
  bool own = false;                    // this process is the client: never closed for others
  const StallWatch* stalls = nullptr;  // of the loop
  bool watched = false;                // epoll knows it
  TimePoint input_deadline{};          // for the rest of the handshake or request that has begun
  // It is not through the TLS handshake that it has begun. The loop may read this at any time.
  std::atomic<bool> handshaking = false;
  bool may_be_peer = false;  // nothing has been read, and it may begin TLS with a shared key
  bool deferred = false;     // it may not begin one yet: the next sweep looks again
  PendingRequest request;
  MemoryClaim memory;  // of the request, and then of its response in `output`
  DepartureProbe probe;
  std::atomic<TimePoint> body_read_at{};  // when a handler last received a part of a body

  // Where a client has closed its end this long after its request, it does not read any more.
  static constexpr std::chrono::milliseconds kHalfClosedPatience{500};
  bool HasGone() const override {
    const TimePoint now = std::chrono::steady_clock::now();
    const TimePoint since = std::max(request.arrived, body_read_at.load());
    const DepartureProbe::Verdict verdict = probe.verdict();
    if (verdict == DepartureProbe::Verdict::kLeft) return true;
    const bool old = now - since > kHalfClosedPatience || stalls->MayPrecede(since, now);
    if (old && verdict == DepartureProbe::Verdict::kNone) return socket.OtherEndHasClosed();
    return (old || now - since >= DepartureProbe::kLookInterval) && socket.IsBroken();
  }
  void ResolveDoubt() override { probe.Resolve(&socket); }
  bool HasLeft(TimePoint now) override { return probe.HasLeft(&socket, request.arrived, now); }

  // The client's address, without the port.
  std::string_view address() const { return std::string_view(remote).substr(0, remote.rfind(':')); }
  // Stands for that address in tables.
  size_t client() const { return std::hash<std::string_view>()(address()); }
  bool idle() const { return input.empty() && !request.head_complete(); }
  // Also before the first one. `in` is the state that this connection is in.
  bool BetweenRequests(State in) const {
    return (in == State::kReading || in == State::kHandshaking) && idle();
  }
  // The loop waits for something on a connection of that state.
  static bool Parked(State state) { return state != State::kOwned && state != State::kClosed; }

  // The memory of its buffers, in bytes: what they can hold, not only what they do. Without what
  // the node's pool counts.
  size_t held() const {
    return input.capacity() + output.capacity() + request.head_bytes.capacity() +
           request.body.capacity() - std::min(output.capacity(), memory.charged());
  }
  // For an idle connection, or one that takes no further request.
  void ReleaseBuffers() {
    for (std::string* buffer : {&input, &output, &request.head_bytes, &request.body}) {
      ReleaseMemory(buffer);
    }
    if (socket.tls() != nullptr) socket.tls()->ReleaseBuffers();
    request = {};
  }
};

}  // namespace trifecta::net
