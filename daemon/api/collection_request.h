// What the routes of words share with their counterparts under /api/v1/collections/NAME.
#pragma once

#include <string_view>
#include <vector>

#include "daemon/api/routes.h"
#include "daemon/collections/collections.h"

namespace trifecta::daemon {

inline constexpr std::string_view kCollectionsPath = "/api/v1/collections/";

// `route` under `pattern`, whose first wildcard is the name of a collection.
ApiRoute InCollection(ApiRoute route, std::string_view pattern);

// The routes with Resource::kCollection, which InCollection also sets.
std::vector<ApiRoute> OnCollection(std::vector<ApiRoute> routes);

// The collection and generation that the request names; the default collection on other routes.
Result<CollectionRef> CollectionOf(const net::Request& request);

// Changes with the collection's settings, and with a publish.
std::string BasisOf(const Scope& scope);

Result<Lookup> FindWord(const ApiContext& context, const CollectionRef& collection,
                        std::string_view word, const CallOptions& options);

// Responds with `body` once every node sees the change.
void RespondAfterLeases(const ApiContext& context, std::string body, net::Response& response);

// Collections::List for those that `grant` covers. It reads one range per rule, so its cost does
// not depend on the other collections.
Result<std::vector<replication::NamedRecord>> ListGranted(Collections& collections,
                                                          const net::Grant& grant,
                                                          std::string_view prefix,
                                                          std::string_view after, size_t limit,
                                                          const CallOptions& options);

}  // namespace trifecta::daemon
