#include "daemon/api/collection_request.h"

namespace trifecta::daemon {

ApiRoute InCollection(ApiRoute route, std::string_view pattern) {
  route.pattern = pattern;
  route.parameters.emplace_back("generation");
  route.resource = Resource::kCollection;
  return route;
}

std::vector<ApiRoute> OnCollection(std::vector<ApiRoute> routes) {
  for (ApiRoute& route : routes) route.resource = Resource::kCollection;
  return routes;
}

Result<CollectionRef> CollectionOf(const net::Request& request) {
  if (!request.path.starts_with(kCollectionsPath)) return CollectionRef();
  CollectionRef collection{request.segments.at(0)};
  TRIFECTA_RETURN_IF_ERROR(ValidateCollectionName(collection.name));
  if (const auto token = request.Query("generation")) {
    const Result<Generation> generation =
        replication::ParseGenerationToken(collection.name, *token);
    if (!generation.ok()) return generation.status();
    collection.generation = *generation;
  }
  return collection;
}

Result<Lookup> FindWord(const ApiContext& context, const CollectionRef& collection,
                        std::string_view word, const CallOptions& options) {
  return context.coordinator->collections().Read(
      collection, Access::kReadWords, options, [&](const Scope& scope) {
        return context.coordinator->Find(scope.KeyOf(word), scope.ForRead(options));
      });
}

}  // namespace trifecta::daemon
