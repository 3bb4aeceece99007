#include "net/http/http_server.h"

#include <sys/socket.h>

#include <atomic>
#include <cerrno>
#include <exception>
#include <thread>
#include <utility>

#include "net/http/http_acceptor.h"
#include "net/http/peer_server.h"
#include "net/http/request_intake.h"
#include "net/http/response_writer.h"
#include "net/http/router.h"
#include "net/http/served_body.h"
#include "net/http/worker_lane.h"
#include "storage/base/mutex.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;
using After = ServerConnection::After;

// Whether further requests have come behind one that anybody may send.
bool HasMoreOfStranger(const ServerConnection& connection) {
  const Route* const route = connection.request.route;
  return route != nullptr && route->for_anybody && !connection.input.empty();
}

// What becomes of the connection. `unread`: bytes of the request may still be on their way.
After AfterAnswer(bool unread, bool close) {
  if (unread) return After::kLinger;
  return close ? After::kClose : After::kKeep;
}

// Counts a thread for as long as it is in a scope, even one that it leaves by an exception.
class ScopedCount {
 public:
  explicit ScopedCount(std::atomic<size_t>* count) : count_(count) { ++*count_; }
  ~ScopedCount() { --*count_; }
  ScopedCount(const ScopedCount&) = delete;
  ScopedCount& operator=(const ScopedCount&) = delete;

 private:
  std::atomic<size_t>* const count_;
};

}  // namespace

class HttpServer::Impl final : public HttpServer, private HttpAcceptor::Delegate {
 public:
  Impl(HttpServerOptions options, Router router, std::vector<Route> routes);
  ~Impl() override { Stop(std::chrono::milliseconds(0)); }

  Status Open();
  void Serve() override;
  void Stop(std::chrono::milliseconds grace) override;
  void EndUploads() override { uploads_ended_.store(true); }
  uint16_t port() const override { return port_; }
  Result<Socket> Connect() override;
  std::vector<LaneStats> Lanes() const override;

 private:
  Next OnInput(ServerConnection* connection) override;
  void OnPlainText(ServerConnection* connection) override;
  void OnHandshake(ServerConnection* connection) override;
  void OnInputTimeout(ServerConnection* connection) override;
  void OnOverload(ServerConnection* connection) override;

  WorkerLane* LaneFor(const Route& route);
  void Dispatch(ServerConnection* connection);
  void Refuse(ServerConnection* connection, Response refusal);

  void Respond(WorkerLane* lane, ServerConnection* connection);
  void Defer(ServerConnection* connection, const Response& response);
  // `unread`: the handler has left a part of the body.
  void Finish(ServerConnection* connection, bool unread, Response&& response);
  void ServePeer(WorkerLane* lane, ServerConnection* connection);
  // Ends the request's accounting. `status` is recorded for it.
  void EndRequest(WorkerLane* lane, ServerConnection* connection, int status);
  Response CallHandler(const Route& route, ServerConnection* connection, BodyReader* body);
  bool MustClose(const ServerConnection& connection) const {
    return connection.request.head.close || acceptor_->stopping();
  }
  Response Threw(const Route& route, std::string_view what) const;
  ResponseWriter WriterFor(const PendingRequest& request) const;
  void RewriteError(const PendingRequest& request, Response* response) const {
    if (response->status >= 400 && options_.rewrite_error)
      options_.rewrite_error(request.head.path, response);
  }
  RateGuard UploadGuard() const { return {options_.least_rate, options_.rate_window}; }
  // An upload may pause while its client makes more of it; a reader that takes nothing is stuck.
  RateGuard ReaderGuard() const {
    const bool any = options_.least_rate == 0;
    return {options_.least_rate, options_.rate_window,
            any ? RateGuard::Duration::max() : RateGuard::Duration(options_.rate_window)};
  }
  void Record(const ServerConnection& connection, int status) const;
  WorkerLane* AddLane(std::string_view name, const LaneOptions& options);

  const HttpServerOptions options_;
  const Router router_;
  const RequestIntake intake_;
  PeerServer peer_server_;
  uint16_t port_ = 0;
  std::atomic<bool> uploads_ended_ = false;
  std::unique_ptr<HttpAcceptor> acceptor_;
  std::vector<std::pair<std::string_view, std::unique_ptr<WorkerLane>>> lanes_;  // with their names
  // Uploads and downloads have slots of their own: stalled exports must not keep words out.
  WorkerLane *health_, *peer_, *protocol_, *client_, *upload_, *download_;
  std::unique_ptr<WorkerLane> handshake_;  // null without TLS
  bool has_handshakes_ = false;            // the loop starts that lane with the first
  Mutex run_mutex_;                        // held while the server starts or stops
  std::thread loop_ TRIFECTA_GUARDED_BY(run_mutex_);

  std::atomic<size_t> responding_ = 0;  // threads that are in a ResponseCallback
};

HttpServer::Impl::Impl(HttpServerOptions options, Router router, std::vector<Route> routes)
    : options_(std::move(options)),
      router_(std::move(router)),
      intake_(&router_, options_, [this](const Route& route) { return LaneFor(route)->Full(); }),
      peer_server_(std::move(routes)),
      health_(AddLane("health", options_.health)),
      peer_(AddLane("peer", options_.peer)),
      protocol_(AddLane("protocol", options_.protocol)),
      client_(AddLane("client", options_.client)),
      upload_(AddLane("upload", options_.stream)),
      download_(AddLane("download", options_.stream)) {
  if (!options_.tls && !options_.peer_tls) return;
  const LaneOptions& lane = options_.handshake;
  handshake_ = std::make_unique<WorkerLane>("http-tls", lane.workers, lane.queue, lane.look,
                                            [this](WorkerLane* self, ServerConnection* connection) {
                                              self->Done();
                                              acceptor_->Handshake(connection);
                                            });
}

WorkerLane* HttpServer::Impl::AddLane(std::string_view name, const LaneOptions& options) {
  auto added = std::make_unique<WorkerLane>(
      StrCat("http-", name), options.workers, options.queue, options.look,
      [this](WorkerLane* lane, ServerConnection* connection) { Respond(lane, connection); });
  return lanes_.emplace_back(name, std::move(added)).second.get();
}

Status HttpServer::Impl::Open() {
  Result<Socket> listener = ListenOn(options_.host, options_.port);
  if (!listener.ok()) return listener.status();
  port_ = BoundPort(*listener);
  Result<std::unique_ptr<HttpAcceptor>> acceptor =
      HttpAcceptor::Create(std::move(*listener), options_, this);
  if (!acceptor.ok()) return acceptor.status();
  acceptor_ = std::move(*acceptor);
  return Status::Ok();
}

Result<Socket> HttpServer::Impl::Connect() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) {
    return ErrnoStatus(errno, "cannot connect to this node's server");
  }
  acceptor_->Adopt(Socket(ends[0]));
  return Socket(ends[1]);
}

std::vector<LaneStats> HttpServer::Impl::Lanes() const {
  std::vector<LaneStats> all;
  for (const auto& [name, lane] : lanes_) {
    const WorkerLane::Load load = lane->load();
    all.push_back({name, load.waiting, load.working, load.workers});
  }
  return all;
}

void HttpServer::Impl::Serve() {
  MutexLock lock(&run_mutex_);
  for (const auto& [name, lane] : lanes_) lane->Start();
  loop_ = std::thread([this] { acceptor_->Run(); });
}

void HttpServer::Impl::Stop(std::chrono::milliseconds grace) {
  MutexLock lock(&run_mutex_);
  if (!loop_.joinable()) return;
  acceptor_->Stop(Clock::now() + grace);
  loop_.join();
  for (const auto& [name, lane] : lanes_) lane->Stop();
  if (handshake_) handshake_->Stop();
  // The loop has ended, so every response is sent; its thread may still be returning from that.
  while (responding_ > 0) std::this_thread::yield();
}

// --- on the event loop

HttpAcceptor::Delegate::Next HttpServer::Impl::OnInput(ServerConnection* connection) {
  Response refusal;
  switch (intake_.Take(connection, &refusal)) {
    case RequestIntake::Verdict::kMore:
      return Next::kReadMore;
    case RequestIntake::Verdict::kContinue:
      // A socket without room for a line is broken, as the next read will tell.
      connection->socket.Send("HTTP/1.1 100 Continue\r\n\r\n");
      return Next::kReadMore;
    case RequestIntake::Verdict::kReady:
      Dispatch(connection);
      return Next::kTaken;
    case RequestIntake::Verdict::kRefused:
      Refuse(connection, std::move(refusal));
      return Next::kTaken;
  }
  return Next::kTaken;
}

void HttpServer::Impl::OnPlainText(ServerConnection* connection) {
  Response refusal = ProblemResponse(400, "https_required",
                                     "this port requires TLS: use https:// instead of http:// (on "
                                     "a peer node, set tls_cert_file and tls_key_file)");
  refusal.close = true;
  Refuse(connection, std::move(refusal));
}

void HttpServer::Impl::OnHandshake(ServerConnection* connection) {
  if (!std::exchange(has_handshakes_, true)) handshake_->Start();
  if (!handshake_->PushInTurn(connection)) acceptor_->Close(connection, true);
}

void HttpServer::Impl::OnInputTimeout(ServerConnection* connection) {
  Response refusal = ProblemResponse(408, "request_timeout", "the request did not arrive in time");
  refusal.close = true;
  Refuse(connection, std::move(refusal));
}

void HttpServer::Impl::OnOverload(ServerConnection* connection) {
  Response refusal = ProblemResponse(503, "unavailable", "too many incoming requests; retry later");
  refusal.close = true;
  Refuse(connection, std::move(refusal));
}

WorkerLane* HttpServer::Impl::LaneFor(const Route& route) {
  switch (route.lane) {
    case Lane::kHealth:
      return health_;
    case Lane::kPeer:
      return peer_;
    case Lane::kProtocol:
      return protocol_;
    case Lane::kClient:
      return client_;
    case Lane::kStream:
      return route.streams_body ? upload_ : download_;
  }
  return client_;
}

void HttpServer::Impl::Dispatch(ServerConnection* connection) {
  const PendingRequest& request = connection->request;
  WorkerLane* const lane = LaneFor(*request.route);
  if (request.route->is_quick && request.route->is_quick(request.body)) {
    if (lane->Enter()) return Respond(lane, connection);
  } else if (lane == health_ ? lane->PushInTurn(connection, request.gives_way)
                             : lane->Push(connection, request.gives_way)) {
    return;
  }
  Response refusal = ProblemResponse(503, "unavailable", "the request queue is full; retry later");
  refusal.close = request.decoder.state() != BodyDecoder::State::kDone;
  Refuse(connection, std::move(refusal));
}

ResponseWriter HttpServer::Impl::WriterFor(const PendingRequest& request) const {
  std::string lines = options_.more_headers ? options_.more_headers(request.head) : std::string();
  const RequestTrace& trace = request.trace;
  if (!trace.id.empty()) StrAppend(&lines, "\r\nX-Request-Id: ", trace.id);
  if (trace.staleness) StrAppend(&lines, "\r\nTrifecta-Staleness: ", trace.staleness->count());
  if (trace.wanted) {
    RequestTrace shown = trace;
    // They name the cluster's nodes.
    if (request.head.grant != nullptr && request.head.grant->is_search_key) shown.calls.clear();
    StrAppend(&lines, "\r\nServer-Timing: ", ServerTiming(shown, Clock::now() - request.arrived));
  }
  return {request.head, std::move(lines)};
}

void HttpServer::Impl::Refuse(ServerConnection* connection, Response refusal) {
  PendingRequest& request = connection->request;
  if (request.route == nullptr && request.trace.id.empty()) MakeRequestId(&request.trace.id);
  refusal.close |= HasMoreOfStranger(*connection);
  const bool unread = refusal.close;
  refusal.close |= MustClose(*connection);
  RewriteError(request, &refusal);
  std::string bytes;
  WriterFor(request).Write(refusal, nullptr, &bytes);
  Record(*connection, refusal.status);
  request.Clear();
  acceptor_->Answer(connection, std::move(bytes), AfterAnswer(unread, refusal.close));
}

// --- on a worker, or on the event loop for a request that is quick

void HttpServer::Impl::Respond(WorkerLane* lane, ServerConnection* connection) {
  const Route& route = *connection->request.route;
  if (route.for_peers()) return ServePeer(lane, connection);
  ServedBody body(connection, UploadGuard(), lane, &uploads_ended_);
  Response response = CallHandler(route, connection, &body);
  connection->request.held = std::move(response.held);
  if (response.later) return Defer(connection, response);
  Finish(connection, !body.complete(), std::move(response));
}

void HttpServer::Impl::Defer(ServerConnection* connection, const Response& response) {
  const Route& route = *connection->request.route;
  // Two pointers, which std::function stores without allocating.
  const ResponseCallback respond = [this, connection](Response&& deferred) {
    const ScopedCount count(&responding_);
    Finish(connection, false, std::move(deferred));
  };
  try {
    response.later(respond);
  } catch (const std::exception& error) {
    respond(Threw(route, error.what()));
  } catch (...) {
    respond(Threw(route, "an unknown exception"));
  }
}

void HttpServer::Impl::Finish(ServerConnection* connection, bool unread, Response&& response) {
  WorkerLane* const lane = LaneFor(*connection->request.route);
  SocketWriter sink(&connection->socket, ReaderGuard(), lane, response.stream_deadline);
  const bool http10 = connection->request.head.http10;
  unread |= HasMoreOfStranger(*connection);
  // HTTP/1.0 knows no chunks: there a stream ends with its connection.
  response.close |= MustClose(*connection) || unread || (response.stream && http10);
  std::string bytes = std::move(connection->output);  // empty, with the room of the last answer
  RewriteError(connection->request, &response);
  const bool whole = WriterFor(connection->request).Write(response, &sink, &bytes);
  ReleaseMemory(&response.body);
  bytes.erase(0, connection->probe.Finish());
  EndRequest(lane, connection, whole ? response.status : kStatusClientGone);
  if (!whole) {
    (void)sink.Write(bytes);  // the answer's beginning, where nothing of it has gone out yet
    return acceptor_->Close(connection, http10);
  }
  acceptor_->Answer(connection, std::move(bytes), AfterAnswer(unread, response.close));
}

void HttpServer::Impl::ServePeer(WorkerLane* lane, ServerConnection* connection) {
  PendingRequest& request = connection->request;
  int status = 0;
  bool close = false;
  const auto respond = [&](const Route& route, std::string body, Response* response) {
    request.body = std::move(body);
    ServedBody reader(connection, UploadGuard(), lane, &uploads_ended_);
    *response = CallHandler(route, connection, &reader);
    status = response->status;
    close = response->close |= MustClose(*connection);
    std::string headers;
    WriterFor(request).AppendHeaders(*response, &headers);
    return headers;
  };
  std::string bytes = std::move(connection->output);
  if (!peer_server_.Serve(request.head_bytes, request.body, std::cref(respond), &bytes)) {
    return Finish(connection, false,
                  status == 0 ? ProblemResponse(400, "bad_request", "malformed internode request")
                              : Threw(*request.route, "cannot write the response"));
  }
  EndRequest(lane, connection, status);
  acceptor_->Answer(connection, std::move(bytes), AfterAnswer(false, close));
}

void HttpServer::Impl::EndRequest(WorkerLane* lane, ServerConnection* connection, int status) {
  Record(*connection, status);
  connection->request.Clear();
  lane->Done();
}

Response HttpServer::Impl::CallHandler(const Route& route, ServerConnection* connection,
                                       BodyReader* body) {
  PendingRequest& pending = connection->request;
  const Clock::time_point now = Clock::now();
  pending.trace.queue = now - pending.arrived;
  if (acceptor_->cut() || now > pending.deadline) {
    return ProblemResponse(503, "unavailable",
                           acceptor_->cut() ? "node is shutting down; retry on another node"
                                            : "the request timed out in the queue; retry later");
  }
  try {
    Request request;
    if (const Status status = FillRequest(*connection, body, &request); !status.ok()) {
      return ProblemResponse(400, "bad_request", status.message());
    }
    request.client = connection;
    request.trace = &pending.trace;
    request.memory = &connection->memory;
    if (route.lane == Lane::kStream) request.memory_patience = options_.request_deadline;
    Response response;
    route.handler(request, response);
    return response;
  } catch (const std::exception& error) {
    return Threw(route, error.what());
  } catch (...) {
    return Threw(route, "an unknown exception");
  }
}

Response HttpServer::Impl::Threw(const Route& route, std::string_view what) const {
  options_.logger->Error(StrCat(route.method, " ", route.pattern, ": the handler threw: ", what));
  return ProblemResponse(500, "internal", "internal error; see the node's log");
}

void HttpServer::Impl::Record(const ServerConnection& connection, int status) const {
  if (!options_.on_request) return;
  const PendingRequest& request = connection.request;
  AccessRecord record;
  record.method = request.head.method;
  record.status = status;
  record.ended = Clock::now();
  record.path = request.head.path;
  record.query = request.head.query;
  record.remote = connection.remote;
  record.trace = &request.trace;
  if (request.begun) record.duration = record.ended - request.began;
  // A request that was refused before it was there has no time of arrival.
  if (request.begun && request.arrived >= request.began)
    record.served = record.ended - request.arrived;
  if (request.route != nullptr) {
    record.pattern = request.route->pattern;
    record.lane = request.route->lane;
  }
  options_.on_request(record);
}

Result<std::unique_ptr<HttpServer>> HttpServer::Listen(HttpServerOptions options,
                                                       std::vector<Route> routes) {
  Result<Router> router = Router::Build(routes);
  if (!router.ok()) return router.status();
  auto impl = std::make_unique<Impl>(std::move(options), std::move(*router), std::move(routes));
  TRIFECTA_RETURN_IF_ERROR(impl->Open());
  return std::unique_ptr<HttpServer>(std::move(impl));
}

}  // namespace trifecta::net
