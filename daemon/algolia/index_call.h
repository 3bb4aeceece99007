// One request to a route of index_routes.cc, and what their handlers have in common.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/api/audit_log.h"
#include "daemon/api/routes.h"
#include "storage/json/json.h"

namespace trifecta::daemon::algolia {

inline constexpr size_t kListBytesMax =
    size_t{1} << 20;  // of a body with a record, or with many ids or synonyms

// Every task is done when it is acknowledged, but for the derivation that follows new settings.
enum TaskId : uint64_t { kFinishedTask = 1, kSettingsTask = 2 };

struct Index {
  std::string name;  // as it was sent
  std::string collection;
};

// For a search key that reads a record or its rights, but not those of an index.
inline Status NotAnIndexForKeys() {
  return {
      StatusCode::kPermissionDenied,
      "a search key allows this only for an index that Algolia's routes have created; use a token"};
}

// All methods may block.
class IndexCall {
 public:
  IndexCall(const ApiContext& api, const net::Request& from, net::Response* response)
      : context(api), request(from), audit(api, from), response_(*response) {}

  using Handler = Result<std::string> (*)(IndexCall& call);
  // Responds with the handler's body, or its failure.
  void Serve(Handler handler);

  const ApiContext& context;
  const net::Request& request;
  const AuditLog audit;
  Index index;  // that the path names, unless that is *
  CallOptions options;
  HeldSeal* seal = nullptr;    // CheckGoesOn renews it
  bool awaits_leases = false;  // the response follows once every node sees a change

  Collections& collections() const { return context.coordinator->collections(); }
  // For one read or write of a request that may take many.
  CallOptions Part(std::optional<Consistency> consistency = Consistency::kQuorum) const;
  // Fails once the client has left, or the node is stopping.
  Status CheckGoesOn() const;

  // Valid until ReleaseBody.
  Result<std::string_view> Body(size_t bytes_max = net::kBufferedBodyBytes);
  void ReleaseBody() { std::string().swap(body_room_); }
  // An empty body is an empty object.
  Result<JsonValue> Json(size_t bytes_max = net::kBufferedBodyBytes);
  // Of the query; nothing if it is absent.
  std::optional<bool> Flag(std::string_view name) const;
  // Leaves the object open.
  JsonWriter BeginTask(TaskId id = kFinishedTask) const;
  std::string Task(TaskId id = kFinishedTask) const { return BeginTask(id).EndObject().Take(); }

  // Fails unless the credential has that right to the index.
  Result<Index> Authorize(std::string_view name, net::Permission needed);
  // A collection of items. Nothing if it does not exist.
  Result<std::optional<Scope>> Find(const Index& which) const;
  // The same, but an absent one is kCollectionNotFound.
  Result<Scope> Read(const Index& which) const;
  // Find, but it fails unless the name has the spelling that created the index, as do the next
  // three.
  Result<std::optional<Scope>> FindForChange(const Index& which) const;
  // One that keeps whole records by objectID. Nothing if Establish has yet to make it one.
  Result<std::optional<Scope>> FindWritable(const Index& which) const;
  // Creates it if need be.
  Result<CatalogRecord> Establish(const Index& which) const;
  // Its latest record, or the one that Establish would give it.
  Result<CatalogRecord> Preview(const Index& which) const;

  // For a change that reads settings or synonyms before it writes them.
  Result<BulkWindow::Slot> AwaitTurn() const;
  Result<bool> HasStaleItems(const Scope& scope) const;
  // Visits the keys in order. Entries that are due have expired.
  Status VisitStates(std::span<const std::string_view> keys,
                     const std::function<Status(size_t i, const Lookup& state)>& visit) const;

 private:
  net::Response& response_;  // an error here replaces that of the handler
  std::string body_room_;
};

}  // namespace trifecta::daemon::algolia
