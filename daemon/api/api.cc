#include "daemon/api/api.h"

#include <algorithm>
#include <iterator>

#include "daemon/api/authorization.h"
#include "daemon/api/parameters.h"
#include "daemon/api/readiness.h"
#include "daemon/api/routes.h"
#include "daemon/api/visitors/visitor_errors.h"
#include "daemon/cluster/peer_handler.h"
#include "net/url.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Whether it comes without what the route needs: a body of known length, or its word in the query.
bool LacksBody(const ApiRoute& route, const net::HttpHead& head) {
  if (route.instead_of_body.empty() || head.chunked || head.content_length) return false;
  const Result<net::QueryParameters> query = net::ParseQuery(head.query);
  return !query.ok() || std::none_of(query->begin(), query->end(), [&](const auto& parameter) {
    return parameter.first == route.instead_of_body || parameter.first == route.is_long_with;
  });
}

// The name of a precondition header (RFC 9110, section 13.1) on a write that the route does not
// evaluate; "" if it has none. Ignoring one would apply a write that the client has ruled out.
std::string_view PreconditionOf(const ApiRoute& route, const net::HttpHead& head) {
  if (!ChangesState(head.method)) return {};
  for (const auto& header : head.headers) {
    for (const std::string_view name : {"If-Match", "If-None-Match"}) {
      const bool is_insert = route.inserts && name == "If-None-Match" && header.second == "*";
      const bool is_known = is_insert || (route.compares_settings && name == "If-Match");
      if (EqualsIgnoringCase(header.first, name) && !is_known) return name;
    }
  }
  return {};
}

// The gate's first half, before the body is read.
bool Admit(const ApiContext& context, const ApiRoute& route, net::HttpHead& head,
           net::Response* refusal) {
  if (!Authorize(context, route, head, refusal)) return false;
  if (const std::string_view name = PreconditionOf(route, head); !name.empty()) {
    *refusal = net::ProblemResponse(
        400, "bad_request",
        StrCat(name,
               ": the only conditions that are supported are 'If-None-Match: *' when adding one "
               "word, and If-Match for the settings of a collection, so nothing was changed; "
               "remove the header to write unconditionally"));
  } else if (LacksBody(route, head)) {
    *refusal = net::ProblemResponse(
        411, "length_required",
        StrCat(
            "send the body with Content-Length or Transfer-Encoding: chunked, or omit it and use ?",
            route.instead_of_body, "="));
    refusal->close = true;  // there may be a body all the same
  } else if (route.problem_of != nullptr) {
    std::optional<net::Response> problem = route.problem_of(head);
    if (problem) *refusal = std::move(*problem);
    return !problem;
  } else {
    return true;
  }
  return false;
}

// Zero while the node is of none.
net::NodeId ClusterOf(const ApiContext& context) {
  const PeerHandler* const peers = context.peers.load(std::memory_order_acquire);
  return peers == nullptr ? net::NodeId() : peers->cluster();
}

// Whether the request means this node's cluster. One that names another cluster came here by an
// address that two nodes have, as behind a tunnel, and must not touch the words of this one.
bool IsForThisCluster(const ApiContext& context, const net::Request& request,
                      net::Response* response) {
  const std::string_view named = request.Header("trifecta-cluster");
  if (named.empty()) return true;
  const net::NodeId own = ClusterOf(context);
  if (own.is_zero() || named == own.ToString()) return true;
  const bool has_key = request.grant != nullptr && request.grant->is_search_key;
  *response = net::ProblemResponse(
      421, "other_cluster",
      StrCat("the request is for cluster ", Shown(named), ", but this node belongs to cluster ",
             has_key ? "" : StrCat("'", context.cluster, "' "), "(", own.ToString(),
             "); nothing was changed"));
  return false;
}

constexpr std::string_view kCliAgent = "trifecta/";

// Its searches and single writes may be steps of a load, which must not slow that load down.
bool IsFromCli(const net::Request& request) {
  return request.Header("user-agent").starts_with(kCliAgent);
}

// The backups of a CLI that is older than the last release would silently omit data.
Status CheckCliRelease(const net::Request& request) {
  if (!IsFromCli(request)) return Status::Ok();
  const std::string_view version = request.Header("user-agent").substr(kCliAgent.size());
  if (!version.starts_with("0.")) return Status::Ok();
  // Release 0.N has protocol N.
  const auto minor = ParseDecimal<uint64_t>(version.substr(2, version.find('.', 2) - 2));
  if (minor.value_or(net::kProtocolFloor) >= net::kProtocolFloor) return Status::Ok();
  return InvalidArgument(StrCat("trifecta 0.", *minor,
                                " is too old for this node; upgrade the CLI to " TRIFECTA_VERSION));
}

// The gate's second half. Whether the request may reach its handler; if not, `response` says why.
bool PassesGate(const ApiContext& context, const ApiRoute& route, const net::Request& request,
                net::Response* response) {
  if (!AdmitKeyRequest(context, request, response)) return false;
  Status allowed = CheckCliRelease(request);
  if (allowed.ok() && route.gated && route.needs_ready) allowed = context.readiness->Check();
  // A node that is ready knows its cluster.
  if (allowed.ok() && !IsForThisCluster(context, request, response)) return false;
  if (allowed.ok() && route.gated)
    allowed = CheckParameterNames(request, route.parameters, route.ignores);
  if (allowed.ok() && route.gated) allowed = CheckGivenOnce(request, route.parameters);
  return !Refuses(response, allowed);
}

// Calls the handler with no more time than the request asks for, `timeout=200ms`, and has the
// answer say where the time went, `timing=true`.
void Handle(const ApiContext& context, const ApiRoute& route, const net::Request& request,
            net::Response* response) {
  if (!route.gated || !(request.Query("timeout") || request.Query("timing"))) {
    return route.handler(context, request, *response);
  }
  const auto timeout = TimeParameter(request, "timeout");
  const auto timing = ChoiceParameter(request, "timing", {"false", "true"});
  if (Refuses(response, timeout.status(), timing.status())) return;
  if (request.trace != nullptr) request.trace->wanted = *timing == 1;
  if (!*timeout) return route.handler(context, request, *response);
  net::Request bounded = request;
  bounded.deadline = std::min(request.deadline, request.arrived + **timeout);
  request.body->SetDeadline(bounded.deadline);
  route.handler(context, bounded, *response);
  if (response->stream) response->stream_deadline = bounded.deadline;
}

void Serve(const ApiContext& context, const ApiRoute& route, bool serves_visitors,
           const net::Request& request, net::Response* response) {
  if (PassesGate(context, route, request, response)) {
    if ((serves_visitors || route.is_quick != nullptr) && !IsFromCli(request))
      context.bulk_pacer->NoteRequest(request.arrived);
    Handle(context, route, request, response);
  }
  if (serves_visitors && IsFromVisitor(context, request)) HideServerErrorCause(response);
}

void ServeForm(const ApiContext& context, const ApiRoute& route, const net::Request& sent,
               net::Response* response) {
  constexpr std::string_view kFormType = "application/x-www-form-urlencoded";
  if (const std::string type = MediaType(sent.Header("content-type"));
      !type.empty() && type != kFormType) {
    *response = net::ProblemResponse(
        415, "unsupported_media_type",
        StrCat("the body is ", Shown(type), "; send the parameters as ", kFormType));
    return;
  }
  std::string room;
  const auto body = SmallBodyOf(sent, &room, response, route.body_bytes_max);
  if (!body) return;
  Result<net::QueryParameters> form =
      net::ParseQuery(*body, net::kFilterValuesMax + net::kQueryParametersMax);
  if (!form.ok()) {
    *response = net::ResponseFor(InvalidArgument(
        StrCat("request body: ", form.status().message(), "; expected a form, with at most ",
               net::kFilterValuesMax, " tags, ids and ranges")));
    return;
  }
  net::Request request = sent;
  request.method = "GET";
  std::ranges::move(*form, std::back_inserter(request.query));
  const net::GrantPtr grant = AuthorizeAsGet(context, route, request, response);
  request.grant = grant.get();
  if (grant != nullptr) Serve(context, route, true, request, response);
}

net::Route Gated(const ApiContext& context, ApiRoute route) {
  route.parameters.insert(route.parameters.end(), std::begin(kGatedParameters),
                          std::end(kGatedParameters));
  net::Route served{std::string(route.method),
                    std::string(route.pattern),
                    route.lane,
                    route.streams_body,
                    nullptr,
                    route.body_bytes_max};
  const bool serves_visitors = TakesKeys(route);
  served.handler = [&context, route, serves_visitors](const net::Request& request,
                                                      net::Response& response) {
    route.takes_form ? ServeForm(context, route, request, &response)
                     : Serve(context, route, serves_visitors, request, &response);
  };
  served.is_quick = route.is_quick;
  served.needs_no_body = route.needs_no_body;
  if (route.has_bulk_route) served.too_large_remedy = "use the bulk route for many entries";
  served.for_anybody = !route.gated;
  served.admit = [&context, route](net::HttpHead& head, net::Response& refusal) {
    return Admit(context, route, head, &refusal);
  };
  return served;
}

std::string WithOutcomeUnknown(std::string_view extra) {
  constexpr std::string_view kUnknown = R"("outcome":"unknown")";
  return extra.empty() ? std::string(kUnknown) : StrCat(kUnknown, ",", extra);
}

}  // namespace

std::vector<ApiRoute> PublicRoutes() {
  std::vector<ApiRoute> routes;
  for (const auto& group :
       {WordRoutes(), ItemRoutes(), SearchRoutes(), ClickRoutes(), KeyRoutes(), AlgoliaRoutes(),
        AlgoliaIndexRoutes(), BulkRoutes(), PreviewRoutes(), DerivationRoutes(), ExportRoutes(),
        CollectionRoutes(), ClusterRoutes(), ClusterChangeRoutes(), HealthRoutes(), OpenApiRoutes(),
        StatusPageRoutes()}) {
    routes.insert(routes.end(), group.begin(), group.end());
  }
  return routes;
}

std::vector<net::Route> ApiRoutes(const ApiContext& context) {
  std::vector<net::Route> routes;
  for (const auto& group : {PublicRoutes(), PeerRoutes()}) {
    for (const ApiRoute& route : group) {
      if (!route.is_long_with.empty()) {
        net::Route& variant = routes.emplace_back(Gated(context, route));
        variant.only_with = route.is_long_with;
        variant.lane = net::Lane::kStream;
        variant.is_quick = nullptr;
      }
      routes.push_back(Gated(context, route));
    }
  }
  return routes;
}

std::string AnswerHeaders(const ApiContext& context, const net::HttpHead& head) {
  if (head.path == kSearchComponentPath) {  // the same for every origin and cluster
    return "\r\nAccess-Control-Allow-Origin: *\r\nCross-Origin-Resource-Policy: cross-origin";
  }
  constexpr size_t kRoom = 128;  // for this line, and for those that the server adds
  std::string lines = context.site.CorsHeaders(head);
  if (lines.find("Access-Control-Allow-Origin") == std::string::npos) {
    AppendKeyCorsHeaders(context.token, head, &lines);
  }
  // A beacon is no CORS request, so a browser would report its response as blocked.
  lines += SiteRules::EmbeddingHeaders(head, head.grant != nullptr && head.grant->is_search_key);
  if (const net::NodeId cluster = ClusterOf(context); !cluster.is_zero()) {
    lines.reserve(lines.size() + kRoom);
    lines.append("\r\nTrifecta-Cluster: ");
    cluster.AppendTo(&lines);
  }
  return lines;
}

net::Admission AdmitUnrouted(const ApiContext& context) {
  return [&context](net::HttpHead& head, net::Response& refusal) {
    return AuthorizeUnrouted(context, head, &refusal);
  };
}

Status CheckTakesWords(const ApiContext& context) {
  std::string given_up = context.members->GivenUp();
  return given_up.empty() ? Status::Ok() : Status(StatusCode::kUnavailable, std::move(given_up));
}

net::Response WriteProblem(const Status& status, bool adds_up, std::string_view extra) {
  // An add or a delete that found no quorum always has an unknown outcome: clients repeat it
  // anyway.
  const bool undone = adds_up && status.nothing_done();
  const std::string outcome = undone ? std::string(extra) : WithOutcomeUnknown(extra);
  const net::Retry retry = adds_up && !undone ? net::Retry::kNever : net::Retry::kByStatus;
  switch (status.code()) {
    case StatusCode::kUnavailable:
    case StatusCode::kIoError:
      return net::ProblemResponse(503, "unavailable", status.message(), outcome, retry);
    case StatusCode::kDataDamaged:
      return net::ProblemResponse(503, "unavailable", status.message(), extra, net::Retry::kNever);
    case StatusCode::kTimeout:
      return net::ProblemResponse(504, "timeout", status.message(), outcome, retry);
    case StatusCode::kDiskFull:
      return net::ProblemResponse(507, "disk_full", status.message(), extra);
    default:
      return net::ResponseFor(status, extra);
  }
}

std::optional<std::string_view> SmallBodyOf(const net::Request& request, std::string* room,
                                            net::Response* response, size_t bytes_max) {
  const Result<BodyCoding> coding = BodyCodingOf(request);
  if (!coding.ok()) {
    *response = net::ProblemResponse(415, "unsupported_media_type", coding.status().message());
    return std::nullopt;
  }
  const Result<std::string_view> body = ReadSmallBody(request, *coding, room, bytes_max);
  if (body.ok()) return *body;
  *response = BodyProblem(body.status());
  return std::nullopt;
}

net::Response BodyProblem(const Status& status, std::string_view members, bool counted) {
  const std::string extra = counted ? WithOutcomeUnknown(members) : std::string(members);
  const net::Retry retry = counted ? net::Retry::kNever : net::Retry::kByStatus;
  switch (status.code()) {
    case StatusCode::kTimeout:
      return net::ProblemResponse(408, "request_timeout", status.message(), extra, retry);
    case StatusCode::kTooLarge:
      return net::ProblemResponse(413, "too_large", status.message(), extra);
    case StatusCode::kUnavailable:
      return net::ProblemResponse(503, "unavailable", status.message(), extra, retry);
    default:
      return net::ProblemResponse(400, "bad_request", status.message(), extra);
  }
}

}  // namespace trifecta::daemon
