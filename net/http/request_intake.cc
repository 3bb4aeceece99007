#include "net/http/request_intake.h"

#include <string>
#include <string_view>
#include <utility>

#include "net/limits.h"
#include "net/url.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using Clock = std::chrono::steady_clock;
using Verdict = RequestIntake::Verdict;

// The quotation of a path in a sentence may be this long.
constexpr size_t kQuotedBytesMax = 100;

Verdict Refuse(Response problem, bool close, Response* refusal) {
  *refusal = std::move(problem);
  refusal->close = close;
  return Verdict::kRefused;
}

Verdict Refuse(const HeadRefusal& reason, Response* refusal) {
  constexpr int kUriTooLong = 414;
  Response problem = ProblemResponse(reason.status, reason.code, reason.detail);
  // Text pasted into a page causes this. Its origin has not been read, and the refusal is no
  // secret.
  if (reason.status == kUriTooLong)
    problem.headers.emplace_back("Access-Control-Allow-Origin", "*");
  return Refuse(std::move(problem), true, refusal);
}

// What a client sent, fit for a JSON string: it may not be UTF-8.
std::string Quoted(std::string_view text) {
  std::string quoted(text.substr(0, kQuotedBytesMax));
  for (char& c : quoted) {
    if (c < 0x20 || c > 0x7e) c = '?';
  }
  return quoted;
}

// Empty lines before a request are forgiven (RFC 9112, section 2.2).
void SkipEmptyLines(std::string* input) {
  size_t skipped = 0;
  while (std::string_view(*input).substr(skipped).starts_with("\r\n")) skipped += 2;
  if (skipped > 0) input->erase(0, skipped);
}

// Takes over the client's id of the request, or makes one. Requests of other nodes carry the ids of
// those that they are sent for (net/peer/peer_envelope.h).
void TakeRequestId(PendingRequest* request) {
  const Route* const route = request->route;
  if (route != nullptr && route->for_peers()) return;
  const std::string_view given = request->head.Header("x-request-id");
  if (IsRequestId(given)) {
    request->trace.id.assign(given);
  } else {
    MakeRequestId(&request->trace.id);
  }
}

Response TooLarge(const Route& route) {
  return ProblemResponse(413, "too_large",
                         StrCat("the request body exceeds ", route.body_bytes_max, " bytes; ",
                                route.too_large_remedy));
}

// The name of a header that cpp-httplib would act on, and that nodes never send; "" if the request
// has none, or is not for the library.
std::string_view ForbiddenPeerHeader(const Route& route, const HttpHead& head) {
  if (!route.for_peers()) return {};
  for (const auto& header : head.headers) {
    for (const std::string_view name :
         {"Transfer-Encoding", "Content-Encoding", "Expect", "Range"}) {
      if (EqualsIgnoringCase(header.first, name)) return name;
    }
  }
  return {};
}

Status DecodeSegments(const Route& route, std::string_view path, Request* request) {
  for (const std::string_view segment : WildcardSegments(route.pattern, path)) {
    Result<std::string> decoded = PercentDecode(segment);
    if (!decoded.ok()) return decoded.status().WithContext("path");
    request->segments.push_back(std::move(*decoded));
  }
  return Status::Ok();
}

}  // namespace

Status FillRequest(const ServerConnection& connection, BodyReader* body, Request* request) {
  const PendingRequest& pending = connection.request;
  const HttpHead& head = pending.head;
  request->method = head.method;
  request->path = head.path;
  request->headers = head.headers;
  request->remote = connection.remote;
  request->arrived = pending.arrived;
  request->deadline = pending.deadline;
  request->body = body;
  request->grant = head.grant.get();
  if (!head.query.empty()) {
    Result<QueryParameters> query = ParseQuery(head.query);
    if (!query.ok()) return query.status();
    request->query = std::move(*query);
  }
  return DecodeSegments(*pending.route, head.path, request);
}

bool RefuseHead(const Router& router, HttpHead& head, const Route** route, Response* refusal) {
  const RouteMatch match = router.Find(head.method, head.path, head.query);
  *route = match.route;
  if (head.method == "OPTIONS") {
    refusal->status = 204;  // what proxies and browsers ask before they send requests
    refusal->headers.emplace_back("Allow", match.allow.empty() ? "OPTIONS" : match.allow);
  } else if (match.route == nullptr && match.allow.empty()) {
    *refusal = ProblemResponse(404, "not_found", StrCat("no such route: ", Quoted(head.path)));
  } else if (match.route == nullptr) {
    *refusal = ProblemResponse(405, "method_not_allowed",
                               StrCat(Quoted(head.path), " supports only ", match.allow));
    refusal->headers.emplace_back("Allow", match.allow);
  } else if (match.route->admit && !match.route->admit(head, *refusal)) {
    // The route has said why.
  } else if (const auto name = ForbiddenPeerHeader(*match.route, head); !name.empty()) {
    *refusal =
        ProblemResponse(400, "bad_request",
                        StrCat(name, ": not supported in internode requests; remove the header"));
  } else if (!head.chunked && !head.content_length && !match.route->needs_no_body &&
             (head.method == "POST" || match.route->streams_body)) {
    *refusal = ProblemResponse(411, "length_required",
                               "send the body with Content-Length or Transfer-Encoding: chunked");
    refusal->close = true;  // there may be a body all the same
  } else if (!match.route->streams_body &&
             head.content_length.value_or(0) > match.route->body_bytes_max) {
    *refusal = TooLarge(*match.route);
  } else {
    return false;
  }
  refusal->close |= head.has_body();
  return true;
}

Verdict RequestIntake::Take(ServerConnection* connection, Response* refusal) const {
  const Clock::time_point now = Clock::now();
  if (connection->request.head_complete()) return TakeBody(connection, now, refusal);
  return TakeHead(connection, now, refusal);
}

Verdict RequestIntake::TakeHead(ServerConnection* connection, Clock::time_point now,
                                Response* refusal) const {
  PendingRequest& request = connection->request;
  std::string& input = connection->input;
  SkipEmptyLines(&input);
  if (input.empty()) {
    request.begun = false;
    return Verdict::kMore;
  }
  if (!request.begun) {
    request.begun = true;
    request.began = now;
    connection->input_deadline = request.began + options_.head_timeout;
  }
  if (std::string_view(input) == "\r")
    return Verdict::kMore;  // perhaps the beginning of another empty line
  const size_t end = FindHeadEnd(input, &request.scanned);
  if (end == 0 && input.size() <= kHeadBytesMax) return Verdict::kMore;
  if (end == 0 || end > kHeadBytesMax) return Refuse(HeadTooLarge(input), refusal);
  request.head_bytes.assign(input, 0, end);
  input.erase(0, end);
  if (const auto reason = ParseHead(request.head_bytes, &request.head)) {
    return Refuse(*reason, refusal);
  }
  if (options_.routed_path != nullptr) request.head.path = options_.routed_path(request.head.path);
  const TlsSession* const tls = connection->socket.tls();
  request.head.certified = tls != nullptr && tls->certified();
  request.head.remote = connection->remote;
  return Admit(connection, now, refusal);
}

Verdict RequestIntake::Admit(ServerConnection* connection, Clock::time_point now,
                             Response* refusal) const {
  PendingRequest& request = connection->request;
  HttpHead& head = request.head;
  const bool refused = RefuseHead(*router_, head, &request.route, refusal);
  TakeRequestId(&request);
  if (refused) {
    // A stranger is not told which paths, methods and limits there are. OPTIONS never has a token.
    const Admission& admit =
        request.route != nullptr ? request.route->admit : options_.admit_unrouted;
    Response stranger;
    if (admit && head.method != "OPTIONS" && !admit(head, stranger)) {
      stranger.close = refusal->close;
      *refusal = std::move(stranger);
    }
    // As with Route::for_anybody, nothing that is sent behind it is served.
    constexpr int kUnauthorized = 401;
    const bool is_strange = refusal->status == kUnauthorized || head.method == "OPTIONS";
    refusal->close |= is_strange && !connection->input.empty();
    return Verdict::kRefused;
  }
  if (request.route->streams_body && full_(*request.route)) {
    return Refuse(ProblemResponse(503, "unavailable", "too many uploads in progress; retry later"),
                  true, refusal);
  }
  if (head.chunked) {
    request.decoder.StartChunked();
  } else {
    request.decoder.StartLength(head.content_length.value_or(0));
  }
  connection->input_deadline = now + options_.body_timeout;
  const Verdict verdict = TakeBody(connection, now, refusal);
  const bool waits = verdict == Verdict::kMore && head.expect_continue && request.body.empty();
  return waits ? Verdict::kContinue : verdict;
}

Verdict RequestIntake::TakeBody(ServerConnection* connection, Clock::time_point now,
                                Response* refusal) const {
  PendingRequest& request = connection->request;
  const bool streams = request.route->streams_body;
  // An ordinary body may show that it is too large by one byte more.
  const size_t bound = request.route->body_bytes_max;
  const size_t most = bound + (streams ? 0 : 1);
  std::string_view raw = connection->input;
  std::string_view piece;
  do {
    piece = request.decoder.Next(&raw, most - request.body.size());
    request.body.append(piece);
  } while (!piece.empty());
  connection->input.erase(0, connection->input.size() - raw.size());

  if (request.decoder.state() == BodyDecoder::State::kBad) {
    return Refuse(
        ProblemResponse(400, "bad_request", "malformed chunked encoding in the request body"), true,
        refusal);
  }
  if (request.body.size() > bound) return Refuse(TooLarge(*request.route), true, refusal);
  const bool enough = streams && request.body.size() == bound;
  if (request.decoder.state() == BodyDecoder::State::kMore && !enough) return Verdict::kMore;
  request.arrived = now;
  // A stream is bounded by its minimum rate, and by a timeout only if the client sets one.
  request.deadline = request.route->lane == Lane::kStream ? Clock::time_point::max()
                                                          : now + options_.request_deadline;
  return Verdict::kReady;
}

}  // namespace trifecta::net
