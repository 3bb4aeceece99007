#include "net/client/client.h"

#include <algorithm>
#include <cerrno>

#include "net/name_lookup.h"
#include "net/url.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Rounds over the nodes for a request that every node answers with "not now".
constexpr int kRoundsMax = 4;
// Pauses between rounds double from the first to the second of these.
constexpr milliseconds kPauseFirst{100};
constexpr milliseconds kPauseMax{2000};

milliseconds PauseAfter(int round, milliseconds retry_after) {
  return std::max(std::min(kPauseFirst * (1 << std::min(round, 5)), kPauseMax), retry_after);
}

bool MayComeRight(const Problem& problem) {
  if (problem.NeedsUpgrade()) return false;
  return problem.http_status == 429 || (problem.http_status >= 500 && problem.retryable);
}

constexpr std::string_view kClusterHeader = "Trifecta-Cluster";
// The status that nginx and Traefik use for a request that was abandoned while in progress.
constexpr int kClosedByProxy = 499;

// Whether a proxy may answer so in place of the node behind it.
bool IsOfProxy(int http_status) {
  switch (http_status) {
    case 401:
    case 403:
    case 407:
    case 408:
    case 413:
    case 429:
    case 502:
    case 503:
    case 504:
      return true;
    default:
      return false;
  }
}

// Whether a node, or a proxy before it, can have given this answer to a call without `download`, or
// this error to any. A node names its cluster, and speaks JSON even before it has one.
bool IsOfNode(const HttpReply& reply) {
  if (!reply.Header("trifecta-cluster").empty() || IsOfProxy(reply.status)) return true;
  const auto json = ParseJson(reply.body);
  if (!json.ok() || reply.status < 400) return json.ok();
  return !(*json)["code"].string().empty() || !(*json)["detail"].string().empty();
}

// Whether this is a 5xx response that a proxy generated in place of the node's. It says nothing
// about whether the node executed the request. 501 is exempt: the method was not forwarded.
bool IsProxyFailure(const HttpReply& reply) {
  if (reply.status < 500 || reply.status == 501) return false;
  const auto json = ParseJson(reply.body);
  if (!json.ok()) return true;
  if ((*json)["type"].string().starts_with("urn:trifecta:problem:")) return false;
  return reply.Header("trifecta-cluster").empty();
}

// RFC 9110, 15.6.3 and 15.6.5: the server behind the proxy failed or timed out.
bool IsBadGateway(const HttpReply& reply) {
  return (reply.status == 502 || reply.status == 504) && IsProxyFailure(reply);
}

Status ProxyFailure(const HttpReply& reply) {
  return {StatusCode::kUnavailable,
          StrCat("a proxy returned HTTP status ", reply.status, " instead of the node's response")};
}

// What answers there instead.
Status OtherServer(const HttpReply& reply) {
  const std::string_view name = reply.Header("server"), location = reply.Header("location");
  // nginx, Apache and Go respond like this to plain HTTP on a TLS port.
  if (reply.status == 400 && reply.body.find("HTTPS") != std::string::npos) {
    return {StatusCode::kUnavailable, "the server requires TLS; use https:// instead of http://"};
  }
  return {StatusCode::kUnavailable,
          StrCat("the server is not trifectad (HTTP status ", reply.status,
                 location.empty() ? "" : StrCat(", to ", location),
                 name.empty() ? "" : StrCat("; server: ", name), ")")};
}

}  // namespace

bool Problem::NeedsUpgrade() const {
  // After the last upgrade the cluster still takes a moment to switch, and asks for a retry.
  return code == "unsupported" ||
         (code == "unavailable" && detail.find("older release") != std::string::npos &&
          !detail.ends_with("retry"));
}

Client::Client(ClientOptions options) : options_(std::move(options)) {}

std::string Client::node() const { return http_ ? http_->endpoint().ToString() : ""; }

void Client::PreferNode(size_t index) {
  current_ = index % options_.nodes.size();
  http_.reset();
}

HttpCall Client::MakeCall(
    std::string_view method, std::string_view path,
    std::initializer_list<std::pair<std::string_view, std::string_view>> query) const {
  HttpCall call;
  call.method = method;
  call.target = path;
  for (const auto& [name, value] : query) AddParameter(&call, name, value);
  // Changes of a collection itself take no consistency level.
  const std::string_view within = path.substr(std::min(path.size(), kCollectionsPath.size() + 1));
  const bool changes_collection = method != "GET" && path.starts_with(kCollectionsPath) &&
                                  !within.ends_with("/words") && !within.ends_with("/items") &&
                                  !within.ends_with("/bulk");
  if (!options_.consistency.empty() && !changes_collection && path.starts_with("/api/v1/") &&
      !path.starts_with("/api/v1/cluster") && path != "/api/v1/ring") {
    AddParameter(&call, "consistency", options_.consistency);
  }
  if (!options_.token.empty()) {
    call.headers.emplace_back("Authorization", StrCat("Bearer ", options_.token));
  }
  call.timeout = options_.timeout;
  return call;
}

HttpCall Client::MakeScopedCall(
    std::string_view method, std::string_view route,
    std::initializer_list<std::pair<std::string_view, std::string_view>> query) const {
  const auto& [collection, generation, items, raw_weights, unparsed_exports, tags, records, repairs,
               basis, is_whole, names_hidden] = options_.scope;
  HttpCall call =
      MakeCall(method,
               collection.empty() ? StrCat("/api/v1/", route)
                                  : StrCat(kCollectionsPath, "/", collection, "/", route),
               query);
  // The node must stop before this client fails over, even if it misses the reset.
  if (method != "GET" && options_.tells_timeout) {
    constexpr int64_t kNumberMax = 1'000'000;  // in the parameter
    const int64_t own = options_.timeout.count(), told = own - std::min<int64_t>(own / 5, 1'000);
    AddParameter(
        &call, "timeout",
        told <= kNumberMax ? StrCat(told, "ms") : StrCat(std::min(told / 1'000, kNumberMax), "s"));
  }
  if (collection.empty()) return call;
  if (!generation.empty()) AddParameter(&call, "generation", generation);
  if (!basis.empty() && route == "bulk") AddParameter(&call, "basis", basis);
  if (is_whole && route == "bulk") AddParameter(&call, "whole", "true");
  if (!repairs.empty() && route == "export") call.headers.emplace_back("Trifecta-Repair", repairs);
  if (!names_hidden && route == "export") call.headers.emplace_back("Prefer", "return=minimal");
  if (raw_weights && (route == "export" || route == "bulk"))
    AddParameter(&call, "raw_weights", "true");
  if (records && method == "GET" && (route == "export" || route == "items"))
    AddParameter(&call, "records", "true");
  if (route == "export" || route == "count") {
    for (const std::string& tag : tags) AddParameter(&call, "tag", tag);
  }
  return call;
}

void Client::AddParameter(HttpCall* call, std::string_view name, std::string_view value) {
  const char separator = call->target.find('?') == std::string::npos ? '?' : '&';
  call->target += StrCat(separator, name, '=', PercentEncode(value));
}

HttpCall Client::WithJson(HttpCall call, std::string_view body) {
  call.body = body;
  call.headers.emplace_back("Content-Type", "application/json");
  return call;
}

Status Client::NotUnderstood(std::string detail) {
  problem_ = {};
  problem_.http_status = 200;
  problem_.code = "not_understood";
  problem_.node = node();
  problem_.detail = std::move(detail);
  return {StatusCode::kInternal, problem_.detail};
}

Status Client::InvalidResponse(const Status& cause) {
  return NotUnderstood(StrCat("invalid response from the node (", cause.message(), ")"));
}

Status Client::Outdated(std::string_view what) {
  return NotUnderstood(StrCat(what, "; upgrade the CLI to the release that the node runs"));
}

Result<JsonValue> Client::CallForJson(HttpCall call, const Attempts& attempts) {
  const Result<HttpReply> reply = Call(std::move(call), attempts);
  if (!reply.ok()) return reply.status();
  Result<JsonValue> json = ParseJson(reply->body);
  if (!json.ok()) return InvalidResponse(json.status());
  return json;
}

Status Client::Fail() const {
  if (problem_.code == "interrupted") return {StatusCode::kCancelled, problem_.detail};
  return {StatusCode::kUnavailable, problem_.detail};
}

void Client::TraceFailure(std::string_view reason) const {
  if (!options_.trace) return;
  options_.trace(StrCat("request failed at ", options_.nodes[current_].ToString(), ": ", reason));
}

void Client::RecordFailure(const Status& status) {
  const Endpoint& endpoint = options_.nodes[current_];
  if (status.code() == StatusCode::kCancelled) {
    problem_.http_status = 0;
    problem_.code = "interrupted";
    problem_.detail = status.message();
    return;
  }
  if (status.code() == StatusCode::kTooLarge) {
    problem_.http_status = 413;
    problem_.code = "response_too_large";
    problem_.detail = StrCat(status.message(), "; ask for fewer entries");
    return;
  }
  problem_.unreachable.emplace_back(endpoint, status.message());
  TraceFailure(status.message());
  if (problem_.http_status != 0) return;  // an answer of another node says more
  problem_.code = status.code() == StatusCode::kPermissionDenied ? "tls" : "unreachable";
  problem_.detail = options_.nodes.size() == 1
                        ? StrCat(endpoint.ToString(), ": ", status.message())
                        : StrCat("none of ", options_.nodes.size(), " nodes can be reached");
}

void Client::RecordAnswer(const HttpReply& reply) {
  problem_.http_status = reply.status;
  problem_.node = node();
  problem_.code = StrCat("http_", reply.status);
  problem_.detail = StrCat("the node responded with HTTP status ", reply.status);
  problem_.retryable = reply.status == 503;  // unless a problem document says otherwise
  auto json = ParseJson(reply.body);
  if (!json.ok()) return;
  problem_.body = reply.body;
  if (!(*json)["code"].string().empty()) problem_.code = (*json)["code"].string();
  if (!(*json)["detail"].string().empty()) problem_.detail = (*json)["detail"].string();
  if (const JsonValue& said = (*json)["retryable"]; !said.is_null()) {
    problem_.retryable = said.boolean();
  }
}

// Whether a node of this cluster answers at the current address. The request has no token, since it
// may go to a stranger, and does not name the cluster, which the node itself has to show.
// A request that is sent `once` is not risked on a proxy that already fails.
Status Client::CheckLive(HttpClient* http, bool once) {
  HttpCall live;
  live.target = "/live";
  live.timeout = options_.connect_timeout;
  live.timeout_includes_connect = true;
  const Result<HttpReply> answered = http->Send(live);
  if (!answered.ok()) return answered.status();
  if (once ? IsProxyFailure(*answered) : IsBadGateway(*answered)) return ProxyFailure(*answered);
  if (once && !IsOfNode(*answered)) return OtherServer(*answered);
  const std::string_view shown = answered->Header("trifecta-cluster");
  const bool learned = current_ + options_.learned >= options_.nodes.size();
  // A node that was named may still be on its way into the cluster, and shows none then.
  if (shown == options_.cluster || (!learned && (shown.empty() || options_.cluster.empty()))) {
    return Status::Ok();
  }
  return {StatusCode::kUnavailable, "the server does not belong to this cluster"};
}

// With one node that was named its connection alone decides; with several, a node that accepts
// connections but does not answer (a stopped process) must not use up the time of the request.
Status Client::Reach(bool once) {
  if (http_ != nullptr) return Status::Ok();
  const Endpoint& endpoint = options_.nodes[current_];
  if (options_.trace) options_.trace(StrCat("trying ", endpoint.ToString()));
  auto http = std::make_unique<HttpClient>(
      endpoint, HttpClientOptions{options_.connect_timeout, options_.cancel_fd, options_.tls});
  if (options_.nodes.size() > 1 || options_.learned > 0) {
    TRIFECTA_RETURN_IF_ERROR(CheckLive(http.get(), once));
  }
  http_ = std::move(http);
  return Status::Ok();
}

bool Client::TryNode(HttpCall* call, const Attempts& attempts, HttpReply* reply) {
  if (Status reached = Reach(attempts.once); !reached.ok()) {
    RecordFailure(reached);
    return false;
  }
  const bool named = std::any_of(call->headers.begin(), call->headers.end(),
                                 [](const auto& header) { return header.first == kClusterHeader; });
  if (!named && !options_.cluster.empty()) {
    call->headers.emplace_back(kClusterHeader, options_.cluster);
  }
  const bool writes = call->method != "GET";
  problem_.earlier_unsure = unsure_;
  auto answer = http_->Send(*call);
  if (!answer.ok()) {
    arrived_ |= http_->may_have_arrived();
    repeated_ |= arrived_;
    unsure_ |= writes && arrived_;
    RecordFailure(answer.status());
    http_.reset();
    return false;
  }
  *reply = std::move(*answer);
  // The next round contacts every node again, so the longest delay of this round applies.
  problem_.retry_after = std::max<milliseconds>(problem_.retry_after, reply->RetryAfter());
  // Equivalent to a lost response.
  if (attempts.once ? IsProxyFailure(*reply) : IsBadGateway(*reply)) {
    arrived_ = repeated_ = true;
    unsure_ |= writes;
    RecordFailure(ProxyFailure(*reply));
    http_.reset();
    return false;
  }
  if (!(call->download && reply->status < 300) && !IsOfNode(*reply)) {
    // A proxy may have forwarded the request before it responded so: it must not be sent again.
    const bool would_resend = options_.nodes.size() > 1 || attempts.patience > milliseconds(0);
    const bool forwarded = reply->status == kClosedByProxy || (reply->status < 300 && would_resend);
    if (attempts.once && forwarded) arrived_ = unsure_ = true;
    RecordFailure(OtherServer(*reply));
    http_.reset();
    return false;
  }
  if (options_.cluster.empty()) options_.cluster = reply->Header("trifecta-cluster");
  if (reply->status < 400 || attempts.any_status) return true;
  RecordAnswer(*reply);
  const bool unknown =
      !problem_.NeedsUpgrade() && reply->body.find(R"("outcome":"unknown")") != std::string::npos;
  // A proxy's error page cannot say that nothing was stored.
  unsure_ |= writes && (unknown || (IsProxyFailure(*reply) && problem_.body.empty()));
  // Though the node says that nobody should try again: some of it may be done.
  if (attempts.once && unknown) {
    problem_.code = "unknown";
    return true;
  }
  if (!MayComeRight(problem_)) return true;
  TraceFailure(problem_.detail);
  repeated_ = true;
  return false;
}

bool Client::TryNodes(HttpCall* call, const Attempts& attempts, HttpReply* reply) {
  problem_ = {};
  problem_.earlier_unsure = unsure_;
  const size_t first = current_;
  for (size_t i = 0; i < options_.nodes.size(); ++i) {
    if (i > 0) PreferNode(first + i);
    if (TryNode(call, attempts, reply)) return true;
    const bool delivered = attempts.began != nullptr && *attempts.began;
    if (attempts.once && arrived_) {  // interrupted or not
      // The cause is this node's failure, not what earlier nodes said.
      if (problem_.code != "interrupted") {
        const auto& [endpoint, reason] = problem_.unreachable.back();
        problem_.detail = StrCat(endpoint.ToString(), ": ", reason);
      }
      problem_.code = "unknown";
      return false;
    }
    if (delivered || problem_.code == "interrupted") return false;
  }
  if (options_.nodes.size() > 1) PreferNode(first + 1);
  return false;
}

bool Client::AllRefused() const {
  const auto& nodes = problem_.unreachable;
  return problem_.http_status == 0 && !nodes.empty() &&
         std::all_of(nodes.begin(), nodes.end(), [](const auto& node) {
           return node.second == ConnectionFailure(ECONNREFUSED);
         });
}

Result<HttpReply> Client::Call(HttpCall call, const Attempts& attempts) {
  const auto begin = steady_clock::now();
  const auto end = begin + std::max(options_.timeout, attempts.patience);
  repeated_ = arrived_ = unsure_ = false;
  call.once = attempts.once;
  for (int round = 0;; ++round) {
    HttpReply reply;
    if (TryNodes(&call, attempts, &reply)) {
      if (reply.status >= 400 && !attempts.any_status) return Fail();
      return reply;
    }
    const bool delivered = attempts.began != nullptr && *attempts.began;
    if (delivered || problem_.code == "interrupted" || problem_.code == "unknown") return Fail();
    const bool starting = AllRefused() && steady_clock::now() < begin + options_.refused_patience;
    const bool patient = attempts.patience > milliseconds(0) || starting;
    if (!patient && (problem_.http_status == 0 || round + 1 == kRoundsMax)) return Fail();
    const milliseconds pause = PauseAfter(round, problem_.retry_after);
    if (steady_clock::now() + pause >= end) return Fail();
    if (round == 0 && attempts.on_retry) attempts.on_retry();
    if (!Pause(pause)) return Fail();
  }
}

bool Client::Pause(milliseconds time) {
  if (!WaitForInterrupt(options_.cancel_fd, time)) return true;
  RecordFailure({StatusCode::kCancelled, "interrupted"});
  return false;
}

bool Client::AwaitRetryAfter(milliseconds limit) {
  return problem_.retry_after <= limit && Pause(problem_.retry_after);
}

}  // namespace trifecta::net
