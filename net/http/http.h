// Requests, responses and routes, as handlers see them: plain values, no trace of the library under
// them or of sockets. net/http/http_server.h serves them; tests call handlers directly.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/client_link.h"
#include "net/http/http_head.h"
#include "net/limits.h"
#include "net/request_trace.h"
#include "storage/base/memory_pool.h"
#include "storage/base/status.h"

namespace trifecta::net {

// Recorded for a request whose client has left. No client receives it.
inline constexpr int kStatusClientGone = 499;

// A request's body. Small bodies (up to the route's body_bytes_max) are there before the
// handler runs; on streaming routes the rest comes as it is read. Content-Encoding is not undone.
class BodyReader {
 public:
  virtual ~BodyReader() = default;
  // Up to buffer.size() bytes; 0 at the end of the body. kTimeout when the client sends slower than
  // the least rate, kCancelled when it went away, kUnavailable when the server stops, kTooLarge,
  // kInvalidArgument (bad chunk).
  virtual Result<size_t> Read(std::span<char> buffer) = 0;
  // The whole body without a copy, where all of it is there and nothing of it was read; valid as
  // long as the handler runs. Nothing: Read has to be asked.
  virtual std::optional<std::string_view> Whole() const { return std::nullopt; }
  // After `deadline`, Read returns kTimeout instead of receiving more from the client.
  virtual void SetDeadline(std::chrono::steady_clock::time_point /*deadline*/) {}
};

// Its views live as long as the handler runs.
struct Request {
  std::string_view method;            // "GET", ...
  std::string_view path;              // as sent, still percent-encoded, without the query
  std::vector<std::string> segments;  // what `*` of the route matched, decoded
  std::vector<std::pair<std::string, std::string>> query;  // decoded, in order; "+" is a space
  std::span<const std::pair<std::string_view, std::string_view>> headers;  // as sent
  std::string_view remote;                         // the peer's address and port
  std::chrono::steady_clock::time_point arrived;   // its last byte, or its buffered ones
  std::chrono::steady_clock::time_point deadline;  // the answer is worthless after it
  BodyReader* body = nullptr;                      // never null in a handler
  ClientLink* client = nullptr;  // of the request, as long as `trace` lives; null in tests
  // What handlers tell of the time that they take; null where nobody wants to know. It lives until
  // the answer is given.
  RequestTrace* trace = nullptr;
  const Grant* grant = nullptr;  // HttpHead::grant
  // Lives as long as `trace`; may be null. The server keeps the size of the response charged until
  // it is sent, and gives the rest back.
  MemoryClaim* memory = nullptr;
  // How long Reserve may wait. Only streams do, since others would hold the workers of small
  // requests.
  std::chrono::milliseconds memory_patience{0};

  std::string_view Header(std::string_view name) const { return HeaderValue(headers, name); }
  // The value of a query parameter, nothing when absent. One given twice is refused before the
  // handler runs.
  std::optional<std::string_view> Query(std::string_view name) const;
  // Charges `bytes` more to `memory`. kUnavailable if the node has no room for them.
  Status Reserve(size_t bytes) const;
};

// Where a streamed answer goes. Write blocks while the client is slow; false when it is gone, too
// slow or the server stops: the handler then returns.
class BodyWriter {
 public:
  virtual ~BodyWriter() = default;
  virtual bool Write(std::string_view bytes) = 0;
};

struct Response;

// Takes a deferred response. Call it exactly once, from any thread; it does not block.
using ResponseCallback = std::function<void(Response&&)>;

struct Response {
  int status = 200;
  std::string_view content_type = "application/json; charset=utf-8";  // a constant
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers;  // extra ones
  // Instead of `body`: called after the handler with a writer; sends chunks. Returning false ends
  // the stream without its closing chunk, so that the client sees that it was cut.
  std::function<bool(BodyWriter&)> stream;
  // After this time a stream is cut instead of waiting for the client to read.
  std::chrono::steady_clock::time_point stream_deadline =
      std::chrono::steady_clock::time_point::max();
  // Defers the response: called right after the handler, on its thread, to start the work. No
  // worker is held while the response is pending. `respond` may be called before this returns, and
  // must be called whatever happens, because the server's Stop waits for it. May throw until
  // `respond` has been called or passed on. Not for routes that stream a request or a response.
  std::function<void(const ResponseCallback& respond)> later;
  // What a handler puts here lives until the answer is made, be that streamed or late.
  std::shared_ptr<const void> held;
  bool close = false;  // close the connection after this answer
};

using Handler = std::function<void(const Request&, Response&)>;

// Whether a request with this head is let in; if not, `refusal` says why.
using Admission = std::function<bool(HttpHead& head, Response& refusal)>;

// Which worker pool runs a route; a full one never delays another.
enum class Lane {
  kHealth,    // /live, /ready, /metrics, /version: always answered
  kPeer,      // other nodes
  kClient,    // ordinary requests
  kStream,    // bulk and export: bounded slots, long-lived
  kProtocol,  // other nodes' membership and agreement: what never waits for words or disks
};

struct Route {
  std::string method;   // "GET" also serves HEAD
  std::string pattern;  // "/nodes/*/ranges": `*` is one whole segment, percent-decoded; "/*" at the
                        // end of a pattern takes one segment too
  Lane lane = Lane::kClient;
  bool streams_body = false;  // the handler reads the body as it comes; else it is buffered, and
                              // above body_bytes_max refused with 413
  Handler handler;
  size_t body_bytes_max = kBufferedBodyBytes;  // buffered; of a streamed body, its beginning
  // Asked by the event loop as soon as the head is there, so that nothing of a stranger's body is
  // kept: must not block. Empty: whoever asks is let in.
  Admission admit = nullptr;
  // Whether neither the handler nor its Response::later blocks for this complete body. Then the
  // event loop calls them, which saves some 2 us of processor time a request. Empty: a worker
  // always does. Asked by the event loop; not for routes that stream their bodies.
  std::function<bool(std::string_view body)> is_quick = nullptr;
  // Anybody may ask it. Requests that are sent behind one before its answer are not served, and the
  // connection ends: else a stranger sends a million in a second, and answering takes half a
  // minute.
  bool for_anybody = false;
  bool needs_no_body = false;  // a POST may then omit Content-Length, as `curl -X POST` does
  std::string_view too_large_remedy = "send less in one request";  // a constant; ends a 413
  // A constant. If it is set, the route serves only requests with this query parameter. The route
  // for the others must be added after it.
  std::string_view only_with = {};

  // Whether cpp-httplib serves it (net/http/peer_server.h). Such a route is a POST to a literal
  // path, with a buffered body; its handler neither streams nor defers the response.
  bool for_peers() const { return lane == Lane::kPeer || lane == Lane::kProtocol; }
};

// For the status line: "Not Found" for 404. Empty for a status that the server never sends.
std::string_view ReasonPhrase(int status);

// An RFC 9457 problem (trifecta-api(7)): Content-Type application/problem+json, `type`
// urn:trifecta:problem:CODE, title, status, code, detail, retryable. Every error of the server goes
// through here, those of the HTTP layer itself included. 429 and 503 get "Retry-After: 1".
// `extra` is further JSON members, already encoded, for instance R"("outcome":"unknown")".
// Retry::kNever: whatever the status, the same request cannot succeed until somebody mends
// something, and `retryable` is false.
enum class Retry { kByStatus, kNever };
Response ProblemResponse(int status, std::string_view code, std::string_view detail,
                         std::string_view extra = {}, Retry retry = Retry::kByStatus);

// The problem that fits a Status: kInvalidArgument 400 bad_request, kInvalidWord 422 invalid_word,
// kInvalidWeight 422 invalid_weight, kNotFound 404 not_found, kTooLarge 413 too_large, kUnavailable
// and kUnreachable 503 unavailable with Retry-After, kDataDamaged 503 unavailable that is not
// retryable, kTimeout 504 timeout, kDiskFull 507 disk_full, others 500 internal (kIoError:
// io_error).
Response ResponseFor(const Status& status, std::string_view extra = {});

}  // namespace trifecta::net
