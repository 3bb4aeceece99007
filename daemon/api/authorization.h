// Who may use a route. Every credential resolves to a net::Grant, which must have the permission
// that the route needs on its Resource.
//
// Routes are closed by default: scoped tokens need ApiRoute::resource, and search keys need a
// parameter for the key in ApiRoute::parameters.
#pragma once

#include <string>
#include <string_view>

#include "daemon/api/routes.h"
#include "net/api/grant.h"
#include "net/http/http.h"

namespace trifecta::daemon {

inline bool ChangesState(std::string_view method) { return method != "GET" && method != "HEAD"; }

bool TakesKeys(const ApiRoute& route);
// The refusal of a request that no search key may make.
net::Response KeyForbiddenForRoute();

bool RequiresToken(const ApiContext& context);

// Checks the host, the origin and the credential. Sets `head.grant` if it admits a client to a
// gated route.
bool Authorize(const ApiContext& context, const ApiRoute& route, net::HttpHead& head,
               net::Response* refusal);
// For a request without a route: only those who may read everything learn which routes exist.
bool AuthorizeUnrouted(const ApiContext& context, net::HttpHead& head, net::Response* refusal);

// Version 3 of Algolia's client sends a long key as the member `apiKey` of a search's body.
// Authorize admits such a request with a grant that allows nothing, which the handler replaces by
// this one. Null after a refusal.
bool AwaitsKeyOfBody(const net::Request& request);
net::GrantPtr AuthorizeKeyOfBody(const ApiContext& context, std::string_view body,
                                 net::Response* refusal);
// For a route that takes a form, whose parameters `request` has by now. They may include the key.
// Null after a refusal.
net::GrantPtr AuthorizeAsGet(const ApiContext& context, const ApiRoute& route,
                             const net::Request& request, net::Response* refusal);

// For handlers of Resource::kCollections.
bool AuthorizeCollection(const net::Grant& grant, std::string_view collection,
                         net::Permission needed, net::Response* refusal);

// Applies the limits of a search key, if the request has one, to its parameters and its rate.
bool AdmitKeyRequest(const ApiContext& context, const net::Request& request,
                     net::Response* refusal);

// With paging ruled out, this bounds what one search with a key reveals and costs. The setting
// `key_reach` replaces it for a collection.
inline constexpr unsigned kKeyResultsMax = 100;

// A search must apply Grant::tags, or refuse with this.
inline constexpr std::string_view kWordsHaveNoTags =
    "this search key is restricted to tags, and words have none";

// Appends the header lines, each preceded by CR LF, that let a page of any origin send a request
// with a key and read the response, including a refusal. Nothing for other requests.
void AppendKeyCorsHeaders(const AccessToken* tokens, const net::HttpHead& head, std::string* lines);

}  // namespace trifecta::daemon
