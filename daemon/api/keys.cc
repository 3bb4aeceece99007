// POST /api/v1/collections/NAME/keys: signs a search key for whoever may write to the collection.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/cluster/node_identity.h"
#include "net/api/search_key.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

Status ReadKeyTags(const JsonValue& list, std::vector<std::string>* tags) {
  if (list.array().empty())
    return InvalidArgument("expected a list of at least one tag; omit it for a key that finds all");
  for (const JsonValue& tag : list.array()) {
    if (!std::holds_alternative<std::string>(tag.value_))
      return InvalidArgument("expected strings");
    TRIFECTA_RETURN_IF_ERROR(ValidateTag(tag.string()));
    tags->emplace_back(tag.string());
  }
  return Status::Ok();
}

// A member that is not understood is an error, null too: ignoring it would widen the key.
Result<std::string> SignRequestedKey(const ApiContext& context, const net::SearchKeys& keys,
                                     const JsonValue& body, const Scope& collection) {
  net::SearchScope scope{{collection.name}, {}, MakeUuid()};
  std::optional<uint64_t> expires;
  for (const auto& [name, value] : body.object()) {
    if (name == "tags") {
      TRIFECTA_RETURN_IF_ERROR(ReadKeyTags(value, &scope.tags).WithContext("tags"));
      if (collection.settings.type != CollectionType::kItems)
        return InvalidArgument("tags: this collection has words, which have no tags; omit them");
    } else if (name != "ttl") {
      return InvalidArgument(StrCat("unknown member ", Shown(name), ": expected tags or ttl"));
    } else if (std::holds_alternative<double>(value.value_) || value.number() < 1 ||
               value.number() > kTtlMax) {
      return InvalidArgument(StrCat("ttl: expected a whole number of seconds from 1 to ", kTtlMax));
    } else {
      expires = ExpiryAfter(value.number(), context.clock->WallMilliseconds());
    }
  }
  std::string key = keys.Sign(expires, scope);
  if (key.size() <= net::kSearchKeyBytesMax) return key;
  return InvalidArgument(StrCat("tags: the key would be longer than ", net::kSearchKeyBytesMax,
                                " bytes; use fewer tags"));
}

void CreateKey(const ApiContext& context, const net::Request& request, net::Response& response) {
  const auto keys = context.token == nullptr ? nullptr : context.token->search_keys();
  if (keys == nullptr) {
    response = net::ProblemResponse(
        409, "no_search_secret",
        "cannot sign a key: this node has no search secret; start it with --create-secrets, which "
        "writes the files token and search-secret to its data directory, or set search_key_file "
        "and token_file; every node needs the same files");
    return;
  }
  std::string room;
  const std::optional<std::string_view> text = SmallBodyOf(request, &room, &response);
  if (!text) return;
  Result<JsonValue> body = ParseJson(text->empty() ? "{}" : *text);
  if (body.ok() && !std::holds_alternative<JsonValue::Object>(body->value_))
    body = InvalidArgument("not an object");
  const Result<CollectionRef> collection = CollectionOf(request);
  if (Refuses(&response, collection.status(), body.status().WithContext("request body"))) return;
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      *collection, Access::kInspect, CallOptionsOf(request, Consistency::kQuorum));
  if (Refuses(&response, scope.status())) return;
  const Result<std::string> key = SignRequestedKey(context, *keys, *body, *scope);
  if (!key.ok()) {
    response = net::ProblemResponse(422, "invalid_key_request",
                                    StrCat("cannot sign a key: ", key.status().message()));
    return;
  }
  response.body = JsonWriter().BeginObject().Key("key").String(*key).EndObject().Take();
  response.headers.emplace_back("Cache-Control", "no-store");
}

}  // namespace

std::vector<ApiRoute> KeyRoutes() {
  ApiRoute create{"POST", "/api/v1/collections/*/keys", CreateKey, {}};
  create.needs_no_body = true;
  return OnCollection({create});
}

}  // namespace trifecta::daemon
