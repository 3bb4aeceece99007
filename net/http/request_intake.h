// The event loop's half of a request: from received bytes to a request that a worker can answer, or
// to the refusal that it deserves. Touches no socket and never blocks.
#pragma once

#include <functional>

#include "net/http/http.h"
#include "net/http/http_server.h"
#include "net/http/router.h"
#include "net/http/server_connection.h"

namespace trifecta::net {

// The request that has arrived on the connection, as its handler sees it. kInvalidArgument: its
// path or query cannot be decoded.
Status FillRequest(const ServerConnection& connection, BodyReader* body, Request* request);

class RequestIntake {
 public:
  // `full`: whether a streaming route could not be served now; asked before its body is read.
  RequestIntake(const Router* router, HttpServerOptions options,
                std::function<bool(const Route&)> full)
      : router_(router), options_(std::move(options)), full_(std::move(full)) {}

  enum class Verdict {
    kMore,      // the request is not all there; the connection's input_deadline is set
    kContinue,  // the same, and the client waits for "100 Continue"
    kReady,     // route, head and body are there; of a streamed body, at least the beginning
    kRefused,   // `*refusal` says why; it has `close` set where the framing cannot be trusted
  };
  Verdict Take(ServerConnection* connection, Response* refusal) const;

 private:
  Verdict TakeHead(ServerConnection* connection, ServerConnection::TimePoint now,
                   Response* refusal) const;
  Verdict Admit(ServerConnection* connection, ServerConnection::TimePoint now,
                Response* refusal) const;
  Verdict TakeBody(ServerConnection* connection, ServerConnection::TimePoint now,
                   Response* refusal) const;

  const Router* const router_;
  const HttpServerOptions options_;
  const std::function<bool(const Route&)> full_;
};

// The answer to a well-formed head that no handler gets to see: to OPTIONS on any path 204 with
// `Allow`, else the first refusal that applies: unknown route, wrong method, not let in, a header
// that peers must not send, no length, too large. False when there is none; `*route` is set then.
bool RefuseHead(const Router& router, HttpHead& head, const Route** route, Response* refusal);

}  // namespace trifecta::net
