// How the files of the API fit together: each gives the routes of one group, api.cc puts the gate
// in front of them.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/api.h"
#include "daemon/coordinator/coordinator.h"
#include "net/http/http.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

using ApiHandler = void (*)(const ApiContext& context, const net::Request& request,
                            net::Response& response);

// Query parameters that every gated route takes beside its own: Handle in api.cc obeys them.
inline constexpr std::string_view kGatedParameters[] = {"timeout", "timing"};

inline constexpr std::string_view kSearchComponentPath = "/trifecta-search.js";

// What a credential must cover to use a route (daemon/api/authorization.h).
enum class Resource {
  kCluster,      // everything, so scoped tokens are refused
  kCollection,   // the collection in the path
  kCollections,  // the handler checks Request::grant for each collection
};

struct ApiRoute {
  std::string_view method;
  std::string_view pattern;
  ApiHandler handler;
  std::vector<std::string_view> parameters;  // names of the query parameters it knows, without
                                             // kGatedParameters
  net::Lane lane = net::Lane::kClient;
  bool streams_body = false;
  bool gated = true;  // false: answers without a token, while the node is not ready, and whatever
                      // its query parameters
  bool any_host = false;    // true: whatever name the node is asked by
  bool for_nodes = false;   // true: never for a browser
  bool needs_ready = true;  // false: answers those who have the token while the node is not ready
  size_t body_bytes_max = net::kBufferedBodyBytes;
  bool (*ignores)(std::string_view parameter) = nullptr;  // of those that it does not know
  // The query parameter that may stand in place of a body: without it a request must say how long
  // its body is. "": the route needs none.
  std::string_view instead_of_body = {};
  // What is wrong with a request by its headers alone, told before its body is read; null: nothing.
  std::optional<net::Response> (*problem_of)(const net::HttpHead& head) = nullptr;
  bool (*is_quick)(std::string_view body) = nullptr;  // net::Route::is_quick
  bool inserts = false;                               // evaluates "If-None-Match: *"
  bool compares_settings = false;                     // evaluates If-Match
  bool needs_no_body = false;                         // net::Route::needs_no_body
  bool has_bulk_route = false;                        // which a 413 then recommends
  // Its body has further parameters, and it is otherwise the GET of its pattern.
  bool takes_form = false;
  Resource resource = Resource::kCluster;
  // What a token needs for that. None: to read for a GET, and otherwise to write.
  std::optional<net::Permission> right{};
  // A request with this query parameter runs in the lane of streams, and needs no body.
  std::string_view is_long_with = {};
};

std::vector<ApiRoute> WordRoutes();           // words.cc: one word
std::vector<ApiRoute> ItemRoutes();           // items.cc: one item
std::vector<ApiRoute> SearchRoutes();         // search.cc: search and count
std::vector<ApiRoute> ClickRoutes();          // click.cc
std::vector<ApiRoute> KeyRoutes();            // keys.cc
std::vector<ApiRoute> AlgoliaRoutes();        // daemon/algolia/routes.cc
std::vector<ApiRoute> AlgoliaIndexRoutes();   // daemon/algolia/index_routes.cc
std::vector<ApiRoute> BulkRoutes();           // bulk.cc
std::vector<ApiRoute> PreviewRoutes();        // preview.cc
std::vector<ApiRoute> DerivationRoutes();     // derivation.cc
std::vector<ApiRoute> ExportRoutes();         // export.cc
std::vector<ApiRoute> CollectionRoutes();     // collections.cc
std::vector<ApiRoute> ClusterRoutes();        // cluster.cc: nodes and who owns what
std::vector<ApiRoute> ClusterChangeRoutes();  // cluster_change.cc
std::vector<ApiRoute> HealthRoutes();         // health.cc
std::vector<ApiRoute> StatusPageRoutes();     // daemon/console/status_page.cc
std::vector<ApiRoute> OpenApiRoutes();        // openapi.cc
std::vector<ApiRoute> PeerRoutes();           // peer.cc: other nodes

// One of the SearchRoutes.
void Suggest(const ApiContext& context, const net::Request& request, net::Response& response);
// The routes of single entries pass these requests on.
void GetLongestPrefix(const ApiContext& context, const net::Request& request,
                      net::Response& response);
void DeletePrefix(const ApiContext& context, const net::Request& request, net::Response& response);

// All of them but those for other nodes (api.cc).
std::vector<ApiRoute> PublicRoutes();

// kUnavailable where the cluster goes on without this node: what it took would be lost to all who
// ask the others.
Status CheckTakesWords(const ApiContext& context);

// The problem for a write that failed. Where a part of it may be stored its outcome is unknown, and
// it may be repeated, but for increments and inserts (`adds_up`), which are not idempotent. Of an
// increment of which nothing was done (Status::nothing_done) the problem says so: the outcome is
// not unknown, and it may be repeated. `extra` as for net::ProblemResponse.
net::Response WriteProblem(const Status& status, bool adds_up, std::string_view extra = {});

// Answers with the first status that is not ok. False: all are.
bool Refuses(net::Response* response, const std::same_as<Status> auto&... statuses) {
  for (const Status* status : {&statuses...}) {
    if (status->ok()) continue;
    *response = net::ResponseFor(*status);
    return true;
  }
  return false;
}

// ReadSmallBody, by the coding that the request names. Nothing: `response` says what is wrong.
std::optional<std::string_view> SmallBodyOf(const net::Request& request, std::string* room,
                                            net::Response* response,
                                            size_t bytes_max = net::kBufferedBodyBytes);

// The problem for a body that could not be read: 408 for a client too slow, else by its status.
// `counted`: increments of its first part may be, so that the request must not be repeated.
net::Response BodyProblem(const Status& status, std::string_view members = {},
                          bool counted = false);

// The cluster as the nodes tell it that answer within a second, and within the request's time.
ClusterSnapshot SnapshotOf(const ApiContext& context, const net::Request& request);
// The problem for a node that is not of the cluster, by what it was called.
net::Response NodeNotFound(std::string_view name);

}  // namespace trifecta::daemon
