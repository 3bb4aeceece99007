#include "daemon/api/authorization.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/credential.h"
#include "daemon/api/parameters.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "net/api/algolia_key.h"
#include "net/api/algolia_name.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {
namespace {

using net::Permission;
using Refusal = std::optional<net::Response>;

net::Response Unauthorized(const net::HttpHead& head) {
  std::string_view detail = head.Header("authorization").empty()
                                ? "this node requires a token: send it as 'Authorization: Bearer "
                                  "TOKEN' (trifecta: --token-file)"
                                : "invalid token: send a token from this node's token_file as "
                                  "'Authorization: Bearer TOKEN' (trifecta: --token-file)";
  if (head.path.starts_with(kAlgoliaPath)) {
    detail =
        "invalid API key: use a token, or a search key of at most 4,096 bytes if this "
        "node has a search_key_file";
  }
  net::Response response = net::ProblemResponse(401, "unauthorized", detail);
  response.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"trifecta\"");
  return response;
}

net::Response InvalidKey(std::string_view cause) {
  net::Response refusal =
      net::ProblemResponse(401, "invalid_search_key", StrCat("invalid search key: ", cause));
  refusal.headers.emplace_back("WWW-Authenticate",
                               R"(Bearer realm="trifecta", error="invalid_token")");
  return refusal;
}

const net::Grant& GrantBeforeBody() {
  static const net::Grant kNothing{.is_search_key = true};
  return kNothing;
}

bool MayHaveKeyInBody(const ApiContext& context, const ApiRoute& route, const net::HttpHead& head) {
  // Such a client of Algolia still sends its application ID.
  constexpr std::string_view kIdName = "x-algolia-application-id";
  const bool names_application =
      head.path.starts_with(kAlgoliaPath) &&
      (head.query.find(kIdName) != std::string_view::npos || !head.Header(kIdName).empty());
  return (names_application || route.takes_form) && TakesKeys(route) && head.method == "POST" &&
         context.token->search_keys() != nullptr && CredentialOf(head).key_or_bearer().empty();
}

net::Response KeyForbidden(std::string_view detail) {
  return net::ProblemResponse(403, "search_key_forbidden", detail);
}

// No `collection` stands for the cluster.
Refusal CheckPermission(const net::Grant& grant, std::optional<std::string_view> collection,
                        Permission needed) {
  const Permission granted = collection ? grant.For(*collection) : grant.everywhere;
  if (granted >= needed) return std::nullopt;
  if (grant.is_search_key) return KeyForbidden("this search key is for another collection");
  if (granted == Permission::kRead)
    return net::ProblemResponse(
        403, "read_only_token",
        StrCat("this token is read-only", grant.rules.empty() ? "" : " for this collection"));
  return net::ProblemResponse(403, "token_out_of_scope",
                              collection ? StrCat("this token has no access to the collection ",
                                                  Shown(*collection), "; see scoped_token_file")
                                         : "this token is limited to named collections (trifecta: "
                                           "-C NAME); for other requests, use one from token_file");
}

// The collection's name as sent, which is empty for the default one, and the rest of the path.
std::pair<std::string_view, std::string_view> SplitCollectionPath(std::string_view path) {
  if (!path.starts_with(kCollectionsPath)) return {{}, path};
  path.remove_prefix(kCollectionsPath.size());
  const std::string_view name = path.substr(0, path.find('/'));
  return {name, path.substr(name.size())};
}

std::string CollectionOfPath(std::string_view path) {
  constexpr std::string_view kIndexesPath = "/1/indexes/";
  if (!path.starts_with(kIndexesPath)) return DecodedOrAsSent(SplitCollectionPath(path).first);
  path.remove_prefix(kIndexesPath.size());
  std::string index = DecodedOrAsSent(path.substr(0, path.find('/')));
  Result<std::string> collection = net::CollectionOfIndex(index);
  return collection.ok() ? std::move(*collection) : index;
}

Refusal CheckRoute(const net::Grant& grant, const ApiRoute& route, std::string_view path) {
  Permission needed =
      route.right.value_or(ChangesState(route.method) ? Permission::kWrite : Permission::kRead);
  if (grant.everywhere >= needed) return std::nullopt;
  if (grant.is_search_key) {
    if (!TakesKeys(route)) return KeyForbiddenForRoute();
    needed = Permission::kSearch;
  } else if (route.resource == Resource::kCluster) {
    return CheckPermission(grant, std::nullopt, needed);
  }
  if (route.resource == Resource::kCollections) return std::nullopt;
  const std::string collection = CollectionOfPath(path);
  if (Refusal refusal = CheckPermission(grant, collection, needed)) return refusal;
  if (collection.empty() && !grant.tags.empty()) return KeyForbidden(kWordsHaveNoTags);
  return std::nullopt;
}

bool IsPeer(const AccessToken& tokens, const net::HttpHead& head) {
  return tokens.Judge(head.Header("authorization"), Right::kPeer) == AccessToken::Verdict::kAllowed;
}

// A token may have two dots, too.
bool IsSearchKey(const AccessToken& tokens, const Credential& sent, const net::HttpHead& head) {
  if (sent.key) return true;
  const bool has_form =
      net::HasFormOfSearchKey(sent.bearer) ||
      (head.path.starts_with(kAlgoliaPath) && net::SecuredKey::Split(sent.bearer));
  return has_form && tokens.GrantOf(sent.bearer) == nullptr && !IsPeer(tokens, head);
}

// Refuses an invalid search key. `*grant` stays null for a missing or unknown token.
Refusal Authenticate(const ApiContext& context, const net::HttpHead& head, net::GrantPtr* grant) {
  if (!RequiresToken(context)) {
    static const net::Grant kEverything{Permission::kWrite};
    *grant = net::GrantPtr(net::GrantPtr(), &kEverything);  // no reference count to contend for
    return std::nullopt;
  }
  const Credential sent = CredentialOf(head);
  const auto keys =
      IsSearchKey(*context.token, sent, head) ? context.token->search_keys() : nullptr;
  if (keys == nullptr) {
    *grant = context.token->GrantOf(sent.bearer);
    return std::nullopt;
  }
  Result<net::GrantPtr> verified =
      keys->Verify(sent.key_or_bearer(), context.clock->WallMilliseconds() / 1000);
  if (verified.ok() && (*verified)->is_secured_key && !head.path.starts_with(kAlgoliaPath))
    verified = InvalidArgument("a secured API key works only on Algolia's routes");
  if (verified.ok()) {
    *grant = std::move(*verified);
    return std::nullopt;
  }
  return InvalidKey(verified.status().message());
}

bool IsForeign(const ApiContext& context, const ApiRoute& route, const net::HttpHead& head) {
  if (route.for_nodes) return SiteRules::IsFromBrowser(head);
  if (ChangesState(head.method)) return context.site.IsForeignPage(head);
  return route.gated && context.site.IsReadByForeignPage(head);
}

Refusal CheckSender(const ApiContext& context, const ApiRoute& route, const net::HttpHead& head) {
  if (!RequiresToken(context) && !route.any_host && !context.site.KnowsHost(head.host)) {
    return net::ProblemResponse(
        421, "unknown_host",
        StrCat("unknown host name ", Shown(head.host),
               "; to accept it, add it to allow_hosts in the node's configuration"));
  }
  if (IsForeign(context, route, head)) {
    return net::ProblemResponse(
        403, "foreign_origin",
        StrCat("cross-origin request rejected; to allow this origin, add it to allow_origins",
               TakesKeys(route) ? ", or use a search key" : ""));
  }
  if (route.for_nodes && context.certified_peers && !head.certified) {
    return net::ProblemResponse(
        403, "certificate_required",
        "internode requests require a certificate signed by the cluster's CA; "
        "set tls_cert_file, tls_key_file and tls_ca_file");
  }
  return std::nullopt;
}

Refusal CheckPeer(const ApiContext& context, const net::Grant* grant, const net::HttpHead& head) {
  if (context.token == nullptr || IsPeer(*context.token, head)) return std::nullopt;
  if (context.token->NoteRefusedPeer(head.remote)) {
    context.logger->Warning(
        StrCat("rejected the node at ", context.token->RefusedPeer(),
               ": its token is not in peer_token_file (or token_file, if that is not set)"));
  }
  if (grant == nullptr || grant->everywhere == Permission::kWrite) return Unauthorized(head);
  return CheckPermission(*grant, std::nullopt, Permission::kWrite);
}

// A node without a secret verifies no key, but its tags or filters still narrow the search.
void AddUnverifiedTags(const net::HttpHead& head, net::GrantPtr* grant) {
  const Credential sent = CredentialOf(head);
  std::vector<std::string> tags = net::TagsOfUnverifiedKey(sent.key_or_bearer());
  const auto secured = net::SecuredKey::Split(sent.key_or_bearer());
  if (tags.empty() && !secured) return;
  const auto narrowed = std::make_shared<net::Grant>(**grant);
  narrowed->tags = std::move(tags);
  if (secured) narrowed->filters = secured->Filters();
  *grant = narrowed;
}

Refusal CheckAccess(const ApiContext& context, const ApiRoute& route, net::HttpHead& head) {
  if (!route.gated) return CheckSender(context, route, head);
  net::GrantPtr grant;
  if (Refusal refusal = Authenticate(context, head, &grant)) return refusal;
  if (grant == nullptr && MayHaveKeyInBody(context, route, head))
    grant = net::GrantPtr(net::GrantPtr(), &GrantBeforeBody());
  if (grant == nullptr || !grant->is_search_key) {  // a valid key works from any origin
    if (Refusal refusal = CheckSender(context, route, head)) return refusal;
    if (route.lane == net::Lane::kPeer || route.lane == net::Lane::kProtocol)
      return CheckPeer(context, grant.get(), head);
    if (grant == nullptr) return Unauthorized(head);
    if (route.resource != Resource::kCluster && TakesKeys(route)) AddUnverifiedTags(head, &grant);
  }
  if (grant.get() != &GrantBeforeBody()) {
    if (Refusal refusal = CheckRoute(*grant, route, head.path)) return refusal;
  }
  head.grant = std::move(grant);
  return std::nullopt;
}

bool Admits(Refusal&& refusal, net::Response* response) {
  if (!refusal) return true;
  *response = std::move(*refusal);
  return false;
}

// The methods by which a page of any origin may use the path with a key; empty if there are none.
std::string_view MethodsForKeys(const net::HttpHead& head) {
  const std::string_view path = head.path;
  const auto [collection, rest] = SplitCollectionPath(path);
  const bool is_longest = (collection.empty() ? path == "/api/v1/words" : rest == "/words") &&
                          head.query.find("longest=true") != std::string_view::npos;
  if (rest == "/search" || path == "/api/v1/search" || is_longest ||
      (!collection.empty() && (rest == "/tags" || rest == "/suggest")))
    return "GET, HEAD";
  return path.starts_with(kAlgoliaPath) || (!collection.empty() && rest == "/click") ? "POST" : "";
}

bool IsReadableByAnyOrigin(const AccessToken* tokens, const net::HttpHead& head) {
  if (head.grant != nullptr) return head.grant->is_search_key;
  // What remains are refusals and preflights. Algolia's clients would report an unreadable refusal
  // as a network failure.
  if (head.path.starts_with(kAlgoliaPath)) return true;
  if (tokens == nullptr || MethodsForKeys(head).empty() || tokens->search_keys() == nullptr)
    return false;
  // A preflight carries no credentials. The request that follows is judged by its key.
  return head.method == "OPTIONS" || IsSearchKey(*tokens, CredentialOf(head), head);
}

}  // namespace

bool RequiresToken(const ApiContext& context) {
  return context.token != nullptr && context.token->required();
}

net::Response KeyForbiddenForRoute() {
  return KeyForbidden(
      "a search key allows only searches and clicks; use a token for other requests");
}

bool TakesKeys(const ApiRoute& route) {
  return std::ranges::any_of(route.parameters, [](std::string_view name) {
    return name == kKeyParameter || name == kAlgoliaKeyName;
  });
}

bool Authorize(const ApiContext& context, const ApiRoute& route, net::HttpHead& head,
               net::Response* refusal) {
  return Admits(CheckAccess(context, route, head), refusal);
}

bool AuthorizeUnrouted(const ApiContext& context, net::HttpHead& head, net::Response* refusal) {
  net::GrantPtr grant;
  if (!Admits(Authenticate(context, head, &grant), refusal)) return false;
  if (grant == nullptr) return Admits(Unauthorized(head), refusal);
  return Admits(CheckRoute(*grant, {"GET", {}, nullptr, {}}, head.path), refusal);
}

bool AwaitsKeyOfBody(const net::Request& request) { return request.grant == &GrantBeforeBody(); }

net::GrantPtr AuthorizeKeyOfBody(const ApiContext& context, std::string_view body,
                                 net::Response* refusal) {
  const Result<JsonValue> json = ParseJson(body);
  const std::string_view key = json.ok() ? (*json)["apiKey"].string() : "";
  const auto keys = context.token->search_keys();
  const Result<net::GrantPtr> verified =
      keys == nullptr || key.empty()
          ? InvalidArgument(StrCat("it is missing; send it as ", kAlgoliaKeyName))
          : keys->Verify(key, context.clock->WallMilliseconds() / 1000);
  if (verified.ok()) return *verified;
  *refusal = InvalidKey(verified.status().message());
  return nullptr;
}

net::GrantPtr AuthorizeAsGet(const ApiContext& context, const ApiRoute& route,
                             const net::Request& request, net::Response* refusal) {
  const std::optional<std::string_view> key = request.Query(kKeyParameter);
  const std::string query = key ? StrCat(kKeyParameter, '=', net::PercentEncode(*key)) : "";
  net::HttpHead head;
  head.method = "GET";
  head.path = request.path;
  head.query = query;
  head.host = request.Header("host");
  head.headers.assign(request.headers.begin(), request.headers.end());
  head.remote = request.remote;
  return Authorize(context, route, head, refusal) ? head.grant : nullptr;
}

bool AuthorizeCollection(const net::Grant& grant, std::string_view collection, Permission needed,
                         net::Response* refusal) {
  return Admits(CheckPermission(grant, collection, needed), refusal);
}

bool AdmitKeyRequest(const ApiContext& context, const net::Request& request,
                     net::Response* refusal) {
  if (request.grant == nullptr || !request.grant->is_search_key) return true;
  const auto [collection, rest] = SplitCollectionPath(request.path);
  const bool has_own_reach = !collection.empty() && rest == "/search";  // see Visibility::Reach
  for (const auto& parameter : request.query) {
    const std::string_view name = parameter.first;
    if (name == "after" || name == "order" || name == "generation") {
      return Admits(KeyForbidden(StrCat("a search key does not allow the parameter ", name)),
                    refusal);
    }
    if (name == "limit" && !has_own_reach &&
        ParseDecimal<uint64_t>(parameter.second).value_or(0) > kKeyResultsMax) {
      return Admits(KeyForbidden(StrCat("a search key allows a limit of at most ", kKeyResultsMax)),
                    refusal);
    }
  }
  // The handler of a POST counts what its body contains.
  return request.method == "POST" || context.visitors->AdmitSearches(request, 1, refusal);
}

void AppendKeyCorsHeaders(const AccessToken* tokens, const net::HttpHead& head,
                          std::string* lines) {
  if (!IsReadableByAnyOrigin(tokens, head)) return;
  constexpr std::string_view kAnyOrigin = "\r\nAccess-Control-Allow-Origin: *";
  if (head.method != "OPTIONS") {
    return StrAppend(
        lines, kAnyOrigin,
        "\r\nAccess-Control-Expose-Headers: Retry-After, X-Request-Id, Trifecta-Staleness");
  }
  const std::string requested = net::HeaderList(head.headers, "access-control-request-headers");
  StrAppend(lines, kAnyOrigin, "\r\nAccess-Control-Allow-Methods: ", MethodsForKeys(head),
            "\r\nAccess-Control-Max-Age: 600\r\nVary: Access-Control-Request-Headers",
            "\r\nAccess-Control-Allow-Headers: ", requested.empty() ? "Authorization" : requested);
}

}  // namespace trifecta::daemon
