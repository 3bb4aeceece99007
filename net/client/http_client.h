// A blocking HTTP/1.1 client for one node. It keeps one connection alive, bounds every wait, and
// reports failures in an operator's terms. It uses no proxy and follows no redirect. README.md
// explains the choice of library.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/endpoint.h"
#include "net/http_reply_parser.h"
#include "net/name_lookup.h"
#include "net/socket.h"
#include "net/tls/tls_context.h"
#include "storage/base/status.h"

namespace trifecta::net {

// The largest buffered response: far above a page of 1,000 words of 1,024 bytes, escaped.
inline constexpr size_t kReplyBytesMax = size_t{64} * 1024 * 1024;

// How long an interrupted request that must not be repeated still waits for its response. A node
// stores a full batch of a load in about 0.1 s, and nobody wants to wait long after Ctrl-C.
inline constexpr std::chrono::milliseconds kInterruptedGrace{2000};

struct HttpClientOptions {
  // Covers the name lookup, all addresses of the name, and the TLS handshake.
  std::chrono::milliseconds connect_timeout{1000};
  // When this descriptor becomes readable, the request fails with kCancelled. It is never read.
  int cancel_fd = -1;
  // Required for an https:// node, which is never contacted without TLS.
  TlsContextPtr tls = nullptr;
};

struct HttpReply;

struct HttpCall {
  std::string method = "GET";
  std::string target = "/";  // percent-encoded path and query, appended to the endpoint's path
  std::vector<std::pair<std::string, std::string>> headers;
  std::string_view body;
  // If set, receives the body of a 2xx response as it arrives. If it fails, so does the call.
  std::function<Status(std::string_view)> download;
  // If set, receives the status and headers before the first call of `download`.
  HttpReply* download_head = nullptr;
  // Runs from sending the request to the end of the response; with `download`, to the next data.
  std::chrono::milliseconds timeout{5000};
  bool timeout_includes_connect = false;
  // The request is sent at most once, on a new connection. After it has been sent, an interrupt
  // waits up to `grace` for the response.
  bool once = false;
  std::chrono::milliseconds grace = kInterruptedGrace;
};

struct HttpReply {
  int status = 0;
  std::vector<std::pair<std::string, std::string>> headers;  // names in lower case
  std::string body;

  // The value of a header (name in lower case), "" when absent.
  std::string_view Header(std::string_view name) const;
  // The delay that Retry-After requests, in seconds or as a date (RFC 9110, 10.2.3), up to a year.
  // Zero if the header is absent, invalid or in the past.
  std::chrono::seconds RetryAfter() const;
};

// One thread at a time.
class HttpClient {
 public:
  HttpClient(Endpoint endpoint, HttpClientOptions options);
  ~HttpClient();

  // Sends a request and returns its response, whatever the status. Unless `call.once` is set, the
  // request is resent if a reused connection closes before the response begins.
  // kUnavailable: no connection, or an incomplete response; kPermissionDenied: TLS failed;
  // kTooLarge: more than kReplyBytesMax to buffer; kInternal: not HTTP; kTimeout; kCancelled.
  Result<HttpReply> Send(const HttpCall& call);

  // False if the last Send failed before it sent anything, so the request had no effect.
  bool may_have_arrived() const { return may_have_arrived_; }

  const Endpoint& endpoint() const { return endpoint_; }

 private:
  using TimePoint = std::chrono::steady_clock::time_point;

  Result<std::vector<SocketAddress>> Resolve(TimePoint deadline) const;
  // Each address of the name has its share of the time.
  Status Connect();
  Status AwaitConnection(TimePoint deadline);
  void Disconnect();
  Status Exchange(const HttpCall& call, TimePoint deadline, HttpReplyParser* response);
  // Hands over what has arrived, and then extends the `deadline` of a download. True at the end.
  Result<bool> Receive(const HttpCall& call, TimePoint* deadline, HttpReplyParser* response);
  // Why TLS has failed, if it has.
  Status FailureOr(Status otherwise) const;

  const Endpoint endpoint_;
  const HttpClientOptions options_;
  Socket socket_;
  bool may_have_arrived_ = false;
};

// Waits for `time`. Returns true as soon as `cancel_fd` (-1: none) is readable.
bool WaitForInterrupt(int cancel_fd, std::chrono::milliseconds time = {});

}  // namespace trifecta::net
