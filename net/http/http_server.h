// The HTTP server: routes on one port, answered by worker pools that cannot starve each other.
//
// One event loop (net/http/http_acceptor.h) accepts connections, keeps the idle ones parked in
// epoll, and reads a request's head and its body up to the route's bound before any worker is
// taken. So an idle or slow client costs memory, never a thread. A request that is complete goes to
// the queue of its route's lane; where that is full, the answer is 503 with Retry-After at once.
//
//   auto server = HttpServer::Listen(options, routes);   // the port is ours, nothing is answered
//   (*server)->Serve();                                  // answers from now on
//   ...
//   (*server)->Stop(std::chrono::seconds(8));
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/http.h"
#include "net/limits.h"
#include "net/socket.h"
#include "net/tls/tls_context.h"
#include "storage/base/logger.h"
#include "storage/base/status.h"

namespace trifecta::net {

// What became of one request, for metrics and access logs. The views live during the call only.
struct AccessRecord {
  std::string_view method;
  std::string_view pattern;  // the route's, so that metrics have few labels; "" when none matched
  Lane lane = Lane::kClient;
  int status = 0;                        // as sent; 499 when the client went away before its answer
  std::chrono::nanoseconds duration{0};  // from the first byte of the request to the answer's last
  // The same without what the client took to send the request.
  std::chrono::nanoseconds served{0};
  std::chrono::steady_clock::time_point ended{};
  std::string_view path = {}, query = {};  // as sent
  std::string_view remote = {};            // the client's address and port
  const RequestTrace* trace = nullptr;     // where the time went; never null when the server calls
};

// How busy the workers of a lane are.
struct LaneStats {
  std::string_view lane;  // "client", "peer", ...
  size_t waiting = 0;     // requests that wait for a worker
  size_t working = 0;     // requests under way, those included that wait for other nodes
  size_t workers = 0;
};

// A pool of threads and the requests that may wait for one.
struct LaneOptions {
  size_t workers;  // at most; threads are started on demand
  size_t queue;
  // How long a thread without work looks for it before it sleeps (net/http/worker_lane.h). Longer
  // than a client on the same machine takes to send its next request, which is some 50 us.
  std::chrono::microseconds look{100};
};

struct HttpServerOptions {
  std::string host = "127.0.0.1";  // an address or a name; "0.0.0.0" and "::" listen everywhere
  uint16_t port = 0;               // 0: the system chooses, see HttpServer::port()

  // Metrics are small, so one thread more than the one that may be busy is enough. One address gets
  // half of the places.
  LaneOptions health{2, 512};
  // Peers are other machines, or share this one's cores with us: looking would cost a round trip 60
  // us of processor time, and not shorten it (2 cores, loopback).
  LaneOptions peer{16, 1024, std::chrono::microseconds(0)};
  // What it carries is queued for another thread at once; one more than the one that may be busy.
  LaneOptions protocol{2, 1024, std::chrono::microseconds(0)};
  // A request that waits for the log or for other nodes keeps a worker, unless it is answered later
  // (Response::later).
  LaneOptions client{64, 1024};
  // Long-lived: no waiting, the client is told to come back.
  LaneOptions stream{32, 0};

  size_t connections_max = 20'000;                 // beyond it see net/http/eviction.h
  size_t buffer_bytes_max = kLoopBytesMax;         // of all connections together
  std::chrono::milliseconds idle_timeout{75'000};  // between two requests of a connection
  std::chrono::milliseconds head_timeout{10'000};  // from a request's first byte to its head's end
  std::chrono::milliseconds body_timeout{30'000};  // for a buffered body; then 408
  std::chrono::milliseconds request_deadline{10'000};  // Request::deadline after the last byte read
  // Streamed bodies, in and out: a client below this rate over `rate_window` is cut (uploads: 408).
  size_t least_rate = size_t{16} * 1024;  // bytes a second
  std::chrono::milliseconds rate_window{10'000};

  // What connections that begin now use for TLS, never null; asked by the event loop. Empty: plain
  // HTTP is served. With it, whoever speaks plain HTTP is told so with 400.
  std::function<TlsContextPtr()> tls = nullptr;
  // Without that: the same for the connections of other nodes, beside plain HTTP. It may give null.
  std::function<TlsContextPtr()> peer_tls = nullptr;
  std::function<void(std::string_view remote)> on_unknown_key = nullptr;  // of such a node
  std::chrono::milliseconds handshake_timeout{10'000};  // from the connection to its first request
  size_t handshakes_max = kHandshakesMax;
  // Handshakes take up to a millisecond of processor time each: a flood of them must delay neither
  // the event loop nor requests. Half of the places are enough for kHandshakesMax of one address.
  LaneOptions handshake{2, 2048, std::chrono::microseconds(0)};

  // Asked, as Route::admit is, about requests that no route takes. Empty: whoever asks is told
  // which paths and methods there are.
  Admission admit_unrouted = nullptr;
  // The part of a request's path that stands for it from then on. Null: all of it.
  std::string_view (*routed_path)(std::string_view path) = nullptr;

  // For Request::memory; outlives the server. Null: no limit. A response that is charged to it
  // does not count toward `buffer_bytes_max`.
  MemoryPool* memory = nullptr;

  Logger* logger = NullLogger();
  // Further header lines for every answer, refusals included, each with CR LF in front of it. Gets
  // the request's head, which is empty where it could not be parsed. Called by any thread that
  // answers, the event loop too; it must not block. May be empty.
  std::function<std::string(const HttpHead&)> more_headers;
  // May change each error response to a client before it is sent, as above. May be empty.
  std::function<void(std::string_view path, Response* error)> rewrite_error;
  // Called after each answer by the thread that gave it, as above. May be empty.
  std::function<void(const AccessRecord&)> on_request;
};

class HttpServer {
 public:
  // Binds and listens; nothing is answered before Serve(), connections wait in the backlog. Routes
  // are fixed from here on; of two that match, the one with the most literal segments is taken.
  // kAlreadyInUse when another process listens there, kPermissionDenied for a port below 1024,
  // kInvalidArgument for a host that does not resolve or for two routes of one method and pattern.
  static Result<std::unique_ptr<HttpServer>> Listen(HttpServerOptions options,
                                                    std::vector<Route> routes);
  // Stop(0).
  virtual ~HttpServer() = default;

  // Starts the event loop and the workers, and returns. Once.
  virtual void Serve() = 0;

  // The port that is bound.
  virtual uint16_t port() const = 0;

  // A new connection to this server from its own process. It speaks plain HTTP, also where clients
  // need TLS, and finds room however many connections there are: it tells whether the server works.
  // After Serve(); any thread. kIoError when the system has no descriptor left.
  virtual Result<Socket> Connect() = 0;

  // One for each lane, in an order that stays. Any thread.
  virtual std::vector<LaneStats> Lanes() const = 0;

  // From now on a streamed body ends with kUnavailable for its handler, within 100 ms: so that this
  // can still answer how far it has come, which it cannot once Stop has cut it. Any thread.
  virtual void EndUploads() = 0;

  // Stops accepting and closes idle connections at once, lets requests under way finish with
  // "Connection: close" for `grace`, then cuts what is left; returns when no thread of the server
  // is left. A streamed answer that is cut ends without its closing chunk. A handler that never
  // returns is waited for. Any thread but a handler's; further calls do nothing.
  virtual void Stop(std::chrono::milliseconds grace) = 0;

 private:
  class Impl;
};

}  // namespace trifecta::net
