#include "daemon/api/collection_request.h"

#include <algorithm>
#include <utility>

#include "storage/base/text.h"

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

std::string BasisOf(const Scope& scope) {
  const std::string tag = scope.record.SettingsTag();
  return StrCat(ToHex(scope.record.generation, 16), tag.substr(1, tag.size() - 2));
}

Result<Lookup> FindWord(const ApiContext& context, const CollectionRef& collection,
                        std::string_view word, const CallOptions& options) {
  return context.coordinator->collections().Read(
      collection, Access::kReadWords, options, [&](const Scope& scope) {
        return context.coordinator->Find(scope.KeyOf(word), scope.ForRead(options));
      });
}

void RespondAfterLeases(const ApiContext& context, std::string body, net::Response& response) {
  response.later = [&context, body = std::move(body)](const net::ResponseCallback& respond) {
    context.coordinator->collections().AfterLeases([body, respond] {
      net::Response done;
      done.body = body;
      respond(std::move(done));
    });
  };
}

Result<std::vector<replication::NamedRecord>> ListGranted(Collections& collections,
                                                          const net::Grant& grant,
                                                          std::string_view prefix,
                                                          std::string_view after, size_t limit,
                                                          const CallOptions& options) {
  using replication::NamedRecord;
  if (grant.everywhere >= net::Permission::kRead)
    return collections.List(prefix, after, limit, options);
  std::vector<NamedRecord> found;
  for (const net::Grant::Rule& rule : grant.rules) {
    const std::string_view common = rule.Matches(prefix) ? prefix : rule.name;
    if (!common.starts_with(prefix) || (found.size() == limit && common > found.back().name))
      continue;
    auto part = collections.List(common, after, rule.is_prefix ? limit : 1, options);
    if (!part.ok()) return part;
    for (NamedRecord& one : *part) {
      const auto place = std::ranges::lower_bound(found, one.name, {}, &NamedRecord::name);
      const bool is_new = place == found.end() || place->name != one.name;
      if (is_new && rule.Matches(one.name)) found.insert(place, std::move(one));
    }
    found.resize(std::min(found.size(), limit));
  }
  return found;
}

}  // namespace trifecta::daemon
