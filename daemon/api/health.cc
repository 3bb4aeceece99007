// What probes and collectors ask: answered at any time, without a token, and without waiting for
// anything that writers or searches hold.
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/metrics.h"
#include "daemon/api/readiness.h"
#include "daemon/api/routes.h"
#include "daemon/api/visitors/query_log.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "storage/base/file_system.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

void Live(const ApiContext&, const Request&, Response& response) { response.body = R"("OK")"; }

// Why clients should ask another node; empty: they need not. One that the cluster has given up
// still serves those who want to save its words.
std::vector<std::string> ReasonsAgainst(const ApiContext& context) {
  std::vector<std::string> reasons = context.readiness->Reasons();
  if (!reasons.empty()) return reasons;
  const auto mirrors = context.members->Mirrors();
  if (mirrors && !mirrors->was_complete) {
    reasons.push_back(StrCat("this search node is filling its mirrors: ", mirrors->behind, " of ",
                             mirrors->partitions, " partitions are behind"));
  }
  // Whoever puts back old folders on one node after the other goes by /ready, and must not go on
  // before the first has its words.
  if (!mirrors && HoldsAllWords(context.coordinator->LocalStats().lost_ranges)) {
    reasons.emplace_back(
        "the data directory is stale: this node is fetching missing data from other replicas");
  }
  std::string given_up = context.members->GivenUp();
  if (!given_up.empty()) reasons.push_back(std::move(given_up));
  if (context.members->IsSwitching()) reasons.emplace_back(replication::kSwitchingProtocols);
  if (reasons.empty() && context.members->IsWarmingUp()) reasons.emplace_back(kCatchingUp);
  return reasons;
}

void Ready(const ApiContext& context, const Request&, Response& response) {
  const std::vector<std::string> reasons = ReasonsAgainst(context);
  if (reasons.empty()) {
    response.body = R"({"status":"ready"})";
    return;
  }
  std::string extra = R"("reasons":)" + JsonWriter().Strings(reasons).Take();
  if (context.readiness->phase() == Phase::kDrained) extra += R"(,"drained":true)";
  response =
      net::ProblemResponse(503, "unavailable", "not ready: " + StrJoin(reasons, "; "), extra);
}

// The name of a collection may be that of a customer, so it needs a token that may read the
// collection. `grant` is that of the request's token, or null.
std::vector<CollectionStats> ReadableCollections(const ApiContext& context,
                                                 const net::Grant* grant) {
  if (RequiresToken(context) && grant == nullptr) return {};
  std::vector<CollectionStats> all = context.coordinator->collections().LocalStats();
  std::erase_if(all, [grant](const CollectionStats& one) {
    return grant != nullptr && grant->For(one.name) < net::Permission::kRead;
  });
  return all;
}

void MetricsText(const ApiContext& context, const Request& request, Response& response) {
  response.content_type = "text/plain; version=0.0.4; charset=utf-8";
  const auto began = std::chrono::steady_clock::now();
  // Only the page for requests without a token is shared.
  const net::GrantPtr grant =
      RequiresToken(context) ? context.token->GrantOf(TokenOf(request)) : nullptr;
  if (auto last = grant == nullptr ? context.metrics->page()->Last(began) : std::nullopt) {
    response.body = std::move(*last);
    return;
  }
  const bool serves = context.readiness->serves();
  std::optional<storage::StoreStats> stats;
  std::optional<ClusterStats> cluster;
  NodeStats node{serves ? context.node_id : "", context.address, context.zone, {}, {}, {}};
  if (serves) {
    stats = context.coordinator->LocalStats();
    cluster = context.members->LocalStats();
    stats->disk_full |= cluster->disk_full;
    node.searches = context.coordinator->search_counts();
    node.cached_collections = context.coordinator->collections().cached();
    node.collections = ReadableCollections(context, grant.get());
    node.rederived_items = context.coordinator->rederived_items();
    const replication::ExpiryStats& expiry = context.coordinator->expiry_stats();
    node.expiry_swept = expiry.swept;
    node.expiry_backlog = expiry.backlog;
    node.expiry_lag_ms = expiry.lag_ms;
  }
  if (context.query_log != nullptr) node.queries = context.query_log->stats();
  if (context.visitors != nullptr) {
    node.repeated_clicks = context.visitors->repeated_clicks();
    node.limited_clicks = context.visitors->limited_clicks();
    node.costly_requests = context.visitors->costly_requests();
  }
  node.incomplete_records = *context.incomplete_records;
  if (context.memory != nullptr) node.memory = context.memory->stats();
  if (const auto keys = context.token == nullptr ? nullptr : context.token->search_keys())
    node.revoked_keys = keys->revoked_count();
  if (context.server != nullptr) node.lanes = context.server->Lanes();
  if (context.slow_log != nullptr) node.slow = context.slow_log->counts();
  if (!context.data_dir.empty()) {
    // The file system keeps this number in memory: no disk is waited for.
    const Result<uint64_t> free = PosixFileSystem()->FreeBytes(context.data_dir);
    if (free.ok()) node.free_bytes = *free;
  }
  response.body = context.metrics->Text(ReasonsAgainst(context).empty(), stats ? &*stats : nullptr,
                                        cluster ? &*cluster : nullptr, &node);
  if (grant == nullptr)
    context.metrics->page()->Keep(response.body, std::chrono::steady_clock::now() - began);
}

void Version(const ApiContext& context, const Request&, Response& response) {
  response.body =
      JsonWriter().BeginObject().Key("version").String(context.version).EndObject().Take();
  if (context.readiness->serves()) {
    response.headers.emplace_back("Trifecta-Protocol",
                                  std::to_string(context.coordinator->collections().protocol()));
  }
}

}  // namespace

std::vector<ApiRoute> HealthRoutes() {
  std::vector<ApiRoute> routes = {{"GET", "/live", Live, {}},
                                  {"GET", "/ready", Ready, {}},
                                  {"GET", "/metrics", MetricsText, {}},
                                  {"GET", "/version", Version, {}}};
  for (ApiRoute& route : routes) {
    route.lane = net::Lane::kHealth;
    route.gated = false;
    // Probes and scrapers use whatever name the balancer or service discovery has for the node.
    route.any_host = route.handler != Version;
  }
  return routes;
}

}  // namespace trifecta::daemon
